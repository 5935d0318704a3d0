package disk

// This file serves the requests that create, remove or rename a name. Each makes its change in the underlying
// directory, and adds it to the journal.

import (
	"os"
	"syscall"

	"github.com/hanwen/go-fuse/v2/fuse"
	"golang.org/x/sys/unix"
)

// permissionBits are the bits of a mode that chmod(2) sets.
const permissionBits = 0o7777

// addChild calls create, which makes a new file under a name in dir, and tells the kernel of that file.
func (f *fileSystem) addChild(
	dir *inode, name string, caller fuse.Caller, mode uint32, out *fuse.EntryOut, create func() error,
) (*node, error) {
	if err := f.disk.changeName(dir, name, "creation", create); err != nil {
		return nil, err
	}
	child, err := f.disk.holdChild(dir, name)
	if err != nil {
		return nil, err
	}
	defer f.disk.release(child)
	if err := child.giveTo(caller, dir, mode); err != nil {
		return nil, err
	}
	return f.introduce(child, out)
}

// giveTo gives a new file in dir the owner and the mode that it would have if the caller had created it directly. We
// may run as another user, and with another umask. The kernel has already applied the caller's umask to mode.
func (n *inode) giveTo(caller fuse.Caller, dir *inode, mode uint32) error {
	st, err := n.stat()
	if err != nil {
		return err
	}
	if st.Uid == 0 && (caller.Uid != 0 || caller.Gid != st.Gid) {
		group := int(caller.Gid)
		if parent, err := dir.stat(); err == nil && parent.Mode&syscall.S_ISGID != 0 {
			group = int(parent.Gid)
		}
		if err := n.chown(int(caller.Uid), group); err != nil {
			return err
		}
	}
	switch st.Mode & syscall.S_IFMT {
	case syscall.S_IFLNK:
		return nil // a symbolic link has no mode of its own
	case syscall.S_IFDIR:
		mode |= st.Mode & syscall.S_ISGID // inherited from its parent
	}
	return syscall.Chmod(n.procPath(), mode&permissionBits)
}

// Create implements fuse.RawFileSystem.
func (f *fileSystem) Create(_ <-chan struct{}, in *fuse.CreateIn, name string, out *fuse.CreateOut) fuse.Status {
	return f.withNode(in.NodeId, func(dir *node) error {
		var file *os.File
		child, err := f.addChild(dir.inode, name, in.Caller, in.Mode, &out.EntryOut, func() (err error) {
			file, err = createFile(dir.inode, name, unix.O_CREAT|unix.O_NOFOLLOW, in)
			return err
		})
		if err != nil {
			_ = file.Close() // this does nothing if file is nil
			return err
		}
		f.addHandle(child, file, in.Flags, &out.OpenOut)
		return nil
	})
}

// Tmpfile implements fuse.RawFileSystem. The file has no name yet, so there is nothing for the journal to undo.
func (f *fileSystem) Tmpfile(_ <-chan struct{}, in *fuse.CreateIn, out *fuse.CreateOut) fuse.Status {
	return f.withNode(in.NodeId, func(dir *node) (err error) {
		file, err := createFile(dir.inode, ".", unix.O_TMPFILE, in)
		if err != nil {
			return err
		}
		defer func() {
			if err != nil {
				_ = file.Close()
			}
		}()
		unnamed, err := f.disk.hold(unix.AT_FDCWD, descriptorPath(int(file.Fd())), 0)
		if err != nil {
			return err
		}
		defer f.disk.release(unnamed)
		unnamed.seenAt(dir.inode, "(unnamed)")
		if err := unnamed.giveTo(in.Caller, dir.inode, in.Mode); err != nil {
			return err
		}
		child, err := f.introduce(unnamed, &out.EntryOut)
		if err == nil {
			f.addHandle(child, file, in.Flags, &out.OpenOut)
		}
		return err
	})
}

// createFile creates the underlying file for a request, and opens it for reading and writing.
func createFile(dir *inode, name string, flags int, in *fuse.CreateIn) (*os.File, error) {
	flags |= unix.O_RDWR | unix.O_CLOEXEC | int(in.Flags)&(unix.O_EXCL|unix.O_TRUNC)
	fd, err := unix.Openat(dir.fd, name, flags, in.Mode&permissionBits)
	if err != nil {
		return nil, err
	}
	return os.NewFile(uintptr(fd), name), nil
}

// Mkdir implements fuse.RawFileSystem.
func (f *fileSystem) Mkdir(_ <-chan struct{}, in *fuse.MkdirIn, name string, out *fuse.EntryOut) fuse.Status {
	if err := f.admitChild(in.NodeId, name); err != nil {
		return fuse.ToStatus(err)
	}
	return f.withNode(in.NodeId, func(dir *node) error {
		create := func() error { return unix.Mkdirat(dir.fd, name, in.Mode) }
		_, err := f.addChild(dir.inode, name, in.Caller, in.Mode, out, create)
		return err
	})
}

