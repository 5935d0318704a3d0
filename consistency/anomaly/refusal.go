package anomaly

// This file words the conclusion that the model refuses the culprit. The model refuses an operation in a
// particular state, and the replay's state belongs to just one of the possible orders of the core. So a sentence
// may say "x is impossible after u" only if the updates before x can run in no other order. Otherwise it says "No
// order of these operations explains x", and gives the order that puts x after u as an example.

import (
	"fmt"
	"slices"

	"pinyon/engine/spec"
	"pinyon/internal/algo"
	"pinyon/internal/traits"
)

// prefix returns the operations of r.order that the culprit is said to follow. It drops operations from the end as
// long as hard order does not put them before the culprit, and the culprit is impossible before them too.
func (r *replay) prefix() []int32 {
	end := len(r.order)
	for end > 0 && !r.e.precedes(r.order[end-1], r.x) && !r.fits(r.states[end-1]) {
		end--
	}
	return r.order[:end]
}

// why returns the model's own reason to refuse the culprit after the prefix, or "". A nondeterministic model has
// a reason only if it is the same in all its possible states.
func (r *replay) why() string {
	return spec.WhyRefused(r.machine, r.states[len(r.prefix())], position(r.ops, r.x))
}

// sayRefusal sets the conclusion of s: the culprit fits no order, with the reason why it cannot follow the prefix.
// s.reason has the model's reason, from r.why. If there is none, the sentence describes the state.
func (r *replay) sayRefusal(s *story) {
	linearization := r.prefix()
	if s.reason == "" {
		s.reason = "the state is " + spec.DescribeState(r.machine, r.states[len(linearization)])
	}
	s.sayHidden(slices.DeleteFunc(slices.Clone(s.links), func(l link) bool { return l.source == Session || l.closes }))
	// The reason is shortened as an excerpt, which keeps the part of a long text that matters.
	s.refuse(linearization, s.excerpt(s.reason).shortenTo(4*quoted)+r.countingOnly())
}

// refuse sets the conclusion of s: the culprit cannot follow the operations of linearization, for the reason why.
// The sentence names the last update among them, so that update is added to the drawing.
func (s *story) refuse(linearization []int32, why string) {
	e := s.e
	x := s.culprit
	when := " in the initial state"
	where := "first"
	for _, u := range last(filter(linearization, e.changesState), 1) {
		if !slices.Contains(s.ops, u) {
			s.ops = union(last(s.ops, MaxOps-2), []int32{u, x})
			algo.Sort32Func(s.ops, e.byCall)
		}
		when = " after " + s.ref(u)
		where = "after " + s.ref(u)
		// What a queue must return depends on all earlier updates. Naming the last would wrongly blame that one.
		if e.family == traits.Container {
			when = ""
		}
	}
	s.conclusion = fmt.Sprintf("No order of these operations explains %s. For example, if it comes %s, %s.",
		s.ref(x), where, why)
	if e.onlyOrder(linearization, x) {
		s.conclusion = fmt.Sprintf("%s is impossible%s: %s.", s.ref(x), when, why)
	}
}

// sayWhy adds the model's reason, s.reason, to the context of a story that has a conclusion of its own.
func (r *replay) sayWhy(s *story) {
	if s.reason == "" {
		return
	}
	start := "In one possible order, the"
	if r.e.onlyOrder(r.prefix(), r.x) {
		start = "The"
	}
	s.context = append(s.context, fmt.Sprintf("%s model rejects %s: %s%s.",
		start, s.ref(r.x), s.excerpt(s.reason).shortenTo(4*quoted), r.countingOnly()))
}

// changesState reports whether x may change the model's state. That includes reads if the state is only what is
// known of the object so far (Subject.Learns).
func (sc *scope) changesState(x int32) bool { return sc.isUpdate(x) || sc.s.Learns }

// onlyOrder reports whether hard order leaves no choice: the updates in linearization must run in that order and
// before x, and every other update of the core on the same key must run after x.
func (e *explainer) onlyOrder(linearization []int32, x int32) bool {
	linearization = append(filter(linearization, e.changesState), x)
	for i, y := range linearization[:len(linearization)-1] {
		if !e.certain(y) || !e.precedes(y, linearization[i+1]) {
			return false
		}
	}
	return every(without(e.core.ops, union(linearization)),
		func(y int32) bool { return !e.changesState(y) || e.precedes(x, y) || e.v.Key[y] != e.v.Key[x] })
}

// countingOnly returns words to put after a description of the state, if updates outside the core may also have
// run before the culprit. Otherwise it returns "". The state of the replay is then not the real one: a queue with
// two elements in the core may really have held seventeen.
func (r *replay) countingOnly() string {
	e := r.e
	switch {
	case every(e.updates[e.v.Key[r.x]], func(u int32) bool { return has(r.ops, u) || e.precedes(r.x, u) }):
		return ""
	case len(r.ops) <= MaxOps:
		return " (counting only the operations shown)"
	}
	return fmt.Sprintf(" (counting only the %d operations that the violation needs)", len(r.ops))
}
