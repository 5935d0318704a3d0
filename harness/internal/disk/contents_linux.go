package disk

// This file remembers how to undo changes to the contents and the size of a file. The caller of every function here
// holds the disk's mutex.
//
// A file with unsynced changes has up to three versions. The latest is the underlying file itself. The durable version
// is what a power failure leaves. The journaled version is what it would leave after the next commit of the journal:
// that version also has the truncations, the allocations and the flushed data, but no other writes.

import (
	"bytes"
	"errors"
	"io"
	"maps"
	"math"
	"os"
	"syscall"

	"pinyon/internal/algo"

	"golang.org/x/sys/unix"
)

// contents holds the earlier versions of a file with unsynced changes.
type contents struct {
	file      *inode
	durable   *version
	journaled *version // nil if it equals the durable version

	written bool     // some of the changes are writes
	resizes []string // describes the truncations and allocations that are not durable
}

// beginChange returns the contents of a file that is about to change.
func (d *Disk) beginChange(file *inode) (*contents, error) {
	d.writes++
	if file.contents == nil {
		st, err := file.stat()
		if err != nil {
			return nil, err
		}
		file.contents = &contents{file: file, durable: &version{size: st.Size, blocks: map[int64][]byte{}}}
		file.holders++
		d.dirty[file] = true
	}
	return file.contents, nil
}

// markSynced makes the contents of a file durable, by dropping its earlier versions.
func (d *Disk) markSynced(file *inode) {
	if file.contents != nil {
		file.contents = nil
		delete(d.dirty, file)
		d.release(file)
	}
}

// save copies the blocks that a change to the bytes [from, to) is about to destroy into the earlier versions.
func (c *contents) save(latest *os.File, from, to int64) error {
	for at := from - from%blockSize; at < to; at += blockSize {
		var block []byte
		for _, v := range []*version{c.durable, c.journaled} {
			if v == nil {
				continue
			}
			if _, saved := v.blocks[at]; saved {
				continue
			}
			v.blocks[at] = nil
			if at >= v.size {
				continue
			}
			if block == nil {
				block = make([]byte, blockSize)
				if _, err := latest.ReadAt(block, at); err != nil && err != io.EOF {
					delete(v.blocks, at)
					return err
				}
			}
			if !bytes.Equal(block, zeroBlock[:]) {
				v.blocks[at] = block
			}
		}
	}
	return nil
}

// saveData is save for a change that turns the bytes [from, to) into zeros. Holes stay as they are, so it skips them.
func (c *contents) saveData(latest *os.File, from, to int64) error {
	for from < to {
		data, err := latest.Seek(from, unix.SEEK_DATA)
		if errors.Is(err, syscall.ENXIO) { // only a hole is left
			return nil
		}
		if err != nil {
			return err
		}
		hole, err := latest.Seek(data, unix.SEEK_HOLE)
		if err != nil {
			return err
		}
		if data >= to {
			return nil
		}
		if err := c.save(latest, data, min(hole, to)); err != nil {
			return err
		}
		from = hole
	}
	return nil
}

// journaledVersion returns the version that the next commit makes durable, for the caller to change.
func (d *Disk) journaledVersion(c *contents) *version {
	if c.journaled == nil {
		c.journaled = &version{size: c.durable.size, blocks: maps.Clone(c.durable.blocks)}
		if !d.Strict { // there, only the file's own fsync commits its size
			d.uncommitted = append(d.uncommitted, c)
		}
	}
	return c.journaled
}

// commitJournaled makes the journaled version durable.
func (c *contents) commitJournaled() {
	if c.journaled != nil {
		c.durable = c.journaled
		c.journaled = nil
		c.resizes = nil
	}
}

// commitContents makes the journaled version of every file durable.
func (d *Disk) commitContents() {
	for _, c := range d.uncommitted {
		if c.file.contents != c { // the file has been synced since
			continue
		}
		c.commitJournaled()
		if st, err := c.file.stat(); err == nil && st.Size == c.durable.size && len(c.durable.blocks) == 0 {
			d.markSynced(c.file) // the durable version is the latest one
		}
	}
	d.uncommitted = nil
}

