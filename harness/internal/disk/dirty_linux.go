package disk

import (
	"io"
	"os"
	"syscall"

	"golang.org/x/sys/unix"
)

const pageSize = 4096

// dirtyFile holds what is needed to return a file to its last synced state.
// Appending costs no memory; overwriting and truncating cost the pages they destroy.
type dirtyFile struct {
	file    *os.File         // follows renames, and keeps the inode number from being reused
	size    int64            // when last synced
	pages   map[int64][]byte // synced contents, by offset
	written int64            // bytes since then
}

// touch prepares for a change to the bytes [from, to) of fd, which is open for
// reading and writing. It requires the mutex.
func (d *Disk) touch(fd int, from, to int64) (*dirtyFile, error) {
	var st syscall.Stat_t
	if err := syscall.Fstat(fd, &st); err != nil {
		return nil, err
	}
	d.writes++
	f := d.files[st.Ino]
	if f == nil {
		own, err := unix.FcntlInt(uintptr(fd), unix.F_DUPFD_CLOEXEC, 0)
		if err != nil {
			return nil, err
		}
		f = &dirtyFile{file: os.NewFile(uintptr(own), "a file in "+d.dir), size: st.Size, pages: map[int64][]byte{}}
		d.files[st.Ino] = f
	}
	for at := from - from%pageSize; at < min(to, f.size); at += pageSize {
		if f.pages[at] != nil {
			continue
		}
		page := make([]byte, pageSize)
		if _, err := f.file.ReadAt(page, at); err != nil && err != io.EOF {
			return nil, err
		}
		f.pages[at] = page
	}
	return f, nil
}

func (f *dirtyFile) restore() error {
	for at, page := range f.pages {
		if _, err := f.file.WriteAt(page, at); err != nil {
			return err
		}
	}
	return f.file.Truncate(f.size)
}

func (f *dirtyFile) nameless() bool {
	var st syscall.Stat_t
	return syscall.Fstat(int(f.file.Fd()), &st) == nil && st.Nlink == 0
}
