package positions

// This file tests exact positions with reads that show only a part of the state, as "contains" does of a set.

import (
	"fmt"
	"math/rand/v2"
	"slices"
	"testing"

	"pinyon/engine/spec"
	"pinyon/internal/algo"
	"pinyon/internal/testkit/effort"
)

// partialHistory returns some reads at nearby positions, and pending writes by the same clients or by others.
func partialHistory(r *rand.Rand) []operation {
	const readers = 3
	ops := []operation{put(readers, x, 1, 1), get(readers, x, 1, 1)}
	for range 3 + r.IntN(4) {
		o := get(r.IntN(readers), x, 1+r.IntN(2), pick(r, 2, 3, 3, 3, 4))
		o.alsoFits = pick(r, 0, 0b110)
		if r.IntN(3) == 0 {
			o = operation{process: r.IntN(readers + 1), value: o.value, position: noHint, isPending: true}
		}
		ops = append(ops, o)
	}
	return ops
}

// asCandidates returns the operations for a vagueRegister that starts at 0b001.
func asCandidates(ops []operation) []operation {
	return algo.Map(ops, func(o operation) operation {
		o.value = 1<<o.value | o.alsoFits
		return o
	})
}

func TestPartialReadsAgainstReference(t *testing.T) {
	effort.Slow(t)
	dir := t.TempDir()
	cases := max(*caseCount, effort.Cases(600, 10_000))
	passes := 0
	for seed := range cases {
		r := rand.New(rand.NewPCG(uint64(seed), 15))
		s := pick(r, stores[:3]...)
		level := pick(r, sessionLevels...)
		ops := partialHistory(r)
		if !slices.ContainsFunc(ops, func(o operation) bool { return o.isPending }) {
			ops = append(ops, operation{process: 9, value: 2, position: noHint, isPending: true})
		}
		text := s.text(asCandidates(ops), customModel)
		q := newRequest(t, dir, text, modelStartingAt(0b001), level, s.oracle)
		isAllowed := allows(s, level, ops)
		if isAllowed {
			passes++
		}
		if err := q.compareWithReference(t, isAllowed); err != nil {
			t.Errorf("seed %d, %v: %v\n%s", seed, q, err, text)
		}
	}
	if min(passes, cases-passes) < cases/5 {
		t.Errorf("%d of %d histories pass", passes, cases)
	}
}

// Either pending write would explain the last read. But the first two reads saw the same version, which neither of their
// clients can have written.
func TestNoPendingWriteHidesTheOwnFuture(t *testing.T) {
	for _, model := range []string{"kv", customModel} {
		for secondPosition, want := range map[int]spec.Kind{3: spec.Violation, 4: spec.Consistent} {
			ops := []operation{
				put(0, x, 1, 1), get(1, x, 2, 3), get(2, x, 2, secondPosition), put(1, x, 2, noHint), put(2, x, 2, noHint),
			}
			q := newRequest(t, t.TempDir(), timestamps.text(ops, model), model, "monotonic-reads", timestamps.oracle)
			if err := q.compareWithReference(t, want == spec.Consistent); err != nil {
				t.Errorf("%s, second read at %d: %v", model, secondPosition, err)
			}
		}
	}
}

// The read by client 1 fits either value, but it comes before the only write that explains the last read.
func TestPartialReadBeforeItsOwnPendingWrite(t *testing.T) {
	for _, level := range []string{"linearizable", "regular-sequential", "real-time-writes", "sequential", "session"} {
		for lastPosition, want := range map[int]spec.Kind{3: spec.Violation, 5: spec.Consistent} {
			ops := []operation{
				put(3, x, 1, 1), get(0, x, 1, 3), get(1, x, 1, 3), put(1, x, 2, noHint), get(2, x, 2, lastPosition),
			}
			ops[1].alsoFits = 0b110
			ops[2].alsoFits = 0b110
			text := timestamps.text(asCandidates(ops), customModel)
			q := newRequest(t, t.TempDir(), text, modelStartingAt(0b001), level, timestamps.oracle)
			if got := q.check(t, 0).Report.Verdict.Kind; got != want {
				t.Errorf("%s, last read at %d: got %v, want %v", level, lastPosition, got, want)
			}
		}
	}
}

// The two reads are alike, and each fits either state. But the second follows an addition that found 2 already there,
// so it comes after the pending write, which the first precedes.
func TestEqualReadsAroundAPendingWrite(t *testing.T) {
	const text = `{"pinyon":"history","version":1}
{"process":0,"f":"add","in":1,"invoke":0,"return":10,"outcome":"ok","hints":{"commit_ts":3}}
{"process":1,"f":"contains","in":1,"out":true,"invoke":20,"return":25,"outcome":"ok","hints":{"commit_ts":3}}
{"process":1,"f":"add","in":2,"invoke":30,"outcome":"info"}
{"process":2,"f":"add","in":2,"out":false,"invoke":40,"return":50,"outcome":"ok","hints":{"commit_ts":%[1]d}}
{"process":2,"f":"contains","in":1,"out":true,"invoke":60,"return":70,"outcome":"ok","hints":{"commit_ts":%[1]d}}
`
	for lastPosition, want := range map[int]spec.Kind{3: spec.Violation, 5: spec.Consistent} {
		q := newRequest(t, t.TempDir(), fmt.Sprintf(text, lastPosition), "set", "linearizable", "commit-order")
		q.wantVerdict(t, want)
	}
}
