package engine

// This file guards against a wrong claim of a custom model. A model may claim to be like a queue, a stack, a log or a
// counter (spec.Model.Like), and say which item each operation adds or returns (spec.Model.Items). The fast paths then
// decide that plain object without asking the model. If the model allows more than the plain object does, they would
// report a false violation. So Run tests the claim before it returns such a violation.
//
// A wrong claim is a bug in the user's model. It is raised as a panic with a *spec.StepError, which package consistency
// turns into an error that names the operation. Its cause is a spec.Misuse: a text that says how the model is wrong.

import (
	"fmt"
	"slices"

	"pinyon/engine/order"
	"pinyon/engine/plan"
	"pinyon/engine/spec"
)

const claimAdvice = "check Like and Items: a zero value is no item, and items of different types differ"

// checkClaim tests that an order which is legal in the model is also legal in the plain object that it claims to be.
//
// After a violation, the order is the longest that a short search finds in the model. If time or memory runs out
// first, o becomes unknown. A pass does not depend on the claim, because its witness was replayed on the model. That
// witness is tested only if the user has set the option Debug.
func (j *job) checkClaim(o *plan.Outcome) {
	// like names the plain object, such as "queue", or is "" if the model makes no claim.
	like, debug := spec.Claim(j.Machine)
	// The searches, which all call themselves "search", step the model itself. Only the engines Auto and Fast have
	// fast paths.
	reliesOnClaim := o.Kind == spec.Violation && o.Engine != "search" && j.Engine.Has(plan.Auto|plan.Fast)
	if like == "" || !j.oneKey() || !reliesOnClaim && (!debug || o.Kind != spec.Consistent) {
		return
	}
	ranOut := j.Budget.Run(func() {
		j.checkAdds()
		legal := o.Witness
		if reliesOnClaim {
			legal = j.longLegalOrder(debug)
		}
		// Described replays an order on the plain object, and returns the index of the first illegal operation.
		if at := j.fast.Described(legal); at < len(legal) {
			const format = "it allows this after %d other operations, and a %s with these Items does not"
			problem := fmt.Sprintf(format, at, like)
			panic(&spec.StepError{Op: legal[at], Cause: spec.Misuse(problem + "; " + claimAdvice)})
		}
	})
	if ranOut != "" && reliesOnClaim {
		unknown := spec.Part{Kind: spec.Unknown, Budget: ranOut, Engine: o.Engine, Plan: o.Plan}
		*o = plan.Outcome{Part: unknown}
	}
}

// The states that longLegalOrder may spend: in all, for each operation, and without getting further.
const (
	claimStates      = 16_000
	claimStatesPerOp = 8
	claimStallStates = 1000
)

// longLegalOrder returns the longest order that the guided search (guided.go) finds to be legal in the model. That
// search guesses an order from the values that outputs show. Here it follows real time, whatever the level is,
// because any legal order will do. If unlimited is set, it has no limit of states.
func (j *job) longLegalOrder(unlimited bool) []int32 {
	v := j.Rules.View
	out := slices.Clone(v.Ret)
	for x := range out {
		out[x] = max(out[x], v.Call[x]) // an interval must not end before it starts
		if v.Info[x] {
			out[x] = order.OutNever
		}
	}
	b := j.Budget
	b.States = claimStates + claimStatesPerOp*int64(v.N)
	stall := int64(claimStallStates)
	if unlimited {
		b.States = 0
		stall = 0
	}
	// The arguments are real time as an interval order. In Run, a stall of 0 means no limit, and Farthest is the
	// longest legal order that was found.
	s := j.newGuided(v.Call, out)
	if slices.ContainsFunc(j.Rules.Hard, isHint) {
		// Hints may forbid what real time allows. If the model panics on such an order, the orders so far are
		// still legal.
		spec.Speculate(func() { s.Run(b, stall) })
	} else {
		s.Run(b, stall)
	}
	b.Check()
	return s.Farthest()
}

// checkAdds tests that only operations which add an item change an empty container. This catches an Items function
// that reports no item for a real element, such as 0. An operation that later returns the element would otherwise
// look like a violation.
func (j *job) checkAdds() {
	if j.can.Containers == nil {
		return
	}
	empty := j.Machine.Init(j.Rules.View.Key[0])
	// Accesses says what each operation does to the container, according to the model's Items.
	for x, kind := range j.can.Containers.Accesses().Kind {
		if kind == spec.AccessAdd {
			continue
		}
		var next int32
		var ok bool
		// Perhaps no legal order has this operation on an empty container, so a panic of the model proves nothing.
		if !spec.Speculate(func() { next, ok = j.Machine.Step(empty, int32(x)) }) {
			continue
		}
		// The Porcupine drop-in (package porcupine) may give equal states different numbers, so compare their texts too.
		if ok && next != empty && spec.DescribeState(j.Machine, next) != spec.DescribeState(j.Machine, empty) {
			const problem = "it changes the empty state, but adds no item; "
			panic(&spec.StepError{Op: int32(x), Cause: spec.Misuse(problem + claimAdvice)})
		}
	}
}
