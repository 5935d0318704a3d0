package consistency

// This file defines the level max-staleness, which bounds how far a read may lag behind the writes of its key.
//
// For each key there must be one order of the operations in which every output matches the model. In it, whatever
// returned before a write was invoked comes before that write, and each process's writes keep their order. A read
// may stand earlier than real time would have it, and then misses the later writes. No read may miss more
// acknowledged writes than the bound allows, or one that was acknowledged longer ago than the bound. For example,
// if write(1) and then write(2) have returned, a read that starts 30 ms later and returns 1 is allowed by the
// bound "1,50ms", but not by "0" or "20ms".
//
// A bound is a history.Lag, in which a negative field means no limit. Package lag decides most keys directly, and
// the general search decides the rest.

import (
	"errors"
	"fmt"
	"math"
	"slices"
	"strconv"
	"strings"
	"time"

	"pinyon/engine"
	"pinyon/engine/budget"
	"pinyon/engine/history"
	"pinyon/engine/order"
	"pinyon/engine/plan"
	"pinyon/engine/solver/lag"
	"pinyon/engine/solver/paths"
	"pinyon/engine/spec"
	"pinyon/internal/phrase"
	"pinyon/internal/threshold"
)

const maxStalenessName = "max-staleness"

// MaxStaleness returns the level at which no read lags further behind the acknowledged writes
// of its key than a bound: a duration ("200ms"), a number of writes ("3"), or both
// ("3,200ms"). Its name is "max-staleness:" and the bound.
func MaxStaleness(bound string) (Level, error) {
	b := history.Lag{Time: -1, Versions: -1}
	for word := range strings.SplitSeq(strings.ReplaceAll(bound, " ", ""), ",") {
		n, notCount := strconv.ParseInt(word, 10, 32)
		t, notTime := time.ParseDuration(word)
		switch {
		case notCount != nil && notTime != nil, n < 0, t < 0:
			return Level{}, fmt.Errorf("invalid bound %q; expected a duration (200ms), a number of writes (3), or "+
				"both (3,200ms)", word)
		case notCount == nil && b.Versions < 0:
			b.Versions = n
		case notCount != nil && b.Time < 0:
			b.Time = t
		default:
			return Level{}, fmt.Errorf("invalid bound %q; give at most one duration and one number of writes", bound)
		}
	}
	return maxStaleness(b), nil
}

// maxStaleness returns the level for the bound b.
func maxStaleness(b history.Lag) Level {
	// timed makes the check refuse a history whose recorded times contradict the order of its lines.
	l := Level{Local: true, timed: b.Time >= 0, bound: &b, isMaxStaleness: true,
		Doc: "No read is more than N writes or a given time behind its key. A read must not miss more than " +
			"N acknowledged writes to its key, or any write that was acknowledged more than DURATION before the " +
			"read started. Each key has one order of writes, which follows real time and each client's order. " +
			"Reads need not be monotonic. The flag --max-staleness BOUND selects this level. It differs from the " +
			"level bounded-staleness, as docs/reference/levels.md explains.",
		Source: "docs/guides/checking-staleness.md", WhyLocal: "it is a promise about each key"}
	var bounds []string
	// A bound on versions changes what is legal: a read is illegal if it misses too many writes. KRealTimeReads is
	// the name of that rule. A bound on time is just more hard order.
	if b.Versions >= 0 {
		l.Validity = staleBy{writes: int(b.Versions)}.validity("KRealTimeReads")
		bounds = []string{strconv.FormatInt(b.Versions, 10)}
	}
	if b.Time >= 0 {
		bounds = append(bounds, strings.Replace(b.Time.String(), "µ", "u", 1))
	}
	l.Name = maxStalenessName + ":" + strings.Join(bounds, ",")
	l.Order = func(v *history.View, r *order.Rules) error {
		first := len(r.Hard)
		// orderTimeline puts each write after the operations of its key that returned before its call.
		if err := orderTimeline(v, r); err != nil {
			return err
		}
		if writesOverlap(v, r.Hard[first].Relation.(*order.Clock)) {
			const perKey = true
			addHardOrder(r, order.Session(v, writes(v), perKey))
		}
		if b.Time < 0 {
			return nil
		}
		early := b.Time
		// In this history, a return precedes a call at the same instant. But a lag of exactly the bound is
		// allowed.
		if v.Ties == history.TiesPrecede && v.Order == history.ByTime && early < math.MaxInt64 {
			early++
		}
		// A write precedes the reads of its key that were called more than the bound after it returned. A Span
		// limits real time to pairs From some operations To others, Within one group, and moves calls Early.
		span := order.Span{From: writes(v), To: reads(v), Early: readsEarlier(v, early), Within: v.Key, PerKey: true}
		return addRealTime(v, r, span)
	}
	return l
}

