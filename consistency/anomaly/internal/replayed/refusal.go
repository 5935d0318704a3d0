package replayed

// This file words the conclusion that the model refuses the culprit. The model refuses an operation in a
// particular state, and the replay's state belongs to just one of the possible orders of the core. So a sentence
// may say "x is impossible after u" only if the updates before x can run in no other order. Otherwise it says "No
// order of these operations explains x", and gives the order that puts x after u as an example.

import (
	"fmt"
	"slices"

	"pinyon/consistency/anomaly/internal/cores"
	"pinyon/consistency/anomaly/internal/opset"
	"pinyon/consistency/anomaly/internal/scope"
	"pinyon/consistency/anomaly/internal/story"
	"pinyon/consistency/anomaly/internal/wording"
	"pinyon/engine/spec"
	"pinyon/internal/algo"
	"pinyon/internal/traits"
)

// prefix returns the operations of r.Order that the culprit is said to follow. It drops operations from the end as
// long as hard order does not put them before the culprit, and the culprit is impossible before them too.
func (r *Replay) prefix() []int32 {
	end := len(r.Order)
	for end > 0 && !r.Explorer.Precedes(r.Order[end-1], r.Culprit) && !r.Fits(r.States[end-1]) {
		end--
	}
	return r.Order[:end]
}

// why returns the model's own reason to refuse the culprit after the prefix, or "". A nondeterministic model has
// a reason only if it is the same in all its possible states.
func (r *Replay) why() string {
	return spec.WhyRefused(r.machine, r.States[len(r.prefix())], opset.IndexOf(r.ops, r.Culprit))
}

// SayRefusal sets the conclusion of s: the culprit fits no order, with the reason why it cannot follow the prefix.
// s.Reason has the model's reason, from r.why. If there is none, the sentence describes the state.
func (r *Replay) SayRefusal(s *story.Story) {
	linearization := r.prefix()
	if s.Reason == "" {
		s.Reason = "the state is " + spec.DescribeState(r.machine, r.States[len(linearization)])
	}
	s.SayHidden(slices.DeleteFunc(slices.Clone(s.Links),
		func(l story.Link) bool { return l.Source == scope.Session || l.Closes }))
	// The reason is shortened as an excerpt, which keeps the part of a long text that matters.
	refuse(s, linearization, s.Excerpt(s.Reason).ShortenTo(4*wording.MaxQuoted)+r.countingOnly())
}

// refuse sets the conclusion of s: the culprit cannot follow the operations of linearization, for the reason why.
// The sentence names the last update among them, so that update is added to the drawing.
func refuse(s *story.Story, linearization []int32, why string) {
	e := s.Explorer
	x := s.Culprit
	when := " in the initial state"
	where := "first"
	for _, u := range opset.Last(algo.Filter(linearization, e.ChangesState), 1) {
		if !slices.Contains(s.Ops, u) {
			s.Ops = opset.Union(opset.Last(s.Ops, cores.MaxOps-2), []int32{u, x})
			algo.Sort32Func(s.Ops, e.ByCall)
		}
		when = " after " + s.Ref(u)
		where = "after " + s.Ref(u)
		// What a queue must return depends on all earlier updates. Naming the last would wrongly blame that one.
		if e.Family == traits.Container {
			when = ""
		}
	}
	s.Conclusion = fmt.Sprintf("No order of these operations explains %s. For example, if it comes %s, %s.",
		s.Ref(x), where, why)
	if onlyOrder(e, linearization, x) {
		s.Conclusion = fmt.Sprintf("%s is impossible%s: %s.", s.Ref(x), when, why)
	}
}

// sayWhy adds the model's reason, s.Reason, to the context of a story that has a conclusion of its own.
func (r *Replay) sayWhy(s *story.Story) {
	if s.Reason == "" {
		return
	}
	start := "In one possible order, the"
	if onlyOrder(r.Explorer, r.prefix(), r.Culprit) {
		start = "The"
	}
	s.Context = append(s.Context, fmt.Sprintf("%s model rejects %s: %s%s.",
		start, s.Ref(r.Culprit), s.Excerpt(s.Reason).ShortenTo(4*wording.MaxQuoted), r.countingOnly()))
}

// onlyOrder reports whether hard order leaves no choice: the updates in linearization must run in that order and
// before x, and every other update of the core on the same key must run after x.
func onlyOrder(e *cores.Explorer, linearization []int32, x int32) bool {
	linearization = append(algo.Filter(linearization, e.ChangesState), x)
	for i, y := range linearization[:len(linearization)-1] {
		if !e.Certain(y) || !e.Precedes(y, linearization[i+1]) {
			return false
		}
	}
	return algo.All(opset.Without(e.Core.Ops, opset.Union(linearization)),
		func(y int32) bool { return !e.ChangesState(y) || e.Precedes(x, y) || e.View.Key[y] != e.View.Key[x] })
}

// countingOnly returns words to put after a description of the state, if updates outside the core may also have
// run before the culprit. Otherwise it returns "". The state of the replay is then not the real one: a queue with
// two elements in the core may really have held seventeen.
func (r *Replay) countingOnly() string {
	e := r.Explorer
	switch {
	case algo.All(e.Updates[e.View.Key[r.Culprit]],
		func(u int32) bool { return opset.Has(r.ops, u) || e.Precedes(r.Culprit, u) }):
		return ""
	case len(r.ops) <= cores.MaxOps:
		return " (counting only the operations shown)"
	}
	return fmt.Sprintf(" (counting only the %d operations that the violation needs)", len(r.ops))
}
