package disk

// This file keeps track of the files and directories below the mount. Each is held by an O_PATH descriptor, which
// stays with it through renames and after its last name is gone, and keeps its inode number from being reused. The
// caller of every function here holds the disk's mutex.

import (
	"errors"
	"os"
	"slices"
	"strconv"
	"strings"
	"syscall"

	"golang.org/x/sys/unix"
)

// inodeID identifies a file in the underlying file system.
type inodeID struct{ device, number uint64 }

// inode is a file or directory of the underlying file system.
type inode struct {
	id     inodeID
	nodeID uint64 // its number in FUSE requests, which is never reused
	fd     int    // opened with O_PATH
	// holders counts those who need fd: the kernel, open handles, changes in the journal, and unsynced contents.
	holders int

	// parent and name say where it was last seen. They serve only to describe it. The root has no parent.
	parent *inode
	name   string

	trashLinks int       // its hard links in the trash, which the store must not see
	pending    []*change // the changes in the journal that an fsync of it covers on a strict disk, oldest first
	contents   *contents // nil if its contents are durable

	// emptied counts its truncations to size 0, and rewritten those after which it has been closed. While they differ,
	// closing it flushes its data.
	emptied, rewritten int
}

// hold opens path, relative to the descriptor dir, and returns its inode. The caller must release that.
func (d *Disk) hold(dir int, path string, flags int) (*inode, error) {
	fd, err := unix.Openat(dir, path, unix.O_PATH|unix.O_CLOEXEC|flags, 0)
	if err != nil {
		return nil, err
	}
	var st syscall.Stat_t
	if err := syscall.Fstat(fd, &st); err != nil {
		return nil, errors.Join(err, syscall.Close(fd))
	}
	id := inodeID{device: uint64(st.Dev), number: st.Ino}
	n := d.inodes[id]
	if n == nil {
		d.lastNodeID++
		n = &inode{id: id, nodeID: d.lastNodeID, fd: fd}
		d.inodes[id] = n
	} else {
		_ = syscall.Close(fd)
	}
	n.holders++
	return n, nil
}

// holdChild is hold for a name in a directory. It does not follow a symbolic link.
func (d *Disk) holdChild(dir *inode, name string) (*inode, error) {
	n, err := d.hold(dir.fd, name, unix.O_NOFOLLOW)
	if err == nil {
		n.seenAt(dir, name)
	}
	return n, err
}

// release ends one hold of an inode.
func (d *Disk) release(n *inode) {
	n.holders--
	switch {
	case n.holders == 0:
		_ = syscall.Close(n.fd)
		delete(d.inodes, n.id)
	case n.holders == 1 && n.contents != nil && n.isUnlinked():
		d.markSynced(n) // nobody can reach the file again, so its contents need never be restored
	}
}

// seenAt records the inode's latest name.
func (n *inode) seenAt(parent *inode, name string) {
	n.parent = parent
	n.name = name
}

// path returns the inode's latest path, relative to the disk's directory.
func (n *inode) path() string {
	var names []string
	// The limit ends a cycle, which renames outside the mount can leave in our record of the parents.
	for at := n; at.parent != nil && len(names) < unix.PathMax; at = at.parent {
		names = append(names, at.name)
	}
	if len(names) == 0 {
		return "."
	}
	slices.Reverse(names)
	return strings.Join(names, "/")
}

// pathOf returns the path of a name in the directory n, relative to the disk's directory.
func (n *inode) pathOf(name string) string {
	if n.parent == nil {
		return name
	}
	return n.path() + "/" + name
}

// procPath returns a path that leads to the inode wherever it is, for system calls that take no O_PATH descriptor.
func (n *inode) procPath() string { return descriptorPath(n.fd) }

func descriptorPath(fd int) string { return "/proc/self/fd/" + strconv.Itoa(fd) }

// stat returns the inode's attributes in the underlying file system.
func (n *inode) stat() (st syscall.Stat_t, err error) {
	err = syscall.Fstat(n.fd, &st)
	return st, err
}

// isUnlinked reports whether no directory, not even the trash, has a name for the inode.
func (n *inode) isUnlinked() bool {
	st, err := n.stat()
	return err == nil && st.Nlink == 0
}

// open opens the inode for reading, or also for writing. The kernel has checked the store's permission already, but we
// may need more: we read a write-only file to save its old data, and write to a read-only one to restore it.
func (n *inode) open(access int) (*os.File, error) {
	fd, err := syscall.Open(n.procPath(), access|syscall.O_CLOEXEC, 0)
	if err == syscall.EACCES {
		if st, failed := n.stat(); failed == nil && syscall.Chmod(n.procPath(), st.Mode|0o600) == nil {
			fd, err = syscall.Open(n.procPath(), access|syscall.O_CLOEXEC, 0)
			_ = syscall.Chmod(n.procPath(), st.Mode)
		}
	}
	if err != nil {
		return nil, err
	}
	return os.NewFile(uintptr(fd), n.name), nil
}
