package consistency_test

import (
	"cmp"
	"math/rand/v2"
	"slices"
	"sync/atomic"
	"testing"

	"pinyon/consistency"
	"pinyon/consistency/internal/strategy"
	"pinyon/engine/brute"
	"pinyon/engine/plan"
	"pinyon/engine/spec"
	"pinyon/internal/testkit/effort"
	"pinyon/internal/testkit/histgen"
	"pinyon/internal/threshold"
	"pinyon/models"
)

// TestLinearizationsAreConverted: trying linearizability first changes no verdict, and the
// verifier accepts what it is turned into.
func TestLinearizationsAreConverted(t *testing.T) {
	effort.Slow(t)
	defer func(n int) { threshold.Linearize = n }(threshold.Linearize)
	threshold.Linearize = 0
	var converted, all atomic.Int64
	table := newBreadth(slices.DeleteFunc(slices.Clone(viewLevels), func(l string) bool { return l == "regular-weak" }))
	for _, o := range []histgen.Options{{Lines: true, RegisterLike: true, MaxOps: 6, WriteHeavy: true, ManyKeys: true}, {Weak: true, Squeezed: true, MaxOps: 6}} {
		o.Models = registerModels
		table.run(t, o, func(c *histgen.Case, level string, _ *rand.Rand) (want, got bool, err error) {
			s, err := c.Subject()
			if err != nil {
				return false, false, err
			}
			v, err := consistency.CheckSubject(t.Context(), s, must(level), consistency.Options{Timeout: -1, Workers: 1})
			if err != nil {
				return false, false, err
			}
			if all.Add(1); v.Parts[0].Engine == "linearizable" {
				converted.Add(1)
			}
			want, err = brute.DecideViews(s, level)
			return want, v.Kind == spec.Consistent || v.Kind == spec.Vacuous, cmp.Or(err, mistake(v), evidence(s, level, v, nil))
		})
	}
	if table.print(t); 5*converted.Load() < all.Load() {
		t.Errorf("only %d of %d histories were decided as linearizable", converted.Load(), all.Load())
	}
}

// A level that does not suit the model must be refused before any search. Otherwise a short budget would end the
// check as unknown, and hide the mistake.
func TestUnsuitableModelIsRefusedBeforeAnySearch(t *testing.T) {
	tried := recordAttempts(t, strategy.Strategies)
	queue := repeated(t, "queue", "enqueue # -", "dequeue - #")
	_, err := consistency.CheckSubject(t.Context(), queue, must("causal"), consistency.Options{})
	if want := []string{"linearizable", "views"}; err == nil || !slices.Equal(*tried, want) {
		t.Errorf("the strategies %v ended in the error %v; want only %v, and an error", *tried, err, want)
	}
}

// recordAttempts returns a list to which the name of each strategy is added when it runs, until the test ends.
func recordAttempts[P plan.Problem](t *testing.T, strategies []plan.Strategy[P]) *[]string {
	var names []string
	for i := range strategies {
		s := &strategies[i]
		run := s.Run
		t.Cleanup(func() { s.Run = run })
		s.Run = func(p P) (plan.Outcome, error) {
			names = append(names, s.Name)
			return run(p)
		}
	}
	return &names
}

// TestWrongEvidenceIsNoPass spoils what the strategies of the weaker levels have found.
func TestWrongEvidenceIsNoPass(t *testing.T) {
	for _, c := range []struct {
		row, model, level string
		ops               []string
	}{
		{"linearizable", "register", "causal", []string{"write # -", "read - #"}},
		{"views", "register", "regular-weak", []string{"write # -", "read - #"}},
		{"transactions", "rw-register", "snapshot-isolation", []string{`txn [["w",1,#]] [["w",1,#]]`, `txn [["r",1,null]] [["r",1,#]]`}},
	} {
		t.Run(c.row, func(t *testing.T) {
			spoil(t, strategy.Strategies, c.row)
			v, err := consistency.CheckSubject(t.Context(), repeated(t, c.model, c.ops...), must(c.level), consistency.Options{})
			if err != nil {
				t.Fatal(err)
			}
			if mistake(v) == nil {
				t.Errorf("%v by %s, and no mistake was noticed", v.Kind, v.Parts[0].Engine)
			}
		})
	}
}

// repeated binds 20 rounds of ops to a model.
func repeated(t *testing.T, model string, ops ...string) *spec.Subject {
	entry, err := models.Lookup(model)
	if err != nil {
		t.Fatal(err)
	}
	s, err := entry.Bind(rounds(t, 20, ops), models.Options{})
	if err != nil {
		t.Fatal(err)
	}
	return s
}

// spoil makes a row reverse its order, and name the wrong write for a read, until the test ends.
func spoil[P plan.Problem](t *testing.T, rows []plan.Strategy[P], name string) {
	row := &rows[slices.IndexFunc(rows, func(r plan.Strategy[P]) bool { return r.Name == name })]
	run := row.Run
	t.Cleanup(func() { row.Run = run })
	row.Run = func(p P) (plan.Outcome, error) {
		o, err := run(p)
		if slices.Reverse(o.Witness); o.Saw != nil {
			o.Saw[0].Write = o.Saw[1].Write
		}
		return o, err
	}
}

// TestKnownVerdictIsNotChecked: Climb believes a verdict for the level that it is of.
func TestKnownVerdictIsNotChecked(t *testing.T) {
	s := repeated(t, "register", "write # -", "read - #")
	l, err := consistency.Climb(t.Context(), s, consistency.Options{Known: &spec.Verdict{Level: "linearizable", Kind: spec.Unknown}})
	if err != nil {
		t.Fatal(err)
	}
	if l.Rungs[0].Kind != spec.Unknown || l.Rungs[1].Kind != spec.Consistent {
		t.Errorf("got %+v", l.Rungs[:2])
	}
}
