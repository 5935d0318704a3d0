package disk

// This file serves the requests that read or change the attributes of a file: its size, mode, owner, times and
// extended attributes. All changes but those of times can be undone.

import (
	"errors"
	"strings"
	"syscall"

	"github.com/hanwen/go-fuse/v2/fuse"
	"golang.org/x/sys/unix"
)

// attributes fills in the inode's attributes as the store must see them.
func (n *inode) attributes(out *fuse.Attr) error {
	st, err := n.stat()
	if err != nil {
		return err
	}
	out.FromStat(&st)
	out.Nlink -= uint32(n.trashLinks)
	return nil
}

// GetAttr implements fuse.RawFileSystem.
func (f *fileSystem) GetAttr(_ <-chan struct{}, in *fuse.GetAttrIn, out *fuse.AttrOut) fuse.Status {
	out.SetTimeout(cachedFor)
	return f.withNode(in.NodeId, func(n *node) error { return n.attributes(&out.Attr) })
}

// Statx implements fuse.RawFileSystem.
func (f *fileSystem) Statx(_ <-chan struct{}, in *fuse.StatxIn, out *fuse.StatxOut) fuse.Status {
	out.SetTimeout(cachedFor)
	return f.withNode(in.NodeId, func(n *node) error {
		var st unix.Statx_t
		if err := unix.Statx(n.fd, "", unix.AT_EMPTY_PATH, unix.STATX_BASIC_STATS|unix.STATX_BTIME, &st); err != nil {
			return err
		}
		st.Nlink -= uint32(n.trashLinks)
		out.FromStatx(&st)
		return nil
	})
}

// SetAttr implements fuse.RawFileSystem. The kernel also sends the O_TRUNC of an open here.
func (f *fileSystem) SetAttr(_ <-chan struct{}, in *fuse.SetAttrIn, out *fuse.AttrOut) fuse.Status {
	out.SetTimeout(cachedFor)
	return f.withNode(in.NodeId, func(n *node) error {
		if err := f.disk.setOwnerAndMode(n.inode, in); err != nil {
			return err
		}
		if size, resizes := in.GetSize(); resizes {
			if err := f.disk.truncate(n.inode, int64(size)); err != nil {
				return err
			}
		}
		if in.Valid&fuse.FATTR_KILL_SUIDGID != 0 {
			n.dropPrivileges()
		}
		if err := n.setTimes(in); err != nil {
			return err
		}
		return n.attributes(&out.Attr)
	})
}

// setOwnerAndMode changes the owner and the mode, if the request asks for that.
func (d *Disk) setOwnerAndMode(n *inode, in *fuse.SetAttrIn) error {
	mode, setsMode := in.GetMode()
	user, setsUser := in.GetUID()
	group, setsGroup := in.GetGID()
	if !setsMode && !setsUser && !setsGroup {
		return nil
	}
	before, err := n.stat()
	if err != nil {
		return err
	}
	if setsUser || setsGroup {
		// The ID that is not set has all its bits set, which chown(2) takes as "unchanged".
		if err := n.chown(int(int32(user)), int(int32(group))); err != nil {
			return err
		}
	}
	if setsMode {
		if err := syscall.Chmod(n.procPath(), mode); err != nil {
			return err
		}
	}
	d.recordAttribute(n, "change of mode or owner", func() error { return n.restoreOwnerAndMode(&before) })
	return nil
}

func (n *inode) chown(user, group int) error {
	return unix.Fchownat(n.fd, "", user, group, unix.AT_EMPTY_PATH)
}

// restoreOwnerAndMode sets the owner first, because a change of owner can clear bits of the mode.
func (n *inode) restoreOwnerAndMode(st *syscall.Stat_t) error {
	if err := n.chown(int(st.Uid), int(st.Gid)); err != nil || st.Mode&syscall.S_IFMT == syscall.S_IFLNK {
		return err
	}
	return syscall.Chmod(n.procPath(), st.Mode&permissionBits)
}

// dropPrivileges clears the set-user-ID and set-group-ID bits, as a change by an unprivileged process must.
func (n *inode) dropPrivileges() {
	st, err := n.stat()
	if err != nil {
		return
	}
	privileges := uint32(syscall.S_ISUID)
	if st.Mode&syscall.S_IXGRP != 0 { // otherwise the set-group-ID bit grants nothing
		privileges |= syscall.S_ISGID
	}
	if st.Mode&privileges != 0 {
		_ = syscall.Chmod(n.procPath(), st.Mode&permissionBits&^privileges)
	}
}

