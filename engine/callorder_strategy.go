package engine

// This file makes a strategy of the search in call order (callorder.go). It is for a custom model that offers little
// besides its step function.

import (
	"pinyon/engine/budget"
	"pinyon/engine/plan"
	"pinyon/engine/spec"
	"pinyon/internal/algo"
)

// isPlainObject reports whether the subhistory is one object of such a custom model (spec.Opaque), under one interval
// order, and without soft order, which the search in call order would not follow.
func (j *job) isPlainObject() bool {
	return j.plainObject.get(func() bool { // computed once
		return j.Engine.Has(plan.Auto) && len(j.Rules.Soft) == 0 && spec.Opaque(j.Machine) && j.oneKey() && j.isIntervalOrder()
	})
}

func (j *job) maySearchInCallOrder() bool { return j.firstTry != nil || j.isPlainObject() }

// newCallOrder returns a search in call order, which the caller of Run may have begun.
func (j *job) newCallOrder() *CallOrder {
	if j.firstTry != nil {
		return j.firstTry
	}
	v := j.Rules.View
	c := Calls{
		Ops:     algo.Filter(v.Positions(), func(x int32) bool { return !isSet(v.Idle, x) }),
		Pending: v.Info,
		Trail:   spec.NumberedTrail(j.Machine, v.Key[0]),
	}
	c.In, c.Out, _ = j.fast.Intervals()
	if j.Eager {
		c.Read = v.Read
	}
	s := &CallOrder{}
	s.Begin(c)
	return s
}

// byCallOrder is the strategy call-order. Once the search has taken more than two states for each placed operation, it
// asks whether the model acts like a register. If so, it ends its turn, since it knows no rule about values.
func (j *job) byCallOrder() (plan.Outcome, error) {
	const statesPerOp = 2
	s := j.newCallOrder()
	res := j.inCallOrder(s, func() bool { return s.isSlowerThan(statesPerOp) })
	if res.Budget == budget.States {
		if j.seemsRegister() {
			j.Budget.EndTurn()
		}
		res = j.inCallOrder(s, func() bool { return false })
	}
	// The caller that began the search may go on with it, to get its longest order.
	if res.Budget != budget.States && res.Budget != budget.Cancelled {
		s.release(res)
	}
	// The function is called later, and only if a violation is to be explained.
	o := j.outcome(res, func() *spec.Explanation { return j.explainByOrder(res) })
	o.Engine = "search" // verdicts do not tell the searches apart
	return o, nil
}

// inCallOrder runs s until it ends or isEnough returns true. It also ends if memory runs short, since its memo cannot
// drop old configurations.
func (j *job) inCallOrder(s *CallOrder, isEnough func() bool) Result {
	const reportInterval = 64 // states between two reports of progress, and two looks at the memory
	shortOfMemory := false
	reported := s.visited
	res := s.result(s.run(j.Budget, func() bool {
		if s.visited >= reported+reportInterval {
			// Report feeds the display of progress, with the new states and (here 0) the new bytes.
			j.Budget.Report(s.visited-reported, 0)
			reported = s.visited
			// Crowded says that the heap is nearly full. Spent compares states (here 0) and bytes with the
			// budget's limits.
			shortOfMemory = j.Budget.Crowded() || j.Budget.Spent(0, s.deadEnds.bytes()+spec.BytesOf(j.Machine))
		}
		return shortOfMemory || isEnough()
	}))
	if shortOfMemory {
		res.Budget = j.Budget.Why(0)
	}
	return res
}

// explainByOrder explains a violation that another search than the general one found. A small history is explained by
// the general search, if that is quick. Otherwise the explanation shows res.Deepest, the longest legal order.
func (j *job) explainByOrder(res Result) *spec.Explanation {
	// retell is that explanation by the general search, or nil.
	if e := j.retell(); e != nil {
		return e
	}
	res.DeepestState = j.statesAfter(j.Machine, res.Deepest)
	return Explain(j.problem(), res, j.Focus)
}
