package cores

// This file checks cores, and searches for a small one within a limit on work.

import (
	"math/bits"
	"slices"
	"sort"

	"pinyon/consistency/anomaly/internal/opset"
	"pinyon/consistency/anomaly/internal/scope"
	"pinyon/consistency/internal/subset"
	"pinyon/engine/history"
	"pinyon/engine/order"
	"pinyon/engine/spec"
	"pinyon/internal/algo"
)

// LargeCore is the size of a closure above which it is too costly to check many times. Reduce then takes the
// engine's core as it is.
const LargeCore = 200

// Check checks a core under the order that the oracles found in the whole history.
// Asked about the core alone, they might say something else.
func (e *Explorer) Check(c Core) *spec.Verdict {
	if e.Spent() {
		return &spec.Verdict{Kind: spec.Unknown}
	}
	return e.Run(subset.Of(e.Subject, c.Ops, c.InFlight), e.knownOrder(c))
}

// knownOrder returns an oracle that gives c the order which the oracles found in the whole history, if they found any.
func (e *Explorer) knownOrder(c Core) (known []order.Oracle) {
	if len(e.Hints.Hard) > 0 {
		known = []order.Oracle{{Name: "hints", AllKeys: true, Order: func(v *history.View, r *order.Rules) error {
			e.chargeScan(e.View.N)
			sliced := e.Hints.Slice(c.Ops, v)
			r.Hard = sliced.Hard
			r.Logs = sliced.Logs
			return nil
		}}}
	}
	return known
}

// Violates reports whether c is a violation. It is false if the work has run out.
func (e *Explorer) Violates(c Core) bool { return e.kindOf(c) == spec.Violation }

// Accept reports whether c is a violation, and if so makes it the core.
func (e *Explorer) Accept(c Core) bool {
	if !e.Violates(c) {
		return false
	}
	e.Core = c
	return true
}

// Passes reports whether c is consistent. It is false if the work has run out.
func (e *Explorer) Passes(c Core) bool { return e.kindOf(c) == spec.Consistent }

// kindOf returns the kind of the verdict of Check, and remembers the last few violations.
func (e *Explorer) kindOf(c Core) spec.Kind {
	const remembered = 4
	isSame := func(known Core) bool {
		return slices.Equal(known.Ops, c.Ops) && slices.Equal(known.InFlight, c.InFlight)
	}
	if !e.Spent() && slices.ContainsFunc(e.violations, isSame) {
		return spec.Violation
	}
	kind := e.Check(c).Kind
	if kind == spec.Violation {
		e.violations = append(e.violations[max(0, len(e.violations)+1-remembered):], c)
	}
	return kind
}

// Allowed reports whether v is a pass, even a vacuous one.
func Allowed(v *spec.Verdict) bool { return v.Kind == spec.Consistent || v.Kind == spec.Vacuous }

// AllowsWithout reports whether c is a pass, even a vacuous one, without a set of its operations.
func (e *Explorer) AllowsWithout(c Core, set ...int32) bool {
	return Allowed(e.Check(Core{Ops: opset.Without(c.Ops, set), InFlight: c.InFlight}))
}

// Reduce finds a small core: seeds that suffice, then the earliest return at
// which they do, then as few of the seeds before it as possible.
func (e *Explorer) Reduce() {
	if own := opset.Union(e.Proof.Ops); e.Proof.Kind == spec.ProofCore {
		e.Core = Core{Ops: own, Seeds: own, IsTrimmed: true}
		if len(e.Closure(own).Ops) > LargeCore {
			return
		}
	}
	renewedAt := len(e.Core.Ops)
	suffice := func(seeds []int32) bool {
		if e.Spent() || !e.Accept(e.Cut(e.Closure(seeds))) {
			return false
		}
		if len(e.Core.Ops) <= renewedAt/2 { // a search that makes such progress is worth going on with
			renewedAt = len(e.Core.Ops)
			e.RenewWork()
		}
		return true
	}
	suspects := e.Core.Seeds
	if !e.Widen(suspects, e.Pool, func(more []int32) bool { return suffice(opset.Union(suspects, more)) }) {
		return
	}
	open := algo.Filter(e.Core.Seeds, func(x int32) bool { return !e.Completed(x) })
	done := e.Returns(e.Core.Ops)
	e.findShortest(done, func(prefix []int32) bool { return suffice(opset.Union(open, prefix)) })
	done = e.Returns(e.Core.Seeds)
	final := opset.Last(done, 1)
	e.Shrink(slices.Concat(open, opset.Without(done, final)),
		func(seeds []int32) bool { return suffice(opset.Union(seeds, final)) })
	if e.Registers != nil {
		e.lighten(final, suffice)
	}
	silent := func(x int32) bool { return scope.TextOf(e.Subject, x, true) == e.Subject.Text(x) }
	if len(e.Core.InFlight) > 0 && e.Registers != nil && algo.All(e.Core.InFlight, silent) &&
		len(e.Closure(e.Core.Seeds).Ops) == len(e.Core.Ops) {
		e.Core.InFlight = nil // the cut neither saves an operation nor hides a result
	}
}

// findShortest offers prefixes of done, which is sorted by return, to suffice. The last one that it accepts is the
// shortest that it would.
func (e *Explorer) findShortest(done []int32, suffice func(prefix []int32) bool) {
	// The length of that prefix is in low..high.
	low := 1
	high := len(done)
	// Bisection would check most of a large core many times. But a prefix with all seeds suffices, and the engine tends
	// to stop soon after the first impossible result. So try the last few lengths below that prefix first.
	for high > LargeCore && !opset.Has(e.Core.Seeds, done[high-1]) {
		high--
	}
	undecidedBefore := e.Undecided
	for back := 1; back <= MaxExamined && high > LargeCore && low == 1 && e.Undecided == undecidedBefore; back *= 4 {
		if suffice(done[:high-back]) {
			high -= back
		} else if e.Undecided == undecidedBefore {
			low = high - back + 1
		}
	}
	sort.Search(high-low+1, func(i int) bool { return suffice(done[:low+i]) })
}

