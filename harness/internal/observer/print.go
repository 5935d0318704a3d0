package observer

import (
	"fmt"
	"slices"
	"time"

	"pinyon/consistency/anomaly"
	"pinyon/consistency/report"
	"pinyon/internal/phrase"
)

const maxPrintedErrors = 3 // of clients, and again of logs

// PrintUnsent accounts for the attempts that appear among the errors, but not among the operations.
func PrintUnsent(stats *report.Statistics, line func(format string, args ...any)) {
	if stats == nil {
		return
	}
	var unsent int64
	for _, op := range stats.Operations {
		unsent += op.Unsent
	}
	if unsent > 0 {
		line("not sent    %s, because the client could not connect", phrase.Count(int(unsent), "further operation"))
	}
}

// PrintStatistics prints who led, the fault that hurt most, the most frequent errors, and the errors in the logs that
// no crash has quoted. The reports have the rest. line prints one line.
func PrintStatistics(stats *report.Statistics, crashes []report.Crash, line func(format string, args ...any)) {
	if stats == nil {
		return
	}
	printLeadership(stats.Leadership, line)
	if i := stats.WorstFault(); i >= 0 {
		printWorstFault(stats.Faults[i], stats.Faults, line)
	}
	otherErrors := stats.OtherErrors
	for i, e := range stats.Errors {
		if i < maxPrintedErrors {
			line("errors      %s of this kind: %.160s", phrase.Number(e.Count), e.Message)
		} else {
			otherErrors += e.Count
		}
	}
	if otherErrors > 0 {
		line("errors      %s of other kinds; see the HTML report", phrase.Number(otherErrors))
	}
	logErrors := slices.DeleteFunc(slices.Clone(stats.LogErrors), func(e report.MessageCount) bool {
		return slices.ContainsFunc(crashes, func(c report.Crash) bool { return c.Message == e.Message })
	})
	for _, e := range logErrors[:min(len(logErrors), maxPrintedErrors)] {
		repeats := ""
		if e.Count > 1 {
			repeats = fmt.Sprintf(" (and %s like it)", phrase.Number(e.Count-1))
		}
		line("node log    %s at %.1f s%s: %s", e.Nodes[0], time.Duration(e.First).Seconds(), repeats, e.Message)
	}
	if more := len(logErrors) - maxPrintedErrors; more > 0 {
		line("node log    %s in the report", phrase.Count(more, "other error"))
	}
}

// printWorstFault names the fault f, which is one of all. It prints the outage that f caused, if any, and how long the
// store took to recover from it.
func printWorstFault(f report.FaultImpact, all []report.FaultImpact, line func(format string, args ...any)) {
	concurrent := slices.ContainsFunc(all, func(other report.FaultImpact) bool {
		return other != f && other.From < f.To && f.From < other.To
	})
	otherCause := ""
	if concurrent {
		otherCause = "; another fault was active at the same time"
	} else if f.Overlapped {
		otherCause = "; the store was already unavailable when this fault began"
	}
	harm := "slowest recovery"
	if f.Unavailable() > 0 {
		harm = "longest outage"
	}
	line(`worst fault "%s", from %.1f s to %.1f s into the run, had the %s%s`,
		f.Text, time.Duration(f.From).Seconds(), time.Duration(f.To).Seconds(), harm, otherCause)

	// Each figure may be the sum of several outages, between which operations succeeded.
	var lost []string
	if f.WritesUnavailable > 0 {
		lost = append(lost, "without writes for a total of "+anomaly.Duration(f.WritesUnavailable))
	}
	if f.ReadsUnavailable > 0 {
		lost = append(lost, "without reads for a total of "+anomaly.Duration(f.ReadsUnavailable))
	}
	if lost != nil {
		line("outage      that fault left the whole store %s", phrase.And(lost))
	}
	switch {
	case f.Recovery <= 0:
	case f.Recovered:
		line("recovery    all nodes were serving again %s after that fault ended", anomaly.Duration(f.Recovery))
	default:
		line("recovery    at least %s; %s before the store had fully recovered",
			anomaly.Duration(f.Recovery), whatEndedRecovery(f, all))
	}
}

// whatEndedRecovery says why the recovery from f was not measured to its end. all is sorted by time.
func whatEndedRecovery(f report.FaultImpact, all []report.FaultImpact) string {
	next := slices.IndexFunc(all, func(other report.FaultImpact) bool { return other.To > f.To })
	// If the store never served again, the measurement went on through the later faults.
	if next < 0 || all[next].From < f.To+f.Recovery {
		return "the run ended"
	}
	return "the next fault began"
}
