package consistency_test

import (
	"fmt"
	"math"
	"math/rand/v2"
	"slices"
	"testing"

	"pinyon/consistency"
	"pinyon/engine/history"
	"pinyon/engine/spec"
	"pinyon/internal/testkit/effort"
	"pinyon/internal/threshold"
)

// mixOp is an operation of mixModel: a read if its input is 0, and otherwise a write.
type mixOp = history.Op[int, int]

// mix is a write. The order of writes matters, and states repeat, so a result identifies no write.
func mix(state, in int) int { return (2*state + in) % 23 }

var mixModel = spec.Model[int, int, int]{
	Init:     func() int { return 0 },
	ReadOnly: func(in int, _ *int) bool { return in == 0 },
	Apply: func(state, in int) (int, int, bool) {
		if in == 0 {
			return state, state, true
		}
		return mix(state, in), 0, true
	},
}

// mixRun simulates a store whose node n0 is up to date, and whose nodes n1 and n2 lag.
func mixRun(r *rand.Rand) (ops []mixOp) {
	states := []int{0}
	width := 5 + r.Int64N(60)
	for i := range 12 {
		now := int64(100 + 10*i)
		op := mixOp{Process: i, Invoke: now - r.Int64N(width), Return: now + r.Int64N(width)}
		if node := r.IntN(3); len(states) > 6 || r.IntN(12) < i {
			op.Node = fmt.Sprint("n", node)
			op.Out = states[max(0, len(states)-1-r.IntN(1+2*node))]
		} else {
			op.In = 1 + r.IntN(9)
			if r.IntN(8) == 0 {
				op.Outcome = history.Info
				op.Return = history.Never
			}
			if op.Outcome == history.OK || r.IntN(2) == 0 {
				states = append(states, mix(states[len(states)-1], op.In))
			}
		}
		ops = append(ops, op)
	}
	slices.SortStableFunc(ops, func(a, b mixOp) int { return int(a.Invoke - b.Invoke) })
	return ops
}

// mixLag is a lag in time and in versions.
type mixLag [2]int64

var noMixLag = mixLag{math.MaxInt64, math.MaxInt64}

func (a mixLag) least(b mixLag) mixLag { return mixLag{min(a[0], b[0]), min(a[1], b[1])} }

// leastLagIn returns the least lag that an order of the writes can give a read.
func leastLagIn(writes []mixOp, read mixOp) mixLag {
	best := noMixLag
	state := 0
	for seen := 0; ; seen++ {
		var lag mixLag
		for _, w := range writes[seen:] {
			if w.Return < read.Invoke {
				lag = mixLag{max(lag[0], read.Invoke-w.Return), lag[1] + 1}
			}
		}
		if state == read.Out {
			best = best.least(lag)
		}
		if seen == len(writes) || read.Return < writes[seen].Invoke {
			return best
		}
		state = mix(state, writes[seen].In)
	}
}

// smallestMixBound tries every order of the writes that begins with placed. A pending write may come last, unseen.
func smallestMixBound(placed, rest, reads []mixOp) (bound mixLag) {
	if len(rest) == 0 {
		for _, read := range reads {
			lag := leastLagIn(placed, read)
			bound = mixLag{max(bound[0], lag[0]), max(bound[1], lag[1])}
		}
		return bound
	}
	bound = noMixLag
	for i, w := range rest {
		if !slices.ContainsFunc(rest, func(other mixOp) bool { return other.Return < w.Invoke }) {
			bound = bound.least(smallestMixBound(append(placed, w), slices.Concat(rest[:i], rest[i+1:]), reads))
		}
	}
	return bound
}

// The smallest bounds are those of trying every order, and no node is said to lag more than every order makes it.
func TestLagsOfAnyModelEqualReference(t *testing.T) { compareLagsWithReference(t, 80) }

// compareLagsWithReference also requires the greatest certain lag in the table for some percentage of the nodes.
func compareLagsWithReference(t *testing.T, minPercent int) {
	effort.Slow(t)
	r := rand.New(rand.NewPCG(*fuzzSeed, 29))
	var lagging, exact int
	for range effort.Cases(400, 5000) {
		ops := mixRun(r)
		where := func(has func(mixOp) bool) []mixOp {
			return slices.DeleteFunc(slices.Clone(ops), func(op mixOp) bool { return !has(op) })
		}
		writes := where(func(op mixOp) bool { return op.In != 0 })
		reads := where(func(op mixOp) bool { return op.In == 0 })
		h := &history.Of[int, int]{Ops: ops}
		h.Header.HasTies = true
		h.Header.Ties = history.TiesConcurrent
		s, err := spec.Erase(h, mixModel)
		if err != nil {
			t.Fatal(err)
		}
		l, err := consistency.MeasureLags(t.Context(), s, consistency.LagOptions{Smallest: true})
		if err != nil || l.Estimated != len(reads) || l.Unmeasured > 0 || len(l.Unconfirmed) > 0 {
			t.Fatalf("got %+v, %v for %v", l, err, ops)
		}
		want := smallestMixBound(nil, writes, reads)
		if (mixLag{l.Time.AtLeast, l.Versions.AtLeast}) != want || (mixLag{l.Time.Holds, l.Versions.Holds}) != want {
			t.Fatalf("got %+v and %+v, want %v for %v", l.Time, l.Versions, want, ops)
		}
		for _, row := range l.Key.Nodes {
			certain := smallestMixBound(nil, writes, where(func(op mixOp) bool { return op.Node == row.Node }))
			got := mixLag{row.Time.Max, row.Versions.Max}
			if got.least(certain) != got || row.Node == "n0" && row.Stale > 0 {
				t.Fatalf("%s has the lag %v, but only %v is certain in %v", row.Node, got, certain, ops)
			}
			lagging += toInt(certain[1] > 0)
			exact += toInt(certain[1] > 0 && got == certain)
		}
	}
	t.Logf("the table has the greatest certain lag for %d of %d lagging nodes", exact, lagging)
	if lagging < 100 || exact < lagging*minPercent/100 {
		t.Error("too few")
	}
}

// The same holds if short histories take the shortcuts of long ones. Those take more detours, so that the greatest
// estimate is more often below the certain lag.
func TestLagsWithShortcutsEqualReference(t *testing.T) {
	defer func(usual int) { threshold.LagShortcuts = usual }(threshold.LagShortcuts)
	threshold.LagShortcuts = 1
	compareLagsWithReference(t, 70)
}
