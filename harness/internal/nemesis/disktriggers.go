package nemesis

import (
	"context"
	"sync"
	"syscall"

	"pinyon/faultnet"
	"pinyon/harness/internal/disk"
	"pinyon/internal/faultkind"
	"pinyon/internal/phrase"
)

// This file lets a fault begin in the middle of a node's system call, like a failpoint. The simulated disk holds the
// call, without performing it, until the fault is in place.
//
// A process can neither die nor stop while the disk holds one of its calls. So a kill or a pause first sends its
// signal, then ends the hold, and only then waits for the process.

// diskOps has the system call for each event of the disk.
var diskOps = map[faultnet.Event]disk.Op{
	faultnet.OnWrite:  disk.Write,
	faultnet.OnFsync:  disk.Fsync,
	faultnet.OnRename: disk.Rename,
}

// awaitDiskEvent waits for the system call on which a step begins, and holds it. The calls are counted over all of the
// step's nodes. event is nil if ctx ends first. Otherwise the caller must let the call go on with release, which may be
// called more than once.
func (c *deployment) awaitDiskEvent(ctx context.Context, step faultnet.Step) (event *Firing, release func()) {
	released := make(chan struct{})
	release = sync.OnceFunc(func() { close(released) })
	counter := newEventCounter(step.Trigger)
	for _, id := range step.Nodes {
		d := c.Disk(id)
		if d == nil {
			continue
		}
		remove := d.Intercept(func(call disk.Call) error {
			if !call.Matches(diskOps[step.Trigger.On], step.Trigger.Match) || counter.left.Add(-1) != 0 {
				return nil
			}
			c.NoteHold(id, release)
			counter.fired <- &Firing{Node: id, Event: phrase.Printable(call.String())}
			select {
			case <-released:
				return nil
			case <-call.Abandoned:
				if survivesKill(call, step.Kind) {
					return nil
				}
				return syscall.EIO
			}
		})
		defer remove()
	}
	event = counter.await(ctx)
	if event == nil {
		release() // in case the event comes just now
	}
	return event, release
}

// survivesKill reports whether a held call is performed although a fault of this kind has killed its process. As a
// rule the process dies just before its call. But a write must arrive in order to be torn, and no kill can take back
// what the process has already written to a mapped page.
func survivesKill(call disk.Call, kind faultnet.Kind) bool {
	// A power failure that makes random choices keeps some of the unsynced data.
	tears := kind.CutsPower() && faultkind.Lookup(string(kind)).Takes.Has(faultkind.Random)
	return call.Op == disk.Write && (tears || call.Mapped)
}
