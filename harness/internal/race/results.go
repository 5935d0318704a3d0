package race

// This file makes the report of a search, with the noise that all its rounds have shown.

import (
	"slices"
	"strings"

	"pinyon/consistency/report"
	"pinyon/engine/spec"
	"pinyon/internal/algo"
	"pinyon/internal/phrase"
	"pinyon/internal/remark"
)

// A reporter words what the evidence shows.
type reporter struct{ scheduler }

// results returns the verdicts on the pairs, with the remarks on what they have left untested.
func (rp reporter) results() *report.Races {
	r := &report.Races{Noise: rp.describeNoise()}
	unseen := slices.DeleteFunc(rp.writes(), rp.showsEffect)
	untested := map[obstacle][]string{} // the names of pairs
	for _, p := range rp.pairs {
		s := rp.standingOf(p)
		result := rp.resultOf(s)
		if why := rp.obstacleOf(s, unseen); result.Verdict == spec.Consistent && why != noObstacle {
			result.Verdict = spec.Vacuous
			result.Reason = why.String()
			untested[why] = append(untested[why], p.name())
		}
		r.Pairs = append(r.Pairs, result)
		if result.Example == nil {
			r.AddRemarks(rp.remarkOnOddities(s)...)
		}
	}
	delete(untested, noEffect) // the warnings about its writes say so
	r.AddRemarks(slices.Concat(noticesOfWaits(r.Pairs), rp.warnings(unseen, untested), rp.warningsOfEffects(),
		rp.warningsOfProxy())...)
	return r
}

// describeNoise lists what is left out of the reads.
func (rp reporter) describeNoise() []string {
	notes := map[aspect]string{itsPresence: " (and whether it is there)", itsKeys: " (only the keys that are ids)"}
	lines := algo.Map(rp.ignoredFields(), func(f field) string { return rp.api.nameOf(f) + notes[f.aspect] })
	return slices.Compact(algo.Sorted(lines))
}

// warnings takes the names of the writes that show no effect, and of the pairs that were not tested, by the reason.
func (rp reporter) warnings(unseen []string, untested map[obstacle][]string) (warnings []spec.Remark) {
	warn := func(kind remark.Kind, brief, rest string) {
		warnings = append(warnings, kind.Warning(brief, brief+rest))
	}
	for _, write := range unseen {
		warn(remark.EffectUnseen, "no read shows an effect of "+write, ", except perhaps in the noise that -v lists, so "+
			"its races may go unseen. Check that it works, and that neither its path nor its body names other data, "+
			"where the cleanup would miss what it adds. Then add a read that shows it, or raise --settle if its effect "+
			"is delayed"+rp.replyAlone(write).Transcript)
	}
	for i, name := range rp.api.Reads {
		if rp.anySerial(func(r *round) bool { return rp.textOf(r.state[i]) == encode(masked) }) {
			warn(remark.ReadUnchecked, "all of the read "+name+" is noise",
				", so it was not compared. Let it return only the data of one round, or select that with out")
		}
		for _, order := range algo.SortedKeys(rp.serial) {
			if at := slices.IndexFunc(rp.serial[order], func(r *round) bool { return rp.hasLostRead(r, i) }); at >= 0 {
				warn(remark.ReadUnchecked, "the read "+name+" began to fail after the trial",
					", and showed no data in those rounds"+rp.serial[order][at].state[i].Transcript)
				break
			}
		}
	}
	for _, why := range algo.SortedKeys(untested) {
		warn(remark.PairUntested, why.String()+" in "+phrase.Count(len(untested[why]), "pair"),
			", so no race could show there: "+strings.Join(untested[why], ", ")+why.advice())
	}
	for _, key := range rp.api.Unused {
		warn(remark.SettingUnused, "the key "+key+" under http had no effect", ", since it is meant for pinyon run")
	}
	return warnings
}

func (rp reporter) resultOf(s standing) report.RacePair {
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
	isJudged := rp.missingOrders(s) == nil
	// A service that a race has damaged cannot play the rounds that would confirm that race, so those so far must do.
	// That the setup has broken is a sign of its own, so a weaker test is enough.
	hasLastingEvidence := rp.isDamaged && s.isBeyondChance(oddity{rounds: races, among: len(all)}, chanceOfWarning)
	confirmed := s.confirmedSite()
	if confirmed == nil && hasLastingEvidence {
		confirmed = s.suspectSite()
	}
	if confirmed != nil {
		races = confirmed.races()
	}
	// One or two server errors may be a gateway's, and get only a notice.
	isSuspect := confirmed != nil || len(races) >= fewestRaces || slices.ContainsFunc(races, isDamage)
	var example judgment
	if isSuspect {
		example = rp.commonest(races)
		result.Example = rp.example(example)
	}
	switch {
	case isJudged && confirmed != nil:
		result.Verdict = spec.Violation
		result.Window = rp.window(s, confirmed, example.round)
	case isJudged && (s.isConfirmed(fewestRaces) || hasLastingEvidence):
		result.Verdict = spec.Violation
	case rp.nextRounds(s) != nil:
		result.Verdict = spec.Unknown
		result.Reason = "the search stopped before it had finished this pair"
	case isSuspect:
		result.Verdict = spec.Unknown
		result.Reason = "further rounds did not confirm it, so it may be rare or only noise; raise --rounds"
	}
	return result
}
