package report

// This file writes the totals of a Stream as Prometheus metrics, so that a monitoring system can watch a check
// that runs for days. In that format a family is one metric with its help text and type, and a sample is one
// line with a value, such as
//
//	pinyon_operations_total{outcome="ok"} 1234

import (
	"fmt"
	"strconv"
	"strings"
	"unicode/utf8"

	"pinyon/internal/algo"
)

// Metrics returns s in Prometheus' text format, version 0.0.4.
func (s *Stream) Metrics() string {
	var b strings.Builder
	familyName := "" // of the family that is being written
	beginFamily := func(name, metricType, help string) {
		familyName = "pinyon_" + name
		fmt.Fprintf(&b, "# HELP %s %s\n", familyName, help)
		fmt.Fprintf(&b, "# TYPE %s %s\n", familyName, metricType)
	}
	// suffix is what follows the family's name: labels in braces, and in a histogram "_sum" or the like.
	sample := func(suffix string, value any) { fmt.Fprintf(&b, "%s%s %v\n", familyName, suffix, value) }
	gauge := func(name, help string, value any) {
		beginFamily(name, "gauge", help)
		sample("", value)
	}

	beginFamily("operations_total", "counter", "Operations whose outcome is known.")
	sample(`{outcome="ok"}`, s.OK)
	sample(`{outcome="fail"}`, s.Failed)
	gauge("pending_operations", "Operations that timed out, or are in flight.", s.Pending)
	gauge("held_operations", "Operations that the last check had in memory.", s.Held)

	beginFamily("violations_total", "counter", "Violations, by the name of their anomaly.")
	for _, anomaly := range algo.SortedKeys(s.Anomalies) {
		sample("{anomaly="+labelValue(anomaly)+"}", s.Anomalies[anomaly])
	}
	gauge("failed_keys", "Keys that have had a violation.", s.FailedKeys)
	gauge("unknown_keys", "Keys without a violation for which part of the history is undecided.", s.UnknownKeys)

	if r := s.Recovery; r != nil {
		gauge("unavailable", "1 if the store did not recover in time from the latest round of faults.", algo.OneIf(r.Unavailable))
		gauge("recovery_seconds",
			"Time until the store served clients again after the latest round of faults.", r.Waited.Seconds())
		beginFamily("recovery_failures_total", "counter",
			"Rounds of faults from which the store did not recover in time.")
		sample("", r.Failures)
	}

	nodes := algo.SortedKeys(s.Lags)
	beginFamily("stale_reads_total", "counter", "Reads that missed an acknowledged write.")
	for _, node := range nodes {
		sample("{node="+labelValue(node)+"}", s.Lags[node].Stale)
	}
	beginFamily("read_staleness_seconds", "histogram",
		"Time from the return of the first write that a read missed to the call of the read.")
	for _, node := range nodes {
		lags := s.Lags[node]
		label := "node=" + labelValue(node)
		// Within[i] counts the reads that lagged by at most LagBuckets[i]; "le" means less than or equal.
		for i, bound := range LagBuckets {
			sample(fmt.Sprintf(`_bucket{%s,le="%g"}`, label, bound.Seconds()), lags.Within[i])
		}
		sample("_bucket{"+label+`,le="+Inf"}`, lags.Reads)
		sample("_sum{"+label+"}", lags.Total.Seconds())
		sample("_count{"+label+"}", lags.Reads)
	}
	return b.String()
}

// labelEscapes escapes the three characters that the format does not allow in the value of a label.
var labelEscapes = strings.NewReplacer(`\`, `\\`, `"`, `\"`, "\n", `\n`)

// labelValue returns text as the quoted value of a label. The format requires UTF-8, so any other text is
// first written as a Go string literal. Replacing the invalid bytes could give two nodes the same label.
func labelValue(text string) string {
	if !utf8.ValidString(text) {
		text = strconv.Quote(text)
	}
	return `"` + labelEscapes.Replace(text) + `"`
}
