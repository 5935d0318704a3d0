package harness

import (
	"context"
	"errors"
	"fmt"
	"maps"
	"slices"
	"sync"
	"time"

	"pinyon/consistency/report"
	"pinyon/faultnet"
	"pinyon/harness/internal/async"
	"pinyon/harness/internal/disk"
	"pinyon/internal/phrase"
)

// This file implements the faults of a node's disk: power failures, damage to the files of a stopped node, and slow or
// failing system calls. Package disk does the work; this file stops the node for it, and records the effect.

// diskFaults implements the faults of the disk, by kind.
var diskFaults = map[faultnet.Kind]nodeFault{
	faultnet.Power: {
		begin: func(_ context.Context, h *hit) (err error) {
			h.losses, err = h.cluster.cutPower(h.node, (*disk.Disk).PowerOff)
			return err
		},
		restarts: true,
		probe:    probeByPing,
	},
	faultnet.TornPower:      tearingFault(disk.Torn),
	faultnet.ReorderedPower: tearingFault(disk.Reordered),

	faultnet.FlipBit:    damageFault(disk.FlipBit),
	faultnet.Truncate:   damageFault(disk.Truncate),
	faultnet.DeleteFile: damageFault(disk.Delete),
	faultnet.RollBack:   {begin: rollBackFile, restarts: true, needsEffect: true},

	faultnet.SlowWrite:  callFault(disk.Write, false),
	faultnet.SlowFsync:  callFault(disk.Fsync, false),
	faultnet.WriteError: callFault(disk.Write, true),
	faultnet.FsyncError: callFault(disk.Fsync, true),
}

// diskChanges returns what the step, which began at the given time, did to the files of its nodes.
func (in *injection) diskChanges(at int64) (changes []report.DiskChange) {
	for _, id := range in.Nodes {
		for _, loss := range in.hits[id].losses {
			changes = append(changes, report.DiskChange{
				Fault:  string(in.Kind),
				Node:   id,
				At:     at,
				Path:   loss.Path,
				What:   loss.What,
				Rule:   string(loss.Rule),
				Reason: loss.Rule.Explain(),
			})
		}
	}
	return changes
}

// tearingFault is a power failure that keeps a part of the unsynced data. It has no effect if all data was synced.
func tearingFault(how disk.Tearing) nodeFault {
	begin := func(_ context.Context, h *hit) error {
		tear := func(d *disk.Disk) ([]disk.Loss, error) { return d.Tear(how, h.step.Random) }
		lost, err := h.cluster.cutPower(h.node, tear)
		h.losses = lost
		var effects []string
		for _, loss := range lost {
			effects = append(effects, loss.What+" of "+loss.Path)
		}
		h.effect = phrase.Printable(some(effects))
		return err
	}
	return nodeFault{begin: begin, restarts: true, probe: probeByPing, needsEffect: true}
}

// damageFault is a kill, with damage to one of the node's files while it is down.
func damageFault(harm func(disk.Selection) (effect string, err error)) nodeFault {
	begin := func(ctx context.Context, h *hit) error { return killAndDamage(ctx, h, harm) }
	return nodeFault{begin: begin, restarts: true, needsEffect: true}
}

// shutdownWithin is how long a node may take to shut down before its files are damaged.
const shutdownWithin = 5 * time.Second

// killAndDamage kills the node and applies harm to its data directory.
//
// In two cases of three, the node is first asked to shut down. Many stores then write a checkpoint, and trust their
// files at the next start, whereas after a kill they rebuild them from a log, which hides the damage. A step with a
// trigger must hit at once.
func killAndDamage(ctx context.Context, h *hit, harm func(disk.Selection) (effect string, err error)) error {
	how := ""
	if h.step.Random%3 != 0 && !h.step.Triggered() && h.cluster.isUp(h.node) && !h.cluster.isFrozen() {
		how = ", after SIGTERM"
		p := h.cluster.process(h.node)
		p.BeginShutdown()
		waiting, cancel := context.WithTimeout(ctx, shutdownWithin)
		defer cancel()
		_ = p.Wait(waiting) // however it ends, or if it does not, the kill follows
	}
	if h.cluster.isFrozen() { // a violation was found meanwhile, and the user may inspect the node and its files
		return errors.New("not damaged, because the store is frozen")
	}
	if err := h.cluster.kill(h.node); err != nil {
		return err
	}
	h.cluster.disks.forget(h.node)
	effect, err := harm(selectFiles(h))
	if effect != "" { // even after an error, the file may have changed
		h.effect = phrase.Printable(effect) + how
		h.losses = []disk.Loss{{What: effect, Rule: disk.Damage}}
		h.cluster.excuse(h.node, "damage to its files")
	}
	if err != nil {
		return fmt.Errorf("damaging a file of %s: %s", h.node, phrase.Printable(err.Error()))
	}
	return nil
}

