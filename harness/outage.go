package harness

import (
	"errors"
	"fmt"
	"path/filepath"
	"slices"
	"sync"

	"pinyon/faultnet"
	"pinyon/harness/internal/disk"
	"pinyon/harness/internal/process"
)

// This file gives the nodes simulated disks (package disk) as their data directories, in the runs that need them. It
// also carries out power failures, which kill a node and undo all or some of the writes that it had not synced.
//
// The file also tracks whether the nodes use their disks at all. If they wrote to them only while starting, the
// store keeps its data elsewhere, and the power failures have tested nothing.

// disks are the simulated disks of a run, and the state of its faults of the disk.
type disks struct {
	byNode map[string]*disk.Disk // nil in a run that needs no simulated disks
	// always says that the nodes get disks whatever the first schedule has, because a later one may need them.
	always bool
	// strict says that a new or renamed file survives only if its directory was synced too.
	strict bool

	mutex         sync.Mutex
	startupWrites map[string]int64    // by node, the number of writes that it made while starting
	powerWasCut   bool                // some node has lost power
	used          bool                // some node that lost power had written after starting
	lost          int64               // the bytes that were discarded
	spared        map[string][]string // by node, the files that the adapter supplied
	holds         map[string]func()   // by node, the function that releases the system call which a trigger holds
	// err is set if undoing writes failed. That fails the run, since the damage is not the store's fault.
	err error
}

// errNoDisk is the error of a fault that needs a simulated disk, in a run that began without one.
var errNoDisk = errors.New("the node has no simulated disk")

// canCutPower returns why this machine cannot simulate disks, or nil.
// Only a trial mount can tell.
var canCutPower = sync.OnceValue(func() error {
	d := disk.ForTrial() // has no directory of its own
	if err := errors.Join(process.TryMount(d), d.Close()); err != nil {
		return fmt.Errorf("power failures, slow or failing disks, and disk triggers need /dev/fuse, "+
			"and either root or unprivileged user namespaces (in Docker, pass --device /dev/fuse "+
			"--cap-add SYS_ADMIN --security-opt apparmor=unconfined): %w", err)
	}
	return nil
})

// attach gives each node a disk if the schedule needs them.
func (ds *disks) attach(nodes map[string]*node, s *faultnet.Schedule) error {
	if !ds.always && !slices.ContainsFunc(s.Steps, faultnet.Step.NeedsDisk) {
		return nil
	}
	ds.byNode = map[string]*disk.Disk{}
	ds.startupWrites = map[string]int64{}
	ds.holds = map[string]func(){}
	for id, n := range nodes {
		d, err := disk.New(n.spec.Dir)
		if err != nil {
			return err
		}
		ds.byNode[id] = d
		d.Strict = ds.strict
	}
	return nil
}

// sync makes what the nodes wrote during their first start durable.
func (ds *disks) sync() {
	for id, d := range ds.byNode {
		d.Sync()
		ds.startupWrites[id] = d.Writes()
	}
}

// trackRestart counts what a node writes until done is called as writes of its startup. A store that keeps its data
// elsewhere may still leave a lock file in its directory.
func (ds *disks) trackRestart(id string) (done func()) {
	d := ds.byNode[id]
	if d == nil {
		return func() {}
	}
	before := d.Writes()
	return func() {
		ds.mutex.Lock()
		defer ds.mutex.Unlock()
		ds.startupWrites[id] += d.Writes() - before
	}
}

// cutPower kills a node, and calls discard to undo unsynced writes on its disk. It returns what was lost.
func (c *cluster) cutPower(id string, discard func(*disk.Disk) ([]disk.Loss, error)) ([]disk.Loss, error) {
	ds := &c.disks
	if ds.byNode[id] == nil {
		return nil, errNoDisk
	}
	if err := c.kill(id); err != nil {
		return nil, err
	}
	lost, err := discard(ds.byNode[id])
	if err != nil {
		err = fmt.Errorf("discarding the unsynced writes of %s: %w", id, err)
	}
	ds.mutex.Lock()
	defer ds.mutex.Unlock()
	for _, loss := range lost {
		ds.lost += loss.Bytes
	}
	ds.err = errors.Join(ds.err, err)
	ds.powerWasCut = true
	ds.used = ds.used || ds.byNode[id].Writes() > ds.startupWrites[id]
	return lost, err
}

// spare protects a file from damage. The adapter has supplied it, so it is configuration and not the store's data.
func (ds *disks) spare(id, name string) {
	ds.mutex.Lock()
	defer ds.mutex.Unlock()
	if ds.spared == nil {
		ds.spared = map[string][]string{}
	}
	if name = filepath.Clean(name); !slices.Contains(ds.spared[id], name) {
		ds.spared[id] = append(ds.spared[id], name)
	}
}

// forget makes all writes of a stopped node durable, so that its directory can be changed from outside: a later power
// failure must not undo writes on top of that change.
func (ds *disks) forget(id string) {
	if d := ds.byNode[id]; d != nil {
		err := d.Settle()
		ds.mutex.Lock()
		defer ds.mutex.Unlock()
		ds.err = errors.Join(ds.err, err)
	}
}

// close releases the disks, and returns any error from a power failure. The nodes must have exited.
func (ds *disks) close() error {
	err := ds.err
	for _, d := range ds.byNode {
		err = errors.Join(err, d.Close())
	}
	return err
}
