package disk

import (
	"errors"
	"fmt"
	"os"
	"path/filepath"
	"slices"
	"sync"
	"time"
)

// Disk tracks the unsynced changes of one directory.
type Disk struct {
	Strict bool // only the fsync of a directory makes its names durable; set it before Start

	dir   string
	trash string // links to files whose removal is not synced; next to dir

	mutex     sync.Mutex
	files     map[uint64]*dirtyFile // by inode
	folders   map[uint64]*folder    // by inode
	journal   []*change             // oldest first
	trashed   int                   // the name of the last file in trash
	writes    int64                 // see Writes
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
	d := &Disk{dir: dir, trash: trash, files: map[uint64]*dirtyFile{}, folders: map[uint64]*folder{}, unmounted: make(chan struct{})}
	close(d.unmounted)
	return d, nil
}

// Sync makes all changes so far durable, except the names on a strict disk.
func (d *Disk) Sync() { d.sync(!d.Strict) }

func (d *Disk) sync(names bool) {
	d.mutex.Lock()
	defer d.mutex.Unlock()
	for inode := range d.files {
		d.forget(inode)
	}
	if names {
		d.commit(len(d.journal))
	}
}

// Writes counts the changes of contents and names so far, synced or not.
func (d *Disk) Writes() int64 {
	d.mutex.Lock()
	defer d.mutex.Unlock()
	return d.writes
}

// PowerOff undoes all unsynced changes and returns how many written bytes were
// lost. The processes that use the mount must have exited.
func (d *Disk) PowerOff() (lost int64, err error) {
	if err := d.awaitUnmount(); err != nil {
		return 0, err
	}
	defer d.sync(true)
	d.mutex.Lock()
	defer d.mutex.Unlock()
	for _, f := range d.files {
		lost += f.written
		err = errors.Join(err, f.restore())
	}
	for _, c := range slices.Backward(d.journal) {
		for _, undo := range c.undo {
			if e := undo(); !errors.Is(e, os.ErrNotExist) { // else it was removed, durably or outside the mount
				err = errors.Join(err, e)
			}
		}
	}
	return lost, err
}

// Close keeps all changes. The processes that use the mount must have exited.
func (d *Disk) Close() error {
	err := d.awaitUnmount()
	d.sync(true)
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

// forget makes the contents of a file durable. It requires the mutex.
func (d *Disk) forget(inode uint64) {
	if f := d.files[inode]; f != nil {
		_ = f.file.Close()
		delete(d.files, inode)
	}
}