// setTimes changes the times of access and modification, if the request asks for that.
func (n *inode) setTimes(in *fuse.SetAttrIn) error {
	if in.Valid&(fuse.FATTR_ATIME|fuse.FATTR_MTIME) == 0 {
		return nil
	}
	times := []unix.Timespec{{Nsec: unix.UTIME_OMIT}, {Nsec: unix.UTIME_OMIT}}
	if accessed, given := in.GetATime(); given {
		times[0] = unix.NsecToTimespec(accessed.UnixNano())
	}
	if modified, given := in.GetMTime(); given {
		times[1] = unix.NsecToTimespec(modified.UnixNano())
	}
	return unix.UtimesNanoAt(unix.AT_FDCWD, n.procPath(), times, 0)
}

// GetXAttr implements fuse.RawFileSystem.
func (f *fileSystem) GetXAttr(_ <-chan struct{}, in *fuse.InHeader, name string, value []byte) (uint32, fuse.Status) {
	size := 0
	status := f.withNode(in.NodeId, func(n *node) (err error) {
		size, err = unix.Getxattr(n.procPath(), name, value)
		return err
	})
	return uint32(max(size, 0)), status
}

// ListXAttr implements fuse.RawFileSystem.
func (f *fileSystem) ListXAttr(_ <-chan struct{}, in *fuse.InHeader, names []byte) (uint32, fuse.Status) {
	size := 0
	status := f.withNode(in.NodeId, func(n *node) (err error) {
		size, err = unix.Listxattr(n.procPath(), names)
		return err
	})
	return uint32(max(size, 0)), status
}

// SetXAttr implements fuse.RawFileSystem.
func (f *fileSystem) SetXAttr(_ <-chan struct{}, in *fuse.SetXAttrIn, name string, value []byte) fuse.Status {
	return f.changeXAttr(in.NodeId, name, func(path string) error {
		return unix.Setxattr(path, name, value, int(in.Flags))
	})
}

// RemoveXAttr implements fuse.RawFileSystem.
func (f *fileSystem) RemoveXAttr(_ <-chan struct{}, in *fuse.InHeader, name string) fuse.Status {
	return f.changeXAttr(in.NodeId, name, func(path string) error { return unix.Removexattr(path, name) })
}

// changeXAttr calls do, which sets or removes an extended attribute of the file at path, and adds that to the journal.
func (f *fileSystem) changeXAttr(nodeID uint64, name string, do func(path string) error) fuse.Status {
	return f.withNode(nodeID, func(n *node) error {
		before, missing := n.xattr(name)
		if err := do(n.procPath()); err != nil {
			return err
		}
		f.disk.recordAttribute(n.inode, "change of the attribute "+name, func() error {
			if missing != nil {
				return unix.Removexattr(n.procPath(), name)
			}
			return unix.Setxattr(n.procPath(), name, before, 0)
		})
		return nil
	})
}

// xattr returns the value of an extended attribute.
func (n *inode) xattr(name string) ([]byte, error) {
	return readSized(func(buffer []byte) (int, error) { return unix.Getxattr(n.procPath(), name, buffer) })
}

// copyXAttrsTo gives the file at path the extended attributes of n.
func (n *inode) copyXAttrsTo(path string) (err error) {
	// This fails only where the underlying file system has no extended attributes.
	names, _ := readSized(func(buffer []byte) (int, error) { return unix.Listxattr(n.procPath(), buffer) })
	for name := range strings.SplitSeq(string(names), "\x00") {
		if value, missing := n.xattr(name); missing == nil && strings.HasPrefix(name, "user.") {
			err = errors.Join(err, unix.Setxattr(path, name, value, 0))
		}
	}
	return err
}

// readSized returns the result of a system call that, given an empty buffer, says how large a buffer it needs.
func readSized(read func(buffer []byte) (int, error)) ([]byte, error) {
	size, err := read(nil)
	if err != nil || size == 0 {
		return nil, err
	}
	buffer := make([]byte, size)
	size, err = read(buffer)
	return buffer[:max(size, 0)], err
}
