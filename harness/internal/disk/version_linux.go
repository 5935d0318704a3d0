package disk

// This file has the type version, which stores an earlier state of a file.

import (
	"maps"
	"math"
	"syscall"
)

// blockSize is the unit in which ext4 allocates space and writes data back.
const blockSize = 4096

var zeroBlock [blockSize]byte

// version is a state of a file, stored as its difference from the latest state. So appending costs almost no memory,
// and overwriting and truncating cost the blocks of data that they destroy.
type version struct {
	size int64
	// blocks has, by offset, this version's contents of the blocks that have changed since. They are never modified,
	// so versions may share them. nil stands for a block of zeros.
	blocks map[int64][]byte
}

// block returns the version's contents of a block that has changed since.
func (v *version) block(at int64) []byte {
	if v.blocks[at] == nil {
		return zeroBlock[:]
	}
	return v.blocks[at]
}

// adopt gives the version the latest contents of the blocks that overlap the bytes [from, to), as far as its size
// reaches. Beyond its size, a version is all zeros.
func (v *version) adopt(file *inode, from, to int64) {
	from -= from % blockSize
	to = min(to, v.size)
	if (to-from)/blockSize > int64(len(v.blocks)) { // the range may be a huge hole
		maps.DeleteFunc(v.blocks, func(at int64, _ []byte) bool { return from <= at && at < to })
	} else {
		for at := from; at < to; at += blockSize {
			delete(v.blocks, at)
		}
	}
	// The latest version may have more data in the last block. If reading it fails, that data merely survives.
	last := v.size - v.size%blockSize
	if st, err := file.stat(); err != nil || st.Size <= v.size || last < from || last >= to {
		return
	}
	if latest, err := file.open(syscall.O_RDONLY); err == nil {
		defer latest.Close()
		block := make([]byte, blockSize)
		if _, err := latest.ReadAt(block[:v.size-last], last); err == nil {
			v.blocks[last] = block
		}
	}
}

// zero applies a change that has turned the bytes [from, to) of the latest version into zeros. A block that is zeroed
// only in part is adopted as a whole, with any unsynced writes to the rest of it. ext4 too writes such a block out
// before it commits the change.
func (v *version) zero(file *inode, from, to int64) {
	v.adopt(file, from, to)
	if to == math.MaxInt64 { // a truncation, after which neither version has any blocks beyond the size
		maps.DeleteFunc(v.blocks, func(at int64, _ []byte) bool { return at >= from })
	}
}
