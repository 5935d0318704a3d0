package follow

// A check sees only one window, but the user wants a result for the whole history. This file keeps the totals over all
// windows (report.Stream), and rewrites the result of a check with them: every key of the stream gets a verdict, the
// counts cover all operations, and the assumptions are listed. The totals also go to Options.Totals after each round.

import (
	"context"
	"slices"
	"time"

	"pinyon/consistency"
	"pinyon/consistency/report"
	"pinyon/engine/history"
	"pinyon/engine/spec"
	"pinyon/internal/algo"
	"pinyon/internal/pipeline"
	"pinyon/internal/remark"
)

// currentTotals returns a copy of the totals, with the counts of failed and undecided keys filled in.
func (s *stream) currentTotals() *report.Stream {
	totals := s.totals.Clone()
	for _, k := range s.keys {
		switch k.pastVerdict {
		case spec.Violation:
			totals.FailedKeys++
		case spec.Unknown:
			totals.UnknownKeys++
		}
	}
	return totals
}

func (s *stream) publishTotals() {
	if s.Totals != nil {
		s.Totals(s.currentTotals())
	}
}

// noteWriteEffects records whether writes were tried in the check c, and whether any took effect. A store that refuses
// every write passes trivially, which remark.NoWrites points out. For a stream, that must hold of all windows.
func (s *stream) noteWriteEffects(c *windowCheck) {
	if s.writeTookEffect || c.Kind != spec.Consistent {
		return
	}
	if remark.NoWrites.In(c.Report.Verdict.Remarks) {
		s.writesWereTried = true
		return
	}
	// That warning is also missing if the window has no writes at all. A pending write counts as a write that has been
	// seen, if an earlier window had only unseen ones.
	v := c.Report.Subject.View
	s.writeTookEffect = v.Read == nil || slices.ContainsFunc(v.Positions(), func(x int32) bool {
		return !v.Read[x] && !v.Idle[x] && (!v.Info[x] || s.writesWereTried)
	})
}

// measureLags adds to the totals how stale each read of c was. A read that is in several windows counts once.
func (s *stream) measureLags(ctx context.Context, w *window, c *windowCheck) {
	// Parts is set if the model has split operations that span keys. One line may then stand for many reads.
	if s.Totals == nil || c.Report.Raw.Parts != nil {
		return
	}
	o := s.windowOptions.Engine
	o.Oracles = c.Definitions.Oracles
	lags, err := consistency.MeasureLags(ctx, c.Report.Subject, consistency.LagOptions{Options: o})
	if err != nil { // the model does not say what a read saw
		return
	}
	if s.totals.Lags == nil {
		s.totals.Lags = map[string]report.StreamLags{}
	}
	v := c.Report.Subject.View
	for x, age := range lags.Key.Reads { // each read's lag behind the writes of its own key
		if age.Sight != consistency.Measured { // x is no read, or its lag is not known
			continue
		}
		if l := w.callLine(c.windowOp(int32(x))); !l.lagMeasured {
			l.lagMeasured = true
			node := v.NodeName[v.Node[x]] // the server that was asked
			s.totals.Lags[node] = withRead(s.totals.Lags[node], age)
		}
	}
}

// withRead returns the statistics of a node with one more read, whose age is the time and the number of writes by
// which it was behind.
func withRead(lags report.StreamLags, age consistency.Age) report.StreamLags {
	lags.Reads++
	lags.Total += time.Duration(age.Time)
	if age.Versions > 0 {
		lags.Stale++
	}
	for i, bound := range report.LagBuckets { // a cumulative histogram
		if time.Duration(age.Time) <= bound {
			lags.Within[i]++
		}
	}
	return lags
}

// addAllKeys gives the verdict of c one part for every key of the stream, also for keys that c did not check. It does
// nothing the second time, or to a violation that cannot be attributed to one key.
func (s *stream) addAllKeys(c *windowCheck) {
	verdict := c.Report.Verdict
	if c.hasAllKeys || verdict.Kind == spec.Violation && (!verdict.Split || s.keysJoined) {
		return
	}
	checkedParts := map[string]spec.Part{}
	if verdict.Split {
		for _, part := range verdict.Parts {
			checkedParts[part.Key] = part
		}
	}
	names := algo.SortedKeys(s.keys)
	// Operations that span keys are recorded under the key "", which then need not be an object of the store.
	_, emptyKeyIsObject := checkedParts[""]
	if s.spansKeys && len(names) > 1 && names[0] == "" && (!emptyKeyIsObject || s.keysJoined) {
		names = names[1:]
	}
	c.hasAllKeys = true
	verdict.Parts = nil
	verdict.Split = true
	for _, i := range (&history.View{KeyName: names}).KeyOrder() { // the order in which any report lists keys
		part := s.keys[names[i]].overallPart(checkedParts[names[i]])
		verdict.Parts = append(verdict.Parts, part)
		verdict.Kind = spec.Worse(verdict.Kind, part.Kind)
	}
}

