package nemesis

import (
	"cmp"

	"pinyon/consistency/report"
	"pinyon/faultnet"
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

	countsPackets bool // it is a link fault, and the cluster sees packets
	crashed       bool // Error says only that nodes crashed when they restarted
}

// Label names the fault for counts and tables: its kind, or the name of its action.
func (e Evidence) Label() string { return cmp.Or(e.Action, string(e.Kind)) }

// plannedEvidence returns the evidence of a step that has not been applied yet.
func plannedEvidence(step faultnet.Step) Evidence {
	e := Evidence{Step: step, Kind: step.Kind, Hits: DescribeHits(step)}
	if step.Kind == faultnet.Action {
		e.Action = step.Name
	}
	return e
}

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

func (p Probe) holds() bool { return p.Before && p.During && p.After }

// judge says whether the fault worked: every probe tells so, and at least one
// link or node that the store used was hit. A link to a node that has crashed, or that another fault
// has stopped, tells nothing either way. But a kill has worked even if the node crashes on restart.
func (e *Evidence) judge() {
	if e.countsPackets {
		e.Verified = e.Applied && e.Error == "" && e.Packets > 0
		return
	}
	e.Verified = e.Applied && (e.Error == "" || e.crashed)
	fault := nodeFaultOf(e.Kind)
	if fault.needsEffect && e.Effect == "" {
		e.Verified = false
	}
	// A fault without probes rests on its effect alone.
	busy := fault.needsEffect && len(e.Probes) == 0
	for _, p := range e.Probes {
		if p.Crashed {
			busy = busy || fault.restarts && p.Before && p.During
			continue
		}
		if p.Overlapped && !p.holds() {
			continue
		}
		e.Verified = e.Verified && p.holds()
		busy = busy || p.Busy
	}
	e.Verified = e.Verified && busy
}

// UnrecordedFault is the Error of a planned fault in an incomplete run.
const UnrecordedFault = "the run is incomplete, and has not recorded whether this fault was applied"

// Unrecorded reports whether e is only a planned fault of an incomplete run. Applied and Verified are then false,
// although the fault may have been both.
func (e *Evidence) Unrecorded() bool { return e.Error == UnrecordedFault }
