package coverage

// This file derives the warnings and notices about a pass that has tested little.

import (
	"cmp"
	"context"
	"fmt"
	"slices"
	"time"

	"pinyon/consistency"
	"pinyon/consistency/anomaly"
	"pinyon/consistency/report"
	"pinyon/engine/history"
	"pinyon/engine/order"
	"pinyon/engine/spec"
	"pinyon/internal/algo"
	"pinyon/internal/phrase"
	"pinyon/internal/pipeline/internal/require"
	"pinyon/internal/pipeline/settings"
	"pinyon/internal/remark"
)

// Calls are the operations as they were recorded, including those that failed. A *history.Raw is one.
type Calls interface {
	require.Calls
	Details(i int) (node, errorText string, hints []history.Hint)
}

// pass is a check that has found no violation.
type pass struct {
	*report.Input
	calls   Calls
	options *settings.Options
	// ctx ends the steps of the model.
	ctx context.Context
}

const (
	// A history with fewer errors of one operation, or fewer completed calls, is probably an example and not a test. Its
	// author can see what the notices would say.
	fewErrors = 5
	fewCalls  = 20
	// firstCalls is how many calls are searched for an overlap at first.
	firstCalls = 256
)

// Assess sets in.Tested for a pass or a vacuous verdict, and adds the remarks about what the check could not test. It
// stops calling the model when ctx ends, or when the time that the check has left is up.
func Assess(ctx context.Context, in *report.Input, calls Calls, o *settings.Options) {
	ctx, cancel := context.WithTimeout(ctx, in.TimeToExplain())
	defer cancel()
	start := time.Now()
	p := pass{Input: new(*in), calls: calls, options: o, ctx: ctx}
	p.Context = ctx // for DoubtModel
	v := in.Verdict
	isCut := p.noteNoWrites()
	if o.IsRound {
		return
	}
	p.DoubtModel()
	if v.Kind != spec.Consistent && v.Kind != spec.Vacuous {
		return
	}
	remark.MostlyErrors.Note(v, p.noteErrors()...)
	if v.Kind == spec.Consistent {
		v.AddRemarks(slices.Concat(p.warnOfBounds(), p.warnOfClockError())...)
		isCut = p.remarkOnChanges() || isCut
	}
	if isCut && !slices.ContainsFunc(v.Warnings(), remark.ModelNotProbed.Is) {
		v.AddRemarks(remark.WarningOfCutProbe(ctx))
	}
	in.Budget.Spent = max(in.Budget.Spent, v.Elapsed) + time.Since(start)
	in.TestedWithin = p.tableOnDemand(in.TimeToExplain())
	table := in.TestedWithin // the caller may change its Input
	in.Tested = func() []report.OperationCounts { return table(context.Background()) }
}

// remarkOnChanges warns if no call changed anything, and otherwise notes if no calls overlapped. isCut says that p.ctx
// ended before it was known whether a call changed anything. If it ends later, the notice is simply left out, since no
// exit status depends on it.
func (p pass) remarkOnChanges() (isCut bool) {
	v := p.Verdict
	if remark.NoWrites.In(v.Remarks) {
		return false
	}
	c := p.findChanges()
	if c.mayShow {
		remark.NoOverlap.Note(v, p.noteNoOverlap())
		return c.isCut
	}
	brief := "no call changed anything"
	if len(c.unread) > 0 {
		brief = "no call changed a key that was read"
	}
	// A write may rightly change nothing, as a delete of an absent key does.
	kind := remark.NothingChanged.ExcusedIf(p.Subject.View.Read != nil && len(c.read) > 0)
	v.AddRemarks(warningOfNoChange(kind, brief))
	return false
}

// WarningOfNoWrites returns the warning that writes were tried in vain. brief says so.
func WarningOfNoWrites(brief string) spec.Remark { return warningOfNoChange(remark.NoWrites, brief) }

func warningOfNoChange(kind remark.Kind, brief string) spec.Remark {
	return kind.Warning(brief, brief+", so the results were only compared with the initial state. "+
		"Check that the history has the writes, and that the store accepts them")
}

// noteErrors returns a notice for each operation of which most calls ended in an error.
func (p pass) noteErrors() (notices []string) {
	if p.Subject.Failed+p.Subject.Unanswered < fewErrors {
		return nil
	}
	for _, row := range p.countCalls() {
		errors := row.Failed + row.Pending
		// Jepsen's clients record a compare-and-set that finds another value as failed, and most do in a good test.
		if history.IsConditional(row.F) && errors < row.Calls && 2*row.Pending <= row.Calls {
			continue
		}
		if errors < fewErrors || 2*errors <= row.Calls {
			continue
		}
		calls := "calls"
		if row.F != "" {
			calls += " of " + phrase.Clip(row.F, 60)
		}
		notice := fmt.Sprintf("%s of the %s %s ended in an error, and so have no result to check",
			phrase.Number(errors), phrase.Number(row.Calls), calls)
		if row.CommonestError != "" {
			notice += "; the most common error is: " + phrase.Clip(row.CommonestError, 200)
		}
		notices = append(notices, phrase.Printable(notice))
	}
	return notices
}

