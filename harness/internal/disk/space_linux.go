package disk

// This file finds out which calls need new blocks, and lets the hooks refuse those blocks (see Allocate).
//
// The rules are those of ext4 with blocks of 4096 bytes. Where the disk cannot tell whether ext4 would need a block, it
// assumes that none is needed. A store then sees too few errors, but never one that ext4 rules out.

import (
	"errors"
	"syscall"

	"golang.org/x/sys/unix"
)

// maxInlineTarget is the length of the longest target that ext4 keeps in the inode of a symbolic link. A longer
// target needs a block.
const maxInlineTarget = 59

// admitRange asks the hooks for the blocks that the bytes [from, to) of an open file still lack. If a hook refuses
// them, it returns the hook's error, and how many bytes at the start of the range have their blocks already.
func (f *fileSystem) admitRange(handleNumber uint64, from, to int64) (fitting int64, refusal error) {
	if !f.disk.MayHoldCalls() { // there is no hook, so the search for holes would be wasted
		return to - from, nil
	}
	call := Call{Op: Allocate}
	end := to
	f.withHandle(handleNumber, func(h *handle) error {
		call.Path = h.inode.path()
		end = f.disk.allocatedUpTo(h, from, to)
		return nil
	})
	if end < to {
		if err := f.disk.admit(func() Call { return call }); err != nil {
			return end - from, err
		}
	}
	return to - from, nil
}

// admitChild asks the hooks for the first block of a new directory or symbolic link.
func (f *fileSystem) admitChild(dirID uint64, name string) error {
	return f.disk.admit(func() Call {
		call := Call{Op: Allocate}
		f.withNode(dirID, func(dir *node) error {
			call.Path = dir.pathOf(name)
			return nil
		})
		return call
	})
}

// hasFreeBlocks reports whether the hooks would grant a new block.
func (d *Disk) hasFreeBlocks() bool {
	return d.admit(func() Call { return Call{Op: Allocate, Path: ".", Query: true} }) == nil
}

// allocatedUpTo returns the offset of the first byte in [from, to) that has no block, or to if there is none. The
// caller holds the mutex.
func (d *Disk) allocatedUpTo(h *handle, from, to int64) int64 {
	st, err := h.inode.stat()
	if err != nil {
		return to
	}
	// SEEK_DATA takes preallocated blocks for holes, so those must be known in other ways.
	known := d.preallocated[h.inode.id]
	if st.Blocks*sectorSize >= st.Size { // no holes, even if the file was preallocated before the disk was mounted
		known = max(known, st.Size)
	}
	at := max(from-from%blockSize, roundUpToBlock(known))
	for at < to {
		data, err := h.file.Seek(at, unix.SEEK_DATA)
		if errors.Is(err, syscall.ENXIO) || err == nil && data >= at+blockSize {
			return max(at, from)
		}
		at += blockSize
	}
	return to
}

func roundUpToBlock(offset int64) int64 { return (offset + blockSize - 1) / blockSize * blockSize }
