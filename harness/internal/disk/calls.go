package disk

import (
	"fmt"
	"path"
	"slices"
	"strings"
	"sync"
)

// This file lets the harness see, hold and fail the system calls that reach a disk. Triggers, slow disks and I/O
// errors are all built on it.

// Op is a kind of system call that a hook can see.
type Op string

// A sync of a directory, an fdatasync, an msync and the sync that ends an O_SYNC write all count as Fsync.
const (
	Write  Op = "write"
	Fsync  Op = "fsync"
	Rename Op = "rename"
)

// Allocate is the part of a system call that needs new blocks: of a write or an fallocate beyond the blocks that the
// file has, of a mkdir, or of a symlink with a long target. The hooks see such a write as a Write first. If a hook
// fails the allocation, the write still stores the bytes that come before the first missing block.
const Allocate Op = "allocation"

// Call is a system call that has reached the disk, and has not been performed yet.
type Call struct {
	Op      Op
	Path    string // relative to the disk's directory; the new path of a rename
	OldPath string // of a rename
	Bytes   int    // of a write; 0 if that is unknown
	Mapped  bool   // it is a write with which the kernel saves pages of a file that is mapped into memory
	// Query marks an Allocate with which statfs(2) only asks whether there is space. If a hook fails it, statfs
	// succeeds and reports no free blocks.
	Query bool
	// Abandoned is closed once the calling process has been killed. A hook must not block after that, because the
	// kernel does not let a process exit while a FUSE server works on its call.
	Abandoned <-chan struct{}

	continued bool // the hooks have seen this call already, since the kernel passes it on in several requests
}

// String describes the call, as in "write of 4096 bytes to wal/0.wal".
func (c Call) String() string {
	switch c.Op {
	case Write:
		if c.Bytes == 0 {
			return "write to " + c.Path
		}
		return fmt.Sprintf("write of %d bytes to %s", c.Bytes, c.Path)
	case Rename:
		return fmt.Sprintf("rename of %s to %s", c.OldPath, c.Path)
	}
	return fmt.Sprintf("%s of %s", c.Op, c.Path)
}

// Matches reports whether the call is of the kind op, and concerns a file that matches pattern. The pattern is as for
// path.Match. It is compared with the whole path if it has a slash, and otherwise with the file's name. "" matches all.
func (c Call) Matches(op Op, pattern string) bool {
	return c.Op == op && (matches(pattern, c.Path) || c.Op == Rename && matches(pattern, c.OldPath))
}

// matches compares a path with a pattern as for Call.Matches.
func matches(pattern, name string) bool {
	if !strings.Contains(pattern, "/") {
		name = path.Base(name)
	}
	matched, _ := path.Match(pattern, name) // schedules and claims are validated when they are read
	return matched || pattern == ""
}

// A Hook sees a call before it is performed. The call waits until the hook returns, while other calls go on. If the
// hook returns an error, which should be a syscall.Errno such as EIO, the call fails with that error. It then has no
// effect, except that mapped pages keep what the process has stored in them, and except as described at Allocate. A
// hook may be called from many goroutines at once.
type Hook func(Call) error

// hooks is the part of a Disk that holds its hooks.
type hooks struct {
	hookMutex sync.Mutex
	installed []*Hook       // replaced, never changed in place, so that calls can use it without the mutex
	inHooks   int           // the calls that are inside a hook right now
	abandoned chan struct{} // see Call.Abandoned; each mount has its own
}

// Intercept passes all calls to hook, until remove is called. Calls that have already begun may still reach the hook
// after that.
func (h *hooks) Intercept(hook Hook) (remove func()) {
	h.hookMutex.Lock()
	defer h.hookMutex.Unlock()
	h.installed = append(slices.Clone(h.installed), &hook)
	return func() {
		h.hookMutex.Lock()
		defer h.hookMutex.Unlock()
		h.installed = slices.DeleteFunc(slices.Clone(h.installed), func(other *Hook) bool { return other == &hook })
	}
}

// MayHoldCalls reports whether a hook is installed or still running.
func (h *hooks) MayHoldCalls() bool {
	h.hookMutex.Lock()
	defer h.hookMutex.Unlock()
	return len(h.installed) > 0 || h.inHooks > 0
}

// Abandon tells the hooks that the processes which use the current mount have been sent SIGKILL.
func (h *hooks) Abandon() {
	h.hookMutex.Lock()
	defer h.hookMutex.Unlock()
	if h.abandoned == nil {
		return // nothing was ever mounted
	}
	select {
	case <-h.abandoned:
	default:
		close(h.abandoned)
	}
}

// admit passes a call to the hooks, and returns the error with which it is to fail, or nil. describe is called only if
// there is a hook, since describing a call costs more than many a write. The caller must not hold the disk's mutex.
func (h *hooks) admit(describe func() Call) error {
	h.hookMutex.Lock()
	installed := h.installed
	abandoned := h.abandoned
	if len(installed) == 0 {
		h.hookMutex.Unlock()
		return nil
	}
	h.inHooks++
	h.hookMutex.Unlock()
	defer func() {
		h.hookMutex.Lock()
		defer h.hookMutex.Unlock()
		h.inHooks--
	}()

	call := describe()
	if call.continued {
		return nil
	}
	call.Abandoned = abandoned
	for _, hook := range installed {
		if err := (*hook)(call); err != nil {
			return err
		}
	}
	return nil
}
