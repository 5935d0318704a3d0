package engine

// This file makes three strategies of package jit. "configurations" decides a subhistory whose pending writes expire.
// "short-limits" is for one whose pending writes expire late or never. It assumes ever longer limits, since a pass
// under a limit is a true pass, and names what fails under them as suspects. "late-reads" runs one of these two ahead
// of the other searches, if reads may be late.

import (
	"math"
	"slices"
	"time"

	"pinyon/engine/budget"
	"pinyon/engine/history"
	"pinyon/engine/order"
	"pinyon/engine/plan"
	"pinyon/engine/solver/jit"
	"pinyon/engine/spec"
	"pinyon/internal/algo"
	"pinyon/internal/threshold"
)

// JITEngine is the Engine of a verdict from a JIT search.
const JITEngine = "configurations"

// limitedJIT is a JIT search under a limit that the strategy short-limits has assumed.
type limitedJIT struct {
	jit.Decider
	limit time.Duration
}

// shortLimits is the state of that strategy.
type shortLimits struct {
	running   []limitedJIT  // from the shortest limit on
	nextLimit time.Duration // negative if no further limit is worth trying
	effort    int64         // grows with each round
	states    int64
}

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
		return j.byShortLimits()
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

// mayAssumeLimits reports whether the strategy short-limits can help. With hints, the walk along the log does better,
// unless the model has keys on demand.
func (j *job) mayAssumeLimits() bool {
	v := j.Rules.View
	isLeftToWalk := j.hasHints() && !j.hasKeysOnDemand()
	return j.LevelOrder != nil && j.Engine.Has(plan.Auto) && !isLeftToWalk && !v.Untimed && !v.NoRealTime() &&
		slices.ContainsFunc(v.Positions(), v.Expires) && j.suitsJIT()
}

func (j *job) mayAssumeLimitsLater() bool { return j.mayAssumeLimits() && !j.startsWithLateReads() }

// RoundLimit rounds a limit up to 1, 2 or 4 times a power of ten, since users will read it and type it.
func RoundLimit(ns int64) time.Duration {
	for power := int64(1); ; power *= 10 {
		for _, limit := range []int64{power, 2 * power, 4 * power} {
			if limit >= min(ns, 1e18) {
				return time.Duration(limit)
			}
		}
	}
}

// firstLimit returns a limit within which a healthy store answers nearly every call of v.
func firstLimit(v *history.View) time.Duration {
	var durations []int64
	for x, pending := range v.Info {
		if !pending {
			durations = append(durations, v.Return[x]-v.Invoke[x])
		}
	}
	algo.Sort64(durations)
	return RoundLimit(10 * min(durations[len(durations)/2], math.MaxInt64/10))
}

// byShortLimits is the strategy "short-limits".
func (j *job) byShortLimits() (plan.Outcome, error) {
	l := shortLimits{nextLimit: firstLimit(j.Rules.View), effort: 1}
	for {
		o := j.tryLimits(&l)
		o.States = l.states
		l.effort *= 4
		if o.Budget != budget.States || j.Budget.Spent(l.states, 0) {
			return o, nil
		}
	}
}

// tryLimits gives each of the shortest limits that have not failed one round of steps.
func (j *job) tryLimits(l *shortLimits) plan.Outcome {
	farthest := plan.CannotTell("")
	for i := 0; i < maxRunningJITs && (i < len(l.running) || j.startNextLimit(l)); {
		s := l.running[i]
		others := l.states - j.statesOf(s.Decider)
		o := j.continueJIT(s.Decider, func() bool {
			// Each longer limit gets half as much, since the shortest is the first to name a suspect.
			earned := earnedStates(s.Decider, l.effort) >> i
			return j.statesOf(s.Decider) > earned || j.Budget.Spent(others+j.statesOf(s.Decider), 0)
		})
		l.states = others + j.statesOf(s.Decider)
		switch {
		case o.Kind == spec.Violation && !o.NeedsNoExpiry:
			j.onSuspect(spec.Suspect{Op: s.Stuck(), Limit: s.limit})
			l.running = slices.Delete(l.running, 0, i+1) // the shorter limits would fail too
			i = 0
		case o.Budget == budget.States:
			if o.Placed > farthest.Placed {
				farthest = o
			}
			i++
		case o.Reason != "": // under the longer limits, even more operations overlap
			l.running = slices.Delete(l.running, i, len(l.running))
			l.nextLimit = -1
		default:
			return o
		}
	}
	if len(l.running) == 0 {
		return plan.CannotTell("")
	}
	farthest.Budget = budget.States
	return farthest
}

// startNextLimit adds a JIT search under the next limit, and reports whether there is one worth trying.
func (j *job) startNextLimit(l *shortLimits) bool {
	v := j.Rules.View
	limit := l.nextLimit
	if limit < 0 || v.PendingExpires > 0 && int64(limit) >= v.PendingExpires {
		return false
	}
	l.nextLimit = -1
	if int64(limit) < slices.Max(v.Invoke)-slices.Min(v.Invoke) && limit < math.MaxInt64/limitGrowth {
		l.nextLimit = limitGrowth * limit
	}
	expiry, err := order.Expiry(v, limit, j.LevelOrder)
	if err != nil { // the level cannot order this subhistory by itself
		return false
	}
	l.running = append(l.running, limitedJIT{Decider: j.newJIT(expiry, true /* isAssumed */), limit: limit})
	return true
}
