package consistency

// This file warns of a history that passed because it could hardly have failed.

import (
	"cmp"
	"context"
	"fmt"
	"slices"
	"time"

	"pinyon/engine/history"
	"pinyon/engine/order"
	"pinyon/engine/spec"
	"pinyon/internal/algo"
	"pinyon/internal/effects"
	"pinyon/internal/phrase"
	"pinyon/internal/remark"
)

// Pass is a verdict of [CheckSubject] that is consistent, with what was checked.
type Pass struct {
	Verdict  *spec.Verdict
	Subject  *spec.Subject
	Unhinted *spec.Subject // the Subject of a check without oracles, or nil if that is the same
	Raw      *history.Raw  // nil for a history of Go values
	Level    Level
	Oracles  []order.Oracle

	Duration     time.Duration // from the first call to the last event
	IsWindow     bool          // Subject has only the latest operations of that time
	HasKnownUnit bool          // Pinyon has taken the times itself
}

// WarnIfUntested adds a warning to the verdict if no call changed a key that was read, or if the history is too short
// for its bound on staleness or its clock error. It returns what it has found of changes.
func (p Pass) WarnIfUntested(ctx context.Context) effects.Changes {
	v := p.Verdict
	v.AddRemarks(slices.Concat(p.warnOfBounds(ctx), p.warnOfClockError())...)
	if remark.NoWrites.In(v.Remarks) {
		return effects.Changes{}
	}
	c := effects.New(ctx, p.Subject, p.Raw).Changes(v, len(p.Oracles) > 0)
	if c.MayShow && p.rewritesOnlySameValues() {
		const brief = "no key was ever given a second value"
		v.AddRemarks(remark.NothingChanged.Warning(brief, brief+", although keys were written again, so no read could "+
			"tell the writes apart. Check that the history has the values that were written"))
	}
	if c.MayShow {
		return c
	}
	brief := "no call changed anything"
	if len(c.Unread) > 0 {
		brief = "no call changed a key that was read"
	}
	// A write may rightly change nothing, as a delete of an absent key does.
	kind := remark.NothingChanged.ExcusedIf(p.Subject.View.Read != nil && len(c.Read) > 0)
	v.AddRemarks(remark.WarningOfNoChange(kind, brief))
	return c
}

// rewritesOnlySameValues reports whether some key is written again after a write of it has returned, but all writes of a
// key store the same value, and no hints tell them apart. Writes that all overlap may just have raced to set the key.
func (p Pass) rewritesOnlySameValues() bool {
	v := p.Subject.View
	if v.Read == nil || p.Subject.Transactional || len(p.Oracles) > 0 {
		return false
	}
	isWrite := func(x int32) bool { return !v.Read[x] && !v.Idle[x] }
	stored := map[int32]history.Value{} // by key
	for x := range int32(v.N) {         // most histories show a second value within a few operations
		if !isWrite(x) {
			continue
		}
		value := v.Effect(x).Stores
		if other, isWritten := stored[v.Key[x]]; value == history.Absent || isWritten && value != other {
			return false
		}
		stored[v.Key[x]] = value
	}
	clock := v.Clock().Exact()
	firstToReturn := map[int32]int32{} // by key
	type writer struct{ key, process int32 }
	hasWritten := map[writer]bool{}
	for _, x := range algo.Filter(order.ByReturn(v), func(x int32) bool { return isWrite(x) && !v.Info[x] }) {
		first, isWritten := firstToReturn[v.Key[x]]
		// Two writes of one process follow each other even if their times are equal.
		own := writer{key: v.Key[x], process: v.Process[x]}
		if !isWritten {
			firstToReturn[v.Key[x]] = x
		} else if v.NoRealTime() || hasWritten[own] || clock.ReturnedBefore(int(first), int(x)) {
			return true
		}
		hasWritten[own] = true
	}
	return false
}

// warnOfBounds warns of a bound on staleness that no read could have exceeded.
func (p Pass) warnOfBounds(ctx context.Context) []spec.Remark {
	v := p.Subject.View
	isWrite := func(x int32) bool { return !v.Read[x] && !v.Idle[x] }
	longest, isBounded, hasRead := p.longestBound()
	switch {
	case !isBounded:
		return nil
	case !hasRead:
		const brief = "no read completed under the bound on staleness"
		return []spec.Remark{remark.BoundWithoutReads.Warning(brief, brief+", so the bound was not tested. "+
			"Check that the reads succeed, and that the model knows them as reads")}
	case longest.Time > 0 && !v.Untimed && longest.Time >= p.Duration:
		return p.warnOfLongBound(ctx, phrase.Duration(int64(longest.Time)), p.adviceOnShortHistory())
	case longest.Versions > 0 && !p.IsWindow && longest.Versions >= int64(algo.Count(v.Positions(), isWrite)):
		return p.warnOfLongBound(ctx, phrase.Count(int(longest.Versions), "write"), "Record a longer history")
	}
	return nil
}

