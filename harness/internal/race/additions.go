package race

import (
	"slices"
	"strings"

	"pinyon/internal/algo"
	"pinyon/internal/dbproxy"
)

// This file makes the proxy's log one more read. A change that adds up, such as an INSERT or SET n = n + 1, must not be
// committed more often by two calls at once than in any serial round. That shows damage which none of the user's reads
// does, such as a second email. Fewer commits are no finding, since a call may rightly find its work done already.

// keepLog notes what the proxy has seen of r.
func (r *round) keepLog(log *Log) {
	r.additions = map[string]int{}
	for _, s := range dbproxy.CommittedAdditions(log.Statements) {
		r.additions[s.Shape]++
	}
	if r.Pause != nil {
		r.log = log
	}
}

// additionsIn returns the statements of a trace whose commits are counted. Those of jobs are in no trace, and must not
// count, since a pause gives a job the time to get into the round's log.
func additionsIn(trace []statement, ignoredTables []string) (additions []statement) {
	for i, s := range trace {
		// A row that the call removes again is a lock, or a draft.
		removesIt := func(later statement) bool {
			hasRemoved := later.IsDelete && !later.IsUndone && (later.Rows == nil || *later.Rows > 0)
			return s.IsInsert && hasRemoved && slices.Equal(later.Changes, s.Changes)
		}
		isItsTable := func(table string) bool { return strings.EqualFold(table, tableOf(s)) }
		if s.AddsUp && s.isParticularChange() && !slices.ContainsFunc(ignoredTables, isItsTable) &&
			!slices.ContainsFunc(trace[i:], removesIt) {
			additions = append(additions, s)
		}
	}
	return additions
}

// tableOf returns the table that a statement changes, or its key in Redis as the reports show it.
func tableOf(s statement) string {
	if words := strings.Fields(s.Text); s.IsRedis && len(words) > 1 {
		return words[1]
	}
	return s.Changes[0]
}

// learnAdditions takes the counts that differ between two serial rounds for noise.
func (e *evidence) learnAdditions(a, b *round) (hasLearned bool) {
	for _, shape := range slices.Concat(algo.SortedKeys(a.additions), algo.SortedKeys(b.additions)) {
		wasNoise := e.countVaries(shape)
		e.additionNoise.field(shape).learn([]any{a.additions[shape]}, []any{b.additions[shape]})
		isCounted := slices.ContainsFunc(e.additionsOf(a), func(s statement) bool { return s.Shape == shape })
		hasLearned = hasLearned || isCounted && !wasNoise && e.countVaries(shape)
	}
	return hasLearned
}

func (e *evidence) countVaries(shape string) bool { return e.additionNoise.fields[shape].hasMasked() }

// additionsOf returns one counted statement of each shape that the calls of r make.
func (e *evidence) additionsOf(r *round) (additions []statement) {
	for _, call := range r.Calls {
		for _, s := range e.additions[call.Write] {
			if !slices.ContainsFunc(additions, func(other statement) bool { return other.Shape == s.Shape }) {
				additions = append(additions, s)
			}
		}
	}
	return additions
}

// repeatedIn returns the statements that the round of j has committed more often than any round of its serial orders.
func (e *evidence) repeatedIn(j judgment) []statement {
	if j.hasTransientError() { // the service may be trying again, or making amends
		return nil
	}
	return algo.Filter(e.additionsOf(j.round), func(s statement) bool {
		isAsOften := func(serial *round) bool { return serial.additions[s.Shape] >= j.additions[s.Shape] }
		return !e.countVaries(s.Shape) && !slices.ContainsFunc(j.orders, func(order []Call) bool {
			return slices.ContainsFunc(e.serialRounds(order...), isAsOften)
		})
	})
}
