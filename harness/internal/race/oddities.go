package race

// This file reports the concurrent rounds that left the data right, but whose replies no serial round has. Apart from
// server errors, they are no violations, since a reply may rightly show the other call's change already.

import (
	"fmt"
	"slices"
	"strings"

	"pinyon/engine/spec"
	"pinyon/internal/algo"
	"pinyon/internal/phrase"
	"pinyon/internal/remark"
)

// An oddity has the concurrent rounds of a pair that are odd in one way. All are timed, or all paused at one site.
type oddity struct {
	rounds []judgment
	site   *site // nil for timed rounds
	among  int   // how many rounds of that kind the pair has
}

// oddityOf returns the rounds that match, among the timed ones or else at the site that has the most.
func (s standing) oddityOf(matches func(judgment) bool) oddity {
	best := oddity{rounds: algo.Filter(s.judgments, matches), among: len(s.judgments)}
	for _, at := range s.sites {
		if rounds := algo.Filter(at.rounds, matches); len(rounds) > len(best.rounds) {
			best = oddity{rounds, at, len(at.rounds)}
		}
	}
	return best
}

// lackingFor is lackingRounds for an oddity.
func (s standing) lackingFor(o oddity, limit float64) int {
	return s.lackingRounds(len(o.rounds), o.among, limit)
}

// isBeyondChance reports whether an oddity has enough rounds, and the pair enough serial ones without it.
func (s standing) isBeyondChance(o oddity, limit float64) bool {
	return len(o.rounds) >= fewestRaces && s.lackingFor(o, limit) <= 0
}

// remarkOnOddities returns the warnings and the notices for a pair that has no finding, which they would only repeat.
func (rp reporter) remarkOnOddities(s standing) (remarks spec.Remarks) {
	all := slices.Concat(s.judgments, s.pausedJudgments())
	inRounds := func(odd oddity) string {
		where := ""
		if odd.site != nil {
			paused := rp.traces[s.calls[odd.site.client].Write][odd.site.after]
			where = fmt.Sprintf(" with a pause after %c's %s", 'A'+odd.site.client, paused.Text)
		}
		return fmt.Sprintf("%s: in %d of %s%s, the reads showed nothing wrong, but ", s.name(), len(odd.rounds), phrase.Count(odd.among, "round"), where)
	}
	if s.isBeyondChance(s.otherReplies, chanceOfWarning) {
		remarks.AddRemarks(remark.RepliesDiffer.Warning("the replies in "+s.name()+" fit no serial order",
			inRounds(s.otherReplies)+"the replies were those of neither order. That is a race if both callers are told "+
				"that they won, or if it shows damage that no read does. It is harmless if a reply only shows the other "+
				"call's change"+rp.replyLines(s.otherReplies.rounds[0])))
	} else if len(s.otherReplies.rounds) > 0 {
		remark.OddReplies.Note(&remarks, inRounds(s.otherReplies)+"the replies were those of neither order. "+
			"That may be noise; raise --rounds to tell")
	}
	if late := algo.Filter(all, func(j judgment) bool { return j.finding == lateJob }); len(late) > 0 {
		brief := "only a late job explains " + s.name()
		example := rp.example(rp.judgeBy(late[0].round, bothOrders(s.calls)))
		text := fmt.Sprintf("%s: %d of %s left what the calls leave in turn only if the second comes before the job of the "+
			"first. That is a race if the second should have seen the first's work, as with a coupon that a job redeems",
			brief, len(late), phrase.Count(len(all), "round"))
		for _, row := range algo.Filter(example.Table(), func(row []string) bool { return len(row) > 2 && row[1] != row[2] }) {
			text += fmt.Sprintf("\n  %s is %s at once, and %s in the order %s", row[0], row[1], row[2], example.Orders[1])
		}
		remarks.AddRemarks(remark.LateJob.Warning(brief, text))
	}
	failedClient := func(j judgment) int { return rp.newErrorIn(j, func(*observation) bool { return true }) }
	if failed := algo.Filter(all, func(j judgment) bool { return failedClient(j) >= 0 }); len(failed) > 0 {
		client := failedClient(failed[0])
		remark.NewErrors.Note(&remarks, inRounds(oddity{rounds: failed, among: len(all)})+
			"a call failed as it did in neither order; "+s.calls[client].Write+" got "+
			phrase.Clip(failed[0].replies[client].Error, 160))
	}
	return remarks
}

// replyLines sets the replies of a concurrent round beside those of each serial order. Each line begins with a line break.
func (rp reporter) replyLines(j judgment) (text string) {
	rounds := []*round{j.round}
	labels := []string{"at once"}
	for _, order := range rp.distinct(bothOrders(j.Calls)) {
		if serial := rp.typicalRound(order); serial != nil {
			rounds = append(rounds, serial)
			labels = append(labels, nameOfOrder(serial.Calls))
		}
	}
	for i, r := range rounds {
		label := labels[i] + ":"
		for at, call := range r.Calls {
			text += fmt.Sprintf("\n  %-10s %c got %s", label, 'A'+call.Client, r.replies[at].Excerpt)
			label = ""
		}
	}
	return text + rp.replyDifferences(j)
}

// replyDifferences names some fields in which the replies of j differ from those of the nearest serial round, since an
// excerpt may end before them. Each line begins with a line break.
func (rp reporter) replyDifferences(j judgment) string {
	const mostLines = 3
	var nearest []string
	// Two calls that make the same request share their serial rounds, but either may have come first.
	for _, order := range bothOrders(j.Calls) {
		r := rp.typicalRound(order)
		if r == nil {
			continue
		}
		var lines []string
		for at, call := range order {
			own := j.replies[call.Client]
			if !haveSameSource(own, r.replies[at]) {
				continue
			}
			values := []any{own.noise.without(own.value()), own.noise.without(r.replies[at].value())}
			for _, d := range (difference{values: values}).below() {
				texts := d.texts()
				lines = append(lines, fmt.Sprintf("\n  the reply to %c has %s %s, but %s in the order %s", 'A'+call.Client,
					phrase.JoinNonEmpty(" ", d.place, "="), phrase.Clip(texts[0], 80), phrase.Clip(texts[1], 80),
					nameOfOrder(order)))
			}
		}
		if lines == nil && j.finding == otherReplies {
			across := []map[*noise]repetition{rp.repetitionsAcrossCalls(j.round), rp.repetitionsAcrossCalls(r)}
			for _, d := range differentRepetitions(across) {
				lines = append(lines, fmt.Sprintf("\n  the replies have %s, but %s in the order %s",
					phrase.JoinNonEmpty(" ", d.place, show(d.values[0])), show(d.values[1]), nameOfOrder(order)))
			}
		}
		if nearest == nil || lines != nil && len(lines) < len(nearest) {
			nearest = lines
		}
	}
	return strings.Join(nearest[:min(len(nearest), mostLines)], "")
}
