package jit_test

import (
	"context"
	"flag"
	"slices"
	"testing"

	"pinyon/engine/brute"
	"pinyon/engine/budget"
	"pinyon/engine/order"
	"pinyon/engine/solver/jit"
	"pinyon/engine/spec"
	"pinyon/internal/testkit/effort"
	"pinyon/internal/testkit/histgen"
	"pinyon/internal/witness"
)

var histories = flag.Int("jit.n", effort.Cases(20_000, 100_000), "histories to compare with the reference")

// problemOf returns the history of one key at the level linearizable, with the limit of its View.
func problemOf(ctx context.Context, s *spec.Subject) (jit.Problem, *order.Rules) {
	v := s.View
	timed := v
	if v.PendingExpires > 0 {
		timed = v.WithDeadlines(v.PendingExpires)
	}
	rules := &order.Rules{View: v, Hard: append(order.RealTime(timed, order.Span{}), order.Session(v, nil, false))}
	clock := rules.Hard[0].Relation.(*order.Clock)
	m := s.Machine(ctx, v, false)
	return jit.Problem{
		Ops: v.Positions(), In: clock.In, Out: clock.Out, Pending: v.Info, Read: v.Read, Machine: m,
		Clocks: []jit.Clock{{Clock: clock}, {Clock: rules.Hard[1].Relation.(*order.Clock)}},
		Starts: []jit.Configuration{{State: m.Init(v.Key[0])}},
	}, rules
}

func TestSweepEqualsReference(t *testing.T) {
	effort.Slow(t)
	g := histgen.New(1, histgen.Options{MaxKeys: 1, Lines: true})
	var passes, decidedByLimit int
	for n := 0; n < *histories; {
		c := g.Next()
		c.Raw.Header.ClockError.ByNode = nil // real time must be one clock
		s, err := c.Subject()
		if err != nil || !slices.Contains(s.View.Info, false) || !slices.Contains(s.View.Info, true) && n%4 > 0 {
			continue
		}
		n++
		withoutLimit, _, _ := brute.Decide(s, "linearizable", nil)
		s.View.PendingExpires = int64(n % 5)
		want, _, err := brute.Decide(s, "linearizable", nil)
		if err != nil {
			t.Fatal(err)
		}
		p, rules := problemOf(t.Context(), s)
		in, out, _ := order.Intervals(&order.Rules{View: s.View.WithDeadlines(1), Hard: rules.Hard})
		if slices.Equal(in, p.In) && slices.Equal(out, p.Out) { // real time implies the order of the sessions
			p.Clocks = p.Clocks[:1] // which lets a completed write stand for others
		}
		lazy := jit.New(p)
		kind := spec.Unknown
		for kind == spec.Unknown { // with a pause after each batch
			steps := lazy.Steps()
			kind = lazy.Decide(func() bool { return lazy.Steps() > steps })
		}
		all := jit.All(p, order.OutNever, func(*jit.Search) bool { return false })
		if (kind == spec.Consistent) != want || (all != nil) != want {
			t.Fatalf("limit %d: got %v and %v, want a pass: %v\n%s", n%5, kind, all != nil, want, c.Text())
		}
		if want != withoutLimit {
			decidedByLimit++
		}
		if !want {
			continue
		}
		passes++
		if err := witness.Check(budget.Budget{}, rules, spec.Deterministic(p.Machine), lazy.Order()); err != nil {
			t.Fatalf("limit %d: %v: %v\n%s", n%5, lazy.Order(), err, c.Text())
		}
	}
	t.Logf("%d of %d histories pass, and the limit decides %d", passes, *histories, decidedByLimit)
	if 6*min(passes, *histories-passes) < *histories || 500*decidedByLimit < *histories {
		t.Error("one kind of history is too rare")
	}
}
