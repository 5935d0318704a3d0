package faultnet

import (
	"fmt"
	"path"
	"regexp"
	"time"
)

// This file defines triggers, which let a step of a schedule begin on an event instead of at a fixed time.
//
// One such event is the start of an action. An action is maintenance that an operator asks of a running store, such
// as a compaction. The store declares its actions by name, and other steps of the schedule start them.

// Event is a kind of event on which a step can begin.
type Event string

// The events of the disk are seen before the node's system call returns, so a fault can hit in the middle of it.
const (
	OnWrite  Event = "write"  // a write to a file whose path matches
	OnFsync  Event = "fsync"  // an fsync or fdatasync of such a file
	OnRename Event = "rename" // a rename from or to such a path
	OnLog    Event = "log"    // a line of a node's log that matches
	OnAction Event = "action" // the start of the action of this name
)

// Events lists the events on which a step can begin, each with a line that describes it.
func Events() []Profile {
	return []Profile{
		{Name: string(OnWrite), Doc: "a write to a matching file, which is held until the fault begins"},
		{Name: string(OnFsync), Doc: "an fsync of a matching file, which is held until the fault begins"},
		{Name: string(OnRename), Doc: "a rename from or to a matching path, which is held until the fault begins"},
		{Name: string(OnLog), Doc: "a line of the node's log that matches a regular expression"},
		{Name: string(OnAction), Doc: "the start of one of the store's actions"},
	}
}

// Trigger makes a step wait for an event at one of the step's nodes. The wait begins at the step's At, and lasts at
// most Within. A step whose event does not come is not applied. The zero Trigger does not wait.
//
// The fault hits all of the step's nodes, whichever of them had the event. A fault of links waits for an event at any
// node. A replay waits for the same event again, since the time at which it came the first time would miss it.
type Trigger struct {
	On Event
	// Match selects the events. For events of the disk it is a pattern as for Step.File, for OnLog a regular
	// expression, and for OnAction the action's name. "" matches every event.
	Match  string
	Count  int           // the step begins on the Count-th matching event; 0 stands for 1
	After  time.Duration // the time from that event to the fault
	Within time.Duration
}

// onDisk reports whether e is an event of the disk, which only a simulated disk can see.
func (e Event) onDisk() bool { return e == OnWrite || e == OnFsync || e == OnRename }

// Triggered reports whether the step waits for an event.
func (s Step) Triggered() bool { return s.Trigger.On != "" }

// Watched returns the nodes at which the step's trigger waits for its event. [Step.Resolve] must already have replaced
// the step's placeholders, for the leader and for all nodes, by the names of nodes.
func (s Step) Watched(t Topology) []string {
	if len(s.Nodes) > 0 {
		return s.Nodes
	}
	return t.Nodes
}

// NeedsDisk reports whether the step's fault or its trigger needs a simulated disk.
func (s Step) NeedsDisk() bool { return s.Kind.NeedsDisk() || s.Trigger.On.onDisk() }

// check says what is wrong with t.
func (t Trigger) check() error {
	switch {
	case t == Trigger{}:
		return nil
	case !t.On.onDisk() && t.On != OnLog && t.On != OnAction:
		return fmt.Errorf("on %q; expected write, fsync, rename, log or action", t.On)
	case t.Within <= 0:
		return fmt.Errorf("within %v; expected more than 0", t.Within)
	case t.Count < 0 || t.After < 0:
		return fmt.Errorf("count %d, after %v; expected neither to be negative", t.Count, t.After)
	case t.On.onDisk():
		return checkFilePattern("match", t.Match)
	case t.On == OnLog:
		if _, err := regexp.Compile(t.Match); err != nil {
			return fmt.Errorf("match %q: %w; expected a regular expression", t.Match, err)
		}
	}
	return nil
}

// checkFilePattern checks the value of a field that selects files.
func checkFilePattern(field, pattern string) error {
	if _, err := path.Match(pattern, ""); err != nil {
		return fmt.Errorf(`%s %q: %w; expected a pattern such as "*.wal"`, field, pattern, err)
	}
	return nil
}
