package anomaly

import (
	"math/bits"
	"slices"
	"sort"

	"pinyon/consistency"
	"pinyon/engine/budget"
	"pinyon/engine/history"
	"pinyon/engine/order"
	"pinyon/engine/spec"
	"pinyon/internal/algo"
)

// The work of one explanation. A unit is an operation checked, roughly
// a microsecond.
const (
	maxWork      = 2_000_000
	checkWork    = 50     // to set up a check
	stateWork    = 4      // for a state of a search
	meterUnits   = 3      // of a budget.Meter, for one unit here
	meteredPerOp = 30     // what a Meter counts for an operation, in a check that hardly searches
	scansPerUnit = 128    // operations passed in a scan
	spareStates  = 20_000 // for one check, beyond two per operation
	checkMemory  = 512 << 20
	// ownCore is the size of a closure above which the engine's core is taken as it is.
	ownCore = 200
)

const (
	// briefPass is the number of operations up to which a pass over them is finished
	// whatever the budget says. That takes milliseconds, and gives a late violation its name.
	briefPass = 5000
	copyBytes = 300 // for each operation, to copy and decode a history
)

// pace returns the budget that interrupts a pass over n operations.
func (c *Case) pace(n int) budget.Budget {
	if n <= briefPass {
		return budget.Budget{}
	}
	return c.budget
}

// mayCopy reports whether there are time and memory for another copy of the history.
func (c *Case) mayCopy() bool {
	n := c.Subject.View.N + c.Subject.Failed
	return c.pace(n).Fits(copyBytes * int64(n))
}

// spent reports whether the search for a smaller core must end.
func (e *explainer) spent() bool {
	return e.work <= 0 || e.bare || e.c.budget.Stopped() || e.c.overLimit()
}

// run checks a history at the level of the case. An error counts as unknown.
func (e *explainer) run(s *spec.Subject, oracles []order.Oracle) *spec.Verdict {
	if e.work -= checkWork + s.View.N; e.spent() {
		return &spec.Verdict{Kind: spec.Unknown}
	}
	states := spareStates + 2*int64(s.View.N)
	if e.reliesOnHints {
		states = spareStates / 20
	}
	// The states of a verdict omit the strategies that gave up, which may have done most of the work.
	prepaid := meteredPerOp * s.View.N
	meter := &budget.Meter{Limit: meterUnits * int64(prepaid+e.work), StepWork: meterUnits}
	v, err := e.c.checkWithinLimit(budget.WithMeter(e.ctx, meter), s, e.c.Level, consistency.Options{
		Oracles: oracles, MaxStates: states, MaxMemory: checkMemory, Timeout: -1, Workers: 1, Mute: true,
	})
	searched := 0
	for i := 0; err == nil && i < len(v.Parts); i++ {
		searched += stateWork * int(v.Parts[i].States)
	}
	e.work -= max(searched, int(meter.Used()/meterUnits)-prepaid)
	if err != nil || meter.Used() > meter.Limit {
		return &spec.Verdict{Kind: spec.Unknown}
	}
	if e.reliesOnHints && v.Kind == spec.Unknown {
		e.work = 0
	}
	return v
}

// check checks a core under the order that the oracles found in the whole history.
// Asked about the core alone, they might say something else.
func (e *explainer) check(c core) *spec.Verdict {
	if e.spent() {
		return &spec.Verdict{Kind: spec.Unknown}
	}
	var known []order.Oracle
	if len(e.hints.Hard) > 0 {
		known = []order.Oracle{{Name: "hints", AllKeys: true, Order: func(v *history.View, r *order.Rules) error {
			e.work -= e.v.N / scansPerUnit
			sliced := e.hints.Slice(c.ops, v)
			r.Hard = sliced.Hard
			r.Logs = sliced.Logs
			return nil
		}}}
	}
	return e.run(subset(e.s, c.ops, c.inFlight), known)
}

func (e *explainer) violates(c core) bool { return e.check(c).Kind == spec.Violation }

func allowed(v *spec.Verdict) bool { return v.Kind == spec.Consistent || v.Kind == spec.Vacuous }

