package models

import (
	"math/rand/v2"
	"testing"

	"pinyon/engine/history"
	"pinyon/engine/spec"
	"pinyon/internal/testkit/effort"
	"pinyon/models/internal/decode"
)

// TestCounterFinalAgainstDefinition tries every set of adds for each final read.
func TestCounterFinalAgainstDefinition(t *testing.T) {
	effort.Slow(t)
	rng, verdicts := rand.New(rand.NewPCG(21, 22)), map[spec.Kind]int{}
	for range 10_000 {
		h, reads := &history.Records{}, 1+rng.IntN(2)
		h.Header.Initial, h.Header.ClockError.All = history.Int(1), rng.Int64N(2)
		for i := range reads + 1 + rng.IntN(7) {
			from := rng.Int64N(12)
			op := decode.RawOp{Process: i, F: "add", In: history.Int(rng.Int64N(7) - 2), Outcome: history.Outcome(rng.IntN(3)), Invoke: from, Return: from + 1 + rng.Int64N(4)}
			if i <= reads {
				op.F, op.In, op.Out, op.Outcome = "read", history.Absent, history.Int(rng.Int64N(5)), history.OK
				op.Hints = []history.Hint{{Name: "final", Value: history.Int(int64(min(1, reads-i)))}}
			}
			h.Ops = append(h.Ops, op)
		}
		before := func(a, b decode.RawOp) bool {
			return a.Outcome != history.Info && a.Return+h.Header.ClockError.All < b.Invoke
		}
		want, adds := spec.Consistent, h.Ops[reads+1:]
		for _, read := range h.Ops[:reads] {
			explained := false
			for set := range 1 << len(adds) {
				total, possible := int64(1), true
				for k, add := range adds {
					if n, _ := add.In.Int64(); set>>k&1 == 1 {
						total, possible = total+n, possible && add.Outcome != history.Fail && !before(read, add)
					} else {
						possible = possible && (add.Outcome == history.Fail || !before(add, read))
					}
				}
				explained = explained || possible && history.Int(total) == read.Out
			}
			if !explained {
				want = spec.Violation
			}
		}
		if r, err := runCounterFinal(h); err != nil || r.Kind != want {
			t.Fatalf("got %+v, %v; want %v for %+v", r, err, want, h.Ops)
		}
		verdicts[want]++
	}
	if min(verdicts[spec.Consistent], verdicts[spec.Violation]) < 1000 {
		t.Errorf("one-sided: %v", verdicts)
	}
}

func TestCounterFinalDoesNotOverflow(t *testing.T) {
	const most = "9223372036854775807"
	h := raw(t, []call{{"add", most, ""}, {"add", most, ""}, {"final-read", "", "-2"}}, sequential)
	for outcome, want := range map[history.Outcome]spec.Kind{history.OK: spec.Violation, history.Info: spec.Unknown} {
		h.Ops[0].Outcome, h.Ops[1].Outcome = outcome, outcome
		if r, err := runCounterFinal(h); err != nil || r.Kind != want {
			t.Errorf("got %+v, %v; want %v", r, err, want)
		}
	}
}

// Python writes false as False. Such a read is not final, so it may miss an addition.
func TestCounterFinalIgnoresTheCaseOfFalse(t *testing.T) {
	h := raw(t, []call{{"add", "1", ""}, {"read", "", "0"}, {"final-read", "", "1"}}, sequential)
	for mark, want := range map[string]spec.Kind{"False": spec.Consistent, "FALSE": spec.Consistent, "True": spec.Violation} {
		h.Ops[1].Hints = []history.Hint{{Name: "final", Value: history.String(mark)}}
		if r, err := runCounterFinal(h); err != nil || r.Kind != want {
			t.Errorf("final: %s: got %+v, %v; want %v", mark, r, err, want)
		}
	}
}

func runCounterFinal(h *history.Records) (*Result, error) {
	a, err := LookupAnalysis("counter-final")
	if err != nil {
		return nil, err
	}
	return a.Run(history.Pack(h), Options{})
}
