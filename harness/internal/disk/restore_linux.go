package disk

// This file returns a file to its durable version after a power failure, and says what that has undone.

import (
	"fmt"
	"io"
	"maps"
	"os"
	"slices"
	"syscall"

	"pinyon/internal/phrase"
)

// restore returns the file to its durable version, and adds what that undoes to lost. sizeRule is the rule by which
// truncations and allocations are undone.
func (c *contents) restore(lost losses, sizeRule Rule) error {
	latest, latestSize, err := c.openLatest()
	if err != nil {
		return err
	}
	defer latest.Close()
	sectors, err := c.changedSectors(latest)
	if err != nil {
		return err
	}
	sizes := ""
	if latestSize != c.durable.size {
		sizes = fmt.Sprintf(", and the size went from %d to %d bytes", latestSize, c.durable.size)
	}
	for _, what := range c.resizes {
		lost.add(Loss{Path: c.file.path(), What: "undid the " + what + sizes, Rule: sizeRule})
	}
	if c.written && (len(sectors) > 0 || latestSize > c.durable.size) {
		lost.add(c.describeLostWrites(sectors, latestSize, sizes))
	}
	if err := latest.Truncate(c.durable.size); err != nil {
		return err
	}
	for at := range c.durable.blocks {
		if at < c.durable.size {
			if _, err := latest.WriteAt(c.durable.block(at)[:min(blockSize, c.durable.size-at)], at); err != nil {
				return err
			}
		}
	}
	return nil
}

// describeLostWrites describes the loss of all unsynced writes, given the sectors that they changed.
func (c *contents) describeLostWrites(sectors []sector, latestSize int64, sizes string) Loss {
	loss := Loss{Path: c.file.path(), What: "dropped unsynced zeros" + sizes, Rule: UnsyncedData}
	for _, s := range sectors {
		loss.Bytes += s.changedBytes
	}
	if len(sectors) > 0 {
		end := min(sectors[len(sectors)-1].at+sectorSize, latestSize)
		loss.What = fmt.Sprintf("dropped %s between offsets %d and %d%s",
			phrase.Count(int(loss.Bytes), "unsynced byte"), sectors[0].at, end, sizes)
	}
	return loss
}

// openLatest opens the file for reading and writing, and returns its size.
func (c *contents) openLatest() (*os.File, int64, error) {
	st, err := c.file.stat()
	if err != nil {
		return nil, 0, err
	}
	latest, err := c.file.open(syscall.O_RDWR)
	return latest, st.Size, err
}

// sectorSize is the unit that a disk writes atomically.
const sectorSize = 512

// sector is a sector whose latest contents differ from its durable ones.
type sector struct {
	at           int64
	changedBytes int64 // from the first byte that differs to the last
}

// changedSectors returns the sectors of the latest version that differ from the durable one, in ascending order.
func (c *contents) changedSectors(latest *os.File) ([]sector, error) {
	var changed []sector
	buffer := make([]byte, blockSize)
	for _, at := range slices.Sorted(maps.Keys(c.durable.blocks)) {
		length, err := latest.ReadAt(buffer, at)
		if err != nil && err != io.EOF {
			return nil, err
		}
		old := c.durable.block(at)
		for start := 0; start < length; start += sectorSize {
			first := start
			end := min(start+sectorSize, length)
			for first < end && buffer[first] == old[first] {
				first++
			}
			for end > first && buffer[end-1] == old[end-1] {
				end--
			}
			if first < end {
				changed = append(changed, sector{at: at + int64(start), changedBytes: int64(end - first)})
			}
		}
	}
	return changed, nil
}
