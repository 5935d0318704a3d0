package nemesis

// This file makes the wall clock of a real server wrong, through package wallclock. It works on all processes of a
// node, since a server may have several, or may have been started by a shell.

import (
	"context"
	"errors"
	"fmt"
	"os"
	"sync"
	"time"

	"pinyon/harness/internal/async"
	"pinyon/harness/internal/process"
	"pinyon/harness/internal/wallclock"
)

const (
	// readingInterval is the time between two looks at what the node has read, and so the precision of the evidence.
	readingInterval = 2 * time.Millisecond
	// patchAttempts bounds the attempts to stop a node at a moment when none of its threads is entering the vDSO.
	patchAttempts = 50
)

// CanPatchClocks returns why this machine does not let us change the clock of a process, or nil.
var CanPatchClocks = sync.OnceValue(wallclock.Supported)

// eachClock calls do with the clock of each process of a node. It ignores a process that exits or executes another
// program meanwhile. It goes on until it finds no new process, because a child inherits the clock that its parent
// had at the fork.
func (c *deployment) eachClock(id string, do func(*wallclock.Process) error) error {
	const passes = 5 // a server that forks all the time must not keep us here
	done := map[int]bool{}
	for range passes {
		before := len(done)
		for _, pid := range c.Process(id).Members(process.ReadTree()) {
			if done[pid] {
				continue
			}
			done[pid] = true
			if err := withClock(pid, do); err != nil {
				return err
			}
		}
		if len(done) == before {
			break
		}
	}
	return nil
}

// withClock calls do with the clock of one process. An attempt that fails is repeated once, since the process may
// just have executed another program, and so have new memory.
func withClock(pid int, do func(*wallclock.Process) error) error {
	var err error
	for range 2 {
		var clock *wallclock.Process
		clock, err = wallclock.Open(pid)
		if err == nil {
			err = errors.Join(do(clock), clock.Close())
		}
		if err == nil || !hasMemory(pid) {
			return nil
		}
	}
	return err
}

// skewWallClock gives all processes of a node a wrong clock.
func (c *deployment) skewWallClock(id string, skew wallclock.Skew) error {
	if err := CanPatchClocks(); err != nil {
		return err
	}
	if err := c.patchClocks(id); err != nil {
		return fmt.Errorf("cannot change the clock of %s: %w", id, err)
	}
	return c.setWallClock(id, skew)
}

// patchClocks prepares those processes of a node that have not had a clock fault yet. The node is stopped for a few
// milliseconds while its code is changed.
func (c *deployment) patchClocks(id string) error {
	allPatched := true
	err := c.eachClock(id, func(clock *wallclock.Process) error {
		allPatched = allPatched && clock.Patched()
		return nil
	})
	if err != nil || allPatched {
		return err
	}
	for range patchAttempts {
		err = c.Pause(id)
		if err == nil {
			err = c.eachClock(id, (*wallclock.Process).Patch)
		}
		err = errors.Join(err, c.Resume(id))
		if !errors.Is(err, wallclock.ErrBusy) {
			break
		}
		time.Sleep(readingInterval)
	}
	return err
}

// setWallClock changes the skew of a node's processes. Those that were started since patchClocks keep the true time.
func (c *deployment) setWallClock(id string, skew wallclock.Skew) error {
	return c.eachClock(id, func(clock *wallclock.Process) error {
		if !clock.Patched() {
			return nil
		}
		return clock.Set(skew)
	})
}

// observeWallClock waits until a process of the node reads a time that is not the true one, and returns by how much
// that time was ahead at least. It returns 0 if the node does not do so within the limit.
func (c *deployment) observeWallClock(ctx context.Context, id string, limit time.Duration) time.Duration {
	var clocks []*wallclock.Process
	for _, pid := range c.Process(id).Members(process.ReadTree()) {
		if clock, err := wallclock.Open(pid); err == nil {
			defer clock.Close()
			clocks = append(clocks, clock)
		}
	}
	ctx, cancel := context.WithTimeout(ctx, limit)
	defer cancel()
	// The readings that a pass takes were made since the previous pass began, so those of the first tell nothing.
	var previousPass time.Time
	for len(clocks) > 0 {
		thisPass := time.Now()
		for _, clock := range clocks {
			reading, _ := clock.TakeReading() // a process that has exited has none
			if reading.IsZero() || previousPass.IsZero() {
				continue
			}
			if ahead := time.Until(reading); ahead > readingInterval {
				return ahead
			}
			if behind := previousPass.Sub(reading); behind > readingInterval {
				return -behind
			}
		}
		previousPass = thisPass
		if !async.Sleep(ctx, readingInterval) {
			break
		}
	}
	return 0
}

// hasMemory reports whether a process is still running a program. One that is exiting has no memory any more.
func hasMemory(pid int) bool {
	_, err := os.Readlink(fmt.Sprintf("/proc/%d/exe", pid))
	return !errors.Is(err, os.ErrNotExist)
}
