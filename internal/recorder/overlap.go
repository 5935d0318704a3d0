package recorder

// This file finds the steps that overlapped in a round, and makes the variants of a script in which fewer steps do.
// The unit is the step, since calls such as Lock and Unlock could block if another goroutine's turn came between them.

import (
	"cmp"
	"math"
	"math/rand/v2"
	"slices"

	"pinyon/internal/algo"
)

// A stepSpan has the first and the last event of a step in one round.
type stepSpan struct {
	step        Site
	first, last int32
}

// stepSpans returns the spans of the steps that made calls, in the order of their first calls.
func (r round) stepSpans() (spans []stepSpan) {
	for _, op := range r {
		i := slices.IndexFunc(spans, func(s stepSpan) bool { return s.step == op.site })
		if i < 0 {
			i = len(spans)
			spans = append(spans, stepSpan{step: op.site, first: op.callSeq})
		}
		spans[i].last = op.retSeq
		if op.retSeq == 0 { // the call did not return
			spans[i].last = math.MaxInt32
		}
	}
	return spans
}

// overlappingSteps returns each pair of steps that overlapped. The first step of a pair began first.
func (r round) overlappingSteps() (pairs [][2]stepSpan) {
	spans := r.stepSpans()
	for i, a := range spans {
		for _, b := range spans[i+1:] {
			if b.first < a.last {
				pairs = append(pairs, [2]stepSpan{a, b})
			}
		}
	}
	return pairs
}

// concurrentOnly returns the script of f in which only the two steps of pair stay concurrent. The others run before or
// after them, in a random order of those that the failed round allowed.
func (f *failure) concurrentOnly(pair [2]stepSpan, r *rand.Rand) script {
	between := func(first, last int32) float64 { return float64(first) + r.Float64()*float64(last-first) }
	momentOfPair := between(pair[1].first, min(pair[0].last, pair[1].last))
	spans := f.calls.stepSpans()
	moments := algo.Map(spans, func(s stepSpan) float64 { return between(s.first, s.last) })
	order := algo.Identity(len(spans))
	algo.Sort32Func(order, func(a, b int32) int { return cmp.Compare(moments[a], moments[b]) })

	steps := slices.Concat(f.script.lanes...)
	var before, after []namedStep
	for _, i := range order {
		switch {
		case slices.Contains(pair[:], spans[i]):
		case moments[i] < momentOfPair:
			before = append(before, steps[spans[i].step])
		default:
			after = append(after, steps[spans[i].step])
		}
	}
	narrowed := f.script
	narrowed.lanes = [][]namedStep{before, {steps[pair[0].step]}, {steps[pair[1].step]}, after}
	return narrowed
}

// maxOrders limits the orders of a script that are tried. Three goroutines with two steps each have 90.
const maxOrders = 100

// orders returns a copy of s for each order in which its goroutines can take turns. isAll is false if there are more
// than maxOrders, of which only the first are returned.
func (s script) orders() (orders []script, isAll bool) {
	done := make([]int, len(s.lanes))
	var extend func(turns []Site)
	extend = func(turns []Site) {
		if len(turns) == s.concurrentSteps() {
			ordered := s
			ordered.turns = slices.Clone(turns)
			orders = append(orders, ordered)
		}
		for lane := 1; lane < len(s.lanes)-1 && len(orders) <= maxOrders; lane++ {
			if done[lane] < len(s.lanes[lane]) {
				step := Site(script{lanes: s.lanes[:lane]}.size() + done[lane])
				done[lane]++
				extend(append(turns, step))
				done[lane]--
			}
		}
	}
	extend(nil)
	return orders[:min(len(orders), maxOrders)], len(orders) <= maxOrders
}

// stepsInTurn returns all steps of one of the scripts from orders, in the order in which they run.
func (s script) stepsInTurn() []Site {
	steps := algo.Map(algo.Identity(s.size()), func(i int32) Site { return Site(i) })
	copy(steps[len(s.lanes[0]):], s.turns)
	return steps
}

// serialInTurn returns the script in which one goroutine runs the stepsInTurn of s.
func (s script) serialInTurn() script {
	steps := slices.Concat(s.lanes...)
	s.lanes = [][]namedStep{algo.Map(s.stepsInTurn(), func(i Site) namedStep { return steps[i] }), nil}
	s.turns = nil
	return s
}
