package page

// This file shows the statistics of a run of the test harness: which fault hurt most, who served when, and the
// latencies and errors. The template statistics.html prints them. Its drawings are SVG with horizontal measures in
// percent, so they fit any width without a script. The page of a sweep uses the same table of faults.

import (
	"fmt"
	"math"
	"slices"
	"strings"
	"time"

	"pinyon/consistency/anomaly"
	"pinyon/consistency/report"
	"pinyon/internal/algo"
	"pinyon/internal/phrase"
)

// statistics is what statistics.html prints.
type statistics struct {
	Title      string
	Worst      string // names the fault that hurt most, or is ""
	Lead       string // what that fault did, or else that no fault did harm
	Chart      *availabilityChart
	Impacts    *impactTable
	Leaders    *leaderTable
	LogErrors  *messageTable
	Operations []operationRow
	Errors     *messageTable
}

// An impactTable has a row for each fault of a run, or for each kind of fault in a sweep, worst first.
type impactTable struct {
	Rows   []impactRow // those that are visible at first
	Folded []impactRow // those that a click reveals
	More   int         // the rows that the page omits for lack of room
}

// An impactRow says what a fault, or a kind of fault, did.
type impactRow struct {
	Number     int // of the fault's band in the chart; 0 in a sweep
	Name, Note string
	Detail     string // a second line
	Worst      bool   // it hurt most
	// Bars are the times without writes and without reads, and that of the recovery.
	Bars [3]durationBar
}

// A durationBar draws a length of time, or the median and the maximum of several.
type durationBar struct {
	Median, Max int64 // in nanoseconds; equal if there is only one time
	Text, Note  string
	Link        string // leads to the run that had the maximum, or is ""

	// newImpactTable sets the rest. The widths are in percent of the longest bar.
	Column                string // repeated in the cell for narrow screens
	MedianWidth, MaxWidth float64
}

// A messageTable lists groups of similar errors.
type messageTable struct {
	Rows []messageRow
	More int // the messages that are in no row
}

// A messageRow is a group of similar errors. Link, if it is set, is the target of Where.
type messageRow struct {
	Count                      int
	Message, When, Where, Link string
}

type operationRow struct {
	Name                  string
	OK, Failed, Pending   int
	Median, P95, P99, Max string
}

// initiallyShownImpacts is how many rows of an impactTable are not folded.
const initiallyShownImpacts = 8

// newImpactTable returns the table of some rows, with all bars on one scale. It returns nil if there are no rows.
func newImpactTable(rows []impactRow, l limits) *impactTable {
	if len(rows) == 0 {
		return nil
	}
	table := &impactTable{Rows: head(rows, l.Rows), More: max(0, len(rows)-l.Rows)}
	longest := int64(1)
	for _, row := range table.Rows {
		for _, bar := range row.Bars {
			longest = max(longest, bar.Max)
		}
	}
	for i := range table.Rows {
		for j, column := range []string{"write outage", "read outage", "recovery time"} {
			bar := &table.Rows[i].Bars[j]
			bar.Column = column
			bar.MedianWidth = percent(bar.Median, longest)
			bar.MaxWidth = percent(bar.Max, longest)
		}
	}
	if len(table.Rows) > initiallyShownImpacts+1 { // folding a single row would save no room
		table.Folded = table.Rows[initiallyShownImpacts:]
		table.Rows = table.Rows[:initiallyShownImpacts]
	}
	return table
}

// newSpreadBar returns the bar of some times.
func newSpreadBar(s report.Spread) durationBar {
	bar := durationBar{Median: s.Median, Max: s.Worst, Text: report.OutageText(s.Worst)}
	if s.AtLeast {
		bar.Text = "at least " + bar.Text
	}
	if s.Count == 0 {
		bar.Text = "not measured"
	}
	if s.Worst > 0 {
		bar.Note = "median " + report.OutageText(s.Median)
	}
	return bar
}

// unbroken returns a text in which no line can break between a time and its unit.
func unbroken(text string) string {
	words := strings.Split(text, " ")
	for i, word := range words[1:] {
		space := " "
		if unit := strings.TrimRight(word, ".,;)"); unit == "s" || unit == "ms" {
			space = "\u00a0"
		}
		words[i+1] = space + word
	}
	return strings.Join(words, "")
}

// percent returns a share in percent, between 0 and 100, with two decimals.
func percent(part, whole int64) float64 {
	return min(100, max(0, math.Round(1e4*float64(part)/float64(whole))/100))
}

