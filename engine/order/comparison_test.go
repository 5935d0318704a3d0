package order

// These tests compare the relations that are derived from a function with the function's own answers on all pairs.

import (
	"cmp"
	"fmt"
	"math/rand/v2"
	"slices"
	"strings"
	"testing"

	"pinyon/engine/history"
	"pinyon/internal/testkit/effort"
)

// comparisonView returns a View of n operations on some keys, of which the given share is pending.
func comparisonView(r *rand.Rand, n, keys int, pending float64) *history.View {
	h := &history.Of[int, int]{}
	for i := range n {
		op := history.Op[int, int]{Process: i, Key: fmt.Sprint(r.IntN(keys)), Invoke: int64(i), Return: int64(i + 9)}
		if r.Float64() < pending {
			op.Outcome = history.Info
		}
		h.Ops = append(h.Ops, op)
	}
	return history.NewView(h)
}

func comparisonOf(before func(a, b int32) bool) Comparison {
	compare := func(a, b int32) Ordering {
		switch {
		case before(a, b):
			return HardBefore
		case before(b, a):
			return HardAfter
		}
		return Unordered
	}
	return Comparison{Compare: compare, Describe: func(op int32) string { return fmt.Sprint("op ", op) }}
}

// randomOrder returns a relation on n operations, some of which may have no hints. Only "noisy" is not transitive.
func randomOrder(r *rand.Rand, kind string, n int) func(a, b int32) bool {
	jitter, ties, unhinted := 1+r.IntN(2*n), 1+r.IntN(6), r.IntN(3)
	x, y, shard := make([]int, n), make([]int, n), make([]int, n)
	for i := range n {
		x[i] = (i + r.IntN(jitter)) / ties
		y[i] = i + r.IntN(jitter)
		if kind == "shards" || kind == "intervals" {
			shard[i] = r.IntN(3)
		}
		if r.IntN(8) < unhinted {
			shard[i] = -1 - i
		}
	}
	return func(a, b int32) bool {
		switch {
		case shard[a] != shard[b]:
			return false
		case kind == "intervals":
			return x[a]+y[a]%5 < x[b]
		case kind == "vectors":
			return x[a] < x[b] && y[a] < y[b]
		case kind == "noisy":
			return x[a] < x[b] && (y[a]+y[b])%11 != 0
		}
		return x[a] < x[b]
	}
}

// forced returns the pairs that a relation orders directly, or by a path through completed operations.
func forced(v *history.View, precedes func(a, b int32) bool) [][]bool {
	pairs := make([][]bool, v.N)
	for a := range int32(v.N) {
		pairs[a] = make([]bool, v.N)
		for b := range int32(v.N) {
			pairs[a][b] = a != b && v.Key[a] == v.Key[b] && precedes(a, b)
		}
	}
	for via := range v.N {
		for a := range v.N {
			for b := 0; !v.Info[via] && pairs[a][via] && b < v.N; b++ {
				pairs[a][b] = pairs[a][b] || pairs[via][b]
			}
		}
	}
	return pairs
}

func (c *Compared) precedes(a, b int32) bool {
	return slices.ContainsFunc(c.hard, func(r Relation) bool { return r.Precedes(a, b) })
}

// The derived order never has a pair that the function does not force. It has all of them, unless the function is
// falsely stated to be transitive. Logs, shards and intervals become a clock.
func TestComparisonEqualsAllPairs(t *testing.T) {
	r := rand.New(rand.NewPCG(1, 1))
	for i := range effort.Cases(1000, 20_000) {
		kind := []string{"log", "shards", "intervals", "vectors", "noisy"}[i%5]
		v := comparisonView(r, 1+r.IntN(70), 1+r.IntN(2), 0.15*float64(r.IntN(2)))
		before := randomOrder(r, kind, v.N)
		limits := defaultComparisonLimits
		limits.sample = 0
		comparison := comparisonOf(before)
		comparison.Transitive = r.IntN(2) == 0
		c, err := newCompared(v, comparison, false, limits)
		if err != nil {
			t.Fatal(err)
		}
		if kind != "noisy" && c.notice != "" {
			t.Fatalf("case %d (%s): %s", i, kind, c.notice)
		}
		isClocks := !slices.ContainsFunc(c.hard, func(r Relation) bool { _, ok := r.(*Clock); return !ok })
		if i%5 < 3 && !slices.Contains(v.Info, true) && !isClocks {
			t.Fatalf("case %d (%s) is no clock", i, kind)
		}
		got, want := forced(v, c.precedes), forced(v, before)
		for a := range v.N {
			for b := range v.N {
				mayMiss := kind == "noisy" && comparison.Transitive
				if got[a][b] != want[a][b] && (got[a][b] || !mayMiss) {
					t.Fatalf("case %d (%s): %d before %d is %v, want %v", i, kind, a, b, got[a][b], want[a][b])
				}
				if got[a][b] && !(c.Orders(int32(a)) && c.Orders(int32(b))) {
					t.Fatalf("case %d (%s): Orders misses %d or %d", i, kind, a, b)
				}
			}
		}
	}
}

