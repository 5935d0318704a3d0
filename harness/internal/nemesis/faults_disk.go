package nemesis

import (
	"cmp"
	"context"
	"errors"
	"fmt"
	"maps"
	"slices"
	"sync"
	"syscall"
	"time"

	"pinyon/consistency/report"
	"pinyon/faultnet"
	"pinyon/harness/internal/async"
	"pinyon/harness/internal/cluster"
	"pinyon/harness/internal/disk"
	"pinyon/internal/algo"
	"pinyon/internal/phrase"
)

// This file implements the faults of a node's disk: power failures, damage to the files of a stopped node, and slow or
// failing system calls. Package disk does the work; this file stops the node for it, and records the effect.

// diskFaults implements the faults of the disk, by their names in package faultkind.
var diskFaults = map[faultnet.Kind]nodeFault{
	"power": {
		begin: func(_ context.Context, h *hit) (err error) {
			h.losses, err = h.cluster.CutPower(h.node, (*disk.Disk).PowerOff)
			return err
		},
		restarts: true,
		probe:    probeByPing,
	},
	"torn-power":      tearingFault(disk.Torn),
	"reordered-power": tearingFault(disk.Reordered),

	"flip-bit":    damageFault(disk.FlipBit),
	"truncate":    damageFault(disk.Truncate),
	"delete-file": damageFault(disk.Delete),
	"roll-back":   {begin: rollBackFile, restarts: true, needsEffect: true},

	"slow-write":  slowCalls(disk.Write),
	"slow-fsync":  slowCalls(disk.Fsync),
	"write-error": failedCalls(disk.Write, ioError),
	"fsync-error": failedCalls(disk.Fsync, ioError),
	"disk-full":   failedCalls(disk.Allocate, noSpace),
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
		lost, err := h.cluster.CutPower(h.node, tear)
		h.losses = lost
		effects := algo.Map(lost, func(loss disk.Loss) string { return loss.What + " of " + loss.Path })
		h.effect = phrase.Printable(phrase.Some(effects))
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
	if h.step.Random%3 != 0 && !h.step.Triggered() && h.cluster.IsUp(h.node) && !h.cluster.IsFrozen() {
		how = ", after SIGTERM"
		p := h.cluster.Process(h.node)
		p.BeginShutdown()
		waiting, cancel := context.WithTimeout(ctx, shutdownWithin)
		defer cancel()
		_ = p.Wait(waiting) // however it ends, or if it does not, the kill follows
	}
	if h.cluster.IsFrozen() { // a violation was found meanwhile, and the user may inspect the node and its files
		return errors.New("not damaged, because the store is frozen")
	}
	if err := h.cluster.Kill(h.node); err != nil {
		return err
	}
	h.cluster.SettleDisk(h.node)
	effect, err := harm(selectFiles(h))
	if effect != "" { // even after an error, the file may have changed
		h.effect = phrase.Printable(effect) + how
		h.losses = []disk.Loss{{What: effect, Rule: disk.Damage}}
		h.cluster.Excuse(h.node, "damage to its files")
	}
	if err != nil {
		return fmt.Errorf("damaging a file of %s: %s", h.node, phrase.Printable(err.Error()))
	}
	return nil
}

// selectFiles says which of the node's files the step may damage.
func selectFiles(h *hit) disk.Selection {
	c := h.cluster
	return disk.Selection{
		Dir:       c.Spec(h.node).Dir,
		Pattern:   h.step.File,
		Preferred: c.store.Files,
		Spared:    c.Spared(h.node),
		Random:    h.step.Random,
	}
}

// rollBackBy is how long a node runs between the copy of its files and the kill after which one is restored.
const rollBackBy = time.Second

// rollBackFile copies the node's files, lets it run for a while, kills it and restores one file that has changed.
func rollBackFile(ctx context.Context, h *hit) error {
	// The node is paused, because a copy of a changing file could hold a mixture that the file never had.
	var backup *disk.Backup
	err := h.cluster.Pause(h.node)
	if err == nil {
		backup, err = disk.BackUp(selectFiles(h))
	}
	err = cmp.Or(err, h.cluster.Resume(h.node))
	if err != nil {
		return fmt.Errorf("copying the files of %s: %w", h.node, err)
	}
	copied := time.Now()
	async.Sleep(ctx, rollBackBy)
	age := time.Since(copied)
	return killAndDamage(ctx, h, func(disk.Selection) (string, error) { return backup.RollBack(age) })
}

