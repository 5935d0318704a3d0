package engine

// This file has the strategy "short-limits", for a subhistory whose pending writes expire late or never. It runs JIT
// searches under ever longer limits, since a pass under a limit is a true pass, and names what fails under them as
// suspects.

import (
	"cmp"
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
)

// assumedLimit says how long after its call a pending write can take effect.
type assumedLimit struct {
	length time.Duration
	// endsAtErrors says that length is only for the writes of which the history does not say when their errors came.
	endsAtErrors bool
	// isPlausible says that a store may well keep the limit, so that a user should hear of what fails under it.
	isPlausible bool
}

// limitedJIT is a JIT search under an assumed limit.
type limitedJIT struct {
	jit.Decider
	limit assumedLimit
}

// shortLimits is the state of the strategy.
type shortLimits struct {
	running []limitedJIT   // from the shortest limit on
	untried []assumedLimit // likewise
	effort  int64          // grows with each round
	states  int64
}

// mayAssumeLimits reports whether the strategy short-limits can help. With hints, the walk along the log does better,
// unless the model has keys on demand.
func (j *job) mayAssumeLimits() bool {
	v := j.Rules.View
	isLeftToWalk := j.hasHints() && !j.hasKeysOnDemand()
	return j.LevelOrder != nil && j.Engine.Has(plan.Auto) && !isLeftToWalk && !v.Untimed && !v.NoRealTime() &&
		slices.ContainsFunc(v.Positions(), v.Expires) && j.suitsJIT()
}

// mayAssumeLimitsLater reports whether the strategy applies. The strategy late-reads may have run its JIT searches.
func (j *job) mayAssumeLimitsLater() bool {
	return j.mayAssumeLimits() && (j.hasKeysOnDemand() || !j.startsWithLateReads())
}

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

// limitsToAssume returns the limits that are worth trying on v, from the easiest on.
func limitsToAssume(v *history.View) []assumedLimit {
	// Most calls that end in an error have had no effect, or one at once. Under this limit they cost next to nothing.
	limits := []assumedLimit{{length: time.Nanosecond}}
	span := time.Duration(slices.Max(v.Invoke) - slices.Min(v.Invoke))
	usual := firstLimit(v)
	for length := usual; v.PendingExpires <= 0 || int64(length) < v.PendingExpires; length *= limitGrowth {
		limits = append(limits, assumedLimit{length: length, isPlausible: true})
		if length >= span || length >= math.MaxInt64/limitGrowth {
			break
		}
	}
	// A server that has replied with an error is usually done with the call. The work depends on how many writes are
	// open at once, so this limit stands where its mean belongs.
	var total, count float64
	for x := range int32(v.N) {
		if v.Expires(x) && v.ErrorDelay(x) > 0 {
			total += float64(v.ErrorDelay(x))
			count++
		}
	}
	if count == 0 {
		return limits
	}
	shorter := algo.Count(limits, func(l assumedLimit) bool { return float64(l.length) <= total/count })
	return slices.Insert(limits, shorter, assumedLimit{length: usual, endsAtErrors: true})
}

// String is the name of an attempt under the limit.
func (l assumedLimit) String() string {
	if l.endsAtErrors {
		return "until-errors"
	}
	return "within-" + l.length.String()
}

// expiryUnder returns the deadlines of the pending writes under a limit. It fails if the level cannot order this
// subhistory by itself.
func (j *job) expiryUnder(limit assumedLimit) ([]order.Source, error) {
	v := j.Rules.View
	return order.OwnExpiry(v, func(x int32) int64 { return limit.of(v, x) }, j.LevelOrder)
}

// of returns the limit for the pending write x, in nanoseconds.
func (l assumedLimit) of(v *history.View, x int32) int64 {
	length := int64(l.length)
	if l.endsAtErrors {
		length = cmp.Or(v.ErrorDelay(x), length)
	}
	if v.PendingExpires > 0 {
		return min(length, v.PendingExpires)
	}
	return length
}

// isWithin reports whether l is sure to fail wherever other does.
func (l assumedLimit) isWithin(other assumedLimit) bool {
	return l.endsAtErrors == other.endsAtErrors && l.length <= other.length
}

// byShortLimits is the strategy "short-limits".
func (j *job) byShortLimits() (plan.Outcome, error) {
	if j.hasKeysOnDemand() {
		return j.searchUnderLimits()
	}
	return j.jitUnderLimits()
}

// searchUnderLimits looks for a pass with the general search, under the shortest limits in turns. A jit.Product has to
// list all configurations, which is too much if many clients share a key. The general search needs only one path. But it
// seldom gets through a dead end, and so cannot tell when to go on to a longer limit.
func (j *job) searchUnderLimits() (plan.Outcome, error) {
	const searchesAtOnce = 2
	limits := limitsToAssume(j.Rules.View)
	table := algo.Map(limits[:min(len(limits), searchesAtOnce)], func(limit assumedLimit) strategy {
		run := func(j *job) (plan.Outcome, error) {
			expiry, err := j.expiryUnder(limit)
			if err != nil {
				return plan.CannotTell(""), nil
			}
			t := j.Task
			t.Rules = j.rulesWithoutExpiry()
			t.Rules.Hard = append(t.Rules.Hard, expiry...)
			limited := newJob(t)
			return limited.search(limited.problem()), nil
		}
		return strategy{Name: limit.String(), Proves: plan.Pass, Guesses: true, Searches: true, Run: run}
	})
	isOrderChecked := plan.OrderStep(func(*job) bool { return false }, nil)
	o, err := plan.Run(isOrderChecked, table, plan.Auto, j, j.Budget)
	o.Engine = "" // the verdict names the strategy, and its attempts name the limits
	return o, err
}

// jitUnderLimits runs JIT searches under ever longer limits.
func (j *job) jitUnderLimits() (plan.Outcome, error) {
	l := shortLimits{untried: limitsToAssume(j.Rules.View), effort: 1}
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
			if s.limit.isPlausible {
				j.onSuspect(spec.Suspect{Op: s.Stuck(), Limit: s.limit.length})
			}
			l.running = slices.DeleteFunc(l.running, func(other limitedJIT) bool { return other.limit.isWithin(s.limit) })
			i = 0
		case o.Budget == budget.States:
			if o.Placed > farthest.Placed {
				farthest = o
			}
			i++
		case o.Reason != "" && s.limit.endsAtErrors: // a burst of slow errors says nothing about the other limits
			l.running = slices.Delete(l.running, i, i+1)
		case o.Reason != "": // under the longer limits, even more operations overlap
			l.running = slices.Delete(l.running, i, len(l.running))
			l.untried = nil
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
	if len(l.untried) == 0 {
		return false
	}
	limit := l.untried[0]
	l.untried = l.untried[1:]
	expiry, err := j.expiryUnder(limit)
	if err != nil {
		return false
	}
	l.running = append(l.running, limitedJIT{Decider: j.newJIT(expiry, true /* isAssumed */), limit: limit})
	return true
}
