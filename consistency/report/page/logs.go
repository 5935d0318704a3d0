package page

// This file shows the logs of all nodes, merged with the faults, around the moment at which a run went wrong. Each
// source has its own share of the lines, so that a node which logs a lot does not hide the others.

import (
	"cmp"
	"fmt"
	"iter"
	"slices"
	"strings"
	"time"

	"pinyon/consistency/report"
	"pinyon/engine/spec"
	"pinyon/internal/algo"
)

// openLogLines is how many lines on each side of the moment are not folded.
const openLogLines = 10

// A logExcerpt is the part of the timeline around one moment. Earlier and Later are folded.
type logExcerpt struct {
	Earlier, Near, Later []logRow
}

// A logRow is a line of the timeline, or a remark of the page. Class styles it.
type logRow struct{ When, Source, Text, Class string }

// A logMoment is a time at which to read the logs, with the reason.
type logMoment struct {
	at   int64
	text string
	// isPrelude says that the next moment is the failure itself, which needs an excerpt of its own.
	isPrelude bool
}

// logExcerpts returns the excerpts for a run that has failed. timeline may be nil.
func (b builder) logExcerpts(timeline iter.Seq[report.TimelineLine]) (excerpts []logExcerpt) {
	if timeline == nil {
		return nil
	}
	for _, moment := range b.logMoments() {
		before, after := linesAround(timeline, moment.at, b.limits.Rows/3)
		before = before[max(0, len(before)-2*b.limits.Rows):]
		after = head(after, 2*b.limits.Rows)
		if len(before)+len(after) == 0 {
			continue
		}
		marker := logRow{When: logTime(moment.at), Text: b.limits.Long(moment.text), Class: "moment"}
		sources := algo.Map(slices.Concat(before, after), func(line shownLine) string { return line.Source })
		labels := b.limits.labels(sources, 24)
		rows := slices.Concat(b.logRows(before, labels), []logRow{marker}, b.logRows(after, labels))
		from := max(0, len(before)-openLogLines)
		to := min(len(rows), len(before)+1+openLogLines)
		excerpts = append(excerpts, logExcerpt{Earlier: rows[:from], Near: rows[from:to], Later: rows[to:]})
		if !moment.isPrelude && !slices.ContainsFunc(after, func(line shownLine) bool { return line.isRemark }) {
			break // this excerpt reaches the end of every log
		}
	}
	return excerpts
}

// logMoments returns when the run went wrong, earliest first, or nil if it did not. A node that does not recover has a
// second moment, since it often tells why only after the faults.
func (b builder) logMoments() []logMoment {
	if onset, found := b.in.Onset(); found {
		return b.violationMoments(onset)
	}
	run := b.in.Run
	failure := run.WorstFailure()
	if run == nil || failure == nil && b.in.Verdict.Kind != spec.Violation {
		return nil
	}
	healed := logMoment{text: "The load begins."}
	if run.Statistics != nil {
		for _, fault := range run.Statistics.Faults {
			healed = logMoment{at: max(healed.at, fault.To), text: "All faults have healed."}
		}
	}
	var first logMoment
	switch {
	case failure != nil && failure.At != 0:
		return []logMoment{{at: failure.At, text: capital(failure.Text)}}
	case failure == nil || failure.Verdict != report.Unavailable:
		return []logMoment{healed} // nobody knows when writes were lost, or nodes came to disagree
	case failure.Symptom == report.SymptomStuck:
		stuck := run.Replicas.Stuck[0]
		first.at = stuck.Since
		first.text = fmt.Sprintf("%s is at position %d, and gets no further.", stuck.Node, stuck.Position)
	default:
		missed := run.Unavailable[0]
		first.at = missed.LastServed
		first.text = cmp.Or(missed.Node, "The store") + " serves its last " + missed.Missed + "."
	}
	if healed.at <= first.at {
		return []logMoment{first}
	}
	return []logMoment{first, healed}
}

// violationMoments returns the start of the fault that preceded a violation, if any, and then onset, at which the
// violation first showed.
func (b builder) violationMoments(onset int64) (moments []logMoment) {
	first := b.in.Anomaly(b.in.FirstViolation()).Showing()
	if extent := b.in.Extent(); extent != nil && extent.First.End() == onset {
		first = extent.First
		if fault := extent.Fault; fault != nil {
			text := "The fault before the anomaly begins: " + fault.Text + "."
			moments = append(moments, logMoment{at: fault.From, text: text, isPrelude: true})
		}
	}
	text := "The first known case of the anomaly: " + first.Quoted()
	if first.Node != "" {
		text += " at " + first.Node
	}
	return append(moments, logMoment{at: onset, text: text + "."})
}

// A shownLine is a line of the timeline, or a remark in place of lines that are left out.
type shownLine struct {
	report.TimelineLine
	number   int // its place in the timeline
	isRemark bool
}

// linesAround returns the last lines of each source up to a time, and its first lines after that time: at most share
// of each, and a remark where a source has more.
func linesAround(timeline iter.Seq[report.TimelineLine], at int64, share int) (before, after []shownLine) {
	// The timeline has whole milliseconds.
	at = int64(time.Duration(at).Round(time.Millisecond))
	remark := func(line shownLine, which string) shownLine {
		line.Text = "(its " + which + " lines are in " + report.TimelineFile + ")"
		line.isRemark = true
		return line
	}
	latest := map[string][]shownLine{}
	countAfter := map[string]int{}
	number := 0
	for read := range timeline {
		number++
		line := shownLine{TimelineLine: read, number: number}
		if line.At <= at {
			kept := append(latest[line.Source], line)
			latest[line.Source] = kept[max(0, len(kept)-share-1):]
			continue
		}
		countAfter[line.Source]++
		if count := countAfter[line.Source]; count <= share {
			after = append(after, line)
		} else if count == share+1 {
			after = append(after, remark(line, "later"))
		}
	}
	for _, kept := range latest {
		if len(kept) > share {
			kept[0] = remark(kept[0], "earlier")
		}
		before = append(before, kept...)
	}
	slices.SortFunc(before, func(a, b shownLine) int { return a.number - b.number })
	return before, after
}

// logRows returns a row for each line. labels has the label of each source.
func (b builder) logRows(lines []shownLine, labels map[string]string) (rows []logRow) {
	for _, line := range lines {
		text := strings.ReplaceAll(line.Text, "\t", "    ") // clip would spell a tab out
		row := logRow{When: logTime(line.At), Source: labels[line.Source], Text: clip(text, 2*b.limits.Label)}
		switch {
		case line.isRemark:
			row.Class = "soft"
		case slices.Contains([]string{report.SourceFault, report.SourceLeader, report.SourceLoad}, line.Source):
			row.Class = "event"
		}
		rows = append(rows, row)
	}
	return rows
}

func logTime(at int64) string { return fmt.Sprintf("%.3f s", time.Duration(at).Seconds()) }
