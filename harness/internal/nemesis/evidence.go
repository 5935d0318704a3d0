package nemesis

import (
	"pinyon/consistency/report"
	"pinyon/faultnet"
)

// Evidence is what is known of one fault. harness.Evidence, which is saved with the run, has the same fields.
type Evidence struct {
	Step     faultnet.Step // as it was applied: the leader by name
	Kind     faultnet.Kind
	Action   string // the name of the action, if Kind is faultnet.Action
	Hits     string // the links or nodes, or the name of a user's fault
	From     int64  // when it was applied, ns since the run started
	To       int64  // when it was taken back
	Applied  bool
	Verified bool
	Probes   []Probe
	Error    string // why it was not applied, or not taken back

	Leader        string  // the node that took the place of "leader" in the step, or ""
	LeaderAssumed bool    // the store named no leader, so the last known one was hit
	Inside        *Inside // nil if it was not applied
	Effect        string  // what the fault was seen to change
	Packets       int64   // how many a link fault affected, if the cluster sees them
	Fired         *Firing // the event on which it began, if it has a trigger

	// Disk says what a fault of the disk dropped, undid or damaged, file by file.
	Disk []report.DiskChange

	countsPackets bool // it is a link fault, and the cluster sees packets
	crashed       bool // Error says only that nodes crashed when they restarted
}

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
	At     string // the link or node
	Busy   bool   // the store itself used it shortly before
	Before bool   // an exchange passed before the fault
	During bool   // none passed, or only with the delay, during it
	After  bool   // one passed after it

	Crashed bool // none could, because the node had exited by itself
	// Overlapped says that another fault killed or paused the node at the end of the link meanwhile.
	Overlapped bool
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
