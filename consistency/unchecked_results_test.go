package consistency_test

import (
	"errors"
	"fmt"
	"math/rand/v2"
	"testing"

	"pinyon/consistency"
	"pinyon/engine/brute"
	"pinyon/engine/history"
	"pinyon/engine/spec"
	"pinyon/internal/testkit/effort"
	"pinyon/models"
)

// randomRefusals returns a few operations with random results on two keys. At least one result names no value.
func randomRefusals(rng *rand.Rand) *history.Records {
	value := func() history.Value {
		return []history.Value{history.Null, history.Int(1), history.Int(2)}[rng.IntN(3)]
	}
	h := &history.Records{}
	n := 3 + rng.IntN(4)
	refused := rng.IntN(n)
	for i := range n {
		op := history.Op[history.Value, history.Value]{
			Process: rng.IntN(2), Key: fmt.Sprint(rng.IntN(4) / 3), Invoke: int64(10 * i), Return: int64(10*i + 5),
		}
		switch kind := rng.IntN(5); {
		case i == refused && kind == 1:
			op.F = "delete"
			op.Out = history.Int(1)
		case i == refused && kind == 2:
			op.F = "replace"
			op.In = history.Int(2)
			op.Out = history.True
		case i == refused && kind == 3:
			op.F = "exists"
			op.Out = history.True
		case i == refused || kind == 0:
			op.F = "cas"
			op.In = history.Array(value(), history.Int(3))
			op.Out = history.False
		case kind <= 2:
			op.F = "put"
			op.In = history.Int(1 + rng.Int64N(2))
		default:
			op.F = "get"
			op.Out = value()
		}
		h.Ops = append(h.Ops, op)
	}
	return h
}

// findsUnwrittenKey reports whether a result of randomRefusals says that a key exists, although it has no put.
func findsUnwrittenKey(h *history.Records) bool {
	hasPut := map[string]bool{}
	for _, op := range h.Ops {
		hasPut[op.Key] = hasPut[op.Key] || op.F == "put"
	}
	for _, op := range h.Ops {
		operands, _ := op.In.Elems()
		if !hasPut[op.Key] && op.F != "get" && (op.F != "cas" || operands[0] == history.Null) {
			return true
		}
	}
	return false
}

func TestRefusalsAtLevelsWithoutASingleOrder(t *testing.T) {
	effort.Slow(t)
	entry, _ := models.Lookup("kv")
	seen := map[string]int{}
	for seed := range uint64(effort.Cases(400, 10_000)) {
		h := randomRefusals(rand.New(rand.NewPCG(seed, 1)))
		s, err := entry.Bind(history.Pack(h), models.Options{})
		if err != nil {
			t.Fatal(err)
		}
		check := func(level string) *spec.Verdict {
			v, err := consistency.CheckSubject(t.Context(), s, must(level), consistency.Options{MaxMemory: 1 << 30})
			if err != nil {
				t.Fatalf("seed %d, %s: %v", seed, level, err)
			}
			return v
		}
		isStronger := check("ordered-sequential").Kind == spec.Consistent
		for _, level := range []string{
			"session", "monotonic-reads", "read-your-writes+writes-follow-reads", "causal", "causal-memory",
			"causal-convergence", "regular-weak", "pram",
		} {
			allowed, err := brute.DecideViews(s, level)
			if level == "causal-memory" && errors.Is(err, brute.ErrNotRegister) {
				// Only a stronger level can show that the level holds.
				v, err := consistency.CheckSubject(t.Context(), s, must(level), consistency.Options{})
				if passes := err == nil && v.Kind != spec.Violation; passes != isStronger {
					t.Fatalf("seed %d: causal-memory gave the error %v", seed, err)
				}
				continue
			}
			allowed = allowed && !findsUnwrittenKey(h) // the reference leaves such results out
			v := check(level)
			isImplied := isStronger
			if level == "regular-weak" {
				isImplied = check("linearizable").Kind == spec.Consistent
			}
			if err != nil || allowed == (v.Kind == spec.Violation) || isImplied && !allowed {
				t.Fatalf("seed %d, %s: got %v, but the reference says %v (%v)", seed, level, v.Kind, allowed, err)
			}
			checksRefusals := level == "pram" || isStronger && level != "regular-weak"
			if warned := len(v.Warnings()) > 0; warned != (v.Kind == spec.Consistent && !checksRefusals) {
				t.Fatalf("seed %d, %s: %v with the warnings %v", seed, level, v.Kind, v.Warnings())
			}
			hasRead := false
			for _, op := range h.Ops {
				hasRead = hasRead || op.F == "get"
			}
			if !hasRead && !checksRefusals && v.Kind == spec.Consistent {
				t.Fatalf("seed %d, %s: nothing was checked, but the pass is not vacuous", seed, level)
			}
			// The verifier accepts a violation, but does not vouch for refusals that nobody has checked.
			if err := evidence(s, level, v, nil); v.Kind == spec.Violation && err != nil || v.Warnings() != nil && err == nil {
				t.Fatalf("seed %d, %s: the verifier says %v of the verdict %v", seed, level, err, v.Kind)
			}
			if isStronger && checksRefusals && evidence(s, level, v, nil) != nil {
				t.Fatalf("seed %d, %s: the verifier does not accept the pass", seed, level)
			}
			seen[fmt.Sprint(v.Kind, len(v.Warnings()))]++
		}
	}
	if len(seen) < 4 {
		t.Errorf("some kind of result is missing: %v", seen)
	}
}

func TestUncheckedRefusalIsNoPassAmongAllLevels(t *testing.T) {
	entry, _ := models.Lookup("cas-register")
	// Nothing can have made the compare fail.
	s, err := entry.Bind(history.Pack(&history.Records{Ops: []history.Op[history.Value, history.Value]{
		{F: "cas", In: history.Array(history.Null, history.Int(1)), Out: history.False, Invoke: 0, Return: 1},
		{F: "read", Out: history.Null, Invoke: 2, Return: 3},
	}}), models.Options{})
	if err != nil {
		t.Fatal(err)
	}
	ladder, err := consistency.Climb(t.Context(), s, consistency.Options{})
	if err != nil {
		t.Fatal(err)
	}
	for _, r := range ladder.Rungs {
		if (r.Level == "session" || r.Level == "causal-memory") && r.Kind == spec.Consistent {
			t.Errorf("%s passes", r.Level)
		}
	}
}
