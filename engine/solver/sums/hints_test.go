package sums_test

import (
	"math/rand/v2"
	"slices"
	"testing"

	"pinyon/bench/gen"
	"pinyon/consistency"
	"pinyon/engine/history"
	"pinyon/engine/order"
	"pinyon/engine/plan"
	"pinyon/engine/solver/sums"
	"pinyon/engine/spec"
	"pinyon/internal/testkit/effort"
	"pinyon/models"
)

// coarseHints returns an oracle that orders operations by their hint "place". Neighbors may get the same number, and
// some operations get none.
func coarseHints(seed uint64) order.Oracle {
	return order.Oracle{Name: "coarse", Order: func(v *history.View, r *order.Rules) error {
		random := rand.New(rand.NewPCG(seed, 1))
		neighbors, percentMissing := 1+random.Int64N(3), 20*random.IntN(3)
		c := &order.Clock{
			In:  slices.Repeat([]int64{order.InNever}, v.N),
			Out: slices.Repeat([]int64{order.OutNever}, v.N),
		}
		for x := range int32(v.N) {
			if place, ok := v.Hints["place"].Int(x); ok && random.IntN(100) >= percentMissing {
				c.In[x] = place / neighbors
				c.Out[x] = place / neighbors
			}
		}
		r.AddHard("", c)
		return nil
	}}
}

// hintedCounter returns a counter that is too long to be decided without an interval order, and a level for it.
func hintedCounter(t *testing.T, seed uint64) (*spec.Subject, consistency.Level) {
	shape := gen.Shape{
		Model: "counter", Clients: 5, Ops: 80, Reads: 0.4, Values: 3, Crash: 0.15, Hint: "place", Seed: seed,
		Ties: seed%5 == 0, Slip: []string{"", "lost", "stale"}[seed%3],
	}
	h, err := shape.History()
	if err != nil { // it has no read that can be made stale
		shape.Slip = ""
		h, err = shape.History()
	}
	if err != nil {
		t.Fatal(err)
	}
	counter, _ := models.Lookup("counter")
	subject, err := counter.Bind(h, models.Options{})
	if err != nil {
		t.Fatal(err)
	}
	level, _ := consistency.LookupLevel([]string{"linearizable", "ordered-sequential"}[seed%2])
	return subject, level
}

// The clock that is derived from hints orders no pair that the transitive closure of hard order leaves open.
func TestImpliedClockFollowsFromHardOrder(t *testing.T) {
	for seed := range uint64(60) {
		subject, level := hintedCounter(t, seed)
		rules := order.NewRules(subject.View)
		oracle := coarseHints(seed)
		if err := level.Order(subject.View, rules); err != nil {
			t.Fatal(err)
		}
		if err := oracle.Apply(rules); err != nil {
			t.Fatal(err)
		}
		n := int32(subject.View.N)
		precedes := make([][]bool, n)
		for a := range n {
			precedes[a] = make([]bool, n)
			for b := range n {
				precedes[a][b] = a != b && slices.ContainsFunc(rules.Hard, func(s order.Source) bool { return s.Precedes(a, b) })
			}
		}
		for via := range n {
			for a := range n {
				for b := range n {
					precedes[a][b] = precedes[a][b] || precedes[a][via] && precedes[via][b]
				}
			}
		}
		implied := sums.ImpliedClock(rules)
		for a := range n {
			for b := range n {
				if implied.Precedes(a, b) && !precedes[a][b] {
					t.Fatalf("seed %d: hard order does not put %d before %d", seed, a, b)
				}
			}
		}
	}
}

// withoutWalk turns off the walk along the log, which would decide most of these histories before the solver is asked.
type withoutWalk struct{}

func (withoutWalk) Listed(string, string)           {}
func (withoutWalk) Enabled(_, strategy string) bool { return strategy != "walk" }

// The reference implementation cannot take so many operations, so the general search, which is tested against it,
// stands in.
func TestHintedCountersAgainstSearch(t *testing.T) {
	effort.Slow(t)
	t.Run("numbers", func(t *testing.T) { compareWithSearch(t, coarseHints) })
	t.Run("pairs", func(t *testing.T) { compareWithSearch(t, hintedPairs) })
}

// hintedPairs returns an oracle that orders some pairs of nearby operations by their hint "place". For some seeds, it
// also puts pending operations after the next one to be called, which may be false.
func hintedPairs(seed uint64) order.Oracle {
	return order.Oracle{Name: "pairs", Order: func(v *history.View, r *order.Rules) error {
		random := rand.New(rand.NewPCG(seed, 1))
		percent := 10 + random.IntN(80)
		ordersPending := random.IntN(3) == 0
		var pairs [][2]int32
		for a := range int32(v.N) {
			first, hasFirst := v.Hints["place"].Int(a)
			for b := range int32(v.N) {
				second, hasSecond := v.Hints["place"].Int(b)
				follows := hasSecond && first < second && second < first+6
				isNearPending := ordersPending && v.Info[b] && a == b+1
				if hasFirst && (follows || isNearPending) && random.IntN(100) < percent {
					pairs = append(pairs, [2]int32{a, b})
				}
			}
		}
		edges, err := order.NewEdges(v.N, pairs, nil)
		r.AddHard("", edges)
		return err
	}}
}

func compareWithSearch(t *testing.T, oracle func(seed uint64) order.Oracle) {
	plan.ActiveAblation = withoutWalk{}
	defer func() { plan.ActiveAblation = nil }()
	decided := map[spec.Kind]int{}
	for seed := range uint64(effort.Cases(300, 3000)) {
		subject, level := hintedCounter(t, seed)
		check := func(engine string) spec.Part {
			options := consistency.Options{
				Oracles: []order.Oracle{oracle(seed)}, Engine: engine, MaxStates: 20_000, Timeout: -1, Mute: true,
			}
			v, err := consistency.CheckSubject(t.Context(), subject, level, options)
			if err != nil {
				t.Fatal(err)
			}
			return v.Parts[0]
		}
		got, want := check("auto"), check("search")
		if want.Kind != spec.Unknown && got.Kind != want.Kind {
			t.Errorf("seed %d: %v by %s, but the search says %v", seed, got.Kind, got.Engine, want.Kind)
		}
		if want.Kind != spec.Unknown && got.Engine == "sums" {
			decided[got.Kind]++
		}
	}
	if decided[spec.Consistent] < 10 || decided[spec.Violation] < 10 {
		t.Errorf("the solver decided too few histories: %v", decided)
	}
}