// writesOverlap reports whether real time leaves two writes of one process unordered, as it may at a tie or within
// the clock error. Otherwise session order adds nothing, and leaving it out keeps hard order simple.
func writesOverlap(v *history.View, realTime *order.Clock) bool {
	lastWriteEnd := slices.Repeat([]int64{order.InNever}, len(v.ProcessName)) // by process
	// This is the session order of all operations (nil: no filter), across keys (false).
	for _, x := range sortedBySession(v, order.Session(v, nil, false).Relation.(*order.Clock)) {
		if v.Read[x] {
			continue
		}
		if lastWriteEnd[v.Process[x]] >= realTime.In[x] {
			return true
		}
		if !v.Info[x] {
			lastWriteEnd[v.Process[x]] = realTime.Out[x]
		}
	}
	return false
}

// StalenessBound returns how far the level lets a read lag behind the writes of its key, or nil if it has no such
// bound. exact says that the level asks nothing else of reads, as with MaxStaleness.
func (l Level) StalenessBound() (bound *history.Lag, exact bool) { return l.bound, l.isMaxStaleness }

// lagBound returns the bound of a level such as bounded-staleness, whose parameters are k, a number of versions (0
// if not given), and t, a time (if hasT). A read of one of the last k versions misses at most k-1 writes. If both
// are given, each relaxes the other, so neither is a bound and the result is nil.
func (p params) lagBound() *history.Lag {
	switch {
	case !p.hasT:
		return &history.Lag{Time: -1, Versions: int64(p.k - 1)}
	case p.k == 0:
		return &history.Lag{Time: p.t, Versions: -1}
	}
	return nil
}

// maxStalenessDecider returns the function with which the engine's strategy "lags" decides one key, or nil if the
// level is not max-staleness.
func (c *checker) maxStalenessDecider() func(budget.Budget, *order.Rules) plan.Outcome {
	if !c.level.isMaxStaleness {
		return nil
	}
	return func(b budget.Budget, r *order.Rules) plan.Outcome {
		if o := c.withinBoundByHints(b, r); o.Kind == spec.Consistent {
			return o
		}
		k := c.lagsByValues(r)
		addHints(k, r.Hard)
		confirm := func(linearization []int32) error { return c.confirmLags(b, r, linearization) }
		return plan.Outcome{Part: k.Decide(b, *c.level.bound), Confirm: confirm}
	}
}

// withinBoundByHints passes one key of a register if the order that its hints suggest keeps the bound. That is quicker
// than measuring every read. It is also the only quick way if the hints are no clock, since package lag ignores those.
func (c *checker) withinBoundByHints(b budget.Budget, r *order.Rules) plan.Outcome {
	v := r.View
	placesAll := func(s order.Source) bool {
		clock := hintClock(s)
		if clock == nil {
			return s.Hint && paths.General(s)
		}
		for x, in := range clock.In {
			if in == order.InNever && !v.Info[x] {
				return false
			}
		}
		return true
	}
	if v.N <= threshold.FollowHints || !slices.ContainsFunc(r.Hard, placesAll) {
		return plan.CannotTell("")
	}
	m := c.machineWithoutBound(b, v)
	if spec.CapabilitiesOf(m).Tokens == nil {
		return plan.CannotTell("")
	}
	// ByHints checks its order against hard order and the model.
	o, err := engine.ByHints(engine.Task{Rules: r, Machine: m, Budget: b})
	if err != nil || o.Kind != spec.Consistent || c.confirmMissedWrites(r, o.Witness) != nil {
		return plan.CannotTell("")
	}
	o.Engine = "" // the verdict names the strategy lags, and its list of attempts shows this step
	return o
}

// machineWithoutBound returns the model for one key, without the level's Validity. It stops when the budget runs out,
// and a nondeterministic model steps over sets of states.
func (c *checker) machineWithoutBound(b budget.Budget, v *history.View) spec.Machine {
	return spec.Deterministic(spec.Interruptible(c.subject.Machine(b.Context(), v, c.opts.Debug)))
}

