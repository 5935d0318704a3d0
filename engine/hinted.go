package engine

// This file has the strategies that follow hints. Hints, such as the revision of each write, tell most of the
// order in which a store executed the operations. Reading that order off them and replaying it on the model needs
// neither a graph nor a search. The strategies are tried in this order:
//
//  1. inHintedOrder proposes the completed operations in the hinted order. job.hintedOrder (hinted_order.go) returns
//     that order, or nil if it finds none.
//  2. nearHintedOrder makes local changes where that order is illegal (hinted_repair.go).
//  3. pathsAlongHints keeps the order, and lets the fast paths insert the pending operations.
//  4. searchAlongHints lets all strategies do that.
//
// They all only guess, and the plan checks the guess. If the hints contradict each other, the times or the values,
// no guess holds, and the later strategies find the violation.

import (
	"slices"

	"pinyon/engine/budget"
	"pinyon/engine/history"
	"pinyon/engine/order"
	"pinyon/engine/plan"
	"pinyon/engine/spec"
	"pinyon/internal/algo"
	"pinyon/internal/threshold"
)

// ByHints runs only the strategies that follow hints. They take any number of keys, so package consistency tries them
// on a whole history before it looks at single keys.
func ByHints(t Task) (plan.Outcome, error) {
	t.Engine = plan.Hints
	o, err := plan.Run(OrderStep, Strategies, t.Engine, newJob(t), t.Budget)
	o.Ops = t.Rules.View.N // a verdict says how many operations it covers
	return o, err
}

// mayFollowHints reports whether there are hints that are worth following. It must be false if there are findings,
// because these strategies run before the order step. The repair of their guess does not support a Watcher.
func (j *job) mayFollowHints() bool {
	r := j.Rules
	return (r.View.N > threshold.FollowHints || j.Engine == plan.Hints) && len(r.Findings) == 0 && j.can.Watcher == nil &&
		j.hasHints()
}

func (j *job) inHintedOrder() (plan.Outcome, error) { return j.propose(j.hintedOrder()), nil }

// mayRepairHintedOrder reports whether nearHintedOrder applies. It is false for containers. In a queue, a wrong
// order of two enqueues shows only when they are dequeued, which is too late for a local repair.
func (j *job) mayRepairHintedOrder() bool {
	return j.mayFollowHints() && j.can.Containers == nil && j.hintedOrder() != nil
}

func (j *job) nearHintedOrder() (plan.Outcome, error) { return j.propose(newOrderRepair(j).run()), nil }

// mayFitPendingOps reports whether pathsAlongHints applies. It is false for registers, whose pending updates
// nearHintedOrder has already tried.
func (j *job) mayFitPendingOps() bool {
	return j.mayFollowHints() && j.can.Tokens == nil && slices.Contains(j.Rules.View.Info, true) && j.oneKey() &&
		j.hintedOrder() != nil
}

func (j *job) pathsAlongHints() (plan.Outcome, error) { return j.alongHintedOrder(plan.Fast), nil }

// maySearchAlongHints is false if a solver takes the hints as they are, since that can prove a violation too.
func (j *job) maySearchAlongHints() bool { return j.mayFitPendingOps() && !j.solverTakesHints() }

func (j *job) searchAlongHints() (plan.Outcome, error) {
	j.letProductGoFirst()
	return j.alongHintedOrder(plan.Auto), nil
}

// alongHintedOrder lets the strategies of an engine place the pending operations. Many of them need hard order to be one
// interval order, which hints and real time together are not. So it runs the table again, under an interval order that
// follows the hints.
func (j *job) alongHintedOrder(engine plan.Engine) plan.Outcome {
	t := j.Task
	t.Rules = j.rulesAlongHints()
	t.Engine = engine
	t.Mute = true // a violation of this stricter order means nothing, and needs no explanation
	t.Guess = nil // nor are unknown initial values guessed here
	// These two would bring back the order of the level.
	t.Window = nil
	t.Lags = nil
	o, _ := Run(t)
	result := plan.CannotTell("")
	if o.Kind == spec.Consistent {
		result = j.propose(o.Witness)
	}
	result.States = o.States
	result.Budget = o.Budget
	return result
}

