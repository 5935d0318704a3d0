package sums

// This file has the entry point, Decide. It runs the quick checks, and then alternates between the search and the
// remedies for a search that has stalled. Every violation has the kind spec.ProofExhausted, which
// says that no order is left, and lists reads in Ops.

import (
	"cmp"
	"math/rand/v2"
	"slices"

	"pinyon/engine/budget"
	"pinyon/engine/order"
	"pinyon/engine/spec"
	"pinyon/internal/algo"
)

// Work is counted in operations looked at.
const (
	workPerState = 64 // makes a state about as costly as one of the general search
	// The search has stalled when it has done so much work without placing another anchor. The limit starts at
	// firstWorkLimit and doubles after each stall. Beyond lastWorkLimit, Decide gives up.
	firstWorkLimit = 1 << 17
	lastWorkLimit  = 1 << 28
)

// Decide looks for a linearization that obeys r.Hard. That order must have no cycle, and no pending operation may
// precede another operation in it. g is its graph. The Proof of a violation lists the reads near which it shows. An
// unknown verdict has a Reason, unless the budget interrupted the work.
func Decide(uses *spec.CellUses, r *order.Rules, g *order.Graph, b budget.Budget) (part spec.Part) {
	// computeEffects may set impossibleRead to an operation that no numbers fit, such as a read of a string. It
	// also raises maxCellsPerOp to the most cells that one operation adds to.
	p := &problem{v: r.View, keys: uses.Key, budget: b, impossibleRead: -1, maxCellsPerOp: 1}
	part.Kind = spec.Unknown
	// If the budget interrupts the work, part is returned as it is then.
	defer budget.Catch()
	if !p.computeEffects(uses) {
		return unknown("an update is not an addition of a small enough integer")
	}
	// findWrongTotal refutes a read of all cells whose total differs, although no operation changes it.
	switch wrongTotal := p.findWrongTotal(); {
	case p.impossibleRead >= 0:
		part = violation([]int32{p.impossibleRead})
	case wrongTotal != nil:
		part = spec.Part{Kind: spec.Violation, Proof: wrongTotal}
	case !p.setHardOrder(r) && !p.setDelayedCalls(r, g):
		return unknown("unsupported form of hard order")
	// resetsAlone says that every reset completed, and is concurrent with no completed operation.
	case !p.resetsAlone():
		return unknown("a write overlaps another operation")
	default:
		p.assertIntervalsFollowFrom(r)
		part = p.decide()
	}
	part.States = p.states()
	return part
}

func unknown(why string) spec.Part { return spec.Part{Kind: spec.Unknown, Reason: why} }

// violation returns the verdict that no order explains these reads.
func violation(reads []int32) spec.Part {
	return spec.Part{Kind: spec.Violation, Proof: &spec.Proof{Kind: spec.ProofExhausted, Ops: algo.Sorted(reads)}}
}

// arithmeticProof returns a proof that says in words why the numbers of some reads do not add up.
func arithmeticProof(words string, reads ...int32) *spec.Proof {
	return &spec.Proof{Kind: spec.ProofExhausted, Ops: algo.Sorted(reads), Words: words, Arithmetic: true}
}

// isSpent reports whether the budget has run out, if the work holds so many bytes.
func (p *problem) isSpent(bytes int64) bool {
	p.charge()
	p.budget.Pause()
	return p.budget.Spent(p.states(), bytes)
}

// charge tells the budget of the work since the last call.
func (p *problem) charge() {
	const workPerUnit = 4 // of a budget.Meter
	p.budget.Charge(p.work/workPerUnit - p.charged/workPerUnit)
	p.charged = p.work
}

// states converts the work so far into the unit of the budget.
func (p *problem) states() int64 { return 1 + p.work/workPerState }

// decide searches for a linearization. A plain search would react to a stall by revisiting every earlier choice,
// which takes too long if the cause is a late violation or one unusual read. So after each stall it tries, in this
// order:
//
//   - Bounds on the pending amounts that all reads together need (cell_bounds.go), only once.
//   - A detour: pending additions that lead to the numbers of an unusual read, and back (detour.go).
//   - Every order of the operations on one cell, in a short stretch of time around the stall (window.go).
//   - Searches that ignore all reads but a few near the stall.
func (p *problem) decide() spec.Part {
	// These find a number that only grows and yet went back, and a read that is beyond what the additions can
	// reach. With false, each read is judged alone.
	if refutation := cmp.Or(p.findDecrease(), p.findOutOfBounds(false)); refutation != nil {
		return spec.Part{Kind: spec.Violation, Proof: refutation}
	}
	// This search checks the reads of all operations.
	s := p.newSearch(p.v.Positions())
	// A fixed seed keeps the verdict deterministic.
	random := rand.New(rand.NewPCG(1, 1))
	for workLimit := int64(firstWorkLimit); workLimit <= lastWorkLimit && !s.outOfBudget(); workLimit *= 2 {
		switch s.run(workLimit) {
		case spec.Consistent:
			return spec.Part{Kind: spec.Consistent, Witness: s.witness()}
		case spec.Violation:
			return violation(s.nextAnchors(s.farthest))
		}
		if workLimit == firstWorkLimit {
			// With true, the pending amounts that one read needs count against the later reads.
			if refutation := p.findOutOfBounds(true); refutation != nil {
				return spec.Part{Kind: spec.Violation, Proof: refutation}
			}
		}
		if s.tryDetours(workLimit, random) {
			continue
		}
		// The time of the stall is the last call that the search has reached.
		if refutation := p.refuteNear(p.in[p.byIn[s.farthest.entered-1]], workLimit); refutation != nil {
			return spec.Part{Kind: spec.Violation, Proof: refutation}
		}
		suspects := s.suspects()
		for _, reads := range suspects {
			if !s.outOfBudget() && p.newSearch(reads).run(workLimit/int64(2*len(suspects))) == spec.Violation {
				return violation(reads)
			}
		}
	}
	return unknown("too many sets of additions remain open")
}

// suspects lists small sets of reads around the point where the search stalls, one of which may be impossible by
// itself. First comes each read that may be placed next, alone. Then come all of these together with the last 1, 8
// and 64 anchors before them, as far as there are so many.
func (s *search) suspects() (sets [][]int32) {
	reads := s.nextAnchors(s.farthest)
	// The likeliest suspect goes first: the read, if any (or -1), that no set of additions satisfies at that node.
	// With only one anchor in the history, a search of it alone would repeat the stalled search.
	if s.farthest.unsatisfiable >= 0 && s.anchorCount > 1 {
		sets = append(sets, []int32{s.farthest.unsatisfiable})
	}
	for _, r := range reads {
		if r != s.farthest.unsatisfiable && s.anchorCount > 1 {
			sets = append(sets, []int32{r})
		}
	}
	for n, back := s.farthest, 1; n.depth > 1 && back <= 64; n, back = n.parent, back+1 {
		reads = append(reads, n.anchor)
		if back == 1 || back == 8 || back == 64 {
			sets = append(sets, slices.Clone(reads))
		}
	}
	return sets
}
