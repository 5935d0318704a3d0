package consistency_test

import (
	"cmp"
	"errors"
	"fmt"
	"math/rand/v2"
	"slices"
	"strings"
	"sync/atomic"
	"testing"

	"pinyon/bench/gen"
	"pinyon/consistency"
	"pinyon/consistency/internal/levels"
	"pinyon/consistency/internal/strategy"
	"pinyon/engine/brute"
	"pinyon/engine/budget"
	"pinyon/engine/history"
	"pinyon/engine/plan"
	"pinyon/engine/solver/views"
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
	defer func(n int) { threshold.StrongerLevels = n }(threshold.StrongerLevels)
	threshold.StrongerLevels = 0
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

// At the levels with a single order, too, the stronger levels decide many histories, and change no verdict.
func TestStrongerLevelsAreOnlyTried(t *testing.T) {
	effort.Slow(t)
	defer func(n int) { threshold.StrongerLevels = n }(threshold.StrongerLevels)
	threshold.StrongerLevels = 0
	var passed, failed, all atomic.Int64
	table := newBreadth([]string{"sequential", "per-key-sequential", "regular", "bounded-staleness:k=2"})
	shape := histgen.Options{Lines: true, MaxOps: 6, ManyKeys: true}
	table.run(t, shape, func(c *histgen.Case, level string, _ *rand.Rand) (want, got bool, err error) {
		s, err := c.Subject()
		if err != nil {
			return false, false, err
		}
		v, err := consistency.CheckSubject(t.Context(), s, must(level), consistency.Options{Timeout: -1, Workers: 1})
		if err != nil {
			return false, false, err
		}
		all.Add(1)
		for _, a := range v.Plan {
			if a.Decider == "linearizable" && a.Kind == spec.Consistent {
				passed.Add(1)
			} else if a.Decider == "linearizable" {
				failed.Add(1)
			}
		}
		want, _, err = brute.Decide(s, level, nil)
		return want, v.Kind == spec.Consistent || v.Kind == spec.Vacuous, cmp.Or(err, mistake(v), evidence(s, level, v, nil))
	})
	if 10*min(passed.Load(), failed.Load()) < all.Load() {
		t.Errorf("of %d histories, %d passed at the stronger level and %d failed", all.Load(), passed.Load(), failed.Load())
	}
}

// A model that the level cannot check passes exactly if its history is ordered-sequential, and is otherwise refused.
func TestAnyModelPassesByAStrongerLevel(t *testing.T) {
	effort.Slow(t)
	table := newBreadth([]string{"causal", "causal-memory", "causal-convergence", "session", "read-your-writes"})
	shape := histgen.Options{Models: []string{"counter", "queue"}, MaxOps: 6}
	table.run(t, shape, func(c *histgen.Case, level string, _ *rand.Rand) (want, got bool, err error) {
		s, err := c.Subject()
		if err != nil || s.OK == 0 {
			return false, false, err
		}
		if want, _, err = brute.Decide(s, "ordered-sequential", nil); err != nil {
			return false, false, err
		}
		v, err := consistency.CheckSubject(t.Context(), s, must(level), consistency.Options{Timeout: -1, Workers: 1})
		switch {
		case errors.Is(err, views.ErrModel) && strings.Contains(err.Error(), "ordered-sequential, which fails at "):
			return want, false, nil
		case err != nil:
			return want, false, err
		case v.Kind == spec.Violation:
			return want, false, errors.New("a violation at a level that cannot check the model")
		}
		return want, v.Kind == spec.Consistent || v.Kind == spec.Vacuous, cmp.Or(mistake(v), evidence(s, level, v, nil))
	})
}

// A larger budget gives a pass, so a small one must not give an error. It still says that the model does not suit.
func TestUnsuitableModelIsUnknownIfTheBudgetRunsOut(t *testing.T) {
	stack := repeated(t, "stack", "push 1 -", "push 1 -", "peek - 1", "pop - 1")
	v, err := consistency.CheckSubject(t.Context(), stack, must("causal"), consistency.Options{MaxStates: 1})
	if err != nil {
		t.Fatal(err)
	}
	notices := strings.Join(v.Notices().Texts(), "")
	if v.Kind != spec.Unknown || v.Parts[0].Budget != "states" || !strings.Contains(notices, views.ErrModel.Error()) {
		t.Errorf("the verdict is %+v, with the notices %q", v.Parts[0], notices)
	}
}

func TestUnknownVerdictNamesTheStrongerLevelThatFails(t *testing.T) {
	h := busyHistory(t, gen.Shape{Model: "counter", Clients: 6, Ops: 300, Reads: 0.5, Values: 9}, skewed)
	counter, _ := models.Lookup("counter")
	s, err := counter.Bind(h, models.Options{})
	if err != nil {
		t.Fatal(err)
	}
	v, err := consistency.CheckSubject(t.Context(), s, must("sequential"), consistency.Options{MaxStates: 100})
	if err != nil {
		t.Fatal(err)
	}
	if v.Kind != spec.Unknown || !strings.Contains(strings.Join(v.Notices().Texts(), ""), "ordered-sequential, which fails at ") {
		t.Errorf("the verdict is %v, with the notices %q", v.Kind, v.Notices().Texts())
	}
}

// An order stands for a level without a single order only if it is legal and keeps every session.
func TestOnlyASequentialOrderShowsAWeakerLevel(t *testing.T) {
	s := repeated(t, "counter", "add 1 -", "add -1 -", "read - 0")
	v, err := consistency.CheckSubject(t.Context(), s, must("causal"), consistency.Options{})
	if err != nil {
		t.Fatal(err)
	}
	if evidence(s, "causal", v, nil) != nil || evidence(s, "regular-weak", v, nil) == nil {
		t.Error("the verifier must accept the order at causal, but not at a level with real time")
	}
	slices.Reverse(v.Parts[0].Witness)
	if evidence(s, "causal", v, nil) == nil {
		t.Error("the verifier accepts an order that breaks a session")
	}

	illegal := repeated(t, "counter", "add 1 -", "read - 0")
	causal, _ := levels.LookupLevel("causal")
	q, b, end, err := strategy.Start(t.Context(), illegal, causal, strategy.Options{})
	if err != nil {
		t.Fatal(err)
	}
	defer end()
	if q.Test(b, &plan.Outcome{Part: spec.Part{Witness: q.All()}, Decider: "a test"}) == nil {
		t.Error("the gate accepts an illegal order")
	}
}

// TestWrongEvidenceIsNoPass spoils what the strategies of the weaker levels have found.
func TestWrongEvidenceIsNoPass(t *testing.T) {
	for _, c := range []struct {
		row, model, level string
		ops               []string
	}{
		{"stronger-levels", "counter", "causal", []string{"add 1 -", "add -1 -", "read - 0"}},
		{"stronger-levels", "register", "causal", []string{"write # -", "read - #"}},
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

// The level causal cannot check a refused compare-and-set, whereas the order of a stronger level accounts for it.
func TestAPassWithAReservationWaitsForAStrongerLevel(t *testing.T) {
	s := repeated(t, "cas-register", "write # -", "cas [-1,-2] false", "read - #")
	endTurnsFirst(t, strategy.Strategies, "keys", "whole") // which causal does not use
	v, err := consistency.CheckSubject(t.Context(), s, must("causal"), consistency.Options{})
	if err != nil || v.Kind != spec.Consistent || len(v.Warnings()) > 0 {
		t.Errorf("%+v, error %v", v, err)
	}
}

// endTurnsFirst makes the named strategies give three turns away before they run, until the test ends.
func endTurnsFirst[P plan.Problem](t *testing.T, rows []plan.Strategy[P], names ...string) {
	for i, row := range rows {
		if !slices.Contains(names, row.Name) {
			continue
		}
		rows[i].Run = func(p P) (plan.Outcome, error) {
			b := p.SetBudget(budget.Budget{})
			p.SetBudget(b)
			for range 3 {
				b.Charge(1)
				b.EndTurn()
			}
			return row.Run(p)
		}
		t.Cleanup(func() { rows[i] = row })
	}
}

// At pram, one order for all processes costs far less than a search for the view of each.
func TestPramPassesByOneOrderIfReadsAreOnlyLate(t *testing.T) {
	text := `{"pinyon":"history","version":1,"model":"register"}` + "\n"
	const line = `{"process":%d,"f":%q,%q:%d,"invoke":%d,"return":%d,"outcome":"ok"}` + "\n"
	for i := range 40 {
		text += fmt.Sprintf(line, 0, "write", "in", i, 4*i, 4*i+1)
		text += fmt.Sprintf(line, 1, "read", "out", max(i-1, 0), 4*i+2, 4*i+3)
	}
	h, err := history.ReadNative("late.jsonl", strings.NewReader(text))
	if err != nil {
		t.Fatal(err)
	}
	register, _ := models.Lookup("register")
	s, err := register.Bind(h, models.Options{})
	if err != nil {
		t.Fatal(err)
	}
	v, err := consistency.CheckSubject(t.Context(), s, must("pram"), consistency.Options{})
	if err != nil {
		t.Fatal(err)
	}
	if v.Kind != spec.Consistent || v.Parts[0].Engine != "ordered-sequential" || evidence(s, "pram", v, nil) != nil {
		t.Errorf("the verdict is %v, by %s", v.Kind, v.Parts[0].Engine)
	}
}
