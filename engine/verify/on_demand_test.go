package verify_test

// These tests are about the violations of a model with keys on demand.

import (
	"testing"

	"pinyon/engine/brute"
	"pinyon/engine/history"
	"pinyon/engine/spec"
	"pinyon/engine/verify"
	"pinyon/internal/leveldef"
	"pinyon/internal/testkit/effort"
	"pinyon/internal/testkit/servicegen"
)

// serviceCase returns a history of a service, and the order of its hints or nil.
func serviceCase(t *testing.T, c *servicegen.Case) (*spec.Subject, func(a, b int32) bool) {
	s, err := spec.Erase(c.History, c.OnDemand())
	if err != nil {
		t.Fatal(err)
	}
	if c.HasHints {
		return s, c.HintOrder(s.View)
	}
	return s, nil
}

func TestSweepOfKeysRefutesOnlyViolations(t *testing.T) {
	effort.Slow(t)
	levels := []string{"linearizable", "sequential", "max-staleness:3ns", "linearizable", "real-time-writes"}
	o := servicegen.Small
	o.Hints = true
	var violations, confirmed int // at linearizable, without hints
	for seed := range uint64(effort.Cases(5000, 200_000)) {
		level := levels[seed%uint64(len(levels))]
		c := servicegen.Generate(seed, o)
		c.KnowsReads = c.KnowsReads || level != "linearizable"
		s, hints := serviceCase(t, c)
		d, _ := leveldef.Define(level)
		isAllowed, _, err := brute.Decide(s, level, hints)
		isRefuted := verify.RefutesByKeys(d, s, hints)
		if err != nil || isAllowed && isRefuted {
			t.Fatalf("seed %d at %s: the history is allowed, but was refuted; error %v\n%v", seed, level, err, c)
		}
		if !isAllowed && level == "linearizable" && hints == nil {
			violations++
			if isRefuted {
				confirmed++
			}
		}
	}
	t.Logf("%d of %d violations were confirmed", confirmed, violations)
	if violations < 100 || 2*confirmed < violations { // many have a listing, which the sweep cannot follow
		t.Error("too few violations were confirmed")
	}
}

func TestSweepOfKeysRefutesOnlyReadsThatAreTooStale(t *testing.T) {
	effort.Slow(t)
	levels := []string{
		"max-staleness:3ns", "regular", "regular-sequential", "max-staleness:0s", "bounded-staleness:t=3ns",
		"max-staleness:12ns+monotonic-reads+read-your-writes", "ordered-sequential",
	}
	o := servicegen.Small
	o.MaxLag = 30
	var violations, confirmed int // of a bound alone, by a replica's lag, without hints
	for seed := range uint64(effort.Cases(7000, 200_000)) {
		level := levels[seed%uint64(len(levels))]
		o.OnlyLags = seed%3 > 0
		o.Hints = seed%4 == 0
		c := servicegen.Generate(seed, o)
		c.KnowsReads = true
		s, hints := serviceCase(t, c)
		isAllowed, _, err := brute.Decide(s, level, hints)
		isRefuted := verify.RefutesByKeys(definitionOf(t, level), s, hints)
		if err != nil || isAllowed && isRefuted {
			t.Fatalf("seed %d at %s: the history is allowed, but was refuted; error %v\n%v", seed, level, err, c)
		}
		if !isAllowed && level == levels[0] && o.OnlyLags && hints == nil {
			violations++
			if isRefuted {
				confirmed++
			}
		}
	}
	t.Logf("%d of %d violations were confirmed", confirmed, violations)
	if violations < 50 || 3*confirmed < violations { // many have a listing, which the sweep cannot follow
		t.Error("too few violations were confirmed")
	}
}

func TestRepeatingPendingWritesRefutesOnlyViolations(t *testing.T) {
	effort.Slow(t)
	levels := []string{"linearizable", "max-staleness:3ns"}
	for seed := range uint64(effort.Cases(600, 6000)) {
		level := levels[seed%2]
		c := servicegen.Generate(seed, servicegen.Small)
		c.KnowsReads = true
		s, _ := serviceCase(t, c)
		isAllowed, _, _ := brute.Decide(s, level, nil)
		if isAllowed && verify.RefutesWithRepeats(definitionOf(t, level), s, nil) {
			t.Fatalf("seed %d at %s: the history is allowed, but was refuted\n%v", seed, level, c)
		}
	}
}

