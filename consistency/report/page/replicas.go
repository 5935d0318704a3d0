package page

// This file plots each node's position in the store's log over time. The plot is the lowest part of the chart of
// availability, and so shares its time axis with the faults and the leaders.

import (
	"fmt"
	"math"
	"strconv"
	"strings"

	"pinyon/consistency/report"
	"pinyon/internal/algo"
)

const (
	plotHeight    = 130 // pixels
	plotMargin    = 26  // pixels above the plot, for its caption
	replicaColors = 5   // the classes r0, r1 and so on in replicas.css
)

// positionPlot is what statistics.html draws. Within it, both coordinates are in percent.
type positionPlot struct {
	Y, Height       int
	Lowest, Highest string
	Lines           []positionLine
	Marks           []plotMark
	Summary         string
	Failures        []string
}

// A positionLine is the line of one node. The lines get thinner, so that all are visible where they coincide.
type positionLine struct {
	Node, Path string
	Color      int
	Width      float64
}

// A plotMark points at a failure. X is in percent, and Y in pixels from the top of the plot.
type plotMark struct {
	X, Y float64
	Text string
}

// addPositions extends the chart, which covers the time of a, by the plot of the replicas. r may be nil.
func (chart *availabilityChart) addPositions(r *report.Replicas, a *report.Availability, l limits) {
	if r == nil {
		return
	}
	tracks := head(r.Nodes, l.Rows/4)
	var lowest, highest uint64 = math.MaxUint64, 0
	for _, track := range tracks {
		for _, sample := range samplesSince(track, a.From) {
			lowest = min(lowest, sample.Position)
			highest = max(highest, sample.Position)
		}
	}
	if lowest > highest {
		return
	}
	// The wait for a stuck node outlasts the chart, so its samples lie on the right edge.
	x := func(at int64) float64 { return percent(at-a.From, a.To-a.From) }
	y := func(position uint64) float64 {
		return 100 * float64(highest-min(max(position, lowest), highest)) / float64(max(1, highest-lowest))
	}
	plot := &positionPlot{
		Y:       chart.Bottom + plotMargin,
		Height:  plotHeight,
		Lowest:  strconv.FormatUint(lowest, 10),
		Highest: strconv.FormatUint(highest, 10),
		Summary: l.Long(capital(r.Summary())),
	}
	labels := l.labels(algo.Map(r.Nodes, func(track report.ReplicaTrack) string { return track.Node }), 8)
	for i, track := range tracks {
		var path strings.Builder
		for j, sample := range head(samplesSince(track, a.From), 1000) {
			point := fmt.Sprintf("%.1f %.1f", x(sample.At), y(sample.Position))
			if j == 0 || sample.AfterGap {
				path.WriteString("M" + point) // followed by a line of no length, so that a lone sample shows as a dot
			}
			path.WriteString("L" + point)
		}
		plot.Lines = append(plot.Lines, positionLine{
			Node:  labels[track.Node],
			Path:  path.String(),
			Color: i % replicaColors,
			Width: 1.5 + 2.5*float64(min(len(tracks)-1-i, 2)),
		})
	}
	mark := func(at int64, position uint64, text string) {
		plot.Marks = append(plot.Marks, plotMark{X: x(at), Y: math.Round(y(position) * plotHeight / 100), Text: text})
	}
	if r.Diverged != nil {
		mark(r.Diverged.At, r.Diverged.Position, "diverged")
	}
	for _, stuck := range head(r.Stuck, len(tracks)) {
		mark(stuck.Since, stuck.Position, labels[stuck.Node]+" stuck")
	}
	for _, failure := range head(r.Failures(), len(tracks)) {
		plot.Failures = append(plot.Failures, l.Long(capital(failure.Text)))
	}
	chart.Positions = plot
	const added = plotMargin + plotHeight + 12
	chart.Bottom += added
	chart.Height += added
}

// samplesSince returns the samples from a time on, and the last one before. A continuous run charts only its end.
func samplesSince(track report.ReplicaTrack, from int64) []report.ReplicaSample {
	samples := track.Samples
	for len(samples) > 1 && samples[1].At <= from {
		samples = samples[1:]
	}
	return samples
}
