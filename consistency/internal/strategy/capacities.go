package strategy

// This file first checks a history under the guess that the capacities of a state's slices mean nothing
// (spec.CapacityGuess). No verdict rests on that guess. A pass stands only if the model accepts its order without the
// guess, and a violation is searched for again.

import (
	"context"
	"slices"
	"time"

	"pinyon/consistency/internal/levels"
	"pinyon/engine/spec"
	"pinyon/internal/algo"
)

// CheckSubject builds the question, lets the strategies answer it, and returns the verdict of the gate.
func CheckSubject(ctx context.Context, s *spec.Subject, level levels.Level, o Options) (*spec.Verdict, error) {
	if !s.CanMergeCapacities {
		return checkOnce(ctx, s, level, o)
	}
	started := time.Now()
	exact := spec.WithCapacityGuess(ctx, nil)
	if !level.IsLinearizable(s.View) { // a pass may then rest on other steps than those of its order
		return checkOnce(exact, s, level, o)
	}
	var guess spec.CapacityGuess
	v, err := checkOnce(spec.WithCapacityGuess(ctx, &guess), s, level, o)
	if !guess.HasMerged() || err == nil && standsWithoutGuess(exact, s, v) {
		return v, err
	}
	return checkOnce(exact, s, level, o.withTimeLeftSince(started))
}

// standsWithoutGuess reports whether each part of v has run out of its budget, or has an order that the model accepts.
func standsWithoutGuess(ctx context.Context, s *spec.Subject, v *spec.Verdict) bool {
	if v.Kind == spec.Violation {
		return false
	}
	stands := true
	err := spec.Guarded(func() error {
		m := spec.Deterministic(s.Machine(ctx, s.View, false))
		for _, part := range v.Parts {
			if part.Kind == spec.Unknown {
				// Unless a budget has run out, the gate may have refused an order that only the guess allowed.
				stands = stands && part.Budget != ""
				continue
			}
			byKey := algo.GroupBy(part.Witness, func(op int32) int32 { return s.View.Key[op] })
			isRefused := func(order []int32) bool { return !isLegalOrder(m, s.View.Key[order[0]], order) }
			stands = stands && len(part.Witness) > 0 && !slices.ContainsFunc(byKey, isRefused)
		}
		return nil
	})
	return err == nil && stands
}

// isLegalOrder reports whether m accepts the operations of one key, one after the other.
func isLegalOrder(m spec.Machine, key int32, order []int32) bool {
	if replayer := spec.CapabilitiesOf(m).Replayer; replayer != nil {
		return replayer.Replay(order) == len(order)
	}
	state := m.Init(key)
	for _, op := range order {
		next, isLegal := m.Step(state, op)
		if !isLegal {
			return false
		}
		state = next
	}
	return true
}
