package anomaly

import (
	"fmt"
	"slices"

	"pinyon/engine/spec"
)

// stepped fits a core that violates a level without a single order, where no write is
// plainly older than another. It tells the steps of the engine's proof (see spec.Step).
func (e *explainer) stepped() *story {
	p := e.patternOfCore()
	if p == nil {
		return nil
	}
	ops := slices.Clone(p.Ops)
	for _, step := range p.Steps {
		ops = append(ops, step.From, step.To, step.Read, step.After)
	}
	if ops = without(union(ops), []int32{-1}); len(ops) > MaxOps {
		return nil
	}
	s := e.newStory(OrderCycle, -1, e.shown(ops)...)
	for _, step := range p.Steps {
		l, said := s.tellStep(step)
		s.links, s.context = append(s.links, l), append(s.context, said+".")
	}
	switch first, final := p.Ops[0], p.Ops[len(p.Ops)-1]; p.Name {
	case spec.WriteHBInitRead:
		s.culprit, s.links = final, append(s.links, closing(final, first, "but it saw the initial value, so it must come first"))
		s.conclusion = fmt.Sprintf("So %s comes before %s, which still saw the initial value.", s.ref(first), s.ref(final))
	case spec.CyclicCO, spec.CyclicCF, spec.CyclicHB, spec.CyclicWrites:
		closes := &s.links[len(s.links)-1] // the newest step
		closes.closes, s.culprit = true, closes.from
		if read := p.Steps[len(p.Steps)-1].Read; read >= 0 {
			s.culprit = read
		}
		s.conclusion = fmt.Sprintf("So %s must come before itself.", s.ref(closes.from))
	default:
		return nil
	}
	return s
}

// patternOfCore returns the engine's proof against the core, if it has steps, or else nil.
func (e *explainer) patternOfCore() *spec.Proof {
	if e.ordered || e.core.whole || len(e.core.ops) > ownCore {
		return nil
	}
	e.work = max(e.work, maxWork/2)
	for _, part := range e.check(e.core).Parts {
		if p := part.Proof; p != nil && p.Kind == spec.ProofPattern && len(p.Steps) > 0 {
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

// tellStep returns the link of a step, and states it without a full stop.
func (s *story) tellStep(step spec.Step) (l link, said string) {
	e, from, to := s.e, s.ref(step.From), s.ref(step.To)
	l = link{from: step.From, to: step.To, source: Value, short: "must be later"}
	switch step.Why {
	case spec.StepSaw:
		l = valueLink(step.From, step.To)
		return l, s.clause(l)
	case spec.StepOverwrites:
		l.why, l.missed = "overwrites what it saw", true
		return l, fmt.Sprintf("%s did not see %s, so it comes first", from, to)
	case spec.StepConflict:
		l.why = "was seen after it"
		before := step.From
		if step.After >= 0 {
			before = step.After
		}
		if e.v.Process[before] == e.v.Process[step.Read] && e.byCall(before, step.Read) < 0 {
			return l, fmt.Sprintf("%s ran %s before %s, so %s is the later write", e.client(before), s.ref(before), s.ref(step.Read), to)
		}
		return l, fmt.Sprintf("%s comes after %s, so %s is the later write", s.ref(step.Read), s.ref(before), to)
	case spec.StepFollows:
		l.why = "was written after its client had seen it"
		return l, fmt.Sprintf("%s ran %s after %s, which comes after %s", e.client(step.To), to, s.ref(step.Read), from)
	case spec.StepSession:
		l.source, l.why, l.short = Session, "later in the session of "+e.client(step.From), "same client"
		return l, s.clause(l)
	}
	l.source, l.why, l.short = Hinted, "later by the hints", string(Hinted)
	return l, fmt.Sprintf("The hints put %s before %s", from, to)
}