// overallPart returns the verdict on all operations of k. p is the verdict on its window, or the zero Part.
func (k *keyState) overallPart(p spec.Part) spec.Part {
	// A part's Engine names the algorithm that decided it. report.Elsewhere there marks a violation that another
	// check found, and that has no explanation here.
	switch kind := spec.Worse(k.pastVerdict, k.lastPass); {
	case p.Kind == spec.Violation && p.Engine != report.Elsewhere:
		return p // unchanged, since its explanation goes by its own number of operations
	case kind == spec.Violation, k.suspicion != nil && k.suspicion.certain:
		const reason = "it has a separate violation, which is not explained here"
		p = spec.Part{Kind: spec.Violation, Engine: report.Elsewhere, Reason: reason}
	case k.suspicion != nil:
		p = spec.Part{Kind: spec.Unknown, Reason: "it has not passed, and may have a violation too"}
	case kind != spec.Vacuous || p.Reason == "": // a vacuous part keeps its own reason
		p = spec.Part{Kind: kind, Engine: p.Engine, Reason: k.whyUnknown}
	}
	p.Key = k.name
	p.Ops = k.opCount
	return p
}

// resultForWhole rewrites the result of c so that it speaks of the whole history so far, and returns it.
func (s *stream) resultForWhole(c *windowCheck) *pipeline.Result {
	s.addAllKeys(c)
	verdict := c.Report.Verdict
	c.Kind = verdict.Kind
	c.Report.Stream = s.currentTotals()
	// Resumed says that the violation shows only from a state that a cut left.
	c.Report.Stream.Resumed = c.Kind == spec.Violation && c.Report.Subject != c.plainSubject
	s.setCounts(c.Result)
	if !s.totals.Partial {
		return s.withAssumptions(c.Result)
	}
	// What the check said of its own operations would be misleading about all of them. addRemarks replaces its
	// notices and warnings with those of all windows.
	s.addRemarks(c)
	if c.Kind == spec.Consistent && !s.writeTookEffect && s.writesWereTried {
		verdict.DropRemarks(remark.NothingChanged.Is)
		verdict.AddRemarks(remark.WarningOfNoChange(remark.NoWrites, "no write was acknowledged or seen"))
	}
	c.Report.Tested = nil
	return s.withAssumptions(c.Result)
}

// setCounts replaces the numbers of operations and keys in r with those of the whole history.
func (s *stream) setCounts(r *pipeline.Result) {
	counts := &r.Report.Verdict.Counts
	counts.OK = int(s.totals.OK)
	counts.Fail = int(s.totals.Failed)
	counts.Info = int(s.totals.Pending)
	counts.Keys = len(s.keys)
}

// withAssumptions adds a notice to r for each assumption of the stream, and returns r.
func (s *stream) withAssumptions(r *pipeline.Result) *pipeline.Result {
	r.Report.DropRemarks(remark.FollowAssumption.Is) // from an earlier call
	for _, what := range s.totals.Assumptions {
		remark.FollowAssumption.Note(&r.Report, "the verdict assumes that "+what)
	}
	return r
}

// conclude returns the final result of a stream whose last checks have no violation. Under Options.KeepGoing, that is
// the first violation, if there was one, with the totals and the verdicts of the keys brought up to date.
func (s *stream) conclude(checks []*windowCheck) *pipeline.Result {
	r := s.firstViolation
	if r == nil {
		return s.resultForWhole(checks[0])
	}
	totals := s.currentTotals()
	totals.Resumed = r.Report.Stream.Resumed
	totals.KeptGoing = true
	r.Report.Stream = totals
	if verdict := r.Report.Verdict; verdict.Split {
		for i, part := range verdict.Parts {
			verdict.Parts[i] = s.keys[part.Key].overallPart(part)
		}
	}
	s.setCounts(r)
	return s.withAssumptions(r)
}
