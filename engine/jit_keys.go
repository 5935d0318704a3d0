package engine

// This file completes the problem of a JIT search for a model with keys on demand.

import (
	"slices"

	"pinyon/engine/order"
	"pinyon/engine/solver/jit"
	"pinyon/engine/spec"
	"pinyon/internal/algo"
	"pinyon/internal/ondemand"
	"pinyon/internal/witness"
)

// conflictOrder is a machine whose validity puts an operation before a read only if the two have a key in common. A JIT
// search applies that rule by itself.
type conflictOrder interface {
	// ConflictOrder returns the machine without the rule, the clocks that lead from writes to reads, and the sessions of
	// jit.Keys.
	ConflictOrder() (base spec.Machine, clocks []order.Source, sessions []ondemand.SessionPlace)
}

// keysAndConflicts returns the machine that may have keys on demand, and the rest of its conflictOrder, if any.
func (j *job) keysAndConflicts() (spec.Machine, []order.Source, []ondemand.SessionPlace) {
	if rule, ok := spec.WithoutSets(j.Machine).(conflictOrder); ok {
		return rule.ConflictOrder()
	}
	return j.Machine, nil, nil
}

// hasKeysOnDemand reports whether the model asks for its keys, and the level lets a search use them.
func (j *job) hasKeysOnDemand() bool {
	m, _, _ := j.keysAndConflicts()
	return spec.ServiceOf(m) != nil
}

// replay is statesAfter. If m has keys on demand, it also returns the steps of ops.
func (j *job) replay(m spec.Machine, ops []int32) (states map[int32]int32, trace *ondemand.Trace) {
	service := spec.ServiceOf(m)
	if service == nil {
		return j.statesAfter(m, ops), nil
	}
	hasChoices := spec.WithoutSets(m) != m
	trace, state := service.Trace(ops, hasChoices)
	if hasChoices { // a state of m is then a set, of which the trace leads to only one member
		return j.statesAfter(m, ops), trace
	}
	return map[int32]int32{j.Rules.View.Key[0]: state}, trace
}

// addKeys sets p.Keys. The other arguments are those of newJIT.
func (j *job) addKeys(p *jit.Problem, expiry []order.Source, isAssumed bool) {
	m, overdue, sessions := j.keysAndConflicts()
	p.Read = j.Rules.View.Read
	p.Keys = jit.Keys{Service: spec.ServiceOf(m), MayLieFarBack: j.mayLieFarBack(), Sessions: sessions}
	if len(expiry) > 0 && expiry[0].Relation.(*order.Clock).Within == nil {
		p.Keys.Deadlines = expiry[0].Relation.(*order.Clock)
	}
	p.Keys.Overdue = algo.Map(jitClocks(overdue, 0), func(c jit.Clock) *order.Clock { return c.Clock })
	if isAssumed && p.Keys.Deadlines != nil && len(overdue) > 0 {
		// Otherwise each later read might have to stand before a pending write, and so would begin with it.
		p.Keys.Overdue = append(p.Keys.Overdue, &order.Clock{In: p.Keys.Overdue[0].In, Out: p.Keys.Deadlines.Out})
	}
	rest := j.rulesWithoutExpiry()
	_, _, isIntervalOrder := order.Intervals(rest)
	if isIntervalOrder && (len(expiry) == 0 || len(expiry) == 1 && p.Keys.Deadlines != nil) {
		return
	}
	hard := slices.Concat(rest.Hard, expiry)
	p.Keys.Precedes = func(a, b int32) bool { return anyPrecedes(hard, a, b) }
	p.Keys.Linear = j.likelyOrder(rest)
}

// mayLieFarBack returns the function of jit.Keys. A read lies that far back only if it precedes an operation that seems
// to have been called earlier. Hints can say so, and so can a session that moves to a node with a worse clock.
func (j *job) mayLieFarBack() func(read int32) bool {
	mayLeadBack := j.hasHints() || j.Rules.View.Clock().ByNode()
	return func(read int32) bool {
		return mayLeadBack && slices.ContainsFunc(j.Rules.Hard, func(s order.Source) bool {
			clock, isClock := s.Relation.(*order.Clock)
			isLevelsRealTime := s.Name == order.RealTimeName && !s.Hint
			return !isClock || !isLevelsRealTime && clock.Out[read] != order.OutNever
		})
	}
}

// likelyOrder returns the completed operations in an order that obeys some rules without deadlines. It follows the
// hints or the returns, if it can.
func (j *job) likelyOrder(rules *order.Rules) []int32 {
	v := rules.View
	if j.hasHints() {
		if ops := j.hintedOrder(); ops != nil && witness.Obeys(j.Budget, v, rules.Hard, ops) == nil {
			return ops
		}
	}
	byReturn := order.ByReturn(v)
	if witness.Obeys(j.Budget, v, rules.Hard, byReturn) == nil {
		return byReturn
	}
	return j.afterPredecessors(byReturn, newJob(Task{Rules: rules, Budget: j.Budget}).graph())
}

// afterPredecessors returns the completed operations in the given order, except that each is preceded by all that the
// graph puts before it.
func (j *job) afterPredecessors(ops []int32, g *order.Graph) (sorted []int32) {
	f := g.NewFrontier()
	for first := range ops {
		for stack := []int32{ops[first]}; !f.Placed[ops[first]]; {
			x := stack[len(stack)-1]
			if f.Ready(x) {
				f.Place(x)
				sorted = append(sorted, x)
				stack = stack[:len(stack)-1]
				continue
			}
			distance := slices.IndexFunc(ops[first:], func(y int32) bool {
				if f.Placed[y] || y == x {
					return false
				}
				_, precedes := g.Edge(y, x)
				return precedes
			})
			stack = append(stack, ops[first+distance])
			j.Budget.Charge(int64(distance) / 8)
			j.Budget.Pause()
			j.Budget.Check()
		}
	}
	return sorted
}

// yieldingWhenSlow returns a function that ends the turn if s has lately needed many steps for each operation. A product
// that keeps ever more pending writes open still gets ahead, and so would keep its turn. But it gets ever slower, and a
// pass is much cheaper under a short limit.
func (j *job) yieldingWhenSlow(s jit.Decider) func() {
	const savedStages = 1000 // for how many operations the steps that were not needed are remembered
	stepsPerStage := int64(5)
	var allowed int64
	progress := -savedStages
	return func() {
		allowed = min(allowed+stepsPerStage*int64(s.Progress()-progress), s.Steps()+stepsPerStage*savedStages)
		progress = s.Progress()
		if s.Steps() > allowed {
			stepsPerStage *= limitGrowth
			progress -= savedStages
			j.Budget.EndTurn()
		}
	}
}
