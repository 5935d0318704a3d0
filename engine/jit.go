package engine

// This file makes two strategies of package jit. "configurations" decides a subhistory whose pending writes expire.
// "late-reads" runs that or "short-limits" (jit_limits.go) ahead of the other searches, if reads may be late.

import (
	"pinyon/engine/budget"
	"pinyon/engine/plan"
	"pinyon/engine/solver/jit"
	"pinyon/engine/spec"
	"pinyon/internal/algo"
	"pinyon/internal/threshold"
)

// JITEngine is the Engine of a verdict from a JIT search.
const JITEngine = "configurations"

const (
	limitGrowth    = 4 // from one limit to the next
	maxRunningJITs = 3
	// workPerJITStep is in the units of a budget.Meter. The steps of the model come on top.
	workPerJITStep = 5
	// In the first round of short-limits, a JIT search may take statesPerStage for each stage that it has passed, and for
	// headStartStages more. So one that is stuck early costs little.
	statesPerStage  = 32
	headStartStages = 100
	// maxKeptConfigurations limits those that an explanation lists.
	maxKeptConfigurations = 1000
)

// mayUseJIT reports whether the strategy "configurations" applies. With keys on demand, a pending write that never
// expires makes only the calls on its own keys harder.
func (j *job) mayUseJIT() bool { return (j.hasExpiry() || j.hasKeysOnDemand()) && j.suitsJIT() }

// letProductGoFirst gives the first turn of a search along the hints away, if the model has keys on demand. Only the JIT
// search under the true order keeps the pending writes of different keys apart, and can prove a violation too.
func (j *job) letProductGoFirst() {
	if j.hasKeysOnDemand() && j.mayUseJIT() {
		j.Budget.EndTurn()
	}
}

// leadsWithJIT reports whether reads may be late, where a JIT search usually does far better than the other searches.
// The general search keeps the short histories, which it explains in more detail.
func (j *job) leadsWithJIT() bool {
	return j.jitLeads.get(func() bool { return j.Rules.View.N > threshold.LateReads && j.suitsJIT() && j.hasLateReads() })
}

// startsWithLateReads reports whether the strategy "late-reads" applies.
func (j *job) startsWithLateReads() bool {
	if j.hasKeysOnDemand() { // "configurations" has had its turn, and any other search would multiply the keys
		return j.mayAssumeLimits()
	}
	return !j.hasExpiry() && j.leadsWithJIT()
}

// byLateReads is that strategy. Without limits, it would try every pending write in every later configuration.
func (j *job) byLateReads() (plan.Outcome, error) {
	if j.mayAssumeLimits() {
		return j.jitUnderLimits()
	}
	return j.byJIT()
}

// stepsPerState returns how many steps of a JIT search count as one state of the budget. If reads may be stale, a state
// of the general search tries dozens of reads or versions.
func (j *job) stepsPerState() int64 {
	const withStaleReads = 16
	if j.can.Recent != nil || j.leadsWithJIT() {
		return withStaleReads
	}
	return 1
}

// statesOf returns the work of s so far.
func (j *job) statesOf(s jit.Decider) int64 { return s.Steps() / j.stepsPerState() }

// earnedStates returns how many states s may have taken for its progress so far, at some multiple of the usual effort.
func earnedStates(s jit.Decider, effort int64) int64 {
	return effort * statesPerStage * int64(headStartStages+s.Progress())
}

// byJIT is the strategy "configurations".
func (j *job) byJIT() (plan.Outcome, error) {
	s := j.newJIT(j.expiry(), false /* isAssumed */)
	yieldIfSlow := func() {}
	if j.hasKeysOnDemand() && j.mayAssumeLimits() {
		yieldIfSlow = j.yieldingWhenSlow(s)
	}
	o := j.continueJIT(s, func() bool {
		yieldIfSlow()
		return j.Budget.Spent(j.statesOf(s), 0)
	})
	if o.Kind == spec.Violation && !j.hasExpiry() {
		o.NeedsNoExpiry = true // only hints can have ended the chance of a pending write
	}
	return o, nil
}

// continueJIT runs s until it has a verdict, cannot go on, or isEnough returns true, which counts as running out of
// states.
func (j *job) continueJIT(s jit.Decider, isEnough func() bool) (o plan.Outcome) {
	if product, hasKeys := s.(*jit.Product); hasKeys {
		defer j.learnBusyKeys(product) // the end of the time may interrupt a step of the model
	}
	charged := s.Steps()
	reported := j.statesOf(s)
	// A JIT search must keep its unfinished layers, so it leaves most of the memory to the searches that can forget.
	isTooLarge := func() bool { return j.Budget.Crowded() || j.Budget.Spent(0, 2*maxRunningJITs*s.Bytes()) }
	o.Kind = s.Decide(func() bool {
		const reportInterval = 1024 // states between two reports of progress
		if states := j.statesOf(s); states >= reported+reportInterval {
			j.Budget.Report(states-reported, 0)
			reported = states
		}
		j.Budget.Charge(workPerJITStep * (s.Steps() - charged))
		charged = s.Steps()
		j.Budget.Advance(s.Progress(), j.Rules.View.N)
		// Once it has passed half the history, few enough operations overlap. It will then get through all the
		// configurations of a dead end too, and have a violation or a suspect.
		if 2*s.Progress() > j.Rules.View.N {
			j.Budget.SetPatience(patienceAtBoundedDeadEnds)
		}
		j.Budget.Pause()
		return isTooLarge() || isEnough()
	})
	o.States = j.statesOf(s)
	o.Engine = JITEngine
	switch {
	case o.Kind == spec.Consistent:
		o.Witness = s.Order()
	case o.Kind == spec.Violation:
		o.Proof = &spec.Proof{Kind: spec.ProofExhausted}
		o.NeedsNoExpiry = !s.HasOvertaken()
		// A JIT search stops at the first impossible return, so there is no shorter prefix to look for.
		o.Later = plan.Later{Searched: true, Costly: true, Stuck: []int32{s.Stuck()}}
		o.Later.Explain = func() *spec.Explanation { return j.explainJIT(s) }
	case j.Budget.Stopped():
		o.Budget = j.Budget.Why(0)
	case isTooLarge():
		o.Reason = "too many operations overlap"
	default:
		o.Budget = budget.States
	}
	if o.Budget != "" {
		o.Placed = s.Placed()
		o.Later.Stuck = []int32{s.Stuck()}
	}
	return o
}

// explainJIT explains the violation that s has found.
func (j *job) explainJIT(s jit.Decider) *spec.Explanation {
	ops := s.Order()
	problem := j.problem()
	problem.NoPins = true
	// The order of a product obeys the model, but may break a conflictOrder on keys of which the search was not sure.
	if model, overdue, sessions := j.keysAndConflicts(); overdue != nil || sessions != nil {
		problem.Machine = spec.Deterministic(model)
	}
	states, trace := j.replay(problem.Machine, ops)
	e := Explain(problem, Result{Kind: spec.Violation, Deepest: ops, DeepestState: states}, s.Stuck())
	e.Trace = trace
	search, hasOneFactor := s.(*jit.Search)
	if !hasOneFactor { // a product has too many configurations to list, and they differ mostly in bystanders
		return e
	}
	all := search.Configurations()
	all = all[:min(len(all), maxKeptConfigurations)]
	e.Configurations = algo.Map(all, func(c jit.Configuration) spec.Configuration {
		return spec.Configuration{State: spec.DescribeState(search.Machine, c.State), Placed: c.Placed}
	})
	return e
}
