package disk

import (
	"errors"
	"fmt"
	"os"
	"path/filepath"
	"slices"
	"strconv"
	"syscall"
)

// This file keeps the changes of names that are not durable yet. All its methods
// require the disk's mutex.

// folder is a directory with such changes. It is held open, because it may be
// renamed, durably, before they are undone.
type folder struct {
	inode   uint64
	file    *os.File
	pending []*change // oldest first
}

// path leads to a name in f, wherever f is now.
func (f *folder) path(name string) string {
	return fmt.Sprintf("/proc/self/fd/%d/%s", f.file.Fd(), name)
}

// change is one creation, removal or rename.
type change struct {
	folders []*folder      // that of the name, then that of a renamed file's old name
	undo    []func() error // in this order; nil once the change is durable
	kept    string         // in the trash, the file that had the name; "": none
	inode   uint64         // of that file
}

// moves reports whether c is a rename from one directory to another.
func (c *change) moves() bool { return c.folders[0] != c.folders[len(c.folders)-1] }

// begin prepares a change of a name in dirs[0]. It must be journaled or settled.
func (d *Disk) begin(name string, dirs ...string) (*change, error) {
	c := &change{}
	for _, dir := range dirs {
		f, err := d.folderAt(dir)
		if err != nil {
			return c, err
		}
		c.folders, f.pending = append(c.folders, f), append(f.pending, c)
	}
	putBack, err := d.preserve(c, name)
	c.undo = []func() error{putBack}
	return c, err
}

func (d *Disk) folderAt(path string) (*folder, error) {
	var st syscall.Stat_t
	if err := syscall.Stat(path, &st); err != nil {
		return nil, err
	}
	if d.folders[st.Ino] == nil {
		file, err := os.Open(path)
		if err != nil {
			return nil, err
		}
		d.folders[st.Ino] = &folder{inode: st.Ino, file: file}
	}
	return d.folders[st.Ino], nil
}

// preserve returns a function that puts back what now has the name, once that has
// been removed or replaced. Only empty directories can be.
func (d *Disk) preserve(c *change, name string) (putBack func() error, err error) {
	path := func() string { return c.folders[0].path(name) }
	var st syscall.Stat_t
	switch err := syscall.Lstat(path(), &st); {
	case err == syscall.ENOENT:
		return func() error { return os.RemoveAll(path()) }, nil
	case err != nil:
		return nil, err
	case st.Mode&syscall.S_IFMT == syscall.S_IFDIR:
		old := d.folders[st.Ino]
		return func() error { return remake(path(), &st, old) }, nil
	}
	d.trashed++
	kept := filepath.Join(d.trash, strconv.Itoa(d.trashed))
	if err := syscall.Link(path(), kept); err != nil {
		return nil, err
	}
	c.kept, c.inode = kept, st.Ino
	return func() error { return os.Rename(kept, path()) }, nil
}

// remake puts back a directory. Earlier changes in old, unless it is nil, are then
// undone in the new one.
func remake(path string, st *syscall.Stat_t, old *folder) error {
	err := errors.Join(os.MkdirAll(path, 0o700), os.Chown(path, int(st.Uid), int(st.Gid)), syscall.Chmod(path, st.Mode))
	if err != nil || old == nil || len(old.pending) == 0 {
		return err
	}
	file, err := os.Open(path)
	if err == nil {
		_ = old.file.Close()
		old.file = file
	}
	return err
}

// settle gives up the means to undo a change, the oldest or newest of its folders.
func (d *Disk) settle(c *change) {
	for _, f := range c.folders {
		if f.pending[0] == c {
			f.pending = f.pending[1:]
		} else {
			f.pending = f.pending[:len(f.pending)-1]
		}
		if len(f.pending) == 0 {
			_ = f.file.Close()
			delete(d.folders, f.inode)
		}
	}
	if c.kept != "" {
		_ = os.Remove(c.kept)
		if f := d.files[c.inode]; f != nil && f.nameless() {
			d.forget(c.inode)
		}
	}
	*c = change{}
}

// commit makes the oldest n changes of the journal durable.
func (d *Disk) commit(n int) {
	for _, c := range d.journal[:n] {
		d.settle(c)
	}
	d.journal = d.journal[n:]
}

// syncNames makes durable the names that an fsync of a file or directory covers.
func (d *Disk) syncNames(inode uint64) {
	if !d.Strict {
		d.commit(len(d.journal))
	}
	for f := d.folders[inode]; f != nil && len(f.pending) > 0; {
		if c := f.pending[0]; c.moves() {
			d.commit(slices.Index(d.journal, c) + 1)
		} else {
			d.settle(c)
		}
	}
}
