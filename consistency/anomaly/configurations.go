package anomaly

// This file explains a violation that a sweep has found. The sweep knows the first impossible result, and every state
// in which the object can have been at that moment. Those facts need no further check, whereas the search for a small
// counterexample would take many, each as costly as the verdict.

import (
	"fmt"
	"slices"
	"strings"

	"pinyon/engine/spec"
	"pinyon/internal/algo"
	"pinyon/internal/traits"
)

// How much of the facts a story shows.
const (
	shownUpdates   = 4
	shownStates    = 3
	maxStateLength = 120
)

// fromConfigurations returns the story of the part p, or nil if no sweep has explained it.
func (e *explainer) fromConfigurations(p *spec.Part) *story {
	if p.Explain == nil || p.Explain.Configurations == nil || e.stuck < 0 {
		return nil
	}
	// The patterns know more about the built-in objects, but nothing of deadlines.
	if p.NeedsNoExpiry && e.family != traits.Other {
		return nil
	}
	e.core = core{ops: e.pool, seeds: e.suspects(), whole: true}
	e.needsAllUpdates = true
	var order []int32
	for _, at := range p.Explain.Prefix {
		order = append(order, position(e.v.Ops, e.c.Subject.View.Ops[at]))
	}
	why := ""
	expired := int32(-1)
	if e.plain {
		spec.Speculate(func() { why, expired = e.examineRefusal(order) })
	}
	ops := append(last(filter(order, e.isUpdate), shownUpdates), e.stuck)
	if expired >= 0 {
		ops = append(ops, expired)
	}
	algo.Sort32Func(ops, e.byCall)
	s := e.newStory(Impossible, e.stuck, ops...)
	s.anyStart = len(order) > ownCore // after so many right results, a wrong initial value is no likely cause
	s.linkInOrder()
	earlier := "Every result that returned earlier can be explained."
	if e.plain { // otherwise a configuration also has the older states that a read may see
		earlier += " " + statesSentence(p.Explain)
	}
	s.context = append(s.context, earlier)
	if why != "" {
		s.context = append(s.context, sentence("in the state "+Clip(p.Explain.State, maxStateLength)+", "+why))
	}
	s.conclusion = s.ref(e.stuck) + " is not possible at any moment between its call and its return."
	if expired >= 0 {
		s.conclusion += fmt.Sprintf(" The timed-out %s would explain that result, but only if it took effect more than "+
			"%s after its call.", s.ref(expired), Duration(e.v.PendingExpires))
	}
	return s
}

// statesSentence lists the first few states of the configurations.
func statesSentence(x *spec.Explanation) string {
	var states []string
	for _, c := range x.Configurations {
		if state := Clip(c.State, maxStateLength); !slices.Contains(states, state) && len(states) <= shownStates {
			states = append(states, state)
		}
	}
	switch {
	case len(states) == 1:
		return "Just before this one returns, the state must be " + states[0] + "."
	case len(states) > shownStates:
		return "Just before this one returns, several states are possible, such as " +
			strings.Join(states[:shownStates], "; ") + "."
	}
	return "Just before this one returns, the state must be one of these: " + strings.Join(states, "; ") + "."
}

// examineRefusal replays an order after which e.stuck is illegal. It returns the model's reason, or "", and the latest
// expired write that the order lacks and that would make e.stuck legal, or -1.
func (e *explainer) examineRefusal(order []int32) (why string, expired int32) {
	m := spec.Deterministic(e.s.Machine(e.ctx, e.v, false))
	state := m.Init(e.v.Key[e.stuck])
	for _, x := range order {
		next, legal := m.Step(state, x)
		if !legal || e.ctx.Err() != nil {
			return "", -1
		}
		state = next
	}
	if _, legal := m.Step(state, e.stuck); legal {
		return "", -1 // it is not the state that rules it out
	}
	why = spec.WhyRefused(m, state, e.stuck)
	for _, x := range slices.Backward(without(filter(e.pool, e.v.Expires), union(order))) {
		hasExpired := e.v.PendingExpires > 0 && e.v.Return[e.stuck]-e.v.Invoke[x] > e.v.PendingExpires
		if !hasExpired || e.v.Key[x] != e.v.Key[e.stuck] {
			continue
		}
		if next, legal := m.Step(state, x); legal {
			if _, explains := m.Step(next, e.stuck); explains {
				return why, x
			}
		}
	}
	return why, -1
}
