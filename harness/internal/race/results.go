package race

// This file makes the report of a search, with the noise that all its rounds have shown.

import (
	"fmt"
	"slices"
	"strings"

	"pinyon/consistency/report"
	"pinyon/engine/spec"
	"pinyon/internal/algo"
	"pinyon/internal/phrase"
	"pinyon/internal/remark"
)

// results returns the report. stopped is why the search ended early, or nil.
func (t *tester) results(stopped error) *report.Races {
	r := &report.Races{}
	if stopped != nil {
		r.Stopped = stopped.Error()
	}
	unseen := slices.DeleteFunc(t.writes(), t.showsEffect)
	untested := map[string][]string{} // the names of pairs, by the reason
	for _, p := range t.pairs {
		s := t.standingOf(p)
		result := t.resultOf(s, unseen)
		r.Pairs = append(r.Pairs, result)
		if result.Verdict == spec.Vacuous && result.Reason != needsOtherWrite && result.Reason != noEffect {
			untested[result.Reason] = append(untested[result.Reason], p.name())
		}
		warnings, notices := t.remarkOnOddities(s)
		r.AddRemarks(warnings...)
		r.AddRemarks(notices...)
	}
	r.AddRemarks(noticesOfWaits(r.Pairs)...)
	if t.whySmaller != "" {
		r.AddRemarks(remark.SmallerBatches.Notices(fmt.Sprintf("%s when many rounds had their data at once, as "+
			"with a quota, a queue or the first page of a list, so the search went on with %d at a time", t.whySmaller, t.batchSize))...)
	}
	var ignoredData []string
	for from, n := range t.noise {
		if !slices.Contains(t.api.Reads, from.operation) {
			continue
		}
		for _, field := range n.describe(from.operation) {
			r.Noise = append(r.Noise, field.text)
			if field.mayHideRaces {
				ignoredData = append(ignoredData, field.text)
			}
		}
	}
	r.Noise = slices.Compact(algo.Sorted(r.Noise))
	r.AddRemarks(slices.Concat(t.warnings(unseen, untested), t.warningsOfProxy(), t.warningsOfHarm())...)
	if ignoredData != nil && r.Verdict() == spec.Consistent {
		r.AddRemarks(remark.FieldsIgnored.Notices("these fields look like neither ids nor times, but differ " +
			"even between serial rounds, so a race in them would go unseen: " +
			strings.Join(slices.Compact(algo.Sorted(ignoredData)), ", "))...)
	}
	return r
}

// warnings takes the names of the writes that show no effect, and of the pairs that were not tested, by the reason.
func (t *tester) warnings(unseen []string, untested map[string][]string) (warnings []spec.Remark) {
	warn := func(kind remark.Kind, brief, rest string) {
		warnings = append(warnings, kind.Warning(brief, brief+rest))
	}
	for _, write := range unseen {
		warn(remark.EffectUnseen, "no read shows an effect of "+write, ", except perhaps in the noise that -v lists, so "+
			"its races may go unseen. Check that it works, and that neither its path nor its body names other data, "+
			"where the cleanup would miss what it adds. Then add a read that shows it, or raise --settle if its effect "+
			"is delayed"+t.replyAlone(write).Transcript)
	}
	for i, name := range t.api.Reads {
		if t.anySerial(func(r *round) bool { return t.textOf(r.state[i]) == encode(masked) }) {
			warn(remark.ReadUnchecked, "all of the read "+name+" is noise",
				", so it was not compared. Let it return only the data of one round, or select that with out")
		}
		for _, order := range algo.SortedKeys(t.serial) {
			if at := slices.IndexFunc(t.serial[order], func(r *round) bool { return t.hasLostRead(r, i) }); at >= 0 {
				warn(remark.ReadUnchecked, "the read "+name+" began to fail after the trial",
					", and showed no data in those rounds"+t.serial[order][at].state[i].Transcript)
				break
			}
		}
	}
	for _, reason := range algo.SortedKeys(untested) {
		warn(remark.PairUntested, reason+" in "+phrase.Count(len(untested[reason]), "pair"),
			", so no race could show there: "+strings.Join(untested[reason], ", "))
	}
	for _, key := range t.api.Unused {
		warn(remark.SettingUnused, "the key "+key+" under http had no effect", ", since it is meant for pinyon run")
	}
	return warnings
}

