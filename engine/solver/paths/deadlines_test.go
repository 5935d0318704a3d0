package paths_test

import (
	"math/rand/v2"
	"slices"
	"testing"

	"pinyon/engine"
	"pinyon/engine/order"
	"pinyon/engine/plan"
	"pinyon/engine/solver/paths"
	"pinyon/engine/spec"
	"pinyon/internal/testkit/effort"
)

func TestDeadlinesEqualSearch(t *testing.T) {
	effort.Slow(t)
	logCase := func(r *rand.Rand, s shape) *spec.Subject {
		ops, ties := generate(r, "log", s)
		return subject("log", ops, ties)
	}
	for name, newCase := range map[string]func(*rand.Rand, shape) *spec.Subject{
		"counter": counterCase, "log": logCase, "set": setCase,
	} {
		t.Run(name, func(t *testing.T) {
			r := rand.New(rand.NewPCG(1, 2))
			count := map[spec.Kind]int{}
			for range *fuzzN {
				size := shape{ops: 4 + r.IntN(12), processes: 1 + r.IntN(4), squeezed: r.IntN(4) == 0}
				size.lostAdds = 0.4
				size.mutations = r.IntN(8) == 0
				count[compareUnderDeadlines(t, r, newCase(r, size))]++
			}
			t.Log(count)
			if 20*min(count[spec.Consistent], count[spec.Violation]) < *fuzzN {
				t.Error("one verdict is too rare")
			}
		})
	}
}

// compareUnderDeadlines gives most pending operations of s a random deadline, and returns the verdict of the paths.
func compareUnderDeadlines(t *testing.T, r *rand.Rand, s *spec.Subject) spec.Kind {
	v := s.View
	p := &paths.Problem{Rules: rules(s), Machine: s.Machine(t.Context(), v, false)}
	in, out, ok := p.Intervals()
	if !ok {
		return spec.Unknown
	}
	ends := slices.Clone(out)
	for x, pending := range v.Info {
		if pending && r.IntN(8) > 0 {
			ends[x] = in[x] + r.Int64N(1<<r.IntN(6))
		}
	}
	got, path := paths.WithinDeadlines(p, ends)
	deadlines := order.Source{Name: "deadlines", Relation: &order.Clock{In: in, Out: ends}}
	task := engine.Task{
		Rules: &order.Rules{View: v, Hard: []order.Source{deadlines}}, Machine: p.Machine, Engine: plan.WingGong,
		Mute: true,
	}
	want, err := engine.Run(task)
	if path == nil || want.Kind == spec.Vacuous {
		return spec.Unknown
	}
	if err == nil && got.Kind == spec.Consistent {
		err = engine.Confirm(task, got.Witness)
	}
	if err != nil || got.Kind != want.Kind {
		t.Fatalf("got %+v (%v), want %v\ncalls %v, ends %v\n%s", got, err, want.Kind, in, ends, show(s))
	}
	return got.Kind
}