// statistics returns the sections on the run's statistics, or nil if there are none.
func (b builder) statistics() *statistics {
	if b.in.Run == nil || b.in.Run.Statistics == nil {
		return nil
	}
	s := b.in.Run.Statistics
	l := b.limits
	out := &statistics{
		Title:     "What the faults did",
		Lead:      "No fault caused an outage of the whole store, or a measurable recovery time.",
		Chart:     newAvailabilityChart(s, l),
		Impacts:   newImpactTable(impactRows(s, l), l),
		Leaders:   newLeaderTable(s, l),
		LogErrors: newMessageTable(s.LogErrors, s.OtherLogErrors, l),
		Errors:    newMessageTable(s.Errors, s.OtherErrors, l),
	}
	if out.Chart != nil {
		out.Chart.addPositions(b.in.Run.Replicas, s.Availability, l)
	}
	if len(s.Faults) == 0 {
		out.Title = "Availability"
		out.Lead = ""
	}
	if i := s.WorstFault(); i >= 0 {
		worst := s.Faults[i]
		out.Worst = fmt.Sprintf("Fault %d hurt availability most: %s.", i+1, l.Short(worst.Text))
		out.Lead = capital(worst.Harm()) + "."
	}
	for _, op := range head(s.Operations, l.Rows) {
		row := operationRow{
			Name:    l.Short(op.Name),
			OK:      int(op.OK),
			Failed:  int(op.Failed + op.Unsent),
			Pending: int(op.Pending),
		}
		if op.OK > 0 {
			row.Median = anomaly.Duration(op.Median)
			row.P95 = anomaly.Duration(op.P95)
			row.P99 = anomaly.Duration(op.P99)
			row.Max = anomaly.Duration(op.Max)
		}
		out.Operations = append(out.Operations, row)
	}
	return out
}

// impactRows returns a row for each fault, worst first.
func impactRows(s *report.Statistics, l limits) []impactRow {
	bar := func(ns int64, text string) durationBar { return durationBar{Median: ns, Max: ns, Text: text} }
	order := algo.Identity(len(s.Faults))
	algo.Sort32StableFunc(order, func(i, j int32) int { return report.CompareHarm(s.Faults[j], s.Faults[i]) })
	worst := s.WorstFault()
	return algo.Map(order, func(i int32) impactRow {
		f := s.Faults[i]
		row := impactRow{
			Number: int(i) + 1,
			Name:   l.Short(f.Text),
			Note:   "at " + report.MomentText(f.From) + " for " + report.OutageText(f.To-f.From),
			Worst:  int(i) == worst,
			Bars: [3]durationBar{
				bar(f.WritesUnavailable, report.OutageText(f.WritesUnavailable)),
				bar(f.ReadsUnavailable, report.OutageText(f.ReadsUnavailable)),
				bar(f.Recovery, f.RecoveryText()),
			},
		}
		if f.Overlapped {
			row.Note += "; overlapped another fault or outage"
		}
		return row
	})
}

// messageTable returns the table of some groups of errors, or nil if there are none. others counts the errors in no
// group.
func newMessageTable(groups []report.MessageCount, others int64, l limits) *messageTable {
	if len(groups) == 0 {
		return nil
	}
	table := &messageTable{More: int(others)}
	for i, group := range groups {
		if i >= l.Rows {
			table.More += int(group.Count)
			continue
		}
		table.Rows = append(table.Rows, newMessageRow(group, l))
	}
	return table
}

// newMessageRow returns the row of a group of errors.
func newMessageRow(group report.MessageCount, l limits) messageRow {
	row := messageRow{
		Count:   int(group.Count),
		Message: clip(group.Message, 2*l.Label),
		When:    report.MomentText(group.First),
		Where:   l.Short(strings.Join(phrase.SortedNodes(group.Nodes), ", ")),
	}
	if last := report.MomentText(group.Last); last != row.When {
		row.When += " to " + last
	}
	return row
}

// availabilityChart draws who served when, under the bands of the faults. Y and heights are in pixels, and X and
// widths in percent.
type availabilityChart struct {
	Bands        []faultBand
	Strips       []strip
	Positions    *positionPlot // nil unless the replicas were compared
	Ticks        []chartTick
	LogErrors    []float64 // the X of the first of each group
	Bottom       int       // of the last strip
	Height       int
	OmittedNodes int
}

// A faultBand shades the time of a fault. Its number is at LabelY, unless that is 0 for lack of room.
type faultBand struct {
	X, Width       float64
	Number, LabelY int
	Text           string
	Worst          bool
}

// A strip is the row of the whole store's writes or reads, or that of one node's service or leadership.
type strip struct {
	Name     string
	Y        int
	Segments []segment
}

// A segment is a period in which a strip has one state, which Class names.
type segment struct {
	X, Width float64
	Class    string
}

type chartTick struct {
	X    float64
	Text string
}

// The measures of the chart.
const (
	stripPitch     = 24 // pixels from one strip to the next
	bandLabelPitch = 18 // pixels from one line of the bands' numbers to the next
	bandLabelLines = 3
	bandLabelWidth = 7 // percent that a number needs on a narrow screen
	maxChartTicks  = 6
)