// selectFiles says which of the node's files the step may damage.
func selectFiles(h *hit) disk.Selection {
	c := h.cluster
	c.disks.mutex.Lock()
	defer c.disks.mutex.Unlock()
	return disk.Selection{
		Dir:       c.nodes[h.node].spec.Dir,
		Pattern:   h.step.File,
		Preferred: c.target.Claim().Files,
		Spared:    c.disks.spared[h.node],
		Random:    h.step.Random,
	}
}

// rollBackBy is how long a node runs between the copy of its files and the kill after which one is restored.
const rollBackBy = time.Second

// rollBackFile copies the node's files, lets it run for a while, kills it and restores one file that has changed.
func rollBackFile(ctx context.Context, h *hit) error {
	// The node is paused, because a copy of a changing file could hold a mixture that the file never had.
	var backup *disk.Backup
	err := h.cluster.pause(h.node)
	if err == nil {
		backup, err = disk.BackUp(selectFiles(h))
	}
	if resumed := h.cluster.resume(h.node); err == nil {
		err = resumed
	}
	if err != nil {
		return fmt.Errorf("copying the files of %s: %w", h.node, err)
	}
	copied := time.Now()
	async.Sleep(ctx, rollBackBy)
	age := time.Since(copied)
	return killAndDamage(ctx, h, func(disk.Selection) (string, error) { return backup.RollBack(age) })
}

// callFault delays the matching system calls of a running node, or makes them fail.
func callFault(op disk.Op, fails bool) nodeFault {
	var underWay sync.Map // for each *hit, the function that ends it
	begin := func(_ context.Context, h *hit) error {
		d := h.cluster.disks.byNode[h.node]
		if d == nil {
			return errNoDisk
		}
		underWay.Store(h, interfere(h, d, op, fails))
		return nil
	}
	end := func(_ context.Context, h *hit) error {
		if stop, began := underWay.LoadAndDelete(h); began {
			stop.(func())()
		}
		return nil
	}
	return nodeFault{begin: begin, end: end, restarts: fails, needsEffect: true}
}

// interfere starts to delay or fail calls on the disk d. stop ends that, and sets the hit's effect if any call was hit.
func interfere(h *hit, d *disk.Disk, op disk.Op, fails bool) (stop func()) {
	var mutex sync.Mutex
	calls := map[string]int{} // by path
	stopped := make(chan struct{})
	excuse := sync.OnceFunc(func() { h.cluster.excuse(h.node, "an I/O error") })
	remove := d.Intercept(func(call disk.Call) bool {
		if !call.Matches(op, h.step.File) {
			return true
		}
		mutex.Lock()
		calls[call.Path]++
		mutex.Unlock()
		if fails {
			excuse() // before the node can react to the error
			return false
		}
		select {
		case <-time.After(h.step.Delay):
		case <-stopped:
		case <-call.Abandoned:
		}
		return true
	})
	return func() {
		remove()
		close(stopped)
		mutex.Lock()
		defer mutex.Unlock()
		n := 0
		for _, path := range slices.Sorted(maps.Keys(calls)) {
			n += calls[path]
			if fails {
				what := fmt.Sprintf("%s failed with EIO", phrase.Count(calls[path], string(op)))
				h.losses = append(h.losses, disk.Loss{Path: path, What: what, Rule: disk.IOError})
			}
		}
		switch {
		case n == 0:
		case fails:
			h.effect = fmt.Sprintf("%s failed with EIO", phrase.Count(n, string(op)))
		default:
			h.effect = fmt.Sprintf("delayed %s by %s", phrase.Count(n, string(op)), h.step.Delay)
		}
	}
}
