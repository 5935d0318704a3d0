package engine

// This file has the strategy "window", which finds a violation late in a long history. To prove that a late operation
// is illegal, the general search must first exhaust all orders of the earlier ones. Some models have an unknown state
// (spec.Model.Unknown), in which any result is legal and from which reads teach them the real state. With such a model
// the earlier operations can be skipped.
//
// Take two operations, first and last. In any linearization, the stretch between them has every operation that hard
// order puts between them, and perhaps some that are concurrent with first or last. That stretch is legal from the
// unknown state. So the window consists of these operations, with the concurrent ones treated as pending. If the window
// has no linearization, the whole history has none. If it has one, nothing follows.

import (
	"pinyon/engine/order"
	"pinyon/engine/plan"
	"pinyon/engine/spec"
)

// statesBeforeStuck returns how many states a search of n operations gets before it counts as stuck.
func statesBeforeStuck(n int) int64 { return 5000 + 3*int64(n) }

// hasWindows reports whether the level allows windows, and the model has an unknown state. A window knows nothing of
// hints, so with hints it is left to the strategy ignoring-hints.
func (j *job) hasWindows() bool { return j.Window != nil && spec.CanForget(j.Machine) && !j.hasHints() }

// byWindows looks for a violation near the point where the longest order ends, and again whenever that has moved.
func (j *job) byWindows() (plan.Outcome, error) {
	byReturn := order.ByReturn(j.Rules.View)
	for {
		// The length of that order is roughly the index in byReturn of the operation that cannot follow it.
		stuck := j.learned.longestOrder
		if found := j.checkWindowsAround(byReturn, stuck); found.Kind == spec.Violation {
			return plan.Outcome{Part: found}, nil
		}
		for j.learned.longestOrder == stuck {
			if !j.Budget.EndTurn() {
				return plan.CannotTell(""), nil
			}
		}
	}
}

// checkWindowsAround checks ever wider windows around byReturn[stuck], as long as no order has got past them. The result
// is a violation or unknown.
func (j *job) checkWindowsAround(byReturn []int32, stuck int) spec.Part {
	for radius := 1; radius < stuck && j.learned.longestOrder <= stuck+radius; radius *= 2 {
		j.Budget.Check()
		first := byReturn[min(stuck-radius, len(byReturn)-1)]
		last := int32(-1)
		if stuck+radius < len(byReturn) {
			last = byReturn[stuck+radius]
		}
		if found := j.checkWindow(first, last); found.Kind == spec.Violation {
			return found
		}
	}
	return spec.Part{Kind: spec.Unknown}
}

// checkWindow decides the window between the operations first and last, or from first to the end if last is -1. The
// result is a violation or unknown.
func (t Task) checkWindow(first, last int32) spec.Part {
	precedes := func(a, b int32) bool { return a != b && anyPrecedes(t.Rules.Hard, a, b) }
	var ops []int32
	var mayLieOutside []bool // by index in ops
	for x := range int32(t.Rules.View.N) {
		if !precedes(x, first) && (last < 0 || !precedes(last, x)) {
			ops = append(ops, x)
			mayLieOutside = append(mayLieOutside, !precedes(first, x) || last >= 0 && !precedes(x, last))
		}
	}
	// Task.Window makes a subhistory of ops, in which the marked operations count as pending. Its rules are nil if the
	// level cannot order them.
	rules, m := t.Window(ops, mayLieOutside)
	if rules == nil {
		return spec.Part{Kind: spec.Unknown}
	}
	t.Rules = rules
	t.Machine = spec.Forget(m) // starts in the unknown state
	t.Guess = nil
	t.Window = nil
	// A window gets four times the usual states for each operation, since a violation must exhaust all orders.
	t.Budget = t.Budget.Share(statesBeforeStuck(4 * len(ops)))
	var part spec.Part
	var err error
	// From an unknown state, a window may lead to states that the whole history cannot, and the model may panic
	// there. Speculate then returns false. Decide is Run, with an explanation of a violation.
	returned := spec.Speculate(func() { part, err = Decide(t) })
	// Only "all orders were tried" is passed on. The verifier (pinyon verify) would check another kind of proof
	// against the recorded history and initial state, where it need not hold.
	if !returned || err != nil || part.Kind != spec.Violation || part.Proof.Kind != spec.ProofExhausted {
		return spec.Part{Kind: spec.Unknown}
	}
	part.Translate(func(x int32) int32 { return ops[x] }) // from indexes in the window to those in the subhistory
	return part
}
