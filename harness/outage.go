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
	of map[string]*disk.Disk // by node

	mutex sync.Mutex
	lost  int64 // bytes
	err   error // a failed rollback fails the run: the damage is not the store's fault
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
	ds.of = map[string]*disk.Disk{}
	for id, n := range nodes {
		d, err := disk.New(n.spec.Dir)
		if err != nil {
			return err
		}
		ds.of[id] = d
	}
	return nil
}

// sync makes everything written so far durable.
func (ds *disks) sync() {
	for _, d := range ds.of {
		d.Sync()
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
