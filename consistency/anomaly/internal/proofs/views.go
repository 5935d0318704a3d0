package proofs

// This file explains violations of levels that do not require one order of all operations, such as causal
// consistency and the session guarantees. Each client may then have its own view, and often no write is plainly
// older than another, so the patterns for registers do not fit.
//
// The engine's proof at these levels is a list of steps (spec.Step). Each step says that the operation From must
// come before To, and why; some reasons involve two more operations, Read and After. This file turns each step
// into a link and a sentence, and adds the conclusion.

import (
	"fmt"
	"slices"

	"pinyon/consistency/anomaly/internal/cores"
	"pinyon/consistency/anomaly/internal/opset"
	"pinyon/consistency/anomaly/internal/scope"
	"pinyon/consistency/anomaly/internal/story"
	"pinyon/consistency/anomaly/internal/wording"
	"pinyon/engine/spec"
	"pinyon/internal/taxonomy"
)

// ProofSteps returns a story that follows the steps of the engine's proof against the core. It returns nil if
// there is no such proof, if it has too many operations to draw, or if it is of a kind not handled here.
func ProofSteps(e *cores.Explorer) *story.Story {
	p := proofOfCore(e)
	if p == nil {
		return nil
	}
	ops := slices.Clone(p.Ops)
	for _, step := range p.Steps {
		ops = append(ops, step.From, step.To, step.Read, step.After)
	}
	ops = opset.Without(opset.Union(ops), []int32{-1}) // a step has -1 for a Read or After that it does not need
	if len(ops) > cores.MaxOps {
		return nil
	}
	s := story.New(e, taxonomy.OrderCycle, -1, e.Shown(ops)...)
	for _, step := range p.Steps {
		l, said := tellStep(s, step)
		s.Links = append(s.Links, l)
		s.Context = append(s.Context, said+".")
	}
	first := p.Ops[0]
	final := p.Ops[len(p.Ops)-1]
	// The names are the "bad patterns" of Bouajjani et al., "On Verifying Causal Consistency" (2017), or
	// modeled on them. CO is causal order, CF the order of conflicting writes, and HB happens-before.
	switch p.Name {
	case spec.WriteHBInitRead: // the write first comes before the read final, which saw the initial value
		s.Culprit = final
		s.Close(final, first, "saw the initial value, so it must come before")
		s.Conclusion = fmt.Sprintf("So %s comes before %s, which still saw %s.",
			s.Ref(first), s.Ref(final), s.Explorer.Case.InitialName)
	case spec.CyclicCO, spec.CyclicCF, spec.CyclicHB, spec.CyclicWrites:
		closes := &s.Links[len(s.Links)-1] // the last step completes the cycle
		closes.Closes = true
		s.Culprit = closes.From
		if read := p.Steps[len(p.Steps)-1].Read; read >= 0 {
			s.Culprit = read
		}
		s.Conclusion = fmt.Sprintf("So %s must come before itself.", s.Ref(closes.From))
	default:
		return nil
	}
	return s
}

// proofOfCore checks the core again, and returns the engine's proof in positions of the scope. It returns nil if
// that proof has no steps.
func proofOfCore(e *cores.Explorer) *spec.Proof {
	if e.HasOneOrder || e.Core.IsWhole || len(e.Core.Ops) > cores.LargeCore {
		return nil
	}
	e.RenewWork()
	// The verdict has one part for each key, or one for the whole core.
	for _, part := range e.Check(e.Core).Parts {
		if p := part.Proof; p != nil && p.Kind == spec.ProofPattern && len(p.Steps) > 0 {
			// The proof numbers the operations by their index in the core.
			p.Translate(func(x int32) int32 { return e.Core.Ops[x] })
			return p
		}
	}
	return nil
}

// tellStep returns the link of a step, and a sentence without a full stop that states it.
func tellStep(s *story.Story, step spec.Step) (l story.Link, said string) {
	e := s.Explorer
	from := s.Ref(step.From)
	to := s.Ref(step.To)
	l = story.Link{From: step.From, To: step.To, Source: scope.Value, Short: "must be later"}
	switch step.Why {
	case spec.StepSaw: // To read what From wrote
		l = story.ValueLink(step.From, step.To)
		return l, s.Clause(l)
	case spec.StepOverwrites: // To overwrites the value that From read
		l.Why = wording.ToName + " overwrites what " + wording.FromName + " saw"
		l.Missed = true
		return l, fmt.Sprintf("%s did not see %s, so it comes first", from, to)
	case spec.StepConflict: // Read saw the write To, although it follows the write From, or After, which saw From
		l.Why = wording.ToName + " was seen after " + wording.FromName
		before := step.From
		if step.After >= 0 {
			before = step.After
		}
		isOwn := e.View.Process[before] == e.View.Process[step.Read] && !e.View.Info[before]
		if isOwn && e.ByCall(before, step.Read) < 0 {
			return l, fmt.Sprintf("%s ran %s before %s, so %s is the later write",
				e.Client(before), s.Ref(before), s.Ref(step.Read), to)
		}
		return l, fmt.Sprintf("%s comes after %s, so %s is the later write", s.Ref(step.Read), s.Ref(before), to)
	case spec.StepFollows: // Read saw From, or must have, and the same client wrote To later
		l.Why = wording.ToName + " was written after its client had seen " + wording.FromName
		return l, fmt.Sprintf("%s ran %s after %s, which comes after %s", e.Client(step.To), to, s.Ref(step.Read), from)
	case spec.StepSession:
		l = story.SessionLink(step.From, step.To, e.Client(step.From))
		return l, s.Clause(l)
	}
	l.Source = scope.Hinted
	l.Why = "the hints order " + wording.ToName + " after " + wording.FromName
	l.Short = string(scope.Hinted)
	return l, fmt.Sprintf("The hints order %s before %s", from, to)
}
