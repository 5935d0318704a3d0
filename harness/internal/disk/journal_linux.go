package disk

// This file keeps the journal: the changes of names and attributes that are not durable yet, each with the means to
// undo it. A power failure undoes them, newest first. An fsync makes some or all of them durable. Truncations and
// allocations belong to the journal too, but contents_linux.go keeps those. The caller of every function here holds
// the disk's mutex.

import (
	"errors"
	"os"
	"path/filepath"
	"slices"
	"strconv"
	"syscall"

	"golang.org/x/sys/unix"
)

// change is one creation, removal or rename, or one change of attributes.
type change struct {
	// owners are the inodes whose fsync makes the change durable on a strict disk: the file whose attributes changed,
	// or the directory of a name. A rename between directories has both.
	owners []*inode
	undo   []func() error // to be called in this order; nil once the change is durable

	displaced *inode // the file or directory that had the name before, or nil
	trashPath string // a hard link to displaced in the trash, or ""

	// These describe the change to the user.
	path, what string
	rule       Rule
}

// record adds a change that has been made to the journal.
func (d *Disk) record(c *change) {
	d.finishFlushes()
	for _, owner := range c.owners {
		owner.holders++
		owner.pending = append(owner.pending, c)
	}
	d.journal = append(d.journal, c)
	d.writes++
}

// recordAttribute adds a change of a file's attributes to the journal.
func (d *Disk) recordAttribute(n *inode, what string, undo func() error) {
	d.record(&change{
		owners: []*inode{n},
		undo:   []func() error{undo},
		path:   n.path(),
		what:   what,
		rule:   d.ruleFor(UnsyncedMetadata),
	})
}

// changeName calls do, which creates or removes a name in dir, and adds the change to the journal if it succeeds.
func (d *Disk) changeName(dir *inode, name, what string, do func() error) error {
	c, err := d.prepareNameChange(dir, name, what)
	if err != nil {
		return err
	}
	if err := do(); err != nil {
		d.dropUndo(c)
		return err
	}
	d.record(c)
	return nil
}

// prepareNameChange returns a change whose undoing restores a name in dir to its present state. The caller must pass
// it to record or to dropUndo.
//
// If the name is free, undoing removes it. If it is a directory, undoing creates it again, which suffices because only
// an empty directory can be removed or replaced. Any other file is linked into the trash, and moved back from there.
func (d *Disk) prepareNameChange(dir *inode, name, what string) (*change, error) {
	c := &change{owners: []*inode{dir}, path: dir.pathOf(name), what: what, rule: d.ruleFor(UnsyncedName)}
	// The path is computed late, since dir gets a new descriptor if it has to be created again.
	path := func() string { return dir.procPath() + "/" + name }
	old, err := d.holdChild(dir, name)
	if err == syscall.ENOENT {
		c.undo = []func() error{func() error { return os.RemoveAll(path()) }}
		return c, nil
	}
	if err != nil {
		return nil, err
	}
	c.displaced = old
	if st, err := old.stat(); err == nil && st.Mode&syscall.S_IFMT == syscall.S_IFDIR {
		c.undo = []func() error{func() error { return old.recreateDirectory(path()) }}
		return c, nil
	}
	d.trashed++
	kept := filepath.Join(d.trash, strconv.Itoa(d.trashed))
	if err := unix.Linkat(dir.fd, name, unix.AT_FDCWD, kept, 0); err != nil {
		d.dropUndo(c)
		return nil, err
	}
	old.trashLinks++
	c.trashPath = kept
	c.undo = []func() error{func() error { return os.Rename(kept, path()) }}
	return c, nil
}

// recreateDirectory creates the removed directory n again at path, with its attributes. n then stands for the new
// directory, so that its earlier changes are undone there.
func (n *inode) recreateDirectory(path string) error {
	st, err := n.stat()
	if err != nil {
		return err
	}
	if err := os.MkdirAll(path, 0o700); err != nil {
		return err
	}
	if err := n.copyXAttrsTo(path); err != nil {
		return err
	}
	fd, err := unix.Open(path, unix.O_PATH|unix.O_CLOEXEC, 0)
	if err != nil {
		return err
	}
	_ = syscall.Close(n.fd)
	n.fd = fd
	return n.restoreOwnerAndMode(&st)
}

// dropUndo drops the means to undo a change, because it has become durable or was never made.
func (d *Disk) dropUndo(c *change) {
	if c.trashPath != "" {
		_ = os.Remove(c.trashPath) // it is gone already if the change was undone
		c.displaced.trashLinks--
	}
	if c.displaced != nil {
		d.release(c.displaced)
	}
	*c = change{}
}

// commit makes a change of the journal durable. It must be the oldest of each of its owners. It is left empty, so
// committing it again does nothing.
func (d *Disk) commit(c *change) {
	for _, owner := range c.owners {
		owner.pending = owner.pending[1:]
		d.release(owner)
	}
	d.dropUndo(c)
}

// commitOldest makes the oldest count changes of the journal durable.
func (d *Disk) commitOldest(count int) {
	for _, c := range d.journal[:count] {
		d.commit(c)
	}
	d.journal = d.journal[count:]
}

// commitChangesOf makes durable the changes that an fsync of n covers on a strict disk. A rename between directories
// takes all earlier changes with it.
func (d *Disk) commitChangesOf(n *inode) {
	for len(n.pending) > 0 {
		if c := n.pending[0]; len(c.owners) > 1 {
			d.commitOldest(slices.Index(d.journal, c) + 1)
		} else {
			d.commit(c)
		}
	}
	for len(d.journal) > 0 && d.journal[0].undo == nil {
		d.journal = d.journal[1:]
	}
}

// undoJournal undoes the changes that are not durable, and adds them to lost.
func (d *Disk) undoJournal(lost losses) (err error) {
	for _, c := range slices.Backward(d.journal) {
		for _, undo := range c.undo {
			// A name that is missing has been removed since, either durably or outside the mount.
			if failed := undo(); !errors.Is(failed, os.ErrNotExist) {
				err = errors.Join(err, failed)
			}
		}
	}
	for _, c := range d.journal {
		if c.undo != nil {
			lost.add(Loss{Path: c.path, What: "undid the " + c.what, Rule: c.rule})
		}
	}
	return err
}