// The copy has seen the put of x, and has returned. The later read of x may still miss that put, which has not returned,
// because the copy has changed only y.
func TestWriteOutdatesOnlyTheKeysThatItChanges(t *testing.T) {
	model := spec.ApplyOnDemand(func(keys spec.Keys[int], call string) int {
		switch call {
		case "put":
			keys.Set("x", 1)
		case "copy":
			keys.Set("y", keys.Get("x"))
		}
		return keys.Get("x")
	})
	model.ReadOnly = func(call string, _ *int) bool { return call == "get" }
	for putReturns, want := range map[int64]bool{1000: false, 50: true} {
		s, err := spec.Erase(&history.Of[string, int]{Ops: []history.Op[string, int]{
			{Process: 0, In: "put", Out: 1, Invoke: 1, Return: putReturns},
			{Process: 1, In: "copy", Out: 1, Invoke: 10, Return: 20},
			{Process: 2, In: "get", Out: 0, Invoke: 100, Return: 110},
		}}, model)
		if err != nil {
			t.Fatal(err)
		}
		isAllowed, _, err := brute.Decide(s, "max-staleness:0s", nil)
		got := verify.RefutesByKeys(definitionOf(t, "max-staleness:0s"), s, nil)
		if err != nil || got != want || isAllowed == want {
			t.Errorf("with a put until %d: refuted is %v, and allowed is %v; error %v", putReturns, got, isAllowed, err)
		}
	}
}

// Each read may have seen any pending write of its value, so there are very many ways to use those writes up.
func TestSweepOfKeysWithManyPendingWrites(t *testing.T) {
	const isRead = 0 // any other input is written
	model := spec.ApplyOnDemand(func(keys spec.Keys[int], in int) int {
		if in != isRead {
			keys.Set("label", in)
		}
		return keys.Get("label")
	})
	model.ReadOnly = func(in int, _ *int) bool { return in == isRead }
	for last, want := range map[int]bool{1: false, 3: true} {
		h := &history.Of[int, int]{}
		const writes = 60
		for i := range writes {
			write := history.Op[int, int]{Process: 1 + i, In: 1 + i%2, Return: history.Never, Outcome: history.Info}
			h.Ops = append(h.Ops, write)
		}
		for i := range writes / 2 {
			call := int64(10 * (1 + i))
			h.Ops = append(h.Ops, history.Op[int, int]{In: isRead, Out: 1 + i%2, Invoke: call, Return: call + 1})
		}
		h.Ops[len(h.Ops)-1].Out = last
		s, err := spec.Erase(h, model)
		if err != nil {
			t.Fatal(err)
		}
		if got := verify.RefutesByKeys(definitionOf(t, "linearizable"), s, nil); got != want {
			t.Errorf("with a last read of %d, refuted is %v", last, got)
		}
	}
}

// Hints may put a read before an overdue write that has changed only other keys. The two are then no counterexample.
func TestMissedWriteOfAnotherKeyIsNoCounterexample(t *testing.T) {
	const level = "max-staleness:0s"
	o := servicegen.Small
	o.Hints = true
	o.MaxLag = 20
	forged := 0
	for seed := range uint64(1000) {
		c := servicegen.Generate(seed, o)
		c.KnowsReads = true
		s, hints := serviceCase(t, c)
		if isAllowed, _, _ := brute.Decide(s, level, hints); !isAllowed || hints == nil {
			continue
		}
		proof := verify.NewFile(s, level, &spec.Verdict{Kind: spec.Violation, Parts: []spec.Part{{Kind: spec.Violation}}})
		proof.Oracles = []verify.OracleText{{Name: "seq"}}
		proof.TryCore = brute.Core
		proof.Parts[0].Exhausted = false
		for _, op := range s.View.Positions() {
			proof.Parts[0].Core = append(proof.Parts[0].Core, s.ID(op))
		}
		if r, err := proof.Check(s, hints); err != nil || r.Answer == verify.Accepted {
			t.Fatalf("seed %d: the false proof is %v; error %v\n%v", seed, r.Answer, err, c)
		}
		forged++
	}
	if forged < 100 {
		t.Errorf("only %d proofs were forged", forged)
	}
}

func TestSweepBindsTheConflictsOfAService(t *testing.T) {
	effort.Slow(t)
	levels := []string{
		"max-staleness:3ns", "regular", "regular-sequential", "max-staleness:31ns+monotonic-reads",
		"max-staleness:12ns+monotonic-reads+read-your-writes",
	}
	o := servicegen.Small
	o.MaxLag = 30
	o.OnlyLags = true // so that only a conflict can make a violation
	cases := effort.Cases(1500, 30_000)
	confirmed := 0
	for seed := range uint64(cases) {
		level := levels[seed%uint64(len(levels))]
		c := servicegen.Generate(seed, o)
		c.KnowsReads = true
		s, _ := serviceCase(t, c)
		want, _, _ := brute.Decide(s, level, nil)
		got, err := verify.AllowsBySweep(definitionOf(t, level), s, nil, s.View.Positions())
		if err != nil || got != want {
			t.Fatalf("seed %d at %s: got %v, %v; want %v\n%v", seed, level, got, err, want, c)
		}
		if !got {
			confirmed++
		}
	}
	if confirmed < cases/20 {
		t.Errorf("only %d violations", confirmed)
	}
}
