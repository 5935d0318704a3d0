package harness

// This file makes the timeline of a run: the logs of all nodes, the faults and the leaders, on the run's clock.

import (
	"cmp"
	"iter"
	"slices"

	"pinyon/consistency/report"
	"pinyon/harness/internal/nodelog"
	"pinyon/harness/internal/rundir"
	"pinyon/internal/phrase"
)

// continuousTimeline is how many bytes at the end of each node's log the timeline of a continuous run has.
const continuousTimeline = 512 << 10

// ReadTimeline yields the timeline of the run in dir, earliest line first. It yields nothing if the run has none.
func ReadTimeline(dir string) iter.Seq[report.TimelineLine] { return rundir.ReadTimeline(dir) }

// saveTimeline writes the timeline, once the nodes have been stopped. A run without a load or without logs has none.
func (r *run) saveTimeline() error {
	if r.loadEnded == 0 || len(r.cluster.StartedNodes()) == 0 {
		return nil
	}
	var start, end int64 = nodelog.KeptStart, 2 * nodelog.KeptEnd
	if r.config.Endless != nil {
		start = 0
		end = continuousTimeline
	}
	sources := []iter.Seq[report.TimelineLine]{slices.Values(r.events())}
	for _, node := range r.cluster.StartedNodes() {
		sources = append(sources, func(yield func(report.TimelineLine) bool) {
			for at, text := range r.cluster.Log(node).TimedLines(start, end) {
				if !yield(report.TimelineLine{At: r.load.Clock.At(at), Source: node, Text: text}) {
					return
				}
			}
		})
	}
	return rundir.SaveTimeline(r.config.Dir, sources)
}

// events lists what the harness did and saw, earliest first.
func (r *run) events() (list []report.TimelineLine) {
	add := func(at int64, source, text string) {
		list = append(list, report.TimelineLine{At: at, Source: source, Text: phrase.OneLine(text)})
	}
	add(0, report.SourceLoad, "begins")
	add(r.loadEnded, report.SourceLoad, "ends")
	for _, fault := range faultsForStatistics(r.summary.Evidence) {
		add(fault.From, report.SourceFault, "begins: "+fault.Text)
		if fault.To >= fault.From { // otherwise it was never taken back
			add(fault.To, report.SourceFault, "ends: "+fault.Text)
		}
	}
	if stats := r.summary.Statistics; stats != nil && stats.Leadership != nil {
		for _, period := range stats.Leadership.Periods {
			add(period.From, report.SourceLeader, period.Who())
		}
	}
	slices.SortStableFunc(list, func(a, b report.TimelineLine) int { return cmp.Compare(a.At, b.At) })
	return list
}
