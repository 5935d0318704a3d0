package nemesis

import (
	"cmp"
	"context"
	"errors"
	"fmt"
	"io"
	"regexp"
	"slices"
	"sync/atomic"
	"time"

	"pinyon/faultnet"
	"pinyon/harness/internal/async"
	"pinyon/harness/internal/cluster"
)

// This file makes a step wait for the event of its trigger: a system call on the simulated disk, a line in a node's
// log, or the start of an action. The moments worth hitting last milliseconds, so the nemesis does everything slow,
// such as finding the leader and probing, before it waits.

// Firing is the event on which a triggered fault began.
type Firing struct {
	Node  string `json:"node"`
	Event string `json:"event"` // the system call, the line of the log, or the action
	At    int64  `json:"at"`    // when the harness saw it, in ns since the run started
}

// holdWithin is how much longer than the trigger's After a system call may be held. A fault that must first wait for
// the recovery step would otherwise keep the node from recovering.
const holdWithin = time.Second

// logPollInterval is how often a trigger looks for new lines in a log.
const logPollInterval = time.Millisecond

// awaitTrigger waits for the event of the step's trigger, if it has one, and then for the trigger's After. It calls
// armed when it has begun to watch, and records the event in e. If there is no event in time, it returns an error.
//
// Otherwise the caller must call release. Until then, the system call that caused an event of the disk is held.
func (n *Nemesis) awaitTrigger(ctx context.Context, e *Evidence, armed func()) (release func(), err error) {
	trigger := e.Step.Trigger
	release = func() {}
	if !e.Step.Triggered() {
		return release, nil
	}
	watched := e.Step
	watched.Nodes = e.Step.Watched(n.cluster.Topology)
	waiting, cancel := context.WithTimeout(ctx, trigger.Within)
	defer cancel()
	var fired *Firing
	switch trigger.On {
	case faultnet.OnAction:
		fired = n.awaitAction(waiting, watched, armed)
	case faultnet.OnLog:
		fired, err = n.cluster.awaitLogLine(waiting, watched, armed)
	default:
		armed()
		fired, release = n.cluster.awaitDiskEvent(waiting, watched)
		time.AfterFunc(trigger.After+holdWithin, release)
	}
	if fired == nil {
		return nil, cmp.Or(err, fmt.Errorf("its trigger did not fire: it waited for %s", narrateTrigger(trigger)))
	}
	fired.At = n.Clock.Now()
	e.Fired = fired
	if !async.Sleep(ctx, trigger.After) {
		release()
		return nil, errors.New(TooLate)
	}
	return release, nil
}

// eventCounter counts the events that match a trigger, from any goroutine, and keeps the one that fires it.
type eventCounter struct {
	left  atomic.Int64 // how many more events the trigger needs
	fired chan *Firing
}

func newEventCounter(trigger faultnet.Trigger) *eventCounter {
	counter := &eventCounter{fired: make(chan *Firing, 1)}
	counter.left.Store(int64(max(trigger.Count, 1)))
	return counter
}

// add counts an event. It does not block.
func (c *eventCounter) add(node, event string) {
	if c.left.Add(-1) == 0 {
		c.fired <- &Firing{Node: node, Event: event}
	}
}

// await returns the event that fires the trigger, or nil if ctx ends first.
func (c *eventCounter) await(ctx context.Context) *Firing {
	select {
	case fired := <-c.fired:
		return fired
	case <-ctx.Done():
		return nil
	}
}

// awaitAction waits for the start of a matching action at one of the step's nodes.
func (n *Nemesis) awaitAction(ctx context.Context, step faultnet.Step, armed func()) *Firing {
	counter := newEventCounter(step.Trigger)
	stop := n.actions.watch(func(started actionAt) {
		matches := step.Trigger.Match == "" || step.Trigger.Match == started.action
		if matches && slices.Contains(step.Nodes, started.node) {
			counter.add(started.node, "start of "+started.action)
		}
	})
	defer stop()
	armed()
	return counter.await(ctx)
}

// awaitLogLine waits for a matching line that one of the step's nodes logs from now on.
func (c *deployment) awaitLogLine(ctx context.Context, step faultnet.Step, armed func()) (*Firing, error) {
	pattern, err := regexp.Compile(step.Trigger.Match)
	if err != nil {
		return nil, fmt.Errorf("its trigger: %w", err)
	}
	counter := newEventCounter(step.Trigger)
	ctx, cancel := context.WithCancel(ctx)
	defer cancel()
	for _, id := range step.Nodes {
		log := c.Log(id).Follow(io.SeekEnd)
		count := func(line []byte) {
			// The harness itself writes the banner.
			if pattern.Match(line) && string(line) != cluster.Banner(id) {
				counter.add(id, log.Quote(line))
			}
		}
		go func() {
			for goOn := true; goOn; goOn = async.Sleep(ctx, logPollInterval) {
				log.Poll(count)
			}
		}()
	}
	armed()
	return counter.await(ctx), nil
}
