package repair

// This file defines the repairs, each by what it does to the steps of the model.

import "slices"

// Kind is a way in which a store can misbehave once.
type Kind uint8

// The kinds, in the order in which repairs that fit equally well are listed.
const (
	none Kind = iota
	// SameState says that Op saw the state from before Other, which overlaps it, and that only one of them had a
	// lasting effect.
	SameState
	// Lost says that Op returned the right result, but had no effect.
	Lost
	// Twice says that Op took effect twice in a row.
	Twice
	// Retried says that Op took effect once more, at some time between its call and the step that gave its result.
	Retried
	// Failed says that Op took effect although it was recorded as failed. Op is an index into Problem.FailedCalls.
	Failed
	// Late says that the pending Op took effect after it had expired.
	Late
	// Rollback says that the store went back to the state from before Op.
	Rollback
	// WrongResult says that Op should have returned something else.
	WrongResult
	// Partly says that some calls always see the effect of Op, and others never do. It can imitate the other
	// kinds, and so counts only if none of them fits.
	Partly
)

// Repair is a guess at what went wrong.
type Repair struct {
	Kind      Kind
	Op, Other int32
}

// inserts reports whether k adds a step to the history. The other kinds change the step of Op.
func (k Kind) inserts() bool { return k == Retried || k == Failed || k == Late || k == Rollback }

// repairs reports whether op is the step that r changes or adds.
func (r Repair) repairs(op int32) bool { return op == inserted || op == r.Op && !r.Kind.inserts() }

// mayInsert reports whether the repair may add its step to the order of t. now is what Diagnosis.now returns there.
func (s *search) mayInsert(t *task, now int64) bool {
	switch n := &s.d.nodes[t.node]; {
	case !s.Kind.inserts() || n.isRepaired || n.results < s.first:
		return false
	case s.Kind == Failed:
		return s.d.FailedCalls[s.Op] <= now
	case s.Kind == Retried, s.Kind == Late:
		return s.d.frontier.Ready(s.Op)
	}
	return t.saved >= 0
}

// next returns the states to which op can lead after the order of t, under the repair.
func (s *search) next(t *task, op int32) []int32 {
	d := s.d
	state := d.nodes[t.node].state
	switch {
	case isSplit(state):
		return d.nextOfSplit(state, op)
	case !s.repairs(op):
		return d.Next(state, op)
	}
	switch s.Kind {
	case Retried:
		return d.Next(state, d.Unanswered(s.Op))
	case Failed:
		return d.Next(state, d.firstFailed()+s.Op)
	case Late:
		return d.Next(state, s.Op)
	case Rollback:
		return []int32{t.saved}
	case WrongResult:
		return d.nextWithAnyResult(state, op)
	case SameState:
		return d.nextInRace(t.node, op, s.Other)
	}
	var states []int32
	for _, once := range d.Next(state, op) {
		switch s.Kind {
		case Lost:
			states = append(states, state)
		case Twice:
			if twice := d.Next(once, d.Unanswered(op)); !slices.Equal(twice, []int32{once}) {
				states = append(states, twice...)
			}
		case Partly:
			states = append(states, d.splits.number(split{with: once, without: state}))
		}
	}
	return states
}

// nextWithAnyResult returns the states to which op can lead if its result is disregarded. It may have changed nothing,
// as when a store wrongly refuses it.
func (d *Diagnosis) nextWithAnyResult(state, op int32) []int32 {
	next := d.Next(state, d.Unanswered(op))
	mayBeRefusal := len(next) == 0 || d.view.Read == nil
	if d.isRead(op) || mayBeRefusal && len(d.Next(state, op)) == 0 {
		return append([]int32{state}, next...)
	}
	return next
}

// nextInRace returns the states after the node n if op acts on the state that rival saw. Nothing else may have changed
// the state since.
func (d *Diagnosis) nextInRace(n, op, rival int32) []int32 {
	state := d.nodes[n].state
	for ; n != root && d.nodes[n].state == state; n = d.nodes[n].parent {
		if d.nodes[n].op != rival {
			continue
		}
		shared := d.nodes[d.nodes[n].parent].state
		if next := d.Next(shared, op); len(next) > 0 && !slices.Contains(next, shared) {
			return append([]int32{state}, next...)
		}
	}
	return nil
}
