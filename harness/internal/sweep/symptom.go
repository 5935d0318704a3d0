package sweep

// This file reduces a failed run to what it can have in common with other runs: a symptom without the run's own
// numbers, and the faults that came before the failure. A sweep groups its failures by these.

import (
	"cmp"
	"fmt"
	"math"
	"path/filepath"
	"strings"

	"pinyon/consistency/report"
	"pinyon/faultnet"
	"pinyon/harness/internal/nemesis"
	"pinyon/internal/algo"
	"pinyon/internal/lazyregexp"
)

// Symptom says how a run failed, in words that are the same for other runs that fail in the same way, or returns "".
// at is the time by which the failure had happened, or 0 if that is not known.
func Symptom(checked *report.Input) (symptom string, at int64) {
	verdict, _ := checked.Run.Verdict(checked.Verdict)
	if verdict == report.Violation {
		if anomaly := checked.Anomaly(checked.FirstViolation()); anomaly != nil {
			at, _ = checked.Onset()
			return string(anomaly.Name), at
		}
	}
	if failure := checked.Run.WorstFailure(); failure != nil && failure.Verdict == verdict {
		// A message often names a file of the node, whose path contains the name of the run's directory.
		message := strings.ReplaceAll(failure.Symptom, filepath.Base(filepath.Dir(checked.Path))+"/", "RUN/")
		return withoutNumbers(message), failure.At
	}
	if verdict == report.Violation {
		return string(verdict), 0
	}
	return "", 0
}

// numberInMessage matches a hexadecimal number with at least one digit, such as an address or the ID of a member, and
// the digits within any other word.
var numberInMessage = lazyregexp.New(`\b(0x)?[0-9a-f]*[0-9][0-9a-f]*\b|[0-9]+`)

// withoutNumbers replaces each number in a message by N, and keeps only the beginning. Long messages have been cut
// before, at a place that depends on the lengths of their numbers.
func withoutNumbers(message string) string {
	return fmt.Sprintf("%.150s", numberInMessage().ReplaceAllString(message, "N"))
}

// FaultsBefore names the faults that were applied by the time at, in the order in which they began. An at of 0 stands
// for the end of the run. The name of a fault that waited for an event includes that event, as in "kill on fsync".
func FaultsBefore(faults []nemesis.Evidence, at int64) (names []string) {
	at = cmp.Or(at, math.MaxInt64)
	for _, e := range algo.SortedFunc(faults, func(a, b nemesis.Evidence) int { return cmp.Compare(a.From, b.From) }) {
		if !e.Applied || e.From > at {
			continue
		}
		name := e.Label()
		if e.Step.Kind == faultnet.Drop {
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
