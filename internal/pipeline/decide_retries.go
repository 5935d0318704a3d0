package pipeline

// This file decides a history in which the attempts of a request got different results. That is a violation if two of
// them ran. But one result may only mean "duplicate", which the model cannot know. So the attempts are checked as
// separate operations, and the order of that pass shows what each of them did.

import (
	"context"
	"fmt"
	"slices"

	"pinyon/engine/history"
	"pinyon/engine/spec"
	"pinyon/internal/algo"
	"pinyon/internal/allowance"
	"pinyon/internal/pipeline/internal/retries"
	"pinyon/internal/taxonomy"
)

// decideWithRetries is decide, but also reports a request that ran twice, if there is no other violation. It then
// changes the input so that it has both runs.
func (a answer) decideWithRetries(ctx context.Context) (answer, error) {
	joined, err := a.decide(ctx)
	if err != nil || a.input.disputedResult == nil || joined.Report.Verdict.Kind == spec.Violation {
		return joined, err
	}
	apart, _ := joined.checkAgain(ctx, change{ // an error leaves the verdict unknown
		purpose: "in case a request ran twice",
		effort:  allowance.Decisive,
		edit: func(input *Input, o *Options) error {
			o.Resume = nil // a window with request ids is the whole history
			return input.separateAnswers()
		},
	})
	runs := apart.findTwoRuns(ctx)
	if runs == nil {
		return joined, nil
	}
	if err := a.input.separateAnswers(); err != nil {
		return joined, err
	}
	a.input.twoRuns = runs
	return a.decide(ctx)
}

// separateAnswers changes the history so that a request is one operation for each result that it got.
func (input *Input) separateAnswers() (err error) {
	input.Raw, err = retries.JoinByResult(input.attempts)
	input.attempts = nil // no other treatment of retries remains to be tried
	input.disputedResult = nil
	return err
}

// findTwoRuns returns the ids of two operations with one request id that both changed the state, in the order of a
// pass. It returns nil if there are none, or if the pass has no order.
func (a answer) findTwoRuns(ctx context.Context) (ids []int64) {
	if a.Report.Verdict.Kind != spec.Consistent {
		return nil
	}
	spec.Speculate(func() {
		for _, part := range a.Report.Verdict.Parts {
			if ids == nil && len(part.Witness) > 0 {
				ids = twoRunsIn(ctx, a.Report.Raw, a.subject, part.Witness)
			}
		}
	})
	return ids
}

// twoRunsIn is findTwoRuns for one order of the operations of s, which is the bound history h.
func twoRunsIn(ctx context.Context, h *history.Raw, s *spec.Subject, witness []int32) []int64 {
	type request struct {
		key int32 // a model may split a request into one operation for each key
		id  history.Value
	}
	ops := algo.Sorted(witness)
	v := s.View.Slice(ops)
	machine := spec.Deterministic(s.Machine(ctx, v, false))
	states := map[int32]int32{} // by key
	firstRuns := map[request]int32{}
	for _, op := range witness {
		at, _ := slices.BinarySearch(ops, op)
		x := int32(at)
		key := v.Key[x]
		if _, isKnown := states[key]; !isKnown {
			states[key] = machine.Init(key)
		}
		before := states[key]
		after, isLegal := machine.Step(before, x)
		if !isLegal { // the level allows a stale result
			continue
		}
		states[key] = after
		r := request{key, h.Request(int(v.Ops[x]))}
		if r.id == history.Absent || after == before || v.Read != nil && v.Read[x] {
			continue
		}
		first, hasRun := firstRuns[r]
		if !hasRun {
			firstRuns[r] = x
			continue
		}
		// If the first result fits here too, the model does not care how the two differ, and they show nothing.
		if _, fitsToo := machine.Step(before, first); !fitsToo {
			return []int64{s.ID(ops[first]), s.ID(op)}
		}
	}
	return nil
}

// forbidTwoRuns gives s, the bound history, the rule that the operations of input.twoRuns cannot both have completed.
func (input *Input) forbidTwoRuns(s *spec.Subject) {
	h := input.Raw
	runs := input.twoRuns
	s.Refute = func(v *history.View) *spec.Proof {
		var ops []int32
		for _, id := range runs {
			x := slices.IndexFunc(v.Ops, func(i int32) bool { return h.ID(int(i)) == id })
			if x < 0 || v.Info[x] {
				return nil
			}
			ops = append(ops, int32(x))
		}
		text := fmt.Sprintf("both calls have the request id %s, so they must get the same result. Their results are those "+
			"of two separate updates. If your store answers a retry with its current state instead, pass "+
			"--answer 'OP:*=ignored', which stops checking the results of that operation",
			history.Readable(h.Request(int(v.Ops[ops[0]])).Label()))
		return &spec.Proof{
			Kind: spec.ProofCore, Ops: algo.Sorted(ops), Words: text,
			Finding: &spec.Finding{Name: taxonomy.AppliedTwice, Text: text},
		}
	}
}
