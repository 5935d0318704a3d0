package anomaly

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

	"pinyon/engine/spec"
)

// proofSteps returns a story that follows the steps of the engine's proof against the core. It returns nil if
// there is no such proof, if it has too many operations to draw, or if it is of a kind not handled here.
func (e *explainer) proofSteps() *story {
	p := e.proofOfCore()
	if p == nil {
		return nil
	}
	ops := slices.Clone(p.Ops)
	for _, step := range p.Steps {
		ops = append(ops, step.From, step.To, step.Read, step.After)
	}
	ops = without(union(ops), []int32{-1}) // a step has -1 for a Read or After that it does not need
	if len(ops) > MaxOps {
		return nil
	}
	s := e.newStory(OrderCycle, -1, e.shown(ops)...)
	for _, step := range p.Steps {
		l, said := s.tellStep(step)
		s.links = append(s.links, l)
		s.context = append(s.context, said+".")
	}
	first := p.Ops[0]
	final := p.Ops[len(p.Ops)-1]
	// The names are the "bad patterns" of Bouajjani et al., "On Verifying Causal Consistency" (2017), or
	// modeled on them. CO is causal order, CF the order of conflicting writes, and HB happens-before.
	switch p.Name {
	case spec.WriteHBInitRead: // the write first comes before the read final, which saw the initial value
		s.culprit = final
		s.links = append(s.links, closing(final, first, "but "+fromName+" saw the initial value, "+
			"so it must come before "+toName))
		s.conclusion = fmt.Sprintf("So %s comes before %s, which still saw the initial value.", s.ref(first), s.ref(final))
	case spec.CyclicCO, spec.CyclicCF, spec.CyclicHB, spec.CyclicWrites:
		closes := &s.links[len(s.links)-1] // the last step completes the cycle
		closes.closes = true
		s.culprit = closes.from
		if read := p.Steps[len(p.Steps)-1].Read; read >= 0 {
			s.culprit = read
		}
		s.conclusion = fmt.Sprintf("So %s must come before itself.", s.ref(closes.from))
	default:
		return nil
	}
	return s
}

// proofOfCore checks the core again, and returns the engine's proof in positions of the scope. It returns nil if
// that proof has no steps.
func (e *explainer) proofOfCore() *spec.Proof {
	if e.ordered || e.core.whole || len(e.core.ops) > ownCore {
		return nil
	}
	e.work = max(e.work, maxWork/2)
	// The verdict has one part for each key, or one for the whole core.
	for _, part := range e.check(e.core).Parts {
		if p := part.Proof; p != nil && p.Kind == spec.ProofPattern && len(p.Steps) > 0 {
			// The proof numbers the operations by their index in the core.
			p.Translate(func(x int32) int32 {
				if x < 0 {
					return x
				}
				return e.core.ops[x]
			})
			return p
		}
	}
	return nil
}

// tellStep returns the link of a step, and a sentence without a full stop that states it.
func (s *story) tellStep(step spec.Step) (l link, said string) {
	e := s.e
	from := s.ref(step.From)
	to := s.ref(step.To)
	l = link{from: step.From, to: step.To, source: Value, short: "must be later"}
	switch step.Why {
	case spec.StepSaw: // To read what From wrote
		l = valueLink(step.From, step.To)
		return l, s.clause(l)
	case spec.StepOverwrites: // To overwrites the value that From read
		l.why = toName + " overwrites what " + fromName + " saw"
		l.missed = true
		return l, fmt.Sprintf("%s did not see %s, so it comes first", from, to)
	case spec.StepConflict: // Read saw the write To, although it follows the write From, or After, which saw From
		l.why = toName + " was seen after " + fromName
		before := step.From
		if step.After >= 0 {
			before = step.After
		}
		if e.v.Process[before] == e.v.Process[step.Read] && e.byCall(before, step.Read) < 0 {
			return l, fmt.Sprintf("%s ran %s before %s, so %s is the later write",
				e.client(before), s.ref(before), s.ref(step.Read), to)
		}
		return l, fmt.Sprintf("%s comes after %s, so %s is the later write", s.ref(step.Read), s.ref(before), to)
	case spec.StepFollows: // Read saw From, or must have, and the same client wrote To later
		l.why = toName + " was written after its client had seen " + fromName
		return l, fmt.Sprintf("%s ran %s after %s, which comes after %s", e.client(step.To), to, s.ref(step.Read), from)
	case spec.StepSession:
		l.source = Session
		l.why = ranAfter(e.client(step.From))
		l.short = "same client"
		return l, s.clause(l)
	}
	l.source = Hinted
	l.why = "the hints order " + toName + " after " + fromName
	l.short = string(Hinted)
	return l, fmt.Sprintf("The hints order %s before %s", from, to)
}
