package verify_test

// This file compares the sweep with the reference implementation.

import (
	"context"
	"math/rand/v2"
	"slices"
	"testing"

	"pinyon/engine/brute"
	"pinyon/engine/history"
	"pinyon/engine/spec"
	"pinyon/engine/verify"
	"pinyon/internal/leveldef"
	"pinyon/internal/testkit/effort"
	"pinyon/internal/testkit/histgen"
)

// levelsWithConditions limit what a read may miss, which pairs of operations cannot express.
var levelsWithConditions = []string{
	"k-linearizability:k=2", "prefix-staleness:k=2", "cosmos-tla2018:k=1", "cosmos-tla2022:k=2", "max-staleness:1,2ns",
}

// forgetful is a nondeterministic model, in which every third operation may leave the state as it was.
type forgetful struct{ spec.Machine }

func (m forgetful) Steps(state, op int32) (next []int32) {
	if inner, isNondeterministic := m.Machine.(spec.Nondeterministic); isNondeterministic {
		return inner.Steps(state, op)
	}
	after, ok := m.Step(state, op)
	if ok {
		next = append(next, after)
	}
	if ok && op%3 == 0 {
		next = append(next, state)
	}
	return next
}

func TestSweepAgreesWithTryingEveryOrder(t *testing.T) {
	effort.Slow(t)
	r := rand.New(rand.NewPCG(5, 5))
	all := slices.Concat(levels, levelsWithConditions, []string{"max-staleness:1ns", "prefix-staleness:t=1ns"})
	verdicts := map[bool]int{}
	cases := effort.Cases(5000, 100_000)
	each(t, cases, func(c *histgen.Case, s *spec.Subject, _ string) {
		level := all[r.IntN(len(all))]
		d, err := leveldef.Define(level)
		if err != nil {
			t.Fatal(err)
		}
		if plain := s.Machine; r.IntN(4) == 0 {
			s.Machine = func(ctx context.Context, v *history.View, debug bool) spec.Machine {
				return forgetful{plain(ctx, v, debug)}
			}
		}
		extra := c.Extra(s.View)
		want, err := brute.Allows(s, d, extra)
		if err != nil {
			t.Fatal(err)
		}
		got, err := verify.AllowsBySweep(d, s, extra, s.View.Positions())
		// The sweep may overlook a hint that contradicts real time, for which the proof is a cycle. And it counts the
		// versions of each key, even if the level counts those of all keys.
		if err != nil && (extra != nil || d.LogVersions > 0) {
			return
		}
		if err != nil || got != want {
			t.Fatalf("%s, limit %d: got %v, %v; want %v\n%s", level, s.View.PendingExpires, got, err, want, c.Text())
		}
		verdicts[got]++
	})
	t.Log(verdicts)
	if min(verdicts[true], verdicts[false]) < cases/2 {
		t.Error("one verdict is too rare")
	}
}
