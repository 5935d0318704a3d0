package race

// This file makes the report of a search, with the noise that all its rounds have shown.

import (
	"cmp"
	"fmt"
	"reflect"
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
		r.Warnings = append(r.Warnings, warnings...)
		r.Notices = append(r.Notices, notices...)
	}
	r.Notices = append(r.Notices, noticesOfWaits(r.Pairs)...)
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
	r.Warnings = slices.Concat(r.Warnings, t.warnings(unseen, untested), t.warningsOfProxy(), t.warningsOfHarm())
	if ignoredData != nil && r.Verdict() == spec.Consistent {
		r.Notices = append(r.Notices, remark.FieldsIgnored.Notices("these fields look like neither ids nor times, but differ "+
			"even between serial rounds, so a race in them would go unseen: "+
			strings.Join(slices.Compact(algo.Sorted(ignoredData)), ", "))...)
	}
	return r
}

// warnings takes the names of the writes that show no effect, and of the pairs that were not tested, by the reason.
func (t *tester) warnings(unseen []string, untested map[string][]string) (warnings []spec.Warning) {
	warn := func(kind remark.Kind, brief, rest string) {
		warnings = append(warnings, kind.Warning(brief, brief+rest))
	}
	for _, write := range unseen {
		warn(remark.EffectUnseen, "no read shows an effect of "+write, ", except perhaps in the noise that -v lists, so "+
			"its races may go unseen. Check that it works, add a read that shows it, or raise --settle if its effect is delayed"+
			t.replyAlone(write).Transcript)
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
	races := filter(all, isRace)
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
		result.Reason = "a rate limit kept refusing calls with the status 429"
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

// commonest returns the first of the races whose state is the most common.
func (t *tester) commonest(races []judgment) judgment {
	timesOf := func(j judgment) int {
		return algo.Count(races, func(other judgment) bool { return slices.EqualFunc(j.state, other.state, t.areSame) })
	}
	return slices.MaxFunc(races, func(a, b judgment) int { return timesOf(a) - timesOf(b) })
}

// example sets a concurrent round beside one round of each serial order.
func (t *tester) example(j judgment) *report.RaceExample {
	kinds := map[finding]string{hang: "hang", wrongState: "state", wrongOutcomes: "outcomes"}
	e := &report.RaceExample{Kind: kinds[j.finding], Offset: j.Offset, Orders: []string{"at once"}}
	for client, reply := range j.replies {
		e.Calls[client] = report.RaceCall{Requests: reply.Requests, Error: reply.Error, Outcomes: []string{outcomeOf(reply)}}
	}
	rounds := []*round{j.round}
	for _, order := range t.distinct(j.orders) {
		serial := t.typicalRound(order)
		if serial == nil {
			continue
		}
		rounds = append(rounds, serial)
		e.Orders = append(e.Orders, nameOfOrder(order))
		outcomes := [2]string{"(not sent)", "(not sent)"}
		for i, call := range order {
			outcomes[call.Client] = outcomeOf(serial.replies[i])
		}
		for client, outcome := range outcomes {
			e.Calls[client].Outcomes = append(e.Calls[client].Outcomes, outcome)
		}
	}
	for _, d := range tellingDifferences(rounds) {
		field := report.RaceField{
			Read: t.api.Reads[d.read], Status: j.state[d.read].Status, Path: d.path, Place: d.place,
			Values: phrase.Each(d.values, func(value any) string { return phrase.Clip(show(value), 400) }),
		}
		if j.finding == wrongState {
			field.Out = outWithout(j.state[d.read], d.path)
		}
		e.Fields = append(e.Fields, field)
	}
	return e
}

// typicalRound returns a round of a serial order, if possible one without a chance error, or nil if there is none.
func (t *tester) typicalRound(order []Call) *round {
	rounds := t.serialRounds(order...)
	if rounds == nil {
		return nil
	}
	return rounds[max(0, slices.IndexFunc(rounds, func(r *round) bool { return !r.hasTransientError() }))]
}

// tellingDifferences returns the fields whose values no serial round has. If there are none, the state mixes those of
// several orders, and it returns the fields that rule out each of them, beginning with the nearest.
func tellingDifferences(rounds []*round) (telling []difference) {
	const mostFields, fieldsPerOrder = 50, 3
	all := differences(rounds)
	those := func(matches func(difference) bool) []difference {
		return slices.DeleteFunc(slices.Clone(all), func(d difference) bool { return !matches(d) })
	}
	if telling = those(difference.fitsNoOrder); len(telling) > 0 {
		return telling[:min(len(telling), mostFields)]
	}
	var byOrder [][]difference
	for i := 1; i < len(rounds); i++ {
		byOrder = append(byOrder, those(func(d difference) bool { return d.differsFrom(i) }))
	}
	algo.SortStableFunc(byOrder, func(a, b []difference) int { return len(a) - len(b) })
	for _, list := range byOrder {
		for _, d := range list[:min(len(list), fieldsPerOrder)] {
			if !slices.ContainsFunc(telling, func(other difference) bool { return reflect.DeepEqual(other, d) }) {
				telling = append(telling, d)
			}
		}
	}
	return telling
}

func nameOfOrder(order []Call) string {
	letters := phrase.Each(order, func(c Call) string { return string(rune('A' + c.Client)) })
	if len(order) == 1 {
		return "only " + letters[0]
	}
	return cmp.Or(strings.Join(letters, ", then "), "neither")
}

func outcomeOf(reply *observation) string {
	switch {
	case reply.Status == 0:
		return "no reply"
	case reply.succeeded():
		return fmt.Sprint(reply.Status)
	}
	return fmt.Sprint(reply.Status, " (failed)")
}

// outWithout returns an out for a read that leaves out the field at path, or "" if there is none.
func outWithout(read *observation, path string) string {
	// A key with a brace stands for one that differs from round to round.
	if path == "" || read.IsText || strings.Contains(path, "{") {
		return ""
	}
	path = "." + strings.TrimPrefix(strings.ReplaceAll(path, "[]", "[]?"), ".") // in other rounds, a list may be null
	return phrase.JoinNonEmpty(" | ", read.Out, "del("+path+")")
}