// noteNoOverlap returns a notice if no two calls could have raced, and otherwise "".
func (p pass) noteNoOverlap() string {
	if p.Subject.OK < fewCalls {
		return ""
	}
	for limit := firstCalls; ; limit *= 8 {
		if overlapping, isKnown := p.overlappingCalls(limit); !isKnown || overlapping.Any() {
			return ""
		}
		if limit >= p.Subject.View.N {
			break
		}
	}
	notice := "no two calls overlapped on a key that one of them changed, so this history could not show a race. " +
		"To test for races, run more clients at once, on fewer keys"
	if p.Subject.Failed+p.Subject.Unanswered > 0 {
		return "apart from those that ended in an error, " + notice
	}
	return notice
}

// warnOfBounds warns of a bound on staleness that no read could have exceeded.
func (p pass) warnOfBounds() []spec.Remark {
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
	case longest.Time > 0 && !v.Untimed && longest.Time >= p.duration():
		return p.warnOfLongBound(anomaly.Duration(int64(longest.Time)), p.adviceOnShortHistory())
	case longest.Versions > 0 && p.options.FirstCall == nil && longest.Versions >= int64(algo.Count(v.Positions(), isWrite)):
		return p.warnOfLongBound(phrase.Count(int(longest.Versions), "write"), "Record a longer history")
	}
	return nil
}

func (p pass) warnOfLongBound(bound, advice string) []spec.Remark {
	kind := remark.BoundTooLong
	if p.hasNoStaleRead() { // then any bound holds, in any unit
		kind = kind.Excused()
	}
	const brief = "the whole history fits within the bound"
	return []spec.Remark{kind.Warning(brief,
		fmt.Sprintf("%s of %s, so no read could have exceeded it. %s", brief, bound, advice))}
}

// hasNoStaleRead reports whether a brief check shows that no read has missed an acknowledged write.
func (p pass) hasNoStaleRead() bool {
	level, _ := consistency.LookupLevel("max-staleness:0")
	const statesPerOperation = 1000
	v, err := consistency.CheckSubject(p.ctx, cmp.Or(p.UnhintedSubject, p.Subject), level, consistency.Options{
		Oracles: p.CheckedOracles, MaxStates: statesPerOperation * int64(p.Subject.View.N), Mute: true, FailFast: true,
	})
	return err == nil && v.Kind == spec.Consistent
}

// longestBound returns the greatest bounds that the level sets, in time and in versions. A field is not positive if there
// is no such bound. hasRead says that a read has completed under some bound.
func (p pass) longestBound() (longest history.Lag, isBounded, hasRead bool) {
	v := p.Subject.View
	if v.Read == nil {
		return longest, false, false
	}
	// A refused write is a read too, but does not make up for reads that have all timed out.
	hasPendingRead := slices.Contains(v.Idle, true)
	isRead := func(x int32) bool { return v.Read[x] && (!hasPendingRead || p.Subject.Asks(x)) }
	if bound, _ := p.CheckedLevel.StalenessBound(); bound != nil {
		return *bound, true, slices.ContainsFunc(v.Positions(), isRead)
	}
	if limit := p.CheckedLevel.TimeLimit(); limit > 0 {
		return history.Lag{Time: limit}, true, slices.ContainsFunc(v.Positions(), isRead)
	}
	entitled := p.CheckedLevel.Entitled() // of a level file, whose classes of reads may have different bounds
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
func (p pass) warnOfClockError() []spec.Remark {
	v := p.Subject.View
	skew := time.Duration(v.Clock().MaxSkew())
	if skew == 0 || skew < p.duration() || p.CheckedLevel.Order == nil {
		return nil
	}
	rules := order.NewRules(v)
	_ = p.CheckedLevel.Order(v, rules) // the check would have ended in any error
	if algo.All(rules.Hard, func(s order.Source) bool { return s.Name != order.RealTimeName }) {
		return nil
	}
	return []spec.Remark{remark.ClockErrorTooLong.Warning(
		"the whole history is shorter than the clock error",
		fmt.Sprintf("the whole history is shorter than the clock error of %s, so calls that different clocks have timed "+
			"were allowed in any order. %s", anomaly.Duration(int64(skew)), p.adviceOnShortHistory()))}
}

// duration returns the time from the first call to the last event.
func (p pass) duration() time.Duration {
	clock := p.Clock()
	if first := p.options.FirstCall; first != nil {
		clock.First = min(clock.First, *first-p.Subject.View.TimeOrigin)
	}
	return time.Duration(clock.Last - clock.First)
}

func (p pass) adviceOnShortHistory() string {
	if p.Raw != nil && settings.IsOfRun(&p.Raw.Header) {
		return "Record a longer history"
	}
	return "Check the unit of the times, which is nanoseconds unless the log's format or mapping names another, " +
		"or else record a longer history"
}
