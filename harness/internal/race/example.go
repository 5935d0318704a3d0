package race

// This file sets a round that has raced beside the serial ones, for the report.

import (
	"cmp"
	"fmt"
	"reflect"
	"slices"
	"strings"

	"pinyon/consistency/report"
	"pinyon/internal/algo"
	"pinyon/internal/phrase"
)

// commonest returns the first of the races whose state is the most common. Damage tells more than a server error,
// unless it is so rare that it may be noise.
func (rp reporter) commonest(races []judgment) judgment {
	if damages := algo.Filter(races, isDamage); len(damages) >= min(fewestRaces, len(races)-len(damages)+1) {
		races = damages
	}
	timesOf := func(j judgment) int {
		return algo.Count(races, func(other judgment) bool { return slices.EqualFunc(j.state, other.state, rp.areSame) })
	}
	return slices.MaxFunc(races, func(a, b judgment) int { return timesOf(a) - timesOf(b) })
}

// example sets a concurrent round beside one round of each serial order.
func (rp reporter) example(j judgment) *report.RaceExample {
	kinds := map[finding]string{
		hang: "hang", wrongState: "state", wrongOutcomes: "outcomes", repeatedChange: "repeated", serverError: "error",
	}
	e := &report.RaceExample{Kind: kinds[j.finding], Offset: j.Offset, Orders: []string{"at once"}}
	for client, reply := range j.replies {
		e.Calls[client] = report.RaceCall{Requests: reply.Requests, Error: reply.Error, Outcomes: []string{outcomeOf(reply)}}
	}
	rounds := []*round{j.round}
	var orders [][]Call
	for _, order := range rp.distinct(j.orders) {
		serial := rp.typicalRound(order)
		isKnown := func(r *round) bool { return slices.EqualFunc(r.state, serial.state, rp.areSame) }
		if serial == nil || serial.Job != nil && slices.ContainsFunc(rounds[1:], isKnown) {
			continue
		}
		rounds = append(rounds, serial)
		orders = append(orders, order)
		e.Orders = append(e.Orders, nameOfOrder(order))
		outcomes := [2]string{"(not sent)", "(not sent)"}
		for i, call := range order {
			outcomes[call.Client] = outcomeOf(serial.replies[i])
		}
		for client, outcome := range outcomes {
			e.Calls[client].Outcomes = append(e.Calls[client].Outcomes, outcome)
		}
	}
	for _, s := range rp.repeatedIn(j) {
		times := algo.Map(rounds, func(r *round) string { return phrase.Count(r.additions[s.Shape], "time") })
		e.Fields = append(e.Fields, report.RaceField{Path: s.Text, Place: "committed " + phrase.Clip(s.Text, 70), Values: times, Table: tableOf(s)})
	}
	var telling []difference
	if j.finding <= wrongOutcomes { // otherwise the state is that of some order
		telling = tellingDifferences(rounds)
	}
	for i, d := range telling {
		field := report.RaceField{
			Read: rp.api.Reads[d.read], Status: j.state[d.read].Status, Path: d.path, Place: d.place,
			Values: d.texts(),
		}
		if j.finding == wrongState {
			field.Out = outWithout(j.state[d.read], d.path)
		}
		e.Fields = slices.Insert(e.Fields, i, field) // what the reads show comes first
	}
	for client, own := range j.replies {
		if j.finding != hang {
			e.Calls[client].Fields = replyFields(own, client, rounds[1:], orders)
		}
	}
	return e
}

// replyFields returns some fields in which the reply to a client differs from those with the same status in serial rounds.
// A reply with the status 200 may be a page with an error.
func replyFields(own *observation, client int, serial []*round, orders [][]Call) (fields []report.RaceField) {
	const mostFields = 3
	d := difference{values: []any{own.noise.without(own.value())}}
	var columns []int // of the values of d, among all the rounds
	for i, r := range serial {
		at := slices.IndexFunc(orders[i], func(c Call) bool { return c.Client == client })
		if at >= 0 && haveSameSource(own, r.replies[at]) {
			d.values = append(d.values, own.noise.without(r.replies[at].value()))
			columns = append(columns, i+1)
		}
	}
	found := d.below()
	// The longest texts come first, since a message says more than a changed number or a missing field.
	size := func(d difference) int {
		return len(slices.MaxFunc(d.texts(), func(a, b string) int { return len(a) - len(b) }))
	}
	algo.SortStableFunc(found, func(a, b difference) int { return size(b) - size(a) })
	for _, one := range found[:min(len(found), mostFields)] {
		texts := one.texts()
		values := slices.Repeat([]string{"(another status)"}, len(serial)+1)
		values[0] = texts[0]
		for i, column := range columns {
			values[column] = texts[i+1]
		}
		fields = append(fields, report.RaceField{Status: own.Status, Path: one.path, Place: one.place, Values: values})
	}
	return fields
}

// typicalRound returns a round of a serial order, if possible one without a chance error, or nil if there is none.
func (e *evidence) typicalRound(order []Call) *round {
	rounds := e.serialRounds(order...)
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
	if len(order) == 2 && order[0].HasLateJob {
		letters = append(letters, letters[0]+"'s job")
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