// Operations 0 and 2 are ordered only through the pending operation 1.
func TestComparisonLeadsThroughNoPendingOperation(t *testing.T) {
	v := comparisonView(rand.New(rand.NewPCG(1, 1)), 3, 1, 0)
	v.Info[1] = true
	c, err := NewCompared(v, comparisonOf(func(a, b int32) bool { return b == a+1 }), true)
	if err != nil || c.notice != "" || !c.precedes(0, 1) || !c.precedes(1, 2) || c.precedes(0, 2) {
		t.Errorf("got %+v, %v", c, err)
	}
}

func TestComparisonSaysWhenItDepartsFromTheRule(t *testing.T) {
	const n = 2000
	v := comparisonView(rand.New(rand.NewPCG(1, 1)), n, 1, 0)
	for _, c := range []struct {
		name, notice, omission string
		before                 func(a, b int32) bool
		limits                 comparisonLimits
		isStated               bool
	}{
		{name: "only neighbors", notice: "not transitive", before: func(a, b int32) bool { return b == a+1 }},
		{name: "too much work", notice: "very many", before: cmp.Less[int32], limits: comparisonLimits{total: 100}},
		{
			name: "too many pairs", omission: "about all 1,999,000 pairs of operations, and the limit is 1,998,999; if its",
			limits: comparisonLimits{singles: 100, total: 1 << 30, allPairs: n*(n-1)/2 - 1}, before: cmp.Less[int32],
		},
		{
			name: "many without hints", omission: "not all pairs", isStated: true,
			limits: comparisonLimits{singles: 100, total: 1 << 30},
			before: func(a, b int32) bool { return a%2 == 0 && b%2 == 0 && a < b },
		},
	} {
		comparison := comparisonOf(c.before)
		comparison.Transitive = c.isStated
		compared, err := newCompared(v, comparison, true, cmp.Or(c.limits, defaultComparisonLimits))
		if err != nil {
			t.Fatal(err)
		}
		if !strings.Contains(compared.notice, c.notice) || !strings.Contains(compared.omission, c.omission) {
			t.Errorf("%s: the notice is %q, and the omission %q", c.name, compared.notice, compared.omission)
		}
		for b := int32(1); b < n; b++ {
			if compared.precedes(0, b) != c.before(0, b) {
				t.Fatalf("%s: the order of 0 and %d is wrong", c.name, b)
			}
		}
	}
}

func TestComparisonRefusesAFaultyFunction(t *testing.T) {
	v := comparisonView(rand.New(rand.NewPCG(1, 1)), 5, 1, 0)
	for _, c := range []struct {
		want    string
		compare func(a, b int32) Ordering
	}{
		{"returns HardBefore for (a, b), so it must return HardAfter", func(_, _ int32) Ordering { return HardBefore }},
		{"returns SoftAfter for (a, b), so it must return SoftBefore", func(_, _ int32) Ordering { return SoftAfter }},
		{"Ordering(-1), which is none of the five answers", func(_, _ int32) Ordering { return -1 }},
		{"panicked: no hint; a is op 0 and b is op 1", func(_, _ int32) Ordering { panic("no hint") }},
	} {
		comparison := comparisonOf(nil)
		comparison.Compare = c.compare
		if err := NewRules(v).AddComparison(comparison); err == nil || !strings.Contains(err.Error(), c.want) {
			t.Errorf("got %v, want an error with %q", err, c.want)
		}
	}
}
