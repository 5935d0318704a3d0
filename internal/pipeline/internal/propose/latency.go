package propose

// This file finds the column that says how long each call took. Many logs also time a part of the call, such as the
// wait for the first byte. With such a column, a write would seem to have returned before it took effect.

import (
	"cmp"
	"slices"
	"strings"

	"pinyon/internal/algo"
	"pinyon/internal/logtext"
	"pinyon/internal/phrase"
)

// latenciesOfTools has the names for the length of a call that could also mean something else. What it says about
// each is only the likelier answer to a question.
var latenciesOfTools = map[string]struct{ isInSeconds, isStampedAtReturn bool }{
	"request_time":  {isInSeconds: true, isStampedAtReturn: true}, // nginx
	"time_total":    {isInSeconds: true},                          // curl
	"total_time":    {isInSeconds: true},                          // libcurl
	k6Latency:       {isStampedAtReturn: true},
	"response_time": {},
}

// jmeterLatency is JMeter's column for the whole call. Its column Latency ends at the first part of the response.
const jmeterLatency = "elapsed"

// k6 writes a row for each metric of a request. The column k6Metric names the metric, and k6Latency has its value.
const k6Metric, k6Latency = "metric_name", "metric_value"

// isFromJMeter reports whether the table has JMeter's names for its times.
func (t *table) isFromJMeter() bool {
	return slices.Contains(t.sample.Columns, "timeStamp") && slices.Contains(t.sample.Columns, jmeterLatency)
}

// findLatency returns the one of the candidates that has the length of the whole call, or "".
func (t *table) findLatency(candidates []string) string {
	if slices.Equal(texts(t.rows, k6Metric), []string{"http_req_duration"}) && isFull(t.rows, k6Latency) {
		t.taken[k6Metric] = true
		return cmp.Or(t.stated.one("took"), k6Latency)
	}
	if t.stated.has("took") {
		return t.pick(candidates, wanted{name: "took"})
	}
	if t.isFromJMeter() && slices.Contains(candidates, jmeterLatency) {
		return jmeterLatency
	}
	ofTools := algo.Filter(candidates, func(c string) bool {
		_, isKnown := latenciesOfTools[ownName(c)]
		return isKnown && !t.isWallClock(c) && c != t.stated.one("invoke")
	})
	// A request_time beside a response_time is an instant, and so is either if the log has no other clock.
	if len(ofTools) > 1 || !slices.ContainsFunc(candidates, t.isWallClock) {
		ofTools = nil
	}
	isOfTool := func(c string) bool { return slices.Contains(ofTools, c) }
	took := t.pick(candidates, wanted{name: "took", words: tookWords, orElse: isOfTool})
	for _, other := range candidates {
		switch {
		case took == "", !isOfTool(other) && !namesWholeCall(other), !t.isLonger(other, took):
		// A column such as elapsed may also count from the start of the test.
		case t.mostlyRises(other):
			return t.chooseValue("Which column has the length of the whole call?", "took", took, other)
		default:
			took = other
		}
	}
	return took
}

// isWallClock reports whether a column of times has dates, times of day or Unix times.
func (t *table) isWallClock(column string) bool {
	if number, isPlain := t.firstNumber(column); isPlain {
		return number > 1e9
	}
	return strings.Contains(filling(t.rows, column)[0].text(column), ":")
}

// namesWholeCall reports whether a name is that of a duration, and of nothing but the call. So total_ms is such a name,
// but lease_duration is not.
func namesWholeCall(column string) bool {
	const durations = "latency duration elapsed took dur rtt taken"
	units := "time " + phrase.Join(unitsByWord, " ", func(unit [2]string) string { return unit[1] })
	isDuration := named(column, durations) || named(column, "total") && named(column, units)
	return isDuration && algo.All(logtext.Words(ownName(column)), func(word string) bool {
		return logtext.HasWord(word, durations+" "+units+" total http request req response call client")
	})
}

// isLonger reports whether the duration in column a exceeds that in b in some row, and falls short of it in none.
func (t *table) isLonger(a, b string) bool {
	unitA := cmp.Or(t.evidentUnit(a), t.evidentUnit(b), "ms")
	unitB := cmp.Or(t.evidentUnit(b), unitA)
	exceeds := false
	for _, r := range filling(filling(t.rows, a), b) {
		lengthA, _ := t.timeOf(r, a, unitA)
		lengthB, _ := t.timeOf(r, b, unitB)
		if lengthA < lengthB {
			return false
		}
		exceeds = exceeds || lengthA > lengthB
	}
	return exceeds
}

// mostlyRises reports whether a column of times falls in less than a quarter of its rows. Latencies fall in about half.
func (t *table) mostlyRises(column string) bool {
	rows := filling(t.rows, column)
	falls := 0
	var previous int64
	for _, r := range rows {
		length, _ := t.timeOf(r, column, "ms")
		falls += algo.OneIf(length < previous)
		previous = length
	}
	return 4*falls < len(rows)
}