// lighten shrinks a core once more, dropping first the seeds that need the most.
// A seed may have stayed only because its closure happens to hold a needed write.
func (e *Explorer) lighten(final []int32, suffice func(seeds []int32) bool) {
	best := e.Core
	if len(best.Ops) <= MaxOps/2 || len(best.Ops) > LargeCore {
		return
	}
	seeds, weight := opset.Without(algo.Filter(best.Ops, e.Certain), final), map[int32]int{}
	for _, x := range seeds {
		weight[x] = len(e.Closure([]int32{x}).Ops)
	}
	algo.Sort32StableFunc(seeds, func(a, b int32) int { return weight[b] - weight[a] })
	e.Shrink(seeds, func(seeds []int32) bool { return suffice(opset.Union(seeds, final)) })
	if len(e.Core.Ops) >= len(best.Ops) {
		e.Core = best
	}
}

// Widen offers ever more of the pool, from none to all, to try, until that
// reports true. It begins with what was called around the last return of near.
func (e *Explorer) Widen(near, pool []int32, try func(more []int32) bool) bool {
	if try(nil) {
		return true
	}
	pool = slices.Clone(pool)
	order.SortBy(pool, e.View.Call)
	at := 0
	for _, x := range opset.Last(e.Returns(near), 1) {
		at = sort.Search(len(pool), func(i int) bool { return e.View.Call[pool[i]] > e.View.Ret[x] })
	}
	for n := 16; !e.Spent(); n *= 4 {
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

// UntilHopeless returns a function that reports whether to end a series of similar checks. Once several have been too
// hard, the rest would be too.
func (e *Explorer) UntilHopeless() func() bool {
	const maxUndecided = 6
	undecidedBefore := e.Undecided
	return func() bool { return e.Spent() || e.Undecided-undecidedBefore >= maxUndecided }
}

// Shrink drops runs of ops as long as enough reports true. Pairs are tried at every
// offset: an acquire goes with its release.
func (e *Explorer) Shrink(ops []int32, enough func(ops []int32) bool) {
	stop := e.UntilHopeless() // fewer results say less about the order, so the checks get no easier
	algo.Shrinker{Run: 1 << bits.Len(uint(len(ops))), Pairs: true, Stop: stop}.Shrink(ops, enough)
	e.MayHaveSmallerCore = e.MayHaveSmallerCore || e.Spent() || e.Undecided > 0
}

// Include makes the core hold the operations that a story names.
func (e *Explorer) Include(ops []int32) {
	if len(opset.Without(ops, e.Core.Ops)) == 0 {
		return
	}
	c := e.Closure(opset.Union(e.Core.Seeds, ops))
	if e.Core.IsTrimmed || len(c.Ops) > MaxOps {
		c = e.Core
		c.Ops = opset.Union(c.Ops, ops)
	}
	if e.endsSessions(c) {
		e.Accept(c)
	}
}

// SupportOracles adds what the oracles need to find the violation in the core alone.
func (e *Explorer) SupportOracles() {
	if len(e.Case.Oracles) == 0 {
		return
	}
	e.RenewWork()
	base := e.Core
	e.Grow(e.View.Positions(), func(more []int32) (Core, bool) {
		c := base
		if len(more) > 0 {
			c.Ops, c.InFlight = e.Closure(opset.Union(base.Ops, more)).Ops, nil
		}
		// If the core itself stayed undecided, it would grow for no reason, perhaps to the whole history.
		checker := e.Fork()
		checker.isPatient = len(more) == 0 && len(c.Ops) <= LargeCore
		return c, checker.Run(subset.Of(e.Subject, c.Ops, c.InFlight), e.Case.Oracles).Kind == spec.Violation
	})
}

// Grow sets the core to what try makes of the fewest operations of the pool that
// it accepts, or else to the whole pool.
func (e *Explorer) Grow(pool []int32, try func(more []int32) (Core, bool)) {
	var found []int32
	enough := func(more []int32) bool {
		c, ok := try(more)
		if ok {
			e.Core, found = c, more
		}
		return ok
	}
	if e.Widen(e.Core.Seeds, pool, enough) {
		e.Shrink(found, enough)
		return
	}
	e.Core = Core{Ops: pool, Seeds: e.Core.Seeds, IsWhole: true}
}

// Culprits lists the operations that may be the impossible one, the likeliest first.
func (e *Explorer) Culprits() []int32 {
	ops := e.Returns(e.Core.Seeds)
	if !e.Core.IsWhole {
		ops = append(e.Returns(opset.Without(opset.Without(e.Core.Ops, e.Core.Seeds), e.Core.InFlight)), ops...)
	}
	ops = opset.Last(ops, MaxOps)
	slices.Reverse(ops)
	return ops
}

// AcceptClosure reports whether the closure of the seeds is a violation, and if so makes it the core.
func (e *Explorer) AcceptClosure(seeds []int32) bool {
	e.RenewWork()
	return e.Accept(e.Cut(e.Closure(seeds)))
}

// WidenUntilViolation makes the core a violation by itself that has the named operations as its seeds.
func (e *Explorer) WidenUntilViolation(named []int32) {
	e.Widen(named, e.Pool, func(more []int32) bool { return e.Accept(e.Cut(e.Closure(opset.Union(named, more)))) })
	e.SupportOracles()
	e.Core.Seeds = named
}
