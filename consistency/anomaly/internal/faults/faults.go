package faults

import (
	"cmp"
	"slices"

	"pinyon/engine/history"
	"pinyon/internal/algo"
)

// Fault is a fault that a history's notes record. anomaly.Fault documents the fields.
type Fault struct {
	Text  string   `json:"text"`
	From  int64    `json:"from"`
	To    int64    `json:"to"`
	Nodes []string `json:"nodes,omitempty"`

	takesDown bool // it kills its nodes, or cuts their power
}

// IncludesRestart reports whether the fault took its nodes down, and ended when they were up again.
func (f Fault) IncludesRestart() bool { return f.takesDown && f.To != history.Never }

// Read reads the faults from the notes of a history, in the order of their start.
// A note with a duration is a fault by itself. Any other fault lasts until a later
// note ends it, as Jepsen's :stop ends its :start. Notes about other things, such as
// a change of leader, are left out.
func Read(h *history.About) []Fault {
	var l faultLog
	for _, n := range faultNotes(h) {
		l.add(n)
	}
	algo.SortStableFunc(l.faults, func(a, b Fault) int { return cmp.Compare(a.From, b.From) })
	return l.faults
}

// faultLog pairs the notes that start faults with those that end them.
type faultLog struct {
	faults []Fault
	open   []openFault
	killed bool // a note has killed a node, so a bare "start" restarts one
}

// openFault is faults[at], which has not ended yet.
type openFault struct {
	faultNote
	at int
}

// maxOpenFaults bounds the faults that a later note can still end.
const maxOpenFaults = 256

func (l *faultLog) add(n faultNote) {
	ofKind := func(o openFault) bool { return n.kind == noFault || o.kind == n.kind }
	switch {
	case n.is("stop") && !n.lasts:
		l.end(n, func(o openFault) bool { return o.is("start") || o.kind == partitionFault })
	case n.is("start") && l.killed && n.kind == noFault:
		l.end(n, func(o openFault) bool { return o.kind == killFault })
	case n.has("restart", "restarted", "rejoin"):
		// With nothing to end, the note is the whole fault: "crash-restart".
		if !l.end(n, func(o openFault) bool { return ofKind(o) || o.words[0] == n.words[0] }) && (n.lasts || faultWords[n.words[0]] != noFault && !n.is("restart")) {
			l.faults = append(l.faults, n.fault(n.To))
		}
	case n.ends():
		l.end(n, func(o openFault) bool {
			return n.has("done") && o.words[0] == n.words[0] || !n.has("done") && ofKind(o)
		})
	case n.lasts && (n.kind != noFault || !n.has(routineWords...)):
		l.faults = append(l.faults, n.fault(n.To))
	case n.kind != noFault && !n.has("check"), n.is("start") && n.paired:
		l.killed = l.killed || n.kind == killFault && !n.is("start")
		l.begin(n)
	case n.stated: // its words show no kind, so no later note is known to end it
		l.faults = append(l.faults, n.fault(history.Never))
	}
}

// begin opens a fault, unless it is in force already.
func (l *faultLog) begin(n faultNote) {
	f := n.fault(history.Never)
	if slices.ContainsFunc(l.open, func(o openFault) bool { return l.faults[o.at].Text == f.Text }) {
		return
	}
	l.open = append(l.open[max(0, len(l.open)-maxOpenFaults):], openFault{n, len(l.faults)})
	l.faults = append(l.faults, f)
}

// end closes the open faults that match, on the nodes that n names or else on all,
// and reports whether there were any.
func (l *faultLog) end(n faultNote, matches func(openFault) bool) (ended bool) {
	open := l.open
	l.open = nil
	for _, o := range open {
		var rest []string // the nodes on which it goes on
		if len(n.nodes) > 0 {
			rest = slices.DeleteFunc(slices.Clone(o.nodes), func(s string) bool { return slices.Contains(n.nodes, s) })
		}
		if !matches(o) || len(rest) > 0 && len(rest) == len(o.nodes) {
			l.open = append(l.open, o)
			continue
		}
		l.faults[o.at].To, ended = n.To, true
		if len(rest) > 0 {
			o.nodes, o.From = rest, n.To
			l.begin(o.faultNote)
		}
	}
	return ended
}