// slowCalls delays the matching system calls of a running node.
func slowCalls(op disk.Op) nodeFault {
	begin := func(_ context.Context, h *hit) error {
		return h.intercept(op, func(call disk.Call, ended <-chan struct{}) error {
			select {
			case <-time.After(h.step.Delay):
			case <-ended:
			case <-call.Abandoned:
			}
			return nil
		})
	}
	end := func(_ context.Context, h *hit) error {
		if total, _ := h.stopIntercepting(); total > 0 {
			h.effect = fmt.Sprintf("delayed %s by %s", phrase.Count(total, string(op)), h.step.Delay)
		}
		return nil
	}
	return nodeFault{begin: begin, end: end, needsEffect: true}
}

// callFailure is an error with which system calls fail, and the words in which a run reports it.
type callFailure struct {
	errno syscall.Errno
	name  string    // of errno
	cause string    // completes "n3 has stayed down after"
	rule  disk.Rule // says what a failed call leaves in its file
}

var (
	ioError = callFailure{errno: syscall.EIO, name: "EIO", cause: "an I/O error", rule: disk.IOError}
	noSpace = callFailure{errno: syscall.ENOSPC, name: "ENOSPC", cause: "a full disk", rule: disk.NoSpace}
)

// failedCalls makes the matching system calls of a running node fail. A node that has seen such an error is excused,
// and is started again at the end of the step if it has exited.
func failedCalls(op disk.Op, failure callFailure) nodeFault {
	begin := func(_ context.Context, h *hit) error {
		excuse := sync.OnceFunc(func() { h.cluster.Excuse(h.node, failure.cause) })
		return h.intercept(op, func(disk.Call, <-chan struct{}) error {
			excuse() // before the node can react to the error
			return failure.errno
		})
	}
	describe := func(calls int) string { return phrase.Count(calls, string(op)) + " failed with " + failure.name }
	end := func(_ context.Context, h *hit) error {
		total, byPath := h.stopIntercepting()
		for _, path := range slices.Sorted(maps.Keys(byPath)) {
			h.losses = append(h.losses, disk.Loss{Path: path, What: describe(byPath[path]), Rule: failure.rule})
		}
		if total > 0 {
			h.effect = describe(total)
		}
		return nil
	}
	return nodeFault{begin: begin, end: end, restarts: true, needsEffect: true}
}

// interception is the hook of one fault on one node's disk.
type interception struct {
	remove func()        // removes the hook; nil if it was never installed
	ended  chan struct{} // closed when the fault ends

	mutex sync.Mutex
	calls map[string]int // how many calls it has seen, by path
}

// intercept passes the node's calls of the kind op, on the files that the step selects, to handle, whose result is
// that of a disk.Hook. handle must not block once ended is closed.
func (h *hit) intercept(op disk.Op, handle func(call disk.Call, ended <-chan struct{}) error) error {
	d := h.cluster.Disk(h.node)
	if d == nil {
		return cluster.ErrNoDisk
	}
	hook := &h.hook
	hook.ended = make(chan struct{})
	hook.calls = map[string]int{}
	hook.remove = d.Intercept(func(call disk.Call) error {
		if !call.Matches(op, h.step.File) {
			return nil
		}
		if !call.Query { // a query changes nothing, so it does not verify the fault
			hook.mutex.Lock()
			hook.calls[call.Path]++
			hook.mutex.Unlock()
		}
		return handle(call, hook.ended)
	})
	return nil
}

// stopIntercepting undoes intercept, and returns how many calls were handled.
func (h *hit) stopIntercepting() (total int, byPath map[string]int) {
	hook := &h.hook
	if hook.remove == nil {
		return 0, nil
	}
	hook.remove()
	close(hook.ended)
	hook.mutex.Lock()
	defer hook.mutex.Unlock()
	for _, calls := range hook.calls {
		total += calls
	}
	return total, maps.Clone(hook.calls) // a call that has already begun may still reach the hook
}