// confirmLags returns nil if a linearization of one key obeys hard order, is legal in the model, and keeps the
// bound on versions.
func (c *checker) confirmLags(b budget.Budget, r *order.Rules, linearization []int32) error {
	problem := &paths.Problem{Rules: r, Machine: c.machineWithoutBound(b, r.View), Budget: b}
	if err := problem.CheckDirectly(linearization); err != nil {
		return err
	}
	return c.confirmMissedWrites(r, linearization)
}

// confirmMissedWrites returns nil if a linearization of one key keeps the bound on versions. It counts the missed
// writes in a pass of its own, which is much quicker than stepping the model under the level's Validity.
func (c *checker) confirmMissedWrites(r *order.Rules, linearization []int32) error {
	maxMissed := c.level.bound.Versions
	if maxMissed < 0 {
		return nil
	}
	// The counter is told of each operation that is placed. missed gives the writes that returned before the call
	// of a read, and are not placed yet.
	count := staleBy{}.newMissCounter(r.View)
	for _, x := range linearization {
		if r.View.Read[x] && int64(count.missed(x)) > maxMissed {
			return errors.New("a read misses too many writes")
		}
		count.Placed(x)
	}
	return nil
}

// lagsByValues measures the lag of each read of one key from values, real time and session order, without hints. A
// lag.Key holds those lags; its methods Session and Hint raise them by what a further order shows.
func (c *checker) lagsByValues(r *order.Rules) *lag.Key {
	// The last argument says that the initial value is known.
	k := lag.New(r.View, c.subject.Machine(c.budget.Context(), r.View, false), !c.subject.Learns)
	for _, s := range r.Hard {
		if s.Name == order.SessionName && !s.Hint {
			k.Session(s.Relation.(*order.Clock))
		}
	}
	return k
}

// hintClock returns the clock of s, if s orders operations by numbers from their hints. Otherwise it returns nil.
func hintClock(s order.Source) *order.Clock {
	if c, ok := s.Relation.(*order.Clock); ok && s.Hint && !s.RepeatsRealTime() {
		return c
	}
	return nil
}

// addHints raises the lags in k by what the hints among the sources show.
func addHints(k *lag.Key, sources []order.Source) {
	for _, s := range sources {
		if c := hintClock(s); c != nil {
			k.Hint(c)
		}
	}
}

// hintsContradictKeys reports whether an oracle has found a contradiction between operations of different keys.
// The history must then not be split, because no single key would show it.
func (c *checker) hintsContradictKeys() bool {
	return slices.ContainsFunc(c.rules.Findings, func(f order.Finding) bool {
		return slices.ContainsFunc(f.Ops, func(x int32) bool { return c.view.Key[x] != c.view.Key[f.Ops[0]] })
	})
}

// hintsNotice returns the notice that tells the user whether hints showed which version each read saw.
func (c *checker) hintsNotice() string {
	placing, others := c.usedOracles(func(clock *order.Clock, x int32) bool {
		return c.subject.View.Read[x] && clock.Out[x] != order.OutNever
	})
	switch {
	case placing != nil:
		return "hints were used to tell which version each read saw (oracle " + phrase.And(append(placing, others...)) + ")"
	case others != nil:
		return "hints were used to order operations (oracle " + phrase.And(others) + ")"
	}
	return "no hints were used, so Pinyon inferred from values and times which version each read saw"
}

// usedOracles returns the names of the oracles that found hints from which they made hard order. with has those
// that made a clock for which places(clock, x) is true of some operation x, and others has the rest.
func (c *checker) usedOracles(places func(*order.Clock, int32) bool) (with, others []string) {
	placing := func(s order.Source) bool {
		clock := hintClock(s)
		return clock != nil && slices.ContainsFunc(c.whole, func(x int32) bool { return places(clock, x) })
	}
	for _, u := range c.oracleUses {
		// Leave out an oracle that found no hints, or made only soft order.
		if _, unused := u.describeUnused(c.whole); unused || u.onlySoft {
			continue
		}
		if slices.ContainsFunc(u.hard, placing) {
			with = append(with, u.Name)
		} else {
			others = append(others, u.Name)
		}
	}
	return with, others
}
