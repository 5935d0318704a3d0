package engine

// On a user's own model no order of search wins, so several take turns. The model's steps
// are most of their cost, so here a share counts steps.

import (
	"pinyon/engine/budget"
	"pinyon/engine/plan"
	"pinyon/engine/spec"
)

// takesTurns reports whether the part is one object of a user's own model, under one
// interval order, and no hints suggest an order of their own.
func (j *job) takesTurns() bool {
	return j.turns.get(func() bool {
		if !j.Engine.Has(plan.Auto) || len(j.Rules.Soft) > 0 || !spec.Opaque(j.Machine) || !j.oneKey() {
			return false
		}
		_, _, ok := j.fast.Intervals()
		return ok
	})
}

// turn is the first share of the search in call order.
func (j *job) turn() int64 { return 4000 + 16*int64(j.Rules.View.N) }

// maxSteps is the number of steps at which the running row is to pause; 0: none.
func (j *job) maxSteps() int64 {
	if j.Budget.States == j.allStates {
		return 0
	}
	return j.Budget.States
}

func (j *job) firstTry() (plan.Outcome, error) {
	v := j.Rules.View
	c := Calls{Initial: j.Machine.Init(v.Key[0]), Step: spec.Trying(j.Machine).Try, pending: v.Info, idle: v.Idle}
	if c.In, c.Out, _ = j.fast.Intervals(); j.Eager {
		c.read = v.Read
	}
	s := newCallOrder(c)
	if o := j.inCallOrder(s, slowerThan(2)); o.Budget != budget.States {
		return o, nil
	}
	return plan.CannotTell(""), nil
}

func (j *job) pausedInCallOrder() bool { return j.calls != nil }

func (j *job) byCallOrder() (plan.Outcome, error) {
	most := j.maxSteps()
	return j.inCallOrder(j.calls, func(s *callOrder) bool { return most > 0 && s.steps > most }), nil
}

// inCallOrder runs s, and keeps it if it pauses. Where memory is short it leaves the rest
// to the main search, which can forget.
func (j *job) inCallOrder(s *callOrder, pause func(*callOrder) bool) plan.Outcome {
	j.calls = nil
	crowded, reported := false, s.memo.count
	res := s.run(j.Budget, func(s *callOrder) bool {
		if s.memo.count >= reported+64 {
			j.Budget.Report(s.memo.count-reported, 0)
			reported, crowded = s.memo.count, j.Budget.Crowded() || j.Budget.Spent(0, s.memo.bytes()+spec.BytesOf(j.Machine))
		}
		return crowded || pause(s)
	})
	if crowded {
		res.Budget = j.Budget.Why(0)
	} else if res.Budget == budget.States {
		j.calls = s
	}
	o := j.outcome(res, func() *spec.Explanation {
		if e := j.retell(); e != nil {
			return e
		}
		res.DeepestState = map[int32]int32{j.Rules.View.Key[0]: s.reached}
		return Explain(j.problem(), res, j.Focus)
	})
	o.Engine, o.Confirm = "search", j.confirmOnce
	return o
}
