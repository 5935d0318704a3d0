package statements

// This file has the second law: a history that passes a level is no violation at a weaker one.

import (
	"math/rand/v2"
	"slices"
	"strings"
	"testing"

	"pinyon/consistency"
	"pinyon/internal/testkit/effort"
)

// randomForm prefers the built-in models, which most levels support.
func randomForm(r *rand.Rand) form { return pick(r, builtInForm, builtInForm, pick(r, forms...)) }

// weakerThan lists the levels that the given one implies for a form of model.
func weakerThan(level string, f form) []string {
	implies := consistency.ImpliesWithOracles
	if kinds[level] == isolationKind && f.name == transactionForm.name {
		implies = consistency.Implies
	}
	return slices.DeleteFunc(slices.Clone(levels), func(other string) bool {
		return other == level || !implies(level, other)
	})
}

// randomQuestion draws an oracle, a model and a history, which is mostly one of a simulated store.
func randomQuestion(r *rand.Rand) question {
	// Only versions that are counted by key can have every design, so key-version is drawn more often.
	byVersion := slices.DeleteFunc(slices.Clone(rows), func(of row) bool {
		return !strings.HasPrefix(of.name, "key-version")
	})
	table := pick(r, rows, fileRows, builtInRows, goRows, byVersion, byVersion)
	q := question{row: pick(r, table...), form: randomForm(r)}
	if r.IntN(4) == 0 {
		q.ops = withFaults(withEnding(pick(r, faults...).ops))
		return q
	}
	s := randomStore(r, q.row, q.form)
	s.faults = pick(r, 0, 0, 1/float64(s.ops))
	q.ops = s.run(r)
	return q
}

func TestAPassHoldsAtWeakerLevels(t *testing.T) {
	effort.Slow(t)
	// Each kind of level is drawn equally often, since each has algorithms of its own.
	byKind := map[string][]string{}
	for _, level := range levels {
		if len(weakerThan(level, builtInForm)) > 0 {
			byKind[kinds[level]] = append(byKind[kinds[level]], level)
		}
	}
	failed := failures{}
	ofStronger := map[outcome]int{}
	ofWeaker := map[outcome]int{}
	cases := 400 * scale()
	for seed := range cases {
		r := rand.New(rand.NewPCG(uint64(seed), 2))
		q := randomQuestion(r)
		for _, kind := range []string{isolationKind, oneOrderKind, viewsKind} {
			q.level = pick(r, byKind[kind]...)
			got := q.check(t)
			ofStronger[got]++
			// A pass under an assumed design counts too, since a weaker level can assume the same.
			if got != completePass && got != assumingPass {
				continue
			}
			candidates := weakerThan(q.level, q.form)
			for _, i := range r.Perm(len(candidates))[:min(3, len(candidates))] {
				weak := q
				weak.level = candidates[i]
				weak.passes = q.level
				result := weak.check(t)
				ofWeaker[result]++
				// A search for another design may have ended only because of the small budget.
				if result == violation && weak.checkWithin(t, ampleStates) == violation {
					failed.add(weak, "a violation at %s, but a %s at a stronger one", kinds[weak.level], got)
				}
			}
		}
	}
	failed.report(t)
	t.Logf("stronger levels: %v; weaker levels: %v", ofStronger, ofWeaker)
	if ofStronger[violation] < cases/4 || ofWeaker[completePass] < cases {
		t.Error("too few histories are near the limit of a level, or too few pass")
	}
}