// Mknod implements fuse.RawFileSystem.
func (f *fileSystem) Mknod(_ <-chan struct{}, in *fuse.MknodIn, name string, out *fuse.EntryOut) fuse.Status {
	return f.withNode(in.NodeId, func(dir *node) error {
		create := func() error { return unix.Mknodat(dir.fd, name, in.Mode, int(in.Rdev)) }
		_, err := f.addChild(dir.inode, name, in.Caller, in.Mode, out, create)
		return err
	})
}

// Symlink implements fuse.RawFileSystem.
func (f *fileSystem) Symlink(_ <-chan struct{}, in *fuse.InHeader, to, name string, out *fuse.EntryOut) fuse.Status {
	if len(to) > maxInlineTarget {
		if err := f.admitChild(in.NodeId, name); err != nil {
			return fuse.ToStatus(err)
		}
	}
	return f.withNode(in.NodeId, func(dir *node) error {
		create := func() error { return unix.Symlinkat(to, dir.fd, name) }
		_, err := f.addChild(dir.inode, name, in.Caller, 0, out, create)
		return err
	})
}

// Link implements fuse.RawFileSystem.
func (f *fileSystem) Link(_ <-chan struct{}, in *fuse.LinkIn, name string, out *fuse.EntryOut) fuse.Status {
	return f.withNodes(in.NodeId, in.Oldnodeid, func(dir, file *inode) error {
		err := f.disk.changeName(dir, name, "creation as a link to "+file.path(), func() error {
			return unix.Linkat(unix.AT_FDCWD, file.procPath(), dir.fd, name, unix.AT_SYMLINK_FOLLOW)
		})
		if err != nil {
			return err
		}
		file.seenAt(dir, name)
		_, err = f.introduce(file, out)
		return err
	})
}

// Unlink implements fuse.RawFileSystem.
func (f *fileSystem) Unlink(_ <-chan struct{}, in *fuse.InHeader, name string) fuse.Status {
	return f.remove(in.NodeId, name, 0)
}

// Rmdir implements fuse.RawFileSystem.
func (f *fileSystem) Rmdir(_ <-chan struct{}, in *fuse.InHeader, name string) fuse.Status {
	return f.remove(in.NodeId, name, unix.AT_REMOVEDIR)
}

func (f *fileSystem) remove(dirID uint64, name string, flags int) fuse.Status {
	return f.withNode(dirID, func(dir *node) error {
		return f.disk.changeName(dir.inode, name, "removal", func() error { return unix.Unlinkat(dir.fd, name, flags) })
	})
}

// Rename implements fuse.RawFileSystem.
func (f *fileSystem) Rename(_ <-chan struct{}, in *fuse.RenameIn, oldName, newName string) fuse.Status {
	describe := func() Call {
		call := Call{Op: Rename}
		f.withNodes(in.NodeId, in.Newdir, func(from, to *inode) error {
			call.OldPath = from.pathOf(oldName)
			call.Path = to.pathOf(newName)
			return nil
		})
		return call
	}
	if err := f.disk.admit(describe); err != nil {
		return fuse.ToStatus(err)
	}
	return f.withNodes(in.NodeId, in.Newdir, func(from, to *inode) error {
		return f.disk.rename(from, oldName, to, newName, uint(in.Flags))
	})
}

// rename moves a name, and adds that to the journal. To undo it, the file is renamed back, and then whatever it
// replaced is restored. An exchange of two names is undone by another exchange.
func (d *Disk) rename(from *inode, oldName string, to *inode, newName string, flags uint) error {
	moved, err := d.holdChild(from, oldName)
	if err != nil {
		return err
	}
	defer d.release(moved)
	c, err := d.prepareNameChange(to, newName, "rename from "+from.pathOf(oldName))
	if err != nil {
		return err
	}
	if err := unix.Renameat2(from.fd, oldName, to.fd, newName, flags); err != nil {
		d.dropUndo(c)
		return err
	}
	moved.seenAt(to, newName)
	if from != to {
		c.owners = append(c.owners, from)
	}
	exchange := flags & unix.RENAME_EXCHANGE
	renameBack := func() error { return unix.Renameat2(to.fd, newName, from.fd, oldName, exchange) }
	switch {
	case c.displaced == nil:
		c.undo = []func() error{renameBack}
	case exchange != 0:
		c.what = "exchange with " + from.pathOf(oldName)
		c.displaced.seenAt(from, oldName)
		c.undo = []func() error{renameBack}
	default:
		d.flushFile(moved) // ext4 writes out a file that replaces another (auto_da_alloc)
		c.undo = append([]func() error{renameBack}, c.undo...)
	}
	d.record(c)
	return nil
}