// stateClasses has the CSS class of each state of a node that is drawn.
var stateClasses = map[byte]string{
	report.NodeServing:  "serving",
	report.NodeDegraded: "degraded",
	report.NodeDown:     "down",
}

// newAvailabilityChart returns the chart of a run, or nil if there is nothing to draw.
func newAvailabilityChart(s *report.Statistics, l limits) *availabilityChart {
	a := s.Availability
	if a == nil || a.To <= a.From {
		return nil
	}
	x := func(t int64) float64 { return percent(t-a.From, a.To-a.From) }
	width := func(from, to int64) float64 { return max(0.2, percent(min(to, a.To)-max(from, a.From), a.To-a.From)) }
	chart := &availabilityChart{}
	worst := s.WorstFault()
	for i, f := range s.Faults {
		if i < l.faults || i == worst {
			chart.Bands = append(chart.Bands, faultBand{
				X:      x(f.From),
				Width:  width(f.From, f.To),
				Number: i + 1,
				Text:   l.Short(f.Text),
				Worst:  i == worst,
			})
		}
	}
	chart.Bottom = placeBandLabels(chart.Bands) + 8
	add := func(name string, segments []segment) {
		chart.Strips = append(chart.Strips, strip{Name: name, Y: chart.Bottom, Segments: segments})
		chart.Bottom += stripPitch
	}
	outage := func(o report.Outage) segment { return segment{X: x(o.From), Width: width(o.From, o.To), Class: "down"} }
	add("writes", algo.Map(head(a.WriteOutages, l.Rows), outage))
	add("reads", algo.Map(head(a.ReadOutages, l.Rows), outage))
	chart.Bottom += 8 // sets the whole store apart from its nodes
	nodes := head(a.Nodes, l.Rows/4)
	labels := l.labels(algo.Map(nodes, func(n report.NodeAvailability) string { return n.Node }), 8)
	for _, n := range nodes {
		add(labels[n.Node], segmentsOf(n.States))
	}
	for i, led := range leaderStrips(s.Leadership, a, l) {
		if i == 0 {
			chart.Bottom += 8
		}
		add(led.Name, led.Segments)
	}
	chart.OmittedNodes = len(a.Nodes) - len(nodes)
	for _, e := range head(s.LogErrors, l.Rows) {
		if e.First >= a.From {
			chart.LogErrors = append(chart.LogErrors, x(e.First))
		}
	}
	step := tickStep(a.To - a.From)
	for i := range int64(maxChartTicks + 1) {
		t := ((a.From+step-1)/step + i) * step
		if t >= a.From && x(t) <= 94 { // a later label would be cut off
			chart.Ticks = append(chart.Ticks, chartTick{X: x(t), Text: fmt.Sprintf("%g s", time.Duration(t).Seconds())})
		}
	}
	chart.Height = chart.Bottom + 22
	return chart
}

// placeBandLabels gives the number of each band the first line on which it has room, and returns the height of all
// lines. The worst fault chooses first.
func placeBandLabels(bands []faultBand) (height int) {
	var lines [bandLabelLines][]*faultBand
	place := func(band *faultBand) {
		collides := func(other *faultBand) bool {
			return band.X < other.X+max(other.Width, bandLabelWidth) && other.X < band.X+max(band.Width, bandLabelWidth)
		}
		for i := range lines {
			if !slices.ContainsFunc(lines[i], collides) {
				lines[i] = append(lines[i], band)
				band.LabelY = (i + 1) * bandLabelPitch
				height = max(height, band.LabelY)
				return
			}
		}
	}
	for _, worst := range []bool{true, false} {
		for i := range bands {
			if bands[i].Worst == worst {
				place(&bands[i])
			}
		}
	}
	return height
}

// segmentsOf turns the states of a node into segments. A period in which the node was not asked gets the state of the
// periods around it if they agree, so that a low rate does not shred the strip.
func segmentsOf(states string) (segments []segment) {
	total := int64(len(states))
	start := 0 // of the last segment
	for i := range len(states) {
		class := stateClasses[states[i]]
		if class == "" {
			continue
		}
		if len(segments) == 0 || segments[len(segments)-1].Class != class {
			start = i
			segments = append(segments, segment{X: percent(int64(i), total), Class: class})
		}
		segments[len(segments)-1].Width = percent(int64(i+1-start), total)
	}
	return segments
}

// tickStep returns the shortest round step, in nanoseconds, that divides a length into at most maxChartTicks parts.
func tickStep(length int64) int64 {
	for power := int64(time.Millisecond); ; power *= 10 {
		for _, step := range []int64{power, 2 * power, 5 * power} {
			if length/maxChartTicks <= step {
				return step
			}
		}
	}
}
