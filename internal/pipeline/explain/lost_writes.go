package explain

// This file reports the acknowledged writes that the final reads of a history lack. Most levels allow that, so it is
// only a notice, unless the user asks for durability. Package lostwrites does the count.

import (
	"cmp"
	"context"
	"fmt"
	"slices"

	"pinyon/consistency"
	"pinyon/consistency/report"
	"pinyon/engine/history"
	"pinyon/engine/solver/converge"
	"pinyon/engine/spec"
	"pinyon/internal/algo"
	"pinyon/internal/lostwrites"
	"pinyon/internal/phrase"
	"pinyon/internal/pipeline/decide"
	"pinyon/internal/pipeline/settings"
	"pinyon/internal/remark"
)

// LostWrites adds the count of lost writes to a result without a violation. If a loss is one, it sets r.Report.Run.
func LostWrites(ctx context.Context, r *decide.Result, o *settings.Options) {
	rep := &r.Report
	if rep.Verdict.Kind != spec.Consistent && (rep.Verdict.Kind != spec.Vacuous || !o.Durable) {
		return
	}
	if _, isAnalysis := r.Definitions.Model.Analysis(); isAnalysis && r.Losses == nil && !o.Durable {
		return
	}
	// A part has no final reads, a run has a count of its own, and with fresh reads a loss breaks the level.
	isOfRun := rep.Raw != nil && settings.IsOfRun(&rep.Raw.Header)
	if !o.Durable && (o.IsPart || isOfRun || readsAreFresh(r)) {
		return
	}
	losses, whyNot := countLosses(ctx, r, o)
	l := lossReport{Result: r, Losses: losses}
	if o.Durable {
		l.demandDurability(whyNot)
	} else {
		l.mention()
	}
}

// readsAreFresh reports whether the level of r forbids stale reads.
func readsAreFresh(r *decide.Result) bool {
	_, isAnalysis := r.Definitions.Model.Analysis()
	return !isAnalysis && r.OrdersSessionsByTime()
}

// countLosses returns the losses of r, or else says why they cannot be counted, and what to do about that.
func countLosses(ctx context.Context, r *decide.Result, o *settings.Options) (losses lostwrites.Losses, whyNot string) {
	s := r.Report.Subject
	v := s.View
	_, isAnalysis := r.Definitions.Model.Analysis()
	switch {
	case isAnalysis && r.Losses != nil:
		for _, part := range r.Report.Verdict.Parts {
			losses.Append(r.Losses[part.Key], func(index int32) int32 {
				position, _ := slices.BinarySearch(v.Ops, index)
				return int32(position)
			})
		}
		return losses, ""
	case isAnalysis && s.Traits.FindsLosses:
		return lostwrites.Losses{Unread: unreadUpdates(s, r.Report.Verdict.OnlyKey)}, ""
	case isAnalysis:
		return losses, "the analysis " + s.Model + " does not follow each write to the end; use a model such as set or stream"
	case v.Read == nil:
		return losses, "the model does not say which operations are reads; " + countableModels
	case v.NoRealTime():
		return losses, "the history does not show which reads came last; record when each operation was called and returned"
	}
	level := r.Definitions.Level
	bound, _ := level.StalenessBound()
	settling := consistency.SettlingOf(level)
	isMarked := func(read int32) bool { return converge.IsFinal(v, read) }
	return lostwrites.Count(ctx, s, lostwrites.Rules{
		IsMarked: isMarked,
		IsInTime: func(read int32) bool {
			return boundsTime(level, v, read) || settling != nil && settling.Timed && !isMarked(read)
		},
		OneOrder: level.HasSingleOrder(),
		RealTime: bound != nil || level.Name == "strong-snapshot-isolation" ||
			consistency.Implies(level.Name, "prefix-linearizable"),
		OnlyKey:        r.Report.Verdict.OnlyKey,
		ListsUncounted: o.Durable,
	}), ""
}

// boundsTime reports whether the level limits for how long a read may miss a write.
func boundsTime(level consistency.Level, v *history.View, read int32) bool {
	if promise, isPromised := level.PromiseOf(v, read); isPromised {
		return promise.Bound.Time >= 0
	}
	if entitled := level.Entitled(); entitled != nil {
		return entitled(v, read).Early > 0
	}
	bound, _ := level.StalenessBound()
	return bound != nil && bound.Time >= 0 || level.TimeLimit() > 0
}

// unreadUpdates returns, for an analysis, the last acknowledged update of each key that no other operation follows.
// onlyKey may be nil.
func unreadUpdates(s *spec.Subject, onlyKey *string) (unread []int32) {
	v := s.View
	clock := v.Clock()
	isUpdate := algo.Map(v.FName, func(f string) bool { return slices.Contains(s.Traits.Updates, s.Traits.Verb(f)) })
	for key, ops := range v.Keys() {
		completed := algo.Filter(ops, func(x int32) bool { return !v.Info[x] })
		updates := algo.Filter(completed, func(x int32) bool { return isUpdate[v.F[x]] })
		if updates == nil || onlyKey != nil && *onlyKey != v.KeyName[key] {
			continue
		}
		last := slices.MaxFunc(updates, func(a, b int32) int { return cmp.Compare(v.Ret[a], v.Ret[b]) })
		if !slices.ContainsFunc(completed, func(x int32) bool { return clock.ReturnedBefore(int(last), int(x)) }) {
			unread = append(unread, last)
		}
	}
	return unread
}

