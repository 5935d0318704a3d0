package disk

// This file serves the requests on open files and directories. A write first saves the data that it destroys, and an
// fsync makes changes durable.

import (
	"io"
	"os"
	"syscall"

	"github.com/hanwen/go-fuse/v2/fuse"
	"golang.org/x/sys/unix"
)

// handle is an open file or directory. It holds its inode once.
type handle struct {
	inode *inode
	file  *os.File // the underlying file
	fd    int      // the descriptor of file

	emptiedAtClose int       // inode.emptied when a descriptor of this handle was last closed
	lastWrite      writeCall // the latest write that the hooks saw
}

// addHandle fills in the reply to a request that has opened n with the given flags of open(2).
func (f *fileSystem) addHandle(n *node, file *os.File, flags uint32, out *fuse.OpenOut) {
	n.holders++
	f.lastHandle++
	f.handles[f.lastHandle] = &handle{inode: n.inode, file: file, fd: int(file.Fd())}
	out.Fh = f.lastHandle
	out.OpenFlags = n.cacheFlagsOnOpen(flags)
}

// closeHandle closes a handle, unless the end of the mount has done so. The caller holds the disk's mutex.
func (f *fileSystem) closeHandle(number uint64) {
	h := f.handles[number]
	if h == nil {
		return
	}
	// The kernel does not wait for the release of a handle, so the file may have been emptied again by now.
	h.inode.rewritten = max(h.inode.rewritten, h.emptiedAtClose)
	_ = h.file.Close()
	delete(f.handles, number)
	f.disk.release(h.inode)
}

// withHandle is withNode for a request on an open file.
func (f *fileSystem) withHandle(number uint64, do func(*handle) error) fuse.Status {
	f.disk.mutex.Lock()
	defer f.disk.mutex.Unlock()
	h := f.handles[number]
	if h == nil {
		return fuse.EBADF
	}
	return fuse.ToStatus(do(h))
}

// withHandleUnlocked is withHandle for work that must not hold up other requests.
func (f *fileSystem) withHandleUnlocked(number uint64, do func(*handle) error) fuse.Status {
	f.disk.mutex.Lock()
	h := f.handles[number]
	f.disk.mutex.Unlock()
	if h == nil {
		return fuse.EBADF
	}
	return fuse.ToStatus(do(h))
}

// Open implements fuse.RawFileSystem. The underlying file gets none of the caller's flags, since the kernel acts on
// them itself: it finds the offset for O_APPEND, and follows a write with O_SYNC or O_DSYNC by an fsync request.
func (f *fileSystem) Open(_ <-chan struct{}, in *fuse.OpenIn, out *fuse.OpenOut) fuse.Status {
	access := syscall.O_RDWR // a writer must read too, in order to save the data that it overwrites
	if in.Flags&syscall.O_ACCMODE == syscall.O_RDONLY {
		access = syscall.O_RDONLY
	}
	return f.withNode(in.NodeId, func(n *node) error {
		file, err := n.open(access)
		if err == nil {
			f.addHandle(n, file, in.Flags, out)
		}
		return err
	})
}

// Flush implements fuse.RawFileSystem. The kernel sends it for each close(2). ext4 writes out a file that was
// truncated to nothing when that file is closed (auto_da_alloc).
func (f *fileSystem) Flush(_ <-chan struct{}, in *fuse.FlushIn) fuse.Status {
	return f.withHandle(in.Fh, func(h *handle) error {
		// The closed descriptor may have a duplicate, through which the rewriting goes on. So only the release of
		// the handle ends it.
		h.emptiedAtClose = h.inode.emptied
		if h.inode.emptied > h.inode.rewritten {
			f.disk.flushFile(h.inode)
		}
		return nil
	})
}

// Release implements fuse.RawFileSystem.
func (f *fileSystem) Release(_ <-chan struct{}, in *fuse.ReleaseIn) {
	f.disk.mutex.Lock()
	defer f.disk.mutex.Unlock()
	f.closeHandle(in.Fh)
}

// Read implements fuse.RawFileSystem.
func (f *fileSystem) Read(_ <-chan struct{}, in *fuse.ReadIn, buffer []byte) (fuse.ReadResult, fuse.Status) {
	length := 0
	status := f.withHandleUnlocked(in.Fh, func(h *handle) (err error) {
		length, err = h.file.ReadAt(buffer[:min(len(buffer), int(in.Size))], int64(in.Offset))
		if err == io.EOF {
			return nil
		}
		return err
	})
	return fuse.ReadResultData(buffer[:length]), status
}

// Write implements fuse.RawFileSystem.
func (f *fileSystem) Write(_ <-chan struct{}, in *fuse.WriteIn, data []byte) (uint32, fuse.Status) {
	at := int64(in.Offset)
	mapped := in.WriteFlags&fuse.WRITE_CACHE != 0
	failure := f.disk.admit(func() Call { return f.describeWrite(in, mapped) })
	if failure != nil && !mapped {
		return 0, f.failWrite(in.Fh, at, len(data), failure)
	}
	// ext4 reserves the block of a mapped page when the process first stores to it, so saving the page needs no space.
	if !mapped {
		if fitting, refusal := f.admitRange(in.Fh, at, at+int64(len(data))); refusal != nil {
			status := f.failWrite(in.Fh, at+fitting, len(data)-int(fitting), refusal)
			if fitting == 0 || in.Flags&syscall.O_DIRECT != 0 { // ext4 does not cut a direct write short
				return 0, status
			}
			data = data[:fitting]
		}
	}
	// When Linux fails to write back a mapped page, it reports the error but keeps the page in its cache. The
	// underlying file plays the part of that cache, so it gets the data in either case.
	length := 0
	status := f.withHandle(in.Fh, func(h *handle) (err error) {
		length, err = f.disk.write(h.inode, h.file, data, at)
		if in.WriteFlags&fuse.WRITE_KILL_SUIDGID != 0 {
			h.inode.dropPrivileges()
		}
		if in.Flags&syscall.O_DIRECT != 0 {
			f.disk.beginFlush(h.inode, at, at+int64(length))
		}
		return err
	})
	if failure != nil {
		return 0, fuse.ToStatus(failure)
	}
	return uint32(length), status
}

