package anomaly

// This file has the public form of a fault, and relates an Anomaly to the faults of its history.

import (
	"slices"

	"pinyon/consistency/anomaly/internal/faults"
	"pinyon/consistency/anomaly/internal/scope"
	"pinyon/consistency/anomaly/internal/wording"
	"pinyon/engine/history"
	"pinyon/internal/algo"
)

// Fault is a fault that a history's notes record. Its fields, with their names in JSON, are:
//
//	Text      text      such as "n1 cut off from n2 and n3"
//	From, To  from, to  on the clock of the operations' Invoke and Return; To is history.Never if the fault did not end
//	Nodes     nodes     the nodes that it singles out
//
// Its method IncludesRestart reports whether it took nodes down, and they started again. Such a fault lasts until they
// are known to be up, so they may have served operations before To.
type Fault = faults.Fault

// Faults reads the faults from the notes of a history, in the order of their start.
// A note with a duration is a fault by itself. Any other fault lasts until a later
// note ends it, as Jepsen's :stop ends its :start. Notes about other things, such as
// a change of leader, are left out.
func Faults(h *history.About) []Fault { return faults.Read(h) }

// call returns when and where op ran.
func (op Op) call() faults.Call {
	return faults.Call{
		At: scope.HistoryIndex(op.At), Node: op.Node, Invoke: op.Invoke, End: op.End(),
		IsPending: op.Return == nil, IsTimed: op.Timed, IsCulprit: op.Culprit,
	}
}

// relateToFaults sets a.Faults, and adds the sentences about faults, maintenance and moves. v is the whole history.
func (a *Anomaly) relateToFaults(v *history.View, about *history.About) {
	calls := algo.Map(a.Ops, Op.call)
	for i := range calls {
		calls[i].Name = a.ref(a.Ops[i])
	}
	// Many clients choose a node at random, so a move matters only if the violation needs the order of a session.
	var afterMoves []faults.Call
	for _, l := range a.Links {
		if l.Source == Session && calls[l.From].Node != calls[l.To].Node {
			afterMoves = append(afterMoves, calls[l.To])
		}
	}
	active := faults.During(calls, faults.Read(about))
	a.Faults = append(a.Faults, active...)
	a.Context = slices.Insert(a.Context, 0, faults.SayOverlap(calls, active))
	a.Context = append(a.Context, faults.SayLastAction(calls, about.Notes), faults.SayMove(afterMoves, v, about))
	a.Context = slices.DeleteFunc(a.Context, func(sentence string) bool { return sentence == "" })
}

// ref names op so that no other of a.Ops is meant.
func (a *Anomaly) ref(op Op) string {
	isOp := func(o Op) bool { return o.At == op.At }
	alike := algo.Filter(a.Ops, func(o Op) bool { return !isOp(o) && o.Quoted() == op.Quoted() })
	switch {
	case len(alike) == 0:
		return op.Quoted()
	case !slices.ContainsFunc(alike, func(o Op) bool { return o.Process == op.Process }):
		return op.Quoted() + " by " + Clip(Client(op.Process), wording.MaxQuoted)
	}
	return op.Quoted() + " (" + Places(a.Ops)[slices.IndexFunc(a.Ops, isOp)] + ")"
}
