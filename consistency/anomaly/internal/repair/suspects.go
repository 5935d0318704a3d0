package repair

// This file lists the changes that a replay tries (replay.go), and describes those that succeed.

import (
	"slices"

	"pinyon/engine/order"
	"pinyon/engine/solver/walk"
	"pinyon/internal/algo"
)

// suspect is a change, with the call that it blames.
type suspect struct {
	change
	// op is, for Failed, an index into Problem.Failed.
	op int32
	// after is the last node of the longest order that the change leaves as it is.
	after *node
	// reach counts the next few results after the dead end that fit with the change, if no pending write is moved.
	reach int
}

func newSuspect(c change, op int32, after *node) suspect {
	return suspect{change: c, op: op, after: after}
}

// suspects returns the changes that may explain the dead end, the nearest first.
func (d *Diagnosis) suspects() []suspect {
	culprit := d.Refused[0]
	list := []suspect{newSuspect(change{kind: WrongResult, at: culprit}, culprit, d.longest)}
	hints := walk.SortingClock(d.Rules)
	var extras []suspect
	if d.hasFreePosition(hints, d.longest, culprit) {
		extras = d.extraWrites(d.longest, culprit)
	}
	writes := 0
	for n := d.longest; n.parent != nil && writes < suspectWrites && d.longest.length-n.length < replayedSteps; n = n.parent {
		x := n.op
		if d.view.Info[x] {
			continue
		}
		if n.changes() {
			writes++
			list = append(list, newSuspect(change{kind: Lost, at: x}, x, n.parent),
				newSuspect(change{kind: Twice, at: x, extra: d.Unanswered(x), isAfter: true}, x, n.parent))
		}
		if len(extras) < suspectWrites && d.hasFreePosition(hints, n.parent, x) {
			extras = append(extras, d.extraWrites(n.parent, x)...)
		}
	}
	return slices.Concat(list, extras)
}

// hasFreePosition reports whether the hints leave a position between the order that ends at n and the completed
// operation x. Each position has two places on their clock, one for its write and one for its reads.
func (d *Diagnosis) hasFreePosition(hints *order.Clock, n *node, x int32) bool {
	taken := int64(algo.OneIf(!d.isRead(x)))
	for ; n.parent != nil && d.view.Info[n.op]; n = n.parent {
		taken++
	}
	return n.parent == nil || hints == nil || hints.In[x]/2-hints.In[n.op]/2 > taken
}

// extraWrites returns the changes by which a write that no hint shows takes effect between the node n and the operation
// x. That write was recorded as failed, or it is another attempt of a call that a driver repeated.
func (d *Diagnosis) extraWrites(n *node, x int32) (list []suspect) {
	ready := d.ready(n)
	for _, c := range d.chancesOfFailedCalls(n) {
		list = append(list, newSuspect(change{kind: Failed, at: x, extra: d.firstFailed() + c.op}, c.op, n))
	}
	for _, c := range (&search{d: d}).chancesOfRepeats(n, ready) {
		// The hint of a repeated call is that of its last attempt.
		if d.view.Info[c.op] || !d.frontier.Placed[c.op] {
			list = append(list, newSuspect(change{kind: Twice, at: x, extra: d.Unanswered(c.op)}, c.op, n))
		}
	}
	return list
}

// isToldBy reports whether f blames the same call for the same fault.
func (s suspect) isToldBy(f Fit) bool { return f.Kind == s.kind && f.Cases[0].Op == s.op }

// measureReach sets the reach of each suspect.
func (r *Replay) measureReach(suspects []suspect) {
	r.moveTo(r.longest)
	culprit := r.Refused[0]
	later := []int32{culprit}
	for i := 0; i < len(r.linear) && len(later) < nearSteps; i++ {
		if x := r.linear[i]; x != culprit && !r.frontier.Placed[x] {
			later = append(later, x)
		}
	}
	for i, s := range suspects {
		before := algo.Map(r.Steps[s.after.length:], func(step Step) int32 { return step.Op })
		suspects[i].reach = max(0, len(r.follow(s.change, s.after.state, slices.Concat(before, later)))-len(before))
	}
}

// follow returns the steps of ops from a state, with a change, as far as they are legal. Of several outcomes of a step,
// it takes the first.
func (d *Diagnosis) follow(c change, state int32, ops []int32) (steps []Step) {
	for _, x := range ops {
		next := d.nextWith(c, state, x)
		if len(next) == 0 {
			break
		}
		steps = append(steps, Step{Op: x, Before: state, After: next[0]})
		state = next[0]
	}
	return steps
}

// fitOf describes a change with which the order ops explains all results.
func (d *Diagnosis) fitOf(s suspect, ops []int32) Fit {
	fit := Fit{Hypothesis: Hypothesis{Kind: s.kind}, Explained: int(d.completed), Next: -1, ConfirmedBy: -1}
	c := Case{Step: Step{Op: s.op}}
	at := slices.Index(ops, s.at)
	c.IsBeforeResult = s.kind == Twice && !s.isAfter && !d.view.Info[s.op] && slices.Contains(ops[at:], s.op)
	if s.kind == Failed {
		fit.Name = d.Failed[s.op].Name
	} else {
		fit.Name = d.nameOf(s.op)
	}
	if s.kind == WrongResult {
		if steps := d.follow(s.change, d.root.state, ops[:min(len(ops), at+3*nearSteps)]); len(steps) > at {
			// Each other single change was tried too, so any later read that fits counts.
			isRead := func(later Step) bool { return !later.Changes() && !d.view.Info[later.Op] }
			if next := slices.IndexFunc(steps[at+1:], isRead); next >= 0 {
				fit.ConfirmedBy = steps[at+1+next].Op
			}
			fit.IsRightLater = slices.ContainsFunc(steps[at:], func(later Step) bool { return d.fitsUnchanged(later.After, s.op) })
		}
		if stale, isStale := d.AsStaleResult(); isStale {
			fit.Kind, c = Stale, stale
		}
	}
	fit.Cases = []Case{c}
	return fit
}

// AsStaleResult describes the first of Refused as a stale call, if its result was right a few writes earlier.
func (d *Diagnosis) AsStaleResult() (c Case, isStale bool) {
	x := d.Refused[0]
	for _, earlier := range d.earlierStates(d.longest, x, maxStaleDepth) {
		if d.fitsUnchanged(earlier.since.parent.state, x) {
			return Case{Step: Step{Op: x}, Ignored: []int32{earlier.since.op}, Depth: int(earlier.depth)}, true
		}
	}
	return c, false
}
