package walk

// This file lets the two searches take turns, and reports what they found.

import (
	"math"
	"slices"

	"pinyon/engine/budget"
	"pinyon/engine/spec"
	"pinyon/internal/invariant"
)

// Walk decides one Problem. It can be continued after its budget of states has run out.
type Walk struct {
	mover   *mover
	exact   *search
	relaxed *search // nil until it is needed
	// relaxedWork is how much of the work the relaxed search has done.
	relaxedWork int64
	// lookBack is how many stages before the dead end of the exact search the next relaxed search starts, if it can. It
	// is 0 in a walk with an example, and once a relaxed search has gone through the whole log.
	lookBack int
	// relaxedUntil is the stage beyond which the relaxed search gives way to one that starts earlier.
	relaxedUntil int32
	// stage is the furthest that the exact search has reached, and exactWorkAtStage its work up to then.
	stage            int32
	exactWorkAtStage int64
	// maySweep says that the sweep applies, and has not run yet.
	maySweep bool
}

// Result is a verdict with its evidence.
type Result struct {
	Kind   spec.Kind
	Budget string // if the verdict is unknown, the limit that ran out
	States int64  // the work of all calls of Run so far
	// Order is the witness of a pass, and otherwise the longest legal order that was found. Only the clocks of hard
	// order are sure to be obeyed, so the caller must check a witness.
	Order []int32
	// Stuck is, for a violation, an operation that no order gets past, and State the state of its key after Order.
	Stuck, State int32
	// Proof is that of a violation. Only the sweep gives it Words, and Ops, of which the first is Stuck.
	Proof *spec.Proof
	// EndsEarly says that the violation was proved before Order had come as far as Stuck.
	EndsEarly bool
}

// New prepares a walk. It calls the model, so it must run within a budget.
func New(p Problem) *Walk {
	m := newMover(newLayout(p))
	m.restartWatcher()
	w := &Walk{mover: m, exact: newSearch(m, newGuide(m))}
	if m.example == nil { // an example is for finding a pass, to which the relaxed search adds nothing
		w.lookBack = firstLookBack
		w.maySweep = m.gapsBind && m.states.HasOneKey()
	}
	return w
}

// workBeforeStuck returns how much work the exact search may do at its furthest stage before the relaxed search helps.
// A long run needs more, since each departure from its order may be at any place, and the rest of the run then follows.
func (w *Walk) workBeforeStuck() int64 {
	const least, perPair = 2000, 25
	recent := int64(w.mover.released[w.stage] - w.exact.guide.firstRecent[w.stage])
	return least + perPair*recent*recent
}

// statesBeforeSweep returns how long the searches go on alone, on n operations. They decide most histories by then.
func statesBeforeSweep(n int) int64 { return 2000 + int64(n)/4 }

// Run walks on until there is a verdict or b has run out.
func (w *Walk) Run(b budget.Budget) Result {
	var result Result
	// The model may stop in the middle of a step, when time is up. The walk must not be continued after that.
	if ranOut := b.Run(func() { result = w.run(b) }); ranOut != "" {
		result = w.result(spec.Unknown)
		result.Budget = ranOut
	}
	return result
}

func (w *Walk) run(b budget.Budget) Result {
	m := w.mover
	m.restartWatcher()
	m.budget = b
	if w.exact.furthest.stage < 0 { // this is the first call
		w.exact.arrive(m.start(), 0)
	}
	for turn := 0; !w.exact.complete && !w.exact.isExhausted(); turn++ {
		b.Advance(int(w.exact.furthest.stage), len(m.backbone))
		m.takeTurns()
		isSpent := turn%64 == 0 && b.Spent(w.states(), w.bytes())
		if w.maySweep && (isSpent || w.states() > statesBeforeSweep(m.view.N)) {
			w.maySweep = false
			b.Check()
			if proof := m.refuteByCells(b); proof != nil {
				return w.violationOfCell(proof)
			}
			m.restartWatcher() // the sweep may have paused
		}
		if isSpent {
			result := w.result(spec.Unknown)
			result.Budget = b.Why(w.states())
			return result
		}
		exactWork := m.work - w.relaxedWork
		if w.exact.furthest.stage > w.stage {
			w.stage = w.exact.furthest.stage
			w.exactWorkAtStage = exactWork
		}
		// The relaxed search gets as much work as the exact one has done in vain.
		if w.lookBack == 0 || w.relaxedWork >= exactWork-w.exactWorkAtStage-w.workBeforeStuck() {
			w.exact.tryNext()
		} else if w.stepRelaxed() {
			return w.violation(&w.relaxed.furthest)
		}
	}
	if w.exact.complete {
		return w.result(spec.Consistent)
	}
	return w.violation(&w.exact.furthest)
}

