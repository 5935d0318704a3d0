package harness

// This file reduces a failed run to what it can have in common with other runs: a symptom without the run's own
// numbers, and the faults that came before the failure. A sweep groups its failures by these.

import (
	"cmp"
	"fmt"
	"math"
	"path/filepath"
	"regexp"
	"slices"
	"strings"

	"pinyon/consistency/report"
	"pinyon/engine/spec"
	"pinyon/faultnet"
	"pinyon/internal/algo"
)

// Symptom says how a run failed, in words that are the same for other runs that fail in the same way: the name of
// its anomaly, the message of its crash without numbers, or what the store no longer served. It returns "" unless the
// verdict is a violation, a crash or unavailability. checked must have a Verdict and a Run.
//
// at is the time by which the failure had happened, in ns since the run started, or 0 if that is not known.
func Symptom(checked *report.Input) (symptom string, at int64) {
	run := checked.Run
	switch verdict, why := run.Verdict(checked.Verdict); verdict {
	case spec.Violation.String():
		anomaly := checked.Anomaly(checked.FirstViolation())
		if anomaly == nil && run.Lost != nil && run.Lost.Fails {
			return "acknowledged writes are lost", 0
		}
		if anomaly == nil {
			return withoutNumbers(cmp.Or(why, verdict)), 0
		}
		for _, op := range anomaly.Ops {
			at = max(at, op.Invoke)
			if op.Return != nil {
				at = max(at, *op.Return)
			}
		}
		return string(anomaly.Name), at
	case report.Crashed:
		crash := run.Crashes[slices.IndexFunc(run.Crashes, func(c report.Crash) bool { return !c.Allowed })]
		// A message often names a file of the node, whose path contains the name of the run's directory.
		message := strings.ReplaceAll(crash.Message, filepath.Base(filepath.Dir(checked.Path))+"/", "RUN/")
		return withoutNumbers(cmp.Or(message, crash.Status)), crash.At
	case report.Unavailable:
		i := slices.IndexFunc(run.Unavailable, func(u report.Unavailability) bool { return !u.Allowed })
		outage := run.Unavailable[i]
		if outage.Node == "" {
			return "no node serves a " + outage.Missed, 0
		}
		return "a node serves no " + outage.Missed, 0
	}
	return "", 0
}

// numberInMessage matches a hexadecimal number with at least one digit, such as an address or the ID of a member, and
// the digits within any other word.
var numberInMessage = regexp.MustCompile(`\b(0x)?[0-9a-f]*[0-9][0-9a-f]*\b|[0-9]+`)

// withoutNumbers replaces each number in a message by N, and keeps only the beginning. Long messages have been cut
// before, at a place that depends on the lengths of their numbers.
func withoutNumbers(message string) string {
	return fmt.Sprintf("%.150s", numberInMessage.ReplaceAllString(message, "N"))
}

// faultsBefore names the faults that were applied by the time at, in the order in which they began. An at of 0 stands
// for the end of the run. The name of a fault that waited for an event includes that event, as in "kill on fsync".
func faultsBefore(faults []Evidence, at int64) (names []string) {
	at = cmp.Or(at, math.MaxInt64)
	for _, e := range algo.SortedFunc(faults, func(a, b Evidence) int { return cmp.Compare(a.From, b.From) }) {
		if !e.Applied || e.From > at {
			continue
		}
		name := e.Label()
		if e.Kind == faultnet.Drop {
			name = "partition"
		}
		switch trigger := e.Step.Trigger; {
		case trigger.On == faultnet.OnAction && trigger.Match != "":
			name += " on " + trigger.Match
		case trigger.On != "":
			name += " on " + string(trigger.On)
		}
		names = append(names, name)
	}
	return names
}