func (t *tester) resultOf(s standing, unseen []string) report.RacePair {
	all := slices.Concat(s.judgments, s.pausedJudgments())
	races := algo.Filter(all, isRace)
	result := report.RacePair{
		Operations:   [2]string{s.calls[0].Write, s.calls[1].Write},
		Rounds:       len(all),
		Overlapped:   algo.Count(all, judgment.overlapped),
		SerialRounds: s.serialCount,
		Races:        len(races),
	}
	s.countPauses(&result)
	// A race cannot be told from a serial order that was never played.
	isJudged := t.missingOrders(s) == nil
	confirmed := s.confirmedSite()
	if confirmed != nil {
		races = confirmed.races()
	}
	if len(races) > 0 {
		result.Example = t.example(t.commonest(races))
	}
	switch {
	case isJudged && confirmed != nil:
		result.Verdict = spec.Violation
		result.Window = t.window(s, confirmed)
	case isJudged && s.isConfirmed(fewestRaces):
		result.Verdict = spec.Violation
	case t.nextRounds(s) != nil:
		result.Verdict = spec.Unknown
		result.Reason = "the search stopped before it had finished this pair"
	case len(races) > 0:
		result.Verdict = spec.Unknown
		result.Reason = "further rounds did not confirm it, so it may be rare or only noise; raise --rounds"
	case s.isThrottled():
		result.Verdict = spec.Vacuous
		result.Reason = "a rate limit kept refusing calls"
	default:
		result.Reason = t.whyUntested(s, unseen)
		if result.Reason != "" {
			result.Verdict = spec.Vacuous
		}
	}
	return result
}

// These reasons for a vacuous pair get no warning of their own. The first is to be expected, and the second follows from
// the warnings about its writes.
const (
	needsOtherWrite = "a call works only after another write"
	noEffect        = "no read shows an effect of either call"
)

// whyUntested says why the rounds of a pair could not have shown a race, or returns "".
func (t *tester) whyUntested(s standing, unseen []string) string {
	concurrent := algo.Map(slices.Concat(s.judgments, s.pausedJudgments()), func(j judgment) *round { return j.round })
	if !slices.ContainsFunc(concurrent, (*round).overlapped) {
		return "the calls never overlapped"
	}
	serial := slices.Concat(algo.Map(bothOrders(s.calls), func(order []Call) []*round { return t.serialRounds(order...) })...)
	for _, call := range s.calls {
		hasSuccess := func(r *round) bool {
			return r.Calls[0].Write == call.Write && r.replies[0].succeeded() || r.endsWithSuccessOf(call.Write)
		}
		switch {
		case slices.ContainsFunc(slices.Concat(serial, concurrent), hasSuccess):
		case slices.ContainsFunc(t.serialRounds(Call{Write: call.Write}), hasSuccess):
			return call.Write + " always failed"
		default:
			return needsOtherWrite
		}
	}
	hasNoRead := func(r *round) bool {
		return algo.All(algo.Identity(len(r.state)), func(read int32) bool { return t.hasLostRead(r, int(read)) })
	}
	successes := func(r *round) int { return algo.Count(r.replies, (*observation).succeeded) }
	switch {
	case algo.All(concurrent, func(r *round) bool { return successes(r) == 0 }):
		return "both calls always failed"
	case algo.All(serial, hasNoRead):
		return "all reads failed"
	case slices.Contains(unseen, s.calls[0].Write) && slices.Contains(unseen, s.calls[1].Write) &&
		algo.All(serial, func(r *round) bool { return successes(r) == 2 }):
		return noEffect
	}
	return ""
}