// stepRelaxed lets the relaxed search do one step, and reports whether it has proved a violation.
func (w *Walk) stepRelaxed() bool {
	before := w.mover.work
	if w.relaxed == nil {
		w.startRelaxed()
	} else {
		w.relaxed.tryNext()
	}
	w.relaxedWork += w.mover.work - before
	if w.relaxed.isExhausted() {
		// This proves a violation only because the relaxed search allows all that the exact one does.
		invariant.Assert(w.relaxed.furthest.stage >= w.exact.furthest.stage,
			"the relaxed search gets at least as far as the exact one")
		return true
	}
	if w.relaxed.complete || w.relaxed.furthest.stage > w.relaxedUntil {
		w.lookBack *= lookBackGrowth
		if w.relaxedUntil == math.MaxInt32 {
			w.lookBack = 0
		}
		w.relaxed = nil
	}
	return false
}

// A relaxed search that starts in the middle of the log goes back, and on beyond the dead end, by this many stages.
const (
	firstLookBack  = 32
	lookBackGrowth = 8
)

// startRelaxed starts a relaxed search shortly before the dead end of the exact search, or else at the beginning.
func (w *Walk) startRelaxed() {
	m := w.mover
	furthest := &w.exact.furthest
	starts := m.startsInTheMiddle(m.orders.ops(furthest.placed), int(furthest.stage)-w.lookBack)
	w.relaxedUntil = furthest.stage + int32(min(w.lookBack, m.view.N))
	if starts == nil {
		starts = []configuration{m.start()}
		w.relaxedUntil = math.MaxInt32
	}
	w.relaxed = newSearch(m, nil, starts...)
}

// states converts the work so far to the unit of budgets. A state of the general search takes about as long as
// workPerState steps here.
func (w *Walk) states() int64 {
	const workPerState = 16
	return (w.mover.work + workPerState - 1) / workPerState
}

func (w *Walk) bytes() int64 {
	const perListNode = 12
	bytes := w.exact.bytes() + w.mover.states.Bytes() + spec.BytesOf(w.mover.Machine)
	bytes += perListNode * int64(len(w.mover.orders.nodes)+len(w.mover.usedLists.nodes))
	if w.relaxed != nil {
		bytes += w.relaxed.bytes()
	}
	return bytes
}

func (w *Walk) result(kind spec.Kind) Result {
	c := &w.exact.furthest
	return Result{Kind: kind, States: w.states(), Order: w.mover.orders.ops(c.placed), Stuck: -1}
}

// violationOfCell returns the result for the proof of a sweep.
func (w *Walk) violationOfCell(proof *spec.Proof) Result {
	result := w.violation(&w.exact.furthest)
	result.Proof = proof
	result.EndsEarly = !slices.Contains(w.exact.furthest.waiting, proof.Ops[0])
	result.Stuck = proof.Ops[0]
	return result
}

// violation returns the result for a search whose furthest configuration is c.
func (w *Walk) violation(c *configuration) Result {
	m := w.mover
	result := w.result(spec.Violation)
	result.Proof = &spec.Proof{Kind: spec.ProofExhausted}
	// The target is stuck, unless it only waits for another operation. That one is then stuck, or waits in turn.
	result.Stuck = m.target(c)
	for _, op := range slices.Backward(c.waiting) {
		if !m.view.Info[op] && (result.Stuck < 0 || op != result.Stuck && m.precedes(op, result.Stuck)) {
			result.Stuck = op
		}
	}
	result.State = m.states.Of(w.exact.furthest.state, m.view.Key[result.Stuck])
	return result
}