// reduce finds a small core: seeds that suffice, then the earliest return at
// which they do, then as few of the seeds before it as possible.
func (e *explainer) reduce() {
	if own := union(e.proof.Ops); e.proof.Kind == spec.ProofCore {
		e.core = core{ops: own, seeds: own, fixed: true}
		if len(e.closure(own).ops) > ownCore {
			return
		}
	}
	suffice := func(seeds []int32) bool {
		if e.spent() {
			return false
		}
		c := e.cut(e.closure(seeds))
		if !e.violates(c) {
			return false
		}
		e.core = c
		return true
	}
	suspects := e.core.seeds
	if !e.widen(suspects, e.pool, func(more []int32) bool { return suffice(union(suspects, more)) }) {
		return
	}
	open := filter(e.core.seeds, func(x int32) bool { return !e.completed(x) })
	done := e.returns(e.core.ops)
	sort.Search(len(done), func(i int) bool { return suffice(union(open, done[:i+1])) })
	done = e.returns(e.core.seeds)
	final := last(done, 1)
	e.shrink(slices.Concat(open, without(done, final)), func(seeds []int32) bool { return suffice(union(seeds, final)) })
	if e.registers != nil {
		e.lighten(final, suffice)
	}
	silent := func(x int32) bool { return textOf(e.s, x, true) == e.s.Text(x) }
	if len(e.core.inFlight) > 0 && e.registers != nil && every(e.core.inFlight, silent) && len(e.closure(e.core.seeds).ops) == len(e.core.ops) {
		e.core.inFlight = nil // the cut neither saves an operation nor hides a result
	}
}

// lighten shrinks a core once more, dropping first the seeds that need the most.
// A seed may have stayed only because its closure happens to hold a needed write.
func (e *explainer) lighten(final []int32, suffice func(seeds []int32) bool) {
	best := e.core
	if len(best.ops) <= MaxOps/2 || len(best.ops) > ownCore {
		return
	}
	seeds, weight := without(filter(best.ops, e.certain), final), map[int32]int{}
	for _, x := range seeds {
		weight[x] = len(e.closure([]int32{x}).ops)
	}
	algo.Sort32StableFunc(seeds, func(a, b int32) int { return weight[b] - weight[a] })
	e.shrink(seeds, func(seeds []int32) bool { return suffice(union(seeds, final)) })
	if len(e.core.ops) >= len(best.ops) {
		e.core = best
	}
}

// widen offers ever more of the pool, from none to all, to try, until that
// reports true. It begins with what was called around the last return of near.
func (e *explainer) widen(near, pool []int32, try func(more []int32) bool) bool {
	if try(nil) {
		return true
	}
	pool = slices.Clone(pool)
	order.SortBy(pool, e.v.Call)
	at := 0
	for _, x := range last(e.returns(near), 1) {
		at = sort.Search(len(pool), func(i int) bool { return e.v.Call[pool[i]] > e.v.Ret[x] })
	}
	for n := 16; !e.spent(); n *= 4 {
		more := pool[max(0, at-n):min(len(pool), at+n/4)]
		if try(more) {
			return true
		}
		if len(more) == len(pool) {
			break
		}
	}
	return false
}

// shrink drops runs of ops as long as enough reports true. Pairs are tried at every
// offset: an acquire goes with its release.
func (e *explainer) shrink(ops []int32, enough func(ops []int32) bool) {
	algo.Shrinker{Run: 1 << bits.Len(uint(len(ops))), Pairs: true, Stop: e.spent}.Shrink(ops, enough)
	e.mayHaveSmallerCore = e.mayHaveSmallerCore || e.spent()
}

// include makes the core hold the operations that a story names.
func (e *explainer) include(ops []int32) {
	if len(without(ops, e.core.ops)) == 0 {
		return
	}
	c := e.closure(union(e.core.seeds, ops))
	if e.core.fixed || len(c.ops) > MaxOps {
		c = e.core
		c.ops = union(c.ops, ops)
	}
	if e.endsSessions(c) && e.violates(c) {
		e.core = c
	}
}

// supportOracles adds what the oracles need to find the violation in the core alone.
func (e *explainer) supportOracles() {
	if len(e.c.Oracles) == 0 {
		return
	}
	e.work = maxWork
	base := e.core
	e.grow(e.v.Positions(), func(more []int32) (core, bool) {
		c := base
		if len(more) > 0 {
			c.ops, c.inFlight = e.closure(union(base.ops, more)).ops, nil
		}
		return c, e.run(subset(e.s, c.ops, c.inFlight), e.c.Oracles).Kind == spec.Violation
	})
}

// grow sets the core to what try makes of the fewest operations of the pool that
// it accepts, or else to the whole pool.
func (e *explainer) grow(pool []int32, try func(more []int32) (core, bool)) {
	var found []int32
	enough := func(more []int32) bool {
		c, ok := try(more)
		if ok {
			e.core, found = c, more
		}
		return ok
	}
	if e.widen(e.core.seeds, pool, enough) {
		e.shrink(found, enough)
		return
	}
	e.core = core{ops: pool, seeds: e.core.seeds, whole: true}
}

// culprits lists the operations that may be the impossible one, the likeliest first.
func (e *explainer) culprits() []int32 {
	ops := e.returns(e.core.seeds)
	if !e.core.whole {
		ops = append(e.returns(without(without(e.core.ops, e.core.seeds), e.core.inFlight)), ops...)
	}
	ops = last(ops, MaxOps)
	slices.Reverse(ops)
	return ops
}
