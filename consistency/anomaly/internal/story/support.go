package story

// This file completes a core that is not a violation when it is decoded by itself. patterns.Tell calls it after a
// story has been found.
//
// A core is checked as a part of the whole history, in which the model has already decoded each operation. Some
// models interpret one operation in the light of another. A register with an unknown initial value takes that
// value from an early read. A delete that returns true means "the key existed" only if some other delete returns
// false. Someone who rechecks the core alone needs that other operation too, so the story shows it as its support.
// The other operation may also come later, or be on another key: the model of a cache looks ahead to the next
// operation "wait", and the model of a lock looks at the last operation that shows a node to be alive.

import (
	"fmt"
	"slices"

	"pinyon/consistency/anomaly/internal/cores"
	"pinyon/consistency/anomaly/internal/opset"
	"pinyon/consistency/anomaly/internal/scope"
	"pinyon/consistency/anomaly/internal/wording"
	"pinyon/engine/history"
	"pinyon/engine/spec"
	"pinyon/internal/algo"
)

// AddSupport decodes the core by itself. If the core then passes, AddSupport looks for one more operation that
// restores the violation, and makes that operation s.Support.
func AddSupport(s *Story) {
	e := s.Explorer
	c := e.Case
	// Excerpt decodes a history that has only some of the operations. Finds is set if an analysis decided, and
	// there is then no level to check.
	if c.Excerpt == nil || c.Finds != nil || e.Core.IsWhole || s.Culprit < 0 || len(e.Core.Ops) > cores.LargeCore {
		return
	}
	e.RenewWork()
	inFlight := e.Indexes(e.Core.InFlight)
	// checkAlone decodes and checks only ops, which are indexes into the whole history.
	checkAlone := func(ops []int32) *spec.Verdict {
		part, err := c.Excerpt(ops, inFlight)
		if err != nil {
			return &spec.Verdict{Kind: spec.Unknown}
		}
		return e.Run(part, c.Oracles)
	}
	ops := e.Indexes(e.Core.Ops)
	if !cores.Allowed(checkAlone(ops)) {
		return
	}
	culprit := []int32{e.View.Ops[s.Culprit]}
	for _, x := range supportCandidates(e, s.Culprit) {
		more := opset.Union(ops, []int32{c.Subject.View.Ops[x]})
		// The enlarged core must pass without the culprit. Otherwise x would cause a different violation.
		if len(more) > len(ops) && checkAlone(more).Kind == spec.Violation &&
			cores.Allowed(checkAlone(opset.Without(more, culprit))) {
			op := Describe(c.Subject, x)
			s.Support = &op
			sentence := fmt.Sprintf("The violation also depends on %s (%s).", wording.Quote(op.Text), Places([]Op{op})[0])
			s.Context = slices.Insert(s.Context, 0, sentence)
			return
		}
	}
}

// supportCandidates lists the operations that AddSupport tries, as positions in the whole history's view:
// operations like the culprit with other results, the first operations on the culprit's key, the last that were
// called before the culprit returned, and the first that were called after that.
func supportCandidates(e *cores.Explorer, culprit int32) []int32 {
	whole := &scope.Scope{View: e.Case.Subject.View}
	// x is the culprit's position in the whole history's view.
	x := opset.IndexOf(whole.View.Ops, e.View.Ops[culprit])
	byCall := algo.SortedFunc(whole.View.Positions(), whole.ByCall)
	onKey := algo.Filter(byCall, func(y int32) bool { return whole.View.Key[y] == whole.View.Key[x] })
	before := algo.Filter(byCall, func(y int32) bool { return whole.View.Call[y] <= whole.View.Ret[x] })
	after := byCall[len(before):]
	slices.Reverse(before)
	first := func(ops []int32) []int32 { return ops[:min(len(ops), cores.MaxExamined)] }
	return slices.Concat(answerExamples(whole.View, x), first(onKey), first(before), first(after))
}

// answerExamples looks at the completed operations with the same name as x. For each of up to MaxOps results other
// than that of x, it returns the first operation with that result.
func answerExamples(v *history.View, x int32) (examples []int32) {
	if v.Out == nil {
		return nil
	}
	seen := map[history.Value]bool{v.Out.At(int(x)): true}
	for y := int32(0); int(y) < v.N && len(examples) < cores.MaxOps; y++ {
		if v.F[y] == v.F[x] && !v.Info[y] && !seen[v.Out.At(int(y))] {
			seen[v.Out.At(int(y))] = true
			examples = append(examples, y)
		}
	}
	return examples
}
