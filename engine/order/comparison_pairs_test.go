package order

import (
	"cmp"
	"math/rand/v2"
	"strings"
	"testing"

	"pinyon/internal/testkit/effort"
)

// inTwoShards orders the even operations, and the odd ones.
func inTwoShards(a, b int32) bool { return a%2 == b%2 && a < b }

func TestComparisonKeepsASingleException(t *testing.T) {
	const n = 600
	r := rand.New(rand.NewPCG(1, 1))
	for range 20 {
		v := comparisonView(r, n, 1+r.IntN(3), 0)
		x, y := int32(2*r.IntN(n/2)), int32(2*r.IntN(n/2)+1)
		before := func(a, b int32) bool { return inTwoShards(a, b) || a == x && b == y }
		c, err := NewCompared(v, comparisonOf(before), true)
		if err != nil || !c.precedes(x, y) || c.omission != "" {
			t.Fatalf("%d before %d: %v, %q", x, y, err, c.omission)
		}
	}
}

func TestComparisonFindsAFaultInOnePair(t *testing.T) {
	v := comparisonView(rand.New(rand.NewPCG(1, 1)), 600, 1, 0)
	for want, fault := range map[string]func() Ordering{
		"contradicts itself": func() Ordering { return HardBefore },
		"panicked: rare":     func() Ordering { panic("rare") },
	} {
		c := comparisonOf(cmp.Less[int32])
		right := c.Compare
		c.Compare = func(a, b int32) Ordering {
			if a == 411 && b == 97 {
				return fault()
			}
			return right(a, b)
		}
		if _, err := NewCompared(v, c, true); err == nil || !strings.Contains(err.Error(), want) {
			t.Errorf("got %v, want an error with %q", err, want)
		}
	}
}

func TestComparisonThatRunsOutOfTimeSaysSo(t *testing.T) {
	const n = 600
	rules := NewRules(comparisonView(rand.New(rand.NewPCG(1, 1)), n, 1, 0))
	calls := 0
	rules.Stop = func() bool { return calls > n*n/4 }
	err := rules.AddComparison(comparisonOf(func(a, b int32) bool {
		calls++
		return a < b
	}))
	const want = "the time ran out while its function was asked about all 179,700 pairs of operations; if its"
	if err != nil || !rules.SkipsPairs || !strings.HasPrefix(rules.Omissions[0], want) || rules.Notices == nil {
		t.Errorf("got %v, %q, %q", err, rules.Omissions, rules.Notices)
	}
}

func TestComparisonWithoutAStopRepeatsNoTestThatWasCutShort(t *testing.T) {
	const n = 1500
	calls := 0
	c := comparisonOf(func(a, b int32) bool {
		calls++
		return a < b
	})
	v := comparisonView(rand.New(rand.NewPCG(1, 1)), n, 1, 0)
	for _, c.Stop = range []func() bool{func() bool { return calls > n*n/8 }, nil} {
		calls = 0
		if compared, err := NewCompared(v, c, true); err != nil || compared.omission == "" || calls > n*n/2 {
			t.Errorf("got %v and %q after %d calls", err, compared.omission, calls)
		}
	}
}

func TestComparisonOfManyPairsAdvisesToStateTransitivity(t *testing.T) {
	effort.Slow(t)
	c, err := NewCompared(comparisonView(rand.New(rand.NewPCG(1, 1)), 10_001, 1, 0), comparisonOf(cmp.Less[int32]), true)
	if err != nil || c.omission != "" || !strings.Contains(c.notice, "asked about all 50,005,000 pairs") {
		t.Errorf("got %v, %q, %q", err, c.omission, c.notice)
	}
}

func TestComparisonRepeatsOnlyTheTestOfOtherInputs(t *testing.T) {
	const n = 1500
	v := comparisonView(rand.New(rand.NewPCG(1, 1)), n, 1, 0)
	calls := 0
	c := comparisonOf(func(a, b int32) bool {
		calls++
		return a < b
	})
	mine, other := new(int), new(int)
	for i, step := range []struct {
		owner    *int
		inputs   []int
		testsAll bool
	}{{mine, []int{1}, true}, {mine, []int{1}, false}, {other, []int{1}, true}, {mine, []int{2}, true}} {
		calls = 0
		c.Owner = step.owner
		c.Inputs = step.inputs
		if _, err := NewCompared(v, c, true); err != nil || (calls > n*n/2) != step.testsAll {
			t.Errorf("step %d: %v after %d calls", i, err, calls)
		}
	}
}
