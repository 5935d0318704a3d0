package disk

import (
	"cmp"
	"errors"
	"fmt"
	"io/fs"
	"maps"
	"os"
	"path/filepath"
	"slices"
	"sync"
	"syscall"
	"time"

	"github.com/hanwen/go-fuse/v2/fuse"
)

// This file has the type Disk, and what the harness does with one: create it, sync it, cut its power and close it.

// Disk tracks the unsynced changes of one directory.
type Disk struct {
	Strict bool // follow POSIX and not ext4, as the package comment describes; set it before Start

	hooks

	dir string // the underlying directory, over which the disk is mounted
	// trash is a directory next to dir, with hard links to the files whose removal is not durable.
	trash string

	// mutex guards the fields below, all inodes, and the tables of the mount.
	mutex       sync.Mutex
	inodes      map[inodeID]*inode // those that are held
	dirty       map[*inode]bool    // the files with unsynced contents
	journal     []*change          // the changes of names and attributes that are not durable, oldest first
	uncommitted []*contents        // those that the next commit of the journal changes
	flushes     []flush            // those that began after the latest change in the journal
	trashed     int                // counts the files put into trash, which are named by number
	lastNodeID  uint64             // the latest number that an inode was given
	writes      int64              // see Writes
	unmounted   chan struct{}      // closed when the latest mount is gone

	// preallocated has, for each file, the highest offset that fallocate(2) has reached. An entry never shrinks, since
	// a power failure may undo a truncation or a removal.
	preallocated map[inodeID]int64

	outOfDescriptors bool // a request has failed because we could not open another file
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
	return newDisk(dir, trash), nil
}

// ForTrial returns a disk that only serves to find out whether mounting works. Nothing may be written to it. It
// creates no directory, so none is left if the program is killed meanwhile.
func ForTrial() *Disk { return newDisk(os.TempDir(), "") }

func newDisk(dir, trash string) *Disk {
	d := &Disk{
		dir:          dir,
		trash:        trash,
		inodes:       map[inodeID]*inode{},
		dirty:        map[*inode]bool{},
		preallocated: map[inodeID]int64{},
		lastNodeID:   fuse.FUSE_ROOT_ID,
		unmounted:    make(chan struct{}),
	}
	close(d.unmounted) // nothing is mounted yet
	return d
}

// Sync makes all changes so far durable, except the names and attributes on a strict disk.
func (d *Disk) Sync() { d.sync(!d.Strict) }

// Settle makes all changes durable, as the kernel does in time while a node is down. After that the directory may be
// changed from outside, and no power failure will undo the change. The processes that use the mount must have exited.
func (d *Disk) Settle() error {
	err := d.awaitUnmount()
	d.sync(true)
	return err
}

// sync makes the contents of all files durable, and the journal too if commit is set.
func (d *Disk) sync(commit bool) {
	d.mutex.Lock()
	defer d.mutex.Unlock()
	d.flushes = nil
	d.uncommitted = nil
	for file := range d.dirty {
		d.markSynced(file)
	}
	if commit {
		d.commitOldest(len(d.journal))
	}
}

// fsync makes durable what an fsync of a file or directory covers. The caller holds the mutex.
func (d *Disk) fsync(n *inode) {
	d.markSynced(n)
	if d.Strict {
		d.commitChangesOf(n)
		return
	}
	d.finishFlushes()
	d.commitJournal()
}

// commitJournal makes all changes of names, attributes and sizes durable. The caller holds the mutex.
func (d *Disk) commitJournal() {
	d.commitOldest(len(d.journal))
	d.commitContents()
}

// Writes counts the changes of contents and names so far, synced or not.
func (d *Disk) Writes() int64 {
	d.mutex.Lock()
	defer d.mutex.Unlock()
	return d.writes
}

// PowerOff undoes all changes that are not durable, and returns what was lost. The processes that use the mount must
// have exited.
func (d *Disk) PowerOff() ([]Loss, error) {
	return d.failPower(func(lost losses) (err error) {
		sizeRule := d.ruleFor(UnsyncedMetadata)
		for _, file := range d.dirtyFiles() {
			err = errors.Join(err, file.contents.restore(lost, sizeRule))
		}
		return errors.Join(err, d.undoJournal(lost))
	})
}

// failPower calls discard, with the mutex held, to undo changes. What is left afterwards is durable.
func (d *Disk) failPower(discard func(losses) error) ([]Loss, error) {
	if err := d.awaitUnmount(); err != nil {
		return nil, err
	}
	defer d.sync(true)
	d.mutex.Lock()
	defer d.mutex.Unlock()
	lost := losses{}
	err := discard(lost)
	return lost.list(), err
}

// ruleFor returns the rule by which this disk undoes a change other than a write, given the rule on a strict disk.
func (d *Disk) ruleFor(strict Rule) Rule {
	if d.Strict {
		return strict
	}
	return UncommittedChange
}

// dirtyFiles returns the files with unsynced contents, in the order in which the disk first met them.
func (d *Disk) dirtyFiles() []*inode {
	return slices.SortedFunc(maps.Keys(d.dirty), func(a, b *inode) int { return cmp.Compare(a.nodeID, b.nodeID) })
}

// Close keeps all changes. The processes that use the mount must have exited. It also returns an error if the disk
// has failed a call through no fault of the store.
func (d *Disk) Close() error {
	err := errors.Join(d.Settle(), os.RemoveAll(d.trash))
	d.mutex.Lock()
	defer d.mutex.Unlock()
	if d.outOfDescriptors {
		err = errors.Join(err, errors.New("the simulated disk failed calls of the store, because Pinyon ran out of "+
			"file descriptors; it needs one for each file, so raise the hard limit (ulimit -Hn)"))
	}
	return err
}

// awaitUnmount waits until the latest mount is gone, which happens when its last process has exited.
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

// inodeOf returns a file's inode number, and how many hard links it has.
func inodeOf(info fs.FileInfo) (inode, links uint64) {
	st := info.Sys().(*syscall.Stat_t)
	return st.Ino, uint64(st.Nlink)
}
