package harness

// This file defines what a run reports and saves about each of its faults. Package nemesis gathers it.

import (
	"cmp"
	"encoding/json"
	"fmt"
	"io"

	"pinyon/consistency/report"
	"pinyon/faultnet"
	"pinyon/harness/internal/nemesis"
	"pinyon/internal/algo"
	"pinyon/internal/output"
	"pinyon/internal/phrase"
)

// Evidence is what is known of one fault: that it was planned, whether it was
// applied, and whether it was seen to work. A fault is verified when its probe
// passed before, was blocked during, and passed after, and, for a link, when
// the store itself had used the link shortly before. One of the user's own is
// verified when it had an Effect. On a private network, a link fault is verified
// when it affected Packets. Actions, replacements, upgrades and damage to a disk need an Effect too.
type Evidence struct {
	Step     faultnet.Step `json:"-"` // as it was applied: the leader by name
	Kind     faultnet.Kind `json:"kind"`
	Action   string        `json:"action,omitempty"` // the name of the action, if Kind is faultnet.Action
	Hits     string        `json:"hits"`             // the links or nodes, or the name of a user's fault
	From     int64         `json:"from,omitempty"`   // when it was applied, ns since the run started
	To       int64         `json:"to,omitempty"`     // when it was taken back
	Applied  bool          `json:"applied"`
	Verified bool          `json:"verified"`
	Probes   []Probe       `json:"probes,omitempty"`
	Error    string        `json:"error,omitempty"` // why it was not applied, or not taken back

	Leader        string  `json:"leader,omitempty"`         // the node that was hit, if the fault was aimed at the leader
	LeaderAssumed bool    `json:"leader_assumed,omitempty"` // the store named no leader, so the last known one was hit
	Inside        *Inside `json:"inside,omitempty"`         // nil if it was not applied
	Effect        string  `json:"effect,omitempty"`         // what the fault was seen to change
	Packets       int64   `json:"packets,omitempty"`        // how many a link fault affected on a private network
	Fired         *Firing `json:"fired,omitempty"`          // the event on which it began, if it has a trigger

	// Disk says what a fault of the disk dropped, undid or damaged, file by file.
	Disk []report.DiskChange `json:"disk,omitempty"`

	_ struct{}
}

// Label names the fault for counts and tables: its kind, or the name of its action.
func (e Evidence) Label() string { return cmp.Or(e.Action, string(e.Kind)) }

// Probe is the evidence of one link or node.
type Probe struct {
	At     string `json:"at"`     // the link or node
	Busy   bool   `json:"busy"`   // the store itself used it shortly before
	Before bool   `json:"before"` // an exchange passed before the fault
	During bool   `json:"during"` // none passed, or only with the delay, during it
	After  bool   `json:"after"`  // one passed after it

	Crashed bool `json:"crashed,omitempty"` // none could, because the node had exited by itself
	// Overlapped says that another fault killed or paused the node at the end of the link meanwhile.
	Overlapped bool `json:"overlapped,omitempty"`
}

// Firing is the event on which a triggered fault began.
type Firing struct {
	Node  string `json:"node"`
	Event string `json:"event"` // the system call, the line of the log, or the action
	At    int64  `json:"at"`    // when the harness saw it, in ns since the run started
}

// Inside counts the operations that succeeded inside a fault: they were called after it
// was in place, and acknowledged before the harness began to take it back.
type Inside struct {
	OK     int64 `json:"ok"`
	Writes int64 `json:"writes"` // among them
}

func (n Inside) String() string {
	return fmt.Sprintf("%d (%s)", n.OK, phrase.Count(int(n.Writes), "write"))
}

// evidenceOf converts the nemesis's record of a fault.
func evidenceOf(e nemesis.Evidence) Evidence {
	return Evidence{
		Step:          e.Step,
		Kind:          e.Kind,
		Action:        e.Action,
		Hits:          e.Hits,
		From:          e.From,
		To:            e.To,
		Applied:       e.Applied,
		Verified:      e.Verified,
		Probes:        algo.Map(e.Probes, func(p nemesis.Probe) Probe { return Probe(p) }),
		Error:         e.Error,
		Leader:        e.Leader,
		LeaderAssumed: e.LeaderAssumed,
		Inside:        (*Inside)(e.Inside),
		Effect:        e.Effect,
		Packets:       e.Packets,
		Fired:         (*Firing)(e.Fired),
		Disk:          e.Disk,
	}
}

// faultCaveat returns a caveat for the verdict if no operation, or no write, succeeded inside any of the faults.
// Otherwise it returns "".
func faultCaveat(list []Evidence) string {
	var sum Inside
	faults := 0
	for _, e := range list {
		if e.Inside != nil {
			faults++
			sum.OK += e.Inside.OK
			sum.Writes += e.Inside.Writes
		}
	}
	switch {
	case faults == 0 || sum.Writes > 0:
		return ""
	case sum.OK == 0:
		return noOperationInFaults
	}
	return noWriteInFaults
}

// The caveats that faultCaveat returns.
const (
	noOperationInFaults = "no operation succeeded during any fault"
	noWriteInFaults     = "no write succeeded during any fault"
)

// leadersHit returns the leader of each fault that was aimed at the leader and applied.
func leadersHit(list []Evidence) (leaders []string) {
	for _, e := range list {
		if e.Applied && e.Leader != "" {
			leaders = append(leaders, e.Leader)
		}
	}
	return leaders
}

// FaultCount counts the faults of one kind. Each action counts as a kind of its own, under its name.
type FaultCount struct {
	Kind                       faultnet.Kind
	Planned, Applied, Verified int
}

// countFaults counts by kind, sorted by it, on top of earlier counts.
func countFaults(list []Evidence, earlier ...FaultCount) []FaultCount {
	at := map[faultnet.Kind]FaultCount{}
	for _, c := range earlier {
		at[c.Kind] = c
	}
	for _, e := range list {
		kind := faultnet.Kind(e.Label())
		c := at[kind]
		c.Kind, c.Planned = kind, c.Planned+1
		if e.Applied {
			c.Applied++
		}
		if e.Verified {
			c.Verified++
		}
		at[kind] = c
	}
	return algo.Map(algo.SortedKeys(at), func(k faultnet.Kind) FaultCount { return at[k] })
}

// writeFaults writes the evidence as JSON Lines. A trigger may quote a log, so the file is private.
func writeFaults(path string, list []Evidence) error {
	return output.Write(path, output.InRun.Private(), func(f io.Writer) (err error) {
		for _, e := range list {
			err = cmp.Or(err, json.NewEncoder(f).Encode(e))
		}
		return err
	})
}

// affectedPackets returns how many packets the run's faults of one kind affected.
func (s *Summary) affectedPackets(kind faultnet.Kind) int64 {
	var total int64
	for _, fault := range s.Evidence {
		if fault.Kind == kind {
			total += fault.Packets
		}
	}
	return total
}
