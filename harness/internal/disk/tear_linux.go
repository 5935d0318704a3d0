package disk

// This file carries out power failures in which a part of the unsynced data survives.
//
// Such a failure strikes just after the file system has committed its journal, while data is still being written
// back. So all changes of names and all truncations and allocations survive, and none can overtake another. The
// unsynced data of a file consists of pieces, each of which keeps either its latest contents or its durable ones.
//
// On a strict disk each sector is a piece, and the file's new size may arrive without the data. By default that is so
// only for sectors that overwrite data in place. ext4 (with data=ordered) commits the allocation of a block, and the
// size that covers it, only after it has written the whole block. So a new block is one piece, and appended data
// survives only up to some offset.

import (
	"errors"
	"fmt"
	"math/rand/v2"

	"pinyon/internal/phrase"
)

// Tear is PowerOff, except that a part of the unsynced data survives. Which part depends only on how, random and the
// data. It returns a Loss for each file that had unsynced data, even if all of that survived.
func (d *Disk) Tear(how Tearing, random int64) ([]Loss, error) {
	return d.failPower(func(lost losses) (err error) {
		d.commitJournal()
		for _, file := range d.dirtyFiles() {
			file.contents.commitJournaled() // on a strict disk, commitJournal leaves the sizes alone
			err = errors.Join(err, file.contents.tear(how, d.Strict, random, lost))
		}
		return err
	})
}

// piece is unsynced data that survives or is lost as a whole.
type piece struct {
	sectors []sector
	end     int64 // the least size of the file if the piece survives
	// appended says that the piece extends the file, and so survives only if all earlier such pieces do.
	appended bool
}

// tear returns some of the file's unsynced sectors to their durable contents.
func (c *contents) tear(how Tearing, strict bool, random int64, lost losses) error {
	latest, latestSize, err := c.openLatest()
	if err != nil {
		return err
	}
	defer latest.Close()
	sectors, err := c.changedSectors(latest)
	if err != nil || len(sectors) == 0 {
		return err
	}
	// Each file has its own generator, so that the order in which the files are visited does not matter.
	r := rand.New(rand.NewPCG(uint64(random), uint64(sectors[0].at)+uint64(len(sectors))))
	pieces := c.pieces(sectors, latestSize, strict)
	survives := chooseSurvivors(how, pieces, r)

	size := c.durable.size
	if strict && how == Reordered && r.IntN(2) == 0 {
		size = latestSize
	}
	loss := Loss{Path: c.file.path(), Rule: PartialWrite}
	kept := 0
	for i, p := range pieces {
		if survives[i] {
			kept += len(p.sectors)
			size = max(size, p.end)
			continue
		}
		for _, s := range p.sectors {
			loss.Bytes += s.changedBytes
			within := s.at % blockSize
			old := c.durable.block(s.at - within)[within:]
			if _, err := latest.WriteAt(old[:min(sectorSize, latestSize-s.at)], s.at); err != nil {
				return err
			}
		}
	}
	loss.What = fmt.Sprintf("kept %d of %s", kept, phrase.Count(len(sectors), "unsynced sector"))
	lost.add(loss)
	return latest.Truncate(size)
}

// pieces groups the changed sectors of a file into pieces.
func (c *contents) pieces(sectors []sector, latestSize int64, strict bool) (pieces []piece) {
	previousBlock := int64(-1)
	for _, s := range sectors {
		block := s.at - s.at%blockSize
		blockEnd := min(block+blockSize, latestSize)
		appended := blockEnd > c.durable.size
		// A block of zeros may have been written as such, but it may as well be a hole or preallocated.
		isNew := appended || c.durable.blocks[block] == nil
		switch {
		case strict || !isNew:
			pieces = append(pieces, piece{sectors: []sector{s}, end: min(s.at+sectorSize, latestSize)})
		case block == previousBlock:
			last := &pieces[len(pieces)-1]
			last.sectors = append(last.sectors, s)
		default:
			pieces = append(pieces, piece{sectors: []sector{s}, end: blockEnd, appended: appended})
		}
		previousBlock = block
	}
	return pieces
}

// chooseSurvivors says for each piece whether it survives. The pieces are in the order of their offsets.
func chooseSurvivors(how Tearing, pieces []piece, r *rand.Rand) []bool {
	survives := make([]bool, len(pieces))
	if how == Reordered || len(pieces) == 1 {
		cutOff := false
		for i, p := range pieces {
			survives[i] = r.IntN(2) == 0 && !cutOff
			cutOff = cutOff || p.appended && !survives[i]
		}
		return survives
	}
	// Keeping all pieces or none would be an ordinary kill or power failure.
	for i := range 1 + r.IntN(len(pieces)-1) {
		survives[i] = true
	}
	return survives
}
