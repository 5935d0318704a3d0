package consistency

import (
	"context"
	"errors"
	"fmt"
	"slices"

	"pinyon/engine"
	"pinyon/engine/order"
	"pinyon/engine/spec"
)

// A model that learns its state from reads is exact wherever each read is a step
// of one order, but it has no fast paths. This file gets them back for registers,
// and handles the other levels.

// ErrLearns is returned for a level that does not support spec.Model.Learns.
var ErrLearns = errors.New("it needs a fully known state, but the model learns its state from reads")

// decider is engine.Decide or a part of it.
type decider = func(engine.Task) (spec.Part, error)

// guessing returns by, preceded by attempts with known initial values. One pass is
// enough. A violation needs every value that the register can have started with.
func (c *checker) guessing(by decider) decider {
	if c.subject.Guess == nil || c.level.Validity.Over != nil || c.opts.Engine == wingGong {
		return by
	}
	return func(job engine.Task) (spec.Part, error) {
		v, try := job.Rules.View, job
		try.Machine = spec.Interruptible(c.subject.Guess(job.Budget.Context(), v, spec.GuessLikeliest))
		if _, known := job.Machine.(spec.Tokens); known || try.Machine == nil {
			return by(job)
		}
		try.Mute = true
		first, err := by(try)
		if err != nil || first.Kind != spec.Violation || first.Proof.Kind == spec.ProofCycle || first.Proof.Kind == spec.ProofHints {
			return first, err
		}
		if slices.Min(v.Key) != slices.Max(v.Key) {
			return by(job)
		}
		for _, x := range otherInitials(try.Machine, job.Rules) {
			try.Machine = spec.Interruptible(c.subject.Guess(job.Budget.Context(), v, x))
			if part, err := by(try); err != nil || part.Kind != spec.Violation {
				return part, err
			}
		}
		first.Proof = &spec.Proof{Kind: spec.ProofExhausted, Ops: first.Proof.Ops} // a core holds for one value only
		return first, nil
	}
}

// otherInitials lists guesses for all initial values of one register but that of m:
// those found by an operation that need not follow a write, and any other.
func otherInitials(m spec.Machine, r *order.Rules) []int32 {
	v, tokens := r.View, m.(spec.Tokens)
	finds, leaves := spec.TokenColumns(tokens, v)
	first, firstOf := int32(-1), slices.Repeat([]int32{-1}, len(v.ProcessName)) // writes, by return
	for x := range int32(v.N) {
		for _, w := range [...]*int32{&first, &firstOf[v.Process[x]]} {
			if !v.Info[x] && leaves[x] >= 0 && (finds[x] < 0 || tokens.Demand(x) >= 0) && (*w < 0 || v.Ret[x] < v.Ret[*w]) {
				*w = x
			}
		}
	}
	precedes := func(w, x int32) bool {
		return w >= 0 && w != x && slices.ContainsFunc(r.Hard, func(s order.Source) bool { return s.Precedes(w, x) })
	}
	guesses, tried := []int32{spec.GuessUnseen}, map[int32]bool{tokens.Held(m.Init(v.Key[0])): true}
	for x := range int32(v.N) {
		if finds[x] >= 0 && !precedes(first, x) && !precedes(firstOf[v.Process[x]], x) && !tried[finds[x]] {
			guesses, tried[finds[x]] = append(guesses, x), true
		}
	}
	return guesses
}

// NeedsKnownState reports whether reads cannot teach a model anything at this level,
// because they see earlier states or are not in one order.
func (l Level) NeedsKnownState() bool { return l.views != nil || l.Validity.OldStates }

// checkGuessed checks such a level. A guess can only show a pass.
func checkGuessed(ctx context.Context, s *spec.Subject, level Level, o Options) (*spec.Verdict, error) {
	if s = s.Guessed(); s.Learns {
		return nil, fmt.Errorf("level %s: %w", level.Name, ErrLearns)
	}
	v, err := CheckSubject(ctx, s, level, o)
	if err != nil || v.Kind != spec.Violation {
		return v, err
	}
	v.Kind = spec.Unknown
	for i, p := range v.Parts {
		if p.Kind == spec.Violation {
			v.Parts[i] = spec.Part{Key: p.Key, Ops: p.Ops, Kind: spec.Unknown, Engine: p.Engine,
				Reason: "it fails with the likeliest initial values, and this level cannot try the others; give them with --init"}
		}
	}
	return v, nil
}