func (p Pass) warnOfLongBound(ctx context.Context, bound, advice string) []spec.Remark {
	kind := remark.BoundTooLong
	if p.hasNoStaleRead(ctx) { // then any bound holds, in any unit
		kind = kind.Excused()
	}
	const brief = "the whole history fits within the bound"
	return []spec.Remark{kind.Warning(brief,
		fmt.Sprintf("%s of %s, so no read could have exceeded it. %s", brief, bound, advice))}
}

// hasNoStaleRead reports whether a brief check shows that no read has missed an acknowledged write.
func (p Pass) hasNoStaleRead(ctx context.Context) bool {
	level, _ := LookupLevel("max-staleness:0")
	const statesPerOperation = 1000
	v, err := CheckSubject(ctx, cmp.Or(p.Unhinted, p.Subject), level, Options{
		Oracles: p.Oracles, MaxStates: statesPerOperation * int64(p.Subject.View.N), Mute: true, FailFast: true,
	})
	return err == nil && v.Kind == spec.Consistent
}

// longestBound returns the greatest bounds that the level sets, in time and in versions. A field is not positive if there
// is no such bound. hasRead says that a read has completed under some bound.
func (p Pass) longestBound() (longest history.Lag, isBounded, hasRead bool) {
	v := p.Subject.View
	if v.Read == nil {
		return longest, false, false
	}
	// A refused write is a read too, but does not make up for reads that have all timed out.
	hasPendingRead := slices.Contains(v.Idle, true)
	isRead := func(x int32) bool { return v.Read[x] && (!hasPendingRead || p.Subject.Asks(x)) }
	if bound, _ := p.Level.StalenessBound(); bound != nil {
		return *bound, true, slices.ContainsFunc(v.Positions(), isRead)
	}
	if limit := p.Level.TimeLimit(); limit > 0 {
		return history.Lag{Time: limit}, true, slices.ContainsFunc(v.Positions(), isRead)
	}
	entitled := p.Level.Entitled() // of a level file, whose classes of reads may have different bounds
	for x := int32(0); entitled != nil && int(x) < v.N; x++ {
		if !v.Read[x] && !v.Idle[x] {
			continue
		}
		e := entitled(v, x)
		if promise, hasPromise := e.Promised(); hasPromise || e.Early > 0 {
			longest.Time = max(longest.Time, promise.Bound.Time, e.Early)
			longest.Versions = max(longest.Versions, promise.Bound.Versions)
			isBounded = true
			hasRead = hasRead || isRead(x)
		}
	}
	return longest, isBounded, hasRead
}

// warnOfClockError warns if the level needs real time, and the clock error leaves none.
func (p Pass) warnOfClockError() []spec.Remark {
	v := p.Subject.View
	skew := time.Duration(v.Clock().MaxSkew())
	if skew == 0 || skew < p.Duration || p.Level.Order == nil {
		return nil
	}
	rules := order.NewRules(v)
	_ = p.Level.Order(v, rules) // the check would have ended in any error
	if algo.All(rules.Hard, func(s order.Source) bool { return s.Name != order.RealTimeName }) {
		return nil
	}
	return []spec.Remark{remark.ClockErrorTooLong.Warning(
		"the whole history is shorter than the clock error",
		fmt.Sprintf("the whole history is shorter than the clock error of %s, so calls that different clocks have timed "+
			"were allowed in any order. %s", phrase.Duration(int64(skew)), p.adviceOnShortHistory()))}
}

func (p Pass) adviceOnShortHistory() string {
	if p.HasKnownUnit {
		return "Record a longer history"
	}
	return "Check the unit of the times, which is nanoseconds unless the log's format or mapping names another, " +
		"or else record a longer history"
}

// durationOf returns the time from the first call of v to its last event. v must not be empty.
func durationOf(v *history.View) time.Duration {
	last := slices.Max(v.Invoke)
	for _, returned := range v.Return {
		if returned != history.Never {
			last = max(last, returned)
		}
	}
	return time.Duration(last - slices.Min(v.Invoke))
}