// solverTakesHints reports whether one of the solvers can work with hard order as it is. That for sums can if the
// hints are one number for each operation.
func (j *job) solverTakesHints() bool {
	return j.hasTransactions() || j.hasRevisions() || j.hasSums() && j.totalOrderOfHints() != nil
}

// RulesAlongHints returns an interval order in which the completed operations follow each other as the hints suggest,
// or nil if they suggest no order. It is a guess, and may be stricter or weaker than r. Call it within b.Run.
func RulesAlongHints(r *order.Rules, b budget.Budget) *order.Rules {
	j := newJob(Task{Rules: r, Budget: b})
	if j.hintedOrder() == nil {
		return nil
	}
	return j.rulesAlongHints()
}

// rulesAlongHints makes the hinted order a clock. It cuts that order into blocks, which follow each other. A block is one
// update, or operations with equal hints, or consecutive reads that the hints do not order. A pending update may lie
// between such reads, and then their order matters, so within a block only real time counts. A pending operation starts
// in the last block of which an operation returned by its call, and never ends.
func (j *job) rulesAlongHints() *order.Rules {
	v := j.Rules.View
	hinted := j.hintedOrder()
	numbered := j.totalOrderOfHints() != nil
	// A time on the clock is the start of a block, plus the number of returns so far in real time.
	blockLength := int64(len(hinted) + 1)
	returns := algo.Map(order.ByReturn(v), func(x int32) int64 { return v.Ret[x] })
	returnsBefore := func(time int64) int64 { return int64(algo.CountLess(returns, 0, time)) }
	clock := &order.Clock{In: make([]int64, v.N), Out: make([]int64, v.N)}
	blockStart := make([]int64, len(hinted)+1) // by index i: that of hinted[i-1]
	for i, x := range hinted {
		blockStart[i+1] = blockStart[i]
		if i == 0 || !j.mayShareBlock(hinted[i-1], x, numbered) {
			blockStart[i+1] += blockLength
		}
		clock.In[x] = blockStart[i+1] + returnsBefore(v.Call[x]+1)
		clock.Out[x] = max(clock.In[x], blockStart[i+1]+returnsBefore(v.Ret[x]))
	}
	earliest := earliestReturns(v, hinted)
	for x := range int32(v.N) {
		if v.Info[x] {
			predecessors := algo.CountLess(earliest, 0, v.Call[x]+1) // how many of earliest are at most the call
			clock.In[x] = blockStart[predecessors] + returnsBefore(v.Call[x]+1)
			clock.Out[x] = order.OutNever
		}
	}
	return &order.Rules{View: v, Hard: []order.Source{{Relation: clock}}}
}

// mayShareBlock reports whether no hint requires a before b. Unless the hints are numbered, that is, one number for each
// operation, both must also be reads.
func (j *job) mayShareBlock(a, b int32, numbered bool) bool {
	v := j.Rules.View
	return (numbered || v.Read != nil && v.Read[a] && v.Read[b]) &&
		!slices.ContainsFunc(j.Rules.Hard, func(s order.Source) bool { return s.Hint && s.Precedes(a, b) })
}

// earliestReturns returns, for each index i, the earliest return among ops[i:]. The result is ascending.
func earliestReturns(v *history.View, ops []int32) []int64 {
	times := make([]int64, len(ops))
	earliest := int64(order.OutNever)
	for i, x := range slices.Backward(ops) {
		earliest = min(earliest, v.Ret[x])
		times[i] = earliest
	}
	return times
}

// propose returns a pass with the guessed order as its witness, or "cannot tell" if guess is nil. The plan will
// replay the guess on the model, and check it against each relation of hard order by itself. That
// needs no graph, and also rules out a cycle.
func (j *job) propose(guess []int32) (o plan.Outcome) {
	if guess == nil {
		return plan.CannotTell("")
	}
	o.Witness = guess
	return o
}
