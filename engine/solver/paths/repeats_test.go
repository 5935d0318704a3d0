package paths_test

import (
	"math/rand/v2"
	"slices"
	"strings"
	"testing"

	"pinyon/engine/brute"
	"pinyon/engine/budget"
	"pinyon/engine/history"
	"pinyon/engine/spec"
	"pinyon/internal/testkit/effort"
	"pinyon/models"
)

// equalsReference compares a path with the reference on random histories. The path itself
// must often give each verdict, and its cores must stand.
func equalsReference(t *testing.T, path string, draw func(r *rand.Rand) *spec.Subject) {
	r, decided := rand.New(rand.NewPCG(21, 1)), map[spec.Kind]int{}
	for range *fuzzN {
		s := draw(r)
		got := decide(t, s, false, budget.Budget{})
		want, _, err := brute.Decide(s, "linearizable", nil)
		if err != nil || want == (got.Kind == spec.Violation) || strings.Contains(got.Tried, "consistent on their own") {
			t.Fatalf("%v by %s (%s), want consistent = %v (%v)\n%s", got.Kind, got.Engine, got.Tried, want, err, show(s))
		}
		guessedWrong := func(a spec.Attempt) bool { return a.Decider == path && a.Kind == spec.Unknown && a.Reason == "" }
		if want && slices.ContainsFunc(got.Plan, guessedWrong) {
			t.Fatalf("the path found an illegal order\n%s", show(s))
		}
		if got.Engine != path {
			continue
		}
		if decided[got.Kind]++; got.Proof != nil && got.Proof.Kind == spec.ProofCore {
			if err := coreAt(s, "linearizable", got.Proof.Ops); err != nil {
				t.Fatalf("core %v: %v\n%s", got.Proof.Ops, err, show(s))
			}
		}
	}
	if t.Log(decided); 20*min(decided[spec.Consistent], decided[spec.Violation]) < *fuzzN {
		t.Errorf("the path must give each verdict for 5 %% of %d histories", *fuzzN)
	}
}

func TestCopiesEqualReference(t *testing.T) {
	effort.Slow(t)
	for _, name := range structures[:3] {
		t.Run(name, func(t *testing.T) {
			equalsReference(t, name, func(r *rand.Rand) *spec.Subject {
				ops, ties := generate(r, name, small(r))
				values := 2 + r.IntN(3)
				for i := range ops {
					ops[i].value = 1 + r.IntN(values)
				}
				simulate(r, name, ops)
				mutate(r, ops)
				return subject(name, ops, ties)
			})
		})
	}
}

func TestGrowingSetEqualsReference(t *testing.T) {
	equalsReference(t, "growing-set", func(r *rand.Rand) *spec.Subject {
		elements, m := 1+r.IntN(4), models.Set()
		if r.IntN(4) == 0 {
			m = models.Set(history.Int(0))
		}
		return object(r, small(r), m, func(*event, string) (in models.SetIn, noOut bool) {
			switch x, p := value(r.IntN(elements)), r.Float64(); {
			case p < 0.45:
				return models.SetAdd(x), r.IntN(3) > 0
			case p < 0.6:
				return models.SetContains(x), r.IntN(20) == 0
			case p < 0.61:
				return models.SetRemove(x), false
			}
			return models.SetIn{F: "read"}, r.IntN(20) == 0
		}, applied(m))
	})
}