const countableModels = "Pinyon counts lost writes in registers, sets, lists of unique values, and counters that only grow"

// lossReport puts the losses of a result into words.
type lossReport struct {
	*decide.Result
	lostwrites.Losses
}

// mention reports missing writes, without changing the verdict.
func (l lossReport) mention() {
	missing := algo.Filter(l.Missing, func(m lostwrites.Missing) bool { return m.Reason != lostwrites.InTime })
	if missing == nil || l.lost() == nil && l.areAllRecent(missing) {
		return
	}
	brief := inNoFinalRead(missing)
	advice := "That may only be staleness. To demand that the final reads have every write, use --durable"
	if lost := l.lost(); lost != nil {
		brief += ", and " + phrase.Count(len(lost), "write") + " may be lost for good"
		if len(lost) == len(missing) {
			brief = inNoFinalRead(missing) + ", and may be lost"
		}
		advice = "A stale read does not explain that. To make a loss a violation, use --durable"
		missing = lost
	}
	// The check of the level is complete, so this is no warning. The line of the verdict shows its Brief all the same.
	notice := remark.NotInFinalReads.Notices(l.example(missing[0]) + ". " + advice)[0]
	notice.Brief = remark.Reword(brief)
	l.Report.Verdict.AddRemarks(notice)
}

// areAllRecent reports whether each final read came so soon after the write that it lacks that an ordinary lag accounts
// for it. A test that does not wait for its replicas ends like that.
func (l lossReport) areAllRecent(missing []lostwrites.Missing) bool {
	const callsPerLag = 10
	v := l.Report.Subject.View
	var slowest int64
	for x, isPending := range v.Info {
		if !isPending {
			slowest = max(slowest, v.Return[x]-v.Invoke[x])
		}
	}
	return algo.All(missing, func(m lostwrites.Missing) bool { return (v.Invoke[m.Read]-v.Return[m.Write])/callsPerLag < slowest })
}

// demandDurability makes a loss a violation, and keeps a history from passing if a loss may have gone unnoticed.
func (l lossReport) demandDurability(whyNot string) {
	if lost := l.lost(); lost != nil {
		keys := algo.SetOf(lost, func(m lostwrites.Missing) int { return m.Key })
		count := &report.LostWrites{Writes: len(lost), Keys: len(keys), Fails: true}
		l.Report.Run = &report.Run{Lost: count, IsDerived: true}
		for _, m := range lost[:min(len(lost), maxLossesShown)] {
			remark.NotInFinalReads.Note(&l.Report, "lost write: "+l.example(m))
		}
		return
	}
	if l.Missing != nil {
		brief := inNoFinalRead(l.Missing)
		l.Warn(remark.WritesMissing.Warning(brief, brief+": "+l.example(l.Missing[0])+". "+doubts[l.Missing[0].Reason]))
	}
	uncounted := func(where, why string) {
		brief := "lost writes were not counted" + where
		l.Warn(remark.LossesUncounted.Warning(brief, brief+", because "+why))
	}
	switch {
	case l.Unread != nil:
		advice := "end the test by reading all of every key, once the last write has returned"
		if l.Result.Losses != nil {
			advice = "end the test with a new consumer that polls each partition from its start until a poll is empty"
		}
		uncounted(" in "+phrase.Count(len(l.Unread), "key"), "no final read followed "+l.operation(l.Unread[0])+"; "+advice)
	case whyNot != "": // it is not even known whether there are final reads
		uncounted("", whyNot)
	case readsAreFresh(l.Result): // the level itself has tested the final reads
	case l.Opaque != nil:
		uncounted(" in "+phrase.Count(len(l.Opaque), "key"),
			"the model does not say how a read would show "+l.operation(l.Opaque[0])+"; "+countableModels)
	}
}

// maxLossesShown is how many lost writes get a notice of their own.
const maxLossesShown = 5

// doubts say why a missing write need not be lost, and how to tell.
var doubts = map[lostwrites.Reason]string{
	lostwrites.InTime: "The level allows the read to be that stale. To tell, wait for longer than its bound before the final reads",
	lostwrites.Stale: "The read may only be stale. To tell, read every key after the store has settled, " +
		`and give those reads the hint "final": 1`,
	lostwrites.Reordered: "At this level an earlier write may overwrite a later one. To tell, test with a set or a list, " +
		"or choose a level at which writes follow real time, such as timeline",
}

// lost returns the missing writes that no stale read explains.
func (l lossReport) lost() []lostwrites.Missing {
	return algo.Filter(l.Missing, func(m lostwrites.Missing) bool { return m.Reason == lostwrites.Lost })
}

func inNoFinalRead(missing []lostwrites.Missing) string {
	if len(missing) == 1 {
		return "1 acknowledged write is in no final read"
	}
	return phrase.Count(len(missing), "acknowledged write") + " are in no final read"
}

// example names a missing write, and a final read that lacks it.
func (l lossReport) example(m lostwrites.Missing) string {
	return fmt.Sprintf("%s lacks %s", l.operation(m.Read), l.operation(m.Write))
}

// operation names the operation at a position of the View.
func (l lossReport) operation(x int32) string {
	s := l.Report.Subject
	return fmt.Sprintf(`"%s" at %s`, report.Clipped(history.Readable(s.ShownText(x))), s.Where(x))
}