// failWrite takes back the bytes of a write that will not be stored, and returns the failure as the status of a reply.
func (f *fileSystem) failWrite(handleNumber uint64, at int64, length int, failure error) fuse.Status {
	return f.withHandleUnlocked(handleNumber, func(h *handle) error {
		f.dropFailedWrite(h, at, length)
		return failure
	})
}

// describeWrite describes the system call of which a write request is a part.
func (f *fileSystem) describeWrite(in *fuse.WriteIn, mapped bool) Call {
	call := Call{Op: Write, Bytes: int(in.Size), Mapped: mapped}
	var current writeCall
	known := false
	if !mapped { // the kernel writes mapped pages back on its own
		current, known = currentWriteCall(in.Pid)
	}
	f.withHandle(in.Fh, func(h *handle) error {
		call.Path = h.inode.path()
		if known {
			call.Bytes = current.bytes
			call.continued = current == h.lastWrite
			h.lastWrite = current
		}
		return nil
	})
	return call
}

// Fallocate implements fuse.RawFileSystem.
func (f *fileSystem) Fallocate(_ <-chan struct{}, in *fuse.FallocateIn) fuse.Status {
	if in.Mode&unix.FALLOC_FL_PUNCH_HOLE == 0 {
		if _, refusal := f.admitRange(in.Fh, int64(in.Offset), int64(in.Offset+in.Length)); refusal != nil {
			return fuse.ToStatus(refusal)
		}
	}
	return f.withHandle(in.Fh, func(h *handle) error {
		return f.disk.allocate(h.inode, h.file, in.Mode, int64(in.Offset), int64(in.Length))
	})
}

// Lseek implements fuse.RawFileSystem, for SEEK_DATA and SEEK_HOLE.
func (f *fileSystem) Lseek(_ <-chan struct{}, in *fuse.LseekIn, out *fuse.LseekOut) fuse.Status {
	return f.withHandle(in.Fh, func(h *handle) error {
		offset, err := h.file.Seek(int64(in.Offset), int(in.Whence))
		out.Offset = uint64(offset)
		return err
	})
}

// Fsync implements fuse.RawFileSystem. It also syncs the underlying file, so that a sync takes as long as it normally
// does.
func (f *fileSystem) Fsync(cancel <-chan struct{}, in *fuse.FsyncIn) fuse.Status {
	if status := f.FsyncDir(cancel, in); !status.Ok() {
		return status
	}
	return f.withHandleUnlocked(in.Fh, func(h *handle) error { return syscall.Fdatasync(h.fd) })
}

// FsyncDir implements fuse.RawFileSystem. It makes durable what an fsync of the handle covers, be that a directory or
// a file.
func (f *fileSystem) FsyncDir(_ <-chan struct{}, in *fuse.FsyncIn) fuse.Status {
	describe := func() Call {
		call := Call{Op: Fsync}
		f.withHandle(in.Fh, func(h *handle) error {
			call.Path = h.inode.path()
			return nil
		})
		return call
	}
	if err := f.disk.admit(describe); err != nil {
		return fuse.ToStatus(err)
	}
	return f.withHandle(in.Fh, func(h *handle) error {
		f.disk.fsync(h.inode)
		return nil
	})
}

// OpenDir implements fuse.RawFileSystem.
func (f *fileSystem) OpenDir(cancel <-chan struct{}, in *fuse.OpenIn, out *fuse.OpenOut) fuse.Status {
	return f.Open(cancel, in, out)
}

// ReleaseDir implements fuse.RawFileSystem.
func (f *fileSystem) ReleaseDir(in *fuse.ReleaseIn) { f.Release(nil, in) }

// ReadDir implements fuse.RawFileSystem. The offsets of the entries are those of the underlying directory, so the
// kernel's next request says where to go on.
func (f *fileSystem) ReadDir(_ <-chan struct{}, in *fuse.ReadIn, out *fuse.DirEntryList) fuse.Status {
	return f.withHandle(in.Fh, func(h *handle) error {
		if _, err := syscall.Seek(h.fd, int64(in.Offset), io.SeekStart); err != nil {
			return err
		}
		// Parse views an entry as a struct with room for the longest name, so the buffer extends beyond the entries.
		buffer := make([]byte, in.Size+syscall.NAME_MAX+1)
		length, err := syscall.Getdents(h.fd, buffer[:in.Size])
		for at := 0; at < length; {
			var entry fuse.DirEntry
			at += entry.Parse(buffer[at:])
			if !out.AddDirEntry(entry) {
				break
			}
		}
		return err
	})
}
