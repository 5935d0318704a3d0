package disk

import (
	"errors"
	"fmt"
	"os"
	"path/filepath"
	"slices"
	"strconv"
	"sync"
	"syscall"
	"time"
)

// Disk tracks the unsynced changes of one directory.
type Disk struct {
	dir   string
	trash string // links to files whose removal is not synced; next to dir

	mutex     sync.Mutex
	files     map[uint64]*dirtyFile // by inode
	journal   []func() error        // each undoes a change of names; oldest first
	trashed   []uint64              // the inodes in trash, named by their index
	unmounted chan struct{}         // closed when the latest mount is gone
}

// New returns a disk on which the current contents of dir are durable.
func New(dir string) (*Disk, error) {
	dir, err := filepath.Abs(dir)
	if err != nil {
		return nil, err
	}
	trash, err := os.MkdirTemp(filepath.Dir(dir), ".removed-")
	if err != nil {
		return nil, err
	}
	d := &Disk{dir: dir, trash: trash, files: map[uint64]*dirtyFile{}, unmounted: make(chan struct{})}
	close(d.unmounted)
	return d, nil
}

// Sync makes all changes so far durable.
func (d *Disk) Sync() {
	d.mutex.Lock()
	defer d.mutex.Unlock()
	for inode := range d.files {
		d.forget(inode)
	}
	d.commit()
}

// PowerOff undoes all unsynced changes and returns how many written bytes were
// lost. The processes that use the mount must have exited.
func (d *Disk) PowerOff() (lost int64, err error) {
	if err := d.awaitUnmount(); err != nil {
		return 0, err
	}
	defer d.Sync()
	d.mutex.Lock()
	defer d.mutex.Unlock()
	for _, f := range d.files {
		lost += f.written
		err = errors.Join(err, f.restore())
	}
	for _, undo := range slices.Backward(d.journal) {
		if e := undo(); !errors.Is(e, os.ErrNotExist) { // else it was removed outside the mount
			err = errors.Join(err, e)
		}
	}
	return lost, err
}

// Close keeps all changes. The processes that use the mount must have exited.
func (d *Disk) Close() error {
	err := d.awaitUnmount()
	d.Sync()
	return errors.Join(err, os.RemoveAll(d.trash))
}

func (d *Disk) awaitUnmount() error {
	d.mutex.Lock()
	unmounted := d.unmounted
	d.mutex.Unlock()
	select {
	case <-unmounted:
		return nil
	case <-time.After(30 * time.Second):
		return fmt.Errorf("%s is still in use", d.dir)
	}
}

// The methods below require the mutex.

// forget makes the contents of a file durable.
func (d *Disk) forget(inode uint64) {
	if f := d.files[inode]; f != nil {
		_ = f.file.Close()
		delete(d.files, inode)
	}
}

// commit makes all names durable.
func (d *Disk) commit() {
	for i, inode := range d.trashed {
		_ = os.Remove(filepath.Join(d.trash, strconv.Itoa(i)))
		if f := d.files[inode]; f != nil && f.nameless() {
			d.forget(inode)
		}
	}
	d.journal, d.trashed = nil, nil
}

// preserve returns a function that puts back what is now at path, once that has
// been removed or replaced. Only empty directories can be.
func (d *Disk) preserve(path string) (putBack func() error, err error) {
	var st syscall.Stat_t
	switch err := syscall.Lstat(path, &st); {
	case err == syscall.ENOENT:
		return func() error { return os.RemoveAll(path) }, nil
	case err != nil:
		return nil, err
	case st.Mode&syscall.S_IFMT == syscall.S_IFDIR:
		return func() error {
			return errors.Join(os.MkdirAll(path, 0o700), os.Chown(path, int(st.Uid), int(st.Gid)), syscall.Chmod(path, st.Mode))
		}, nil
	}
	kept := filepath.Join(d.trash, strconv.Itoa(len(d.trashed)))
	if err := syscall.Link(path, kept); err != nil {
		return nil, err
	}
	d.trashed = append(d.trashed, st.Ino)
	return func() error { return os.Rename(kept, path) }, nil
}