// write writes to a file, through a descriptor that is open for reading too.
func (d *Disk) write(file *inode, latest *os.File, data []byte, at int64) (int, error) {
	c, err := d.beginChange(file)
	if err != nil {
		return 0, err
	}
	if err := c.save(latest, at, at+int64(len(data))); err != nil {
		return 0, err
	}
	c.written = true
	return latest.WriteAt(data, at)
}

// truncate changes the size of a file.
func (d *Disk) truncate(file *inode, size int64) error {
	latest, err := file.open(syscall.O_RDWR)
	if err != nil {
		return err
	}
	defer latest.Close()
	journaled, err := d.resize(file, latest, "truncation", size, math.MaxInt64, func() error {
		return latest.Truncate(size)
	})
	if err != nil {
		return err
	}
	journaled.size = size
	journaled.zero(file, size, math.MaxInt64)
	if size == 0 {
		file.emptied++
	}
	return nil
}

// allocate performs fallocate(2). FUSE has no modes that move data.
func (d *Disk) allocate(file *inode, latest *os.File, mode uint32, at, length int64) error {
	what := "allocation"
	zeroedUpTo := at
	if mode&(unix.FALLOC_FL_PUNCH_HOLE|unix.FALLOC_FL_ZERO_RANGE) != 0 {
		what = "zeroing of a range"
		zeroedUpTo = at + length
	}
	journaled, err := d.resize(file, latest, what, at, zeroedUpTo, func() error {
		return syscall.Fallocate(int(latest.Fd()), mode, at, length)
	})
	if err != nil {
		return err
	}
	if mode&unix.FALLOC_FL_PUNCH_HOLE == 0 {
		d.preallocated[file.id] = max(d.preallocated[file.id], at+length)
	}
	if mode&unix.FALLOC_FL_KEEP_SIZE == 0 {
		journaled.size = max(journaled.size, at+length)
	}
	if zeroedUpTo > at {
		journaled.zero(file, at, zeroedUpTo)
	}
	return nil
}

// resize calls do, which truncates or allocates, and so turns the bytes [from, to) into zeros. It returns the
// journaled version, to which the caller must apply the change.
func (d *Disk) resize(file *inode, latest *os.File, what string, from, to int64, do func() error) (*version, error) {
	d.finishFlushes()
	c, err := d.beginChange(file)
	if err != nil {
		return nil, err
	}
	if err := c.saveData(latest, from, to); err != nil {
		return nil, err
	}
	if err := do(); err != nil {
		return nil, err
	}
	c.resizes = algo.AppendNew(c.resizes, what)
	return d.journaledVersion(c), nil
}

// flush is data that ext4 has begun to write out without an fsync: the bytes [from, to) of a file. A commit of the
// journal waits for such data, and so makes it durable.
type flush struct {
	contents *contents
	from, to int64
}

// beginFlush notes that the bytes [from, to) of a file are being written out.
func (d *Disk) beginFlush(file *inode, from, to int64) {
	if !d.Strict && file.contents != nil && from < to {
		d.flushes = append(d.flushes, flush{contents: file.contents, from: from, to: to})
	}
}

// flushFile is beginFlush for all of a file.
func (d *Disk) flushFile(file *inode) {
	if st, err := file.stat(); err == nil {
		d.beginFlush(file, 0, st.Size)
	}
}

// finishFlushes moves the flushed data into the journaled versions. That waits until the journal next changes or is
// committed, so that Tear can still catch a flush under way. Otherwise the kill that precedes a power failure would
// save a file that is being rewritten, by closing it.
func (d *Disk) finishFlushes() {
	for _, f := range d.flushes {
		if f.contents.file.contents == f.contents { // else the file has been synced since
			journaled := d.journaledVersion(f.contents)
			journaled.size = max(journaled.size, f.to)
			journaled.adopt(f.contents.file, f.from, f.to)
		}
	}
	d.flushes = nil
}
