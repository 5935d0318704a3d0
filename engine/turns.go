package engine

// This file has the strategies first-try and call-order, which both run the search in call order (callorder.go).
//
// They are for a custom model that offers little besides its step function. No one search is best on all such models,
// so several take turns: the search in call order, the search of an inferred register, the general search and the
// guided search. The search in call order goes first, as first-try, for as long as it hardly backtracks. It continues
// as call-order, with the largest share. The model's steps are most of the cost, so a share limits steps as well as
// configurations. While the search is paused, it is kept in job.callOrder.

import (
	"pinyon/engine/budget"
	"pinyon/engine/plan"
	"pinyon/engine/spec"
)

// takesTurns reports whether the searches take turns on this subhistory. It must be one object of such a custom model
// (spec.Opaque), under one interval order, and without soft order, which only the general search would follow.
func (j *job) takesTurns() bool {
	return j.takingTurns.get(func() bool { // computed once
		if !j.Engine.Has(plan.Auto) || len(j.Rules.Soft) > 0 || !spec.Opaque(j.Machine) || !j.oneKey() {
			return false
		}
		_, _, ok := j.fast.Intervals()
		return ok
	})
}

// callOrderShare returns the share of the strategy call-order in its first turn.
func (j *job) callOrderShare() int64 { return 4000 + 16*int64(j.Rules.View.N) }

// maxSteps returns the number of steps of the model at which the running strategy is to pause. That is its share of
// states, or 0 for no limit if it has been given the whole budget.
func (j *job) maxSteps() int64 {
	// allStates is the limit of the whole task, before it is shared out.
	if j.Budget.States == j.allStates {
		return 0
	}
	return j.Budget.States
}

// firstTry searches in call order until that takes more than two states for each placed operation. It then cannot
// tell, rather than running out of states, because the strategy call-order is the one that waits for the next turn.
func (j *job) firstTry() (plan.Outcome, error) {
	if j.callOrder == nil { // otherwise the caller has already begun the search (first_try.go)
		v := j.Rules.View
		// Calls is the input of the search in call order.
		c := Calls{
			Initial: j.Machine.Init(v.Key[0]),
			Step:    spec.Trying(j.Machine).Try, // a step that the machine does not cache
			pending: v.Info,
			idle:    v.Idle,
		}
		c.In, c.Out, _ = j.fast.Intervals()
		if j.Eager {
			c.read = v.Read
		}
		j.callOrder = newCallOrderSearch(c)
	}
	if o := j.inCallOrder(pauseIfSlowerThan(2)); o.Budget != budget.States {
		return o, nil
	}
	return plan.CannotTell(""), nil
}

func (j *job) pausedInCallOrder() bool { return j.callOrder != nil }

// byCallOrder continues the search in call order for one turn.
func (j *job) byCallOrder() (plan.Outcome, error) {
	limit := j.maxSteps()
	// After a violation the wanted steps are taken anyway, and the other searches have worked in vain. So this search
	// keeps one turn ahead of them, except in the first round, which decides most histories that pass.
	if j.allStates == 0 && limit > j.callOrderShare() {
		limit += min(3*limit, j.callOrder.WantedSteps)
	}
	if j.allStates > 0 || limit == 0 {
		return j.inCallOrder(func(s *callOrderSearch) bool { return limit > 0 && s.steps > limit }), nil
	}
	// To prove a violation, the search must take back every operation of its longest order. If it does so at a steady
	// pace, it will end before the other searches could even prepare. At a hard spot of a history that passes, it
	// takes back only a few operations, and so earns few extra steps.
	j.Budget.States = 0 // only steps limit this turn
	return j.inCallOrder(func(s *callOrderSearch) bool {
		takenBack := len(s.deepestTrail) - s.commonPrefix
		return s.steps > limit+stepsPerRetreat*int64(takenBack)
	}), nil
}

// stepsPerRetreat is how many steps the search in call order may add to its turn for each operation of its longest
// order that it has taken back.
const stepsPerRetreat = 200

// inCallOrder runs the search j.callOrder until it ends or pause returns true. If memory runs short, it ends the
// search for good and leaves the rest to the general search, whose memo can drop old configurations.
func (j *job) inCallOrder(pause func(*callOrderSearch) bool) plan.Outcome {
	const reportInterval = 64 // states between two reports of progress, and two looks at the memory
	s := j.callOrder
	j.callOrder = nil // a search that the budget interrupts must not be continued
	shortOfMemory := false
	reported := s.memo.count
	res := s.run(j.Budget, func(s *callOrderSearch) bool {
		if s.memo.count >= reported+reportInterval {
			// Report feeds the display of progress, with the new states and (here 0) the new bytes.
			j.Budget.Report(s.memo.count-reported, 0)
			reported = s.memo.count
			// Crowded says that the heap is nearly full. Spent compares states (here 0) and bytes with the
			// budget's limits.
			shortOfMemory = j.Budget.Crowded() || j.Budget.Spent(0, s.memo.bytes()+spec.BytesOf(j.Machine))
		}
		return shortOfMemory || pause(s)
	})
	if shortOfMemory {
		res.Budget = j.Budget.Why(0)
	} else if res.Budget == budget.States {
		j.callOrder = s
	}
	if j.callOrder == nil {
		s.release(res) // frees the search's memory, and keeps only its result
	}
	// The function is called later, and only if a violation is to be explained.
	o := j.outcome(res, func() *spec.Explanation { return j.explainByOrder(res) })
	o.Engine = "search" // verdicts do not tell the searches apart
	return o
}

// explainByOrder explains a violation that another search than the general one found. A small history is explained by
// the general search, if that is quick. Otherwise the explanation shows res.Deepest, the longest legal order.
func (j *job) explainByOrder(res Result) *spec.Explanation {
	// retell is that explanation by the general search, or nil.
	if e := j.retell(); e != nil {
		return e
	}
	// A search that the Porcupine drop-in began (FirstTry) numbers states in its own way, so the state after the
	// order is computed again.
	key := j.Rules.View.Key[0]
	state := j.Machine.Init(key)
	for _, x := range res.Deepest {
		state, _ = j.Machine.Step(state, x)
	}
	res.DeepestState = map[int32]int32{key: state}
	// j.problem is the subhistory as the general search takes it.
	return Explain(j.problem(), res, j.Focus)
}
