package harness

import (
	"errors"
	"fmt"
	"os"
	"path/filepath"
	"slices"
	"sync"

	"pinyon/faultnet"
	"pinyon/harness/internal/disk"
)

// disks are the simulated disks of a run with power failures. Other runs have none.
type disks struct {
	of     map[string]*disk.Disk // by node
	strict bool

	mutex   sync.Mutex
	startup map[string]int64 // by node, the writes that it made while it started
	cut     bool             // a node has lost power
	used    bool             // one that had written more than that
	lost    int64            // bytes
	err     error            // a failed rollback fails the run: the damage is not the store's fault
}

func cutsPower(s faultnet.Step) bool { return s.Kind == faultnet.Power }

// canCutPower returns why this machine cannot simulate power failures, or nil.
// Only a trial mount can tell.
var canCutPower = sync.OnceValue(func() error {
	parent, err := os.MkdirTemp("", "pinyon-")
	if err != nil {
		return err
	}
	defer os.RemoveAll(parent)
	dir := filepath.Join(parent, "data")
	if err := os.Mkdir(dir, 0o700); err != nil {
		return err
	}
	d, err := disk.New(dir)
	if err != nil {
		return err
	}
	if err := errors.Join(tryMount(d), d.Close()); err != nil {
		return fmt.Errorf("power failures need /dev/fuse, and either root or unprivileged user namespaces: %w", err)
	}
	return nil
})

// attach gives each node a disk if the schedule has a power failure.
func (ds *disks) attach(nodes map[string]*node, s *faultnet.Schedule) error {
	if !slices.ContainsFunc(s.Steps, cutsPower) {
		return nil
	}
	ds.of, ds.startup = map[string]*disk.Disk{}, map[string]int64{}
	for id, n := range nodes {
		d, err := disk.New(n.spec.Dir)
		if err != nil {
			return err
		}
		ds.of[id], d.Strict = d, ds.strict
	}
	return nil
}

// sync makes what the nodes wrote during their first start durable.
func (ds *disks) sync() {
	for id, d := range ds.of {
		d.Sync()
		ds.startup[id] = d.Writes()
	}
}

// starting sets aside what a node writes until done is called: a store that keeps its
// data elsewhere may still leave a lock file in its folder.
func (ds *disks) starting(id string) (done func()) {
	d := ds.of[id]
	if d == nil {
		return func() {}
	}
	before := d.Writes()
	return func() {
		ds.mutex.Lock()
		defer ds.mutex.Unlock()
		ds.startup[id] += d.Writes() - before
	}
}

// cutPower kills a node and discards its unsynced writes.
func (c *cluster) cutPower(id string) error {
	if err := c.kill(id); err != nil {
		return err
	}
	ds := &c.disks
	lost, err := ds.of[id].PowerOff()
	if err != nil {
		err = fmt.Errorf("discarding the unsynced writes of %s: %w", id, err)
	}
	ds.mutex.Lock()
	defer ds.mutex.Unlock()
	ds.lost, ds.err = ds.lost+lost, errors.Join(ds.err, err)
	ds.cut, ds.used = true, ds.used || ds.of[id].Writes() > ds.startup[id]
	return err
}

// close requires that the nodes have exited.
func (ds *disks) close() error {
	err := ds.err
	for _, d := range ds.of {
		err = errors.Join(err, d.Close())
	}
	return err
}
