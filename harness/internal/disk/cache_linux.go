package disk

// This file keeps the kernel's cache of a file in agreement with the file.
//
// For a write, the kernel first copies the data into its cached pages, and then sends the request to us. By default it
// also drops a file's pages whenever the file is opened or has a new time of modification. If that happens between
// the two steps, a reader can fetch the old data from us, and the cache keeps it after the write has returned. A store
// that reads its files through mmap, as etcd does, then crashes or returns wrong data through no fault of its own.
//
// So the mount turns off the dropping by time of modification (ExplicitDataCacheControl), and the opening of a file
// drops its pages only if the node has never opened it for writing.

import (
	"syscall"
	"time"

	"pinyon/harness/internal/async"

	"github.com/hanwen/go-fuse/v2/fuse"
)

// cacheFlagsOnOpen returns the flags with which to answer a request to open n with the given flags of open(2). A file
// that the node only reads is fetched anew each time, so that the node sees changes made outside the mount.
func (n *node) cacheFlagsOnOpen(flags uint32) uint32 {
	if flags&syscall.O_ACCMODE != syscall.O_RDONLY {
		n.openedForWriting = true
	}
	if n.openedForWriting {
		return fuse.FOPEN_KEEP_CACHE
	}
	return 0
}

// dropPagesWithin is how long the reply to a failed write waits for the kernel to drop the pages.
const dropPagesWithin = 250 * time.Millisecond

// dropFailedWrite removes the data of a write that is about to fail from the kernel's cache, where reads would find it.
func (f *fileSystem) dropFailedWrite(h *handle, at int64, length int) {
	var st syscall.Stat_t
	if syscall.Fstat(h.fd, &st) == nil && at >= st.Size {
		// The data of a failed append lies beyond the end of the file, where no read goes. And a request to drop it
		// could arrive late, in the middle of the store's next attempt, which is the race that this file prevents.
		return
	}
	// The kernel may keep the last page locked until it has our reply, and it cannot drop a locked page. So the request
	// runs in the background, and the wait for it is limited. No reader can see that page while it is locked.
	dropped := make(chan struct{})
	go func() {
		defer close(dropped)
		_ = f.server.InodeNotify(h.inode.nodeID, at, int64(length)) // it fails only if the file or the mount is gone
	}()
	async.Await(dropped, dropPagesWithin)
}
