package cluster

import (
	"errors"
	"fmt"
	"path/filepath"
	"sync"

	"pinyon/harness/internal/disk"
	"pinyon/harness/internal/process"
	"pinyon/internal/algo"
)

// This file gives the nodes simulated disks (package disk) as their data directories, in the runs that need them. It
// also carries out power failures, which kill a node and undo all or some of the writes that it had not synced.
//
// The file also tracks whether the nodes use their disks at all. If they wrote to them only while starting, the
// store keeps its data elsewhere, and the power failures have tested nothing.

// disks are the simulated disks of a run, and the state of its faults of the disk.
type disks struct {
	byNode map[string]*disk.Disk // nil in a run that needs no simulated disks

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

// ErrNoDisk is the error of a fault that needs a simulated disk, in a run that began without one.
var ErrNoDisk = errors.New("the node has no simulated disk")

// CanCutPower returns why this machine cannot simulate disks, or nil.
// Only a trial mount can tell.
var CanCutPower = sync.OnceValue(func() error {
	d := disk.ForTrial() // has no directory of its own
	if err := errors.Join(process.TryMount(d), d.Close()); err != nil {
		return fmt.Errorf("power failures, slow or failing disks, and disk triggers need /dev/fuse, "+
			"and either root or unprivileged user namespaces (in Docker, pass --device /dev/fuse "+
			"--cap-add SYS_ADMIN --security-opt apparmor=unconfined): %w", err)
	}
	return nil
})

// AttachDisks gives each node a simulated disk. It must be called before Start. strict says that a new or renamed file
// survives a power failure only if its directory was synced too.
func (c *Cluster) AttachDisks(strict bool) error {
	ds := &c.disks
	ds.byNode = map[string]*disk.Disk{}
	ds.startupWrites = map[string]int64{}
	ds.holds = map[string]func(){}
	for id, n := range c.nodes {
		if c.Topology.ServiceOf(id).Spared {
			continue // no fault will hit its disk
		}
		d, err := disk.New(n.spec.Dir)
		if err != nil {
			return err
		}
		ds.byNode[id] = d
		d.Strict = strict
	}
	return nil
}

// Disk returns the simulated disk of a node, or nil.
func (c *Cluster) Disk(id string) *disk.Disk { return c.disks.byNode[id] }

// PowerLosses returns how many bytes power failures have discarded. unwritten says that there were such failures, but
// that no node which had one had written to its disk after starting.
func (c *Cluster) PowerLosses() (bytes int64, unwritten bool) {
	ds := &c.disks
	ds.mutex.Lock()
	defer ds.mutex.Unlock()
	return ds.lost, ds.powerWasCut && !ds.used
}

// Spared lists the files of a node that no fault may damage, relative to its data directory.
func (c *Cluster) Spared(id string) []string {
	c.disks.mutex.Lock()
	defer c.disks.mutex.Unlock()
	return c.disks.spared[id]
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

// CutPower kills a node, and calls discard to undo unsynced writes on its disk. It returns what was lost.
func (c *Cluster) CutPower(id string, discard func(*disk.Disk) ([]disk.Loss, error)) ([]disk.Loss, error) {
	ds := &c.disks
	if ds.byNode[id] == nil {
		return nil, ErrNoDisk
	}
	if err := c.Kill(id); err != nil {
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

// Spare protects a file from damage. The adapter has supplied it, so it is configuration and not the store's data.
func (c *Cluster) Spare(id, name string) {
	ds := &c.disks
	ds.mutex.Lock()
	defer ds.mutex.Unlock()
	ds.spared[id] = algo.AppendNew(ds.spared[id], filepath.Clean(name))
}

// SettleDisk makes all writes of a stopped node durable, so that its directory can be changed from outside: a later power
// failure must not undo writes on top of that change.
func (c *Cluster) SettleDisk(id string) {
	ds := &c.disks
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

// NoteHold records how to release the call that a trigger holds at a node, which a pause must do. An earlier hold
// there is released.
func (c *Cluster) NoteHold(id string, release func()) {
	ds := &c.disks
	ds.mutex.Lock()
	defer ds.mutex.Unlock()
	if earlier := ds.holds[id]; earlier != nil {
		earlier()
	}
	ds.holds[id] = release
}

// abortDiskCalls prepares the kill of a node whose calls may be held or delayed. The signal comes first, so that the
// node never sees how those calls end.
func (c *Cluster) abortDiskCalls(id string) {
	if d := c.disks.byNode[id]; d != nil && d.MayHoldCalls() {
		c.Process(id).BeginKill()
		d.Abandon()
	}
}

// finishDiskCalls prepares the pause of a node whose call may be held. The call is performed, and the node stops as it
// returns.
func (c *Cluster) finishDiskCalls(id string) {
	c.disks.mutex.Lock()
	release := c.disks.holds[id]
	delete(c.disks.holds, id)
	c.disks.mutex.Unlock()
	if release != nil {
		c.Process(id).BeginPause()
		release()
	}
}
