package timeline

import (
	"cmp"
	"iter"
	"slices"

	"pinyon/consistency/report"
	"pinyon/harness/internal/nodelog"
	"pinyon/harness/internal/runclock"
	"pinyon/internal/phrase"
)

// continuousTimeline is how many bytes at the end of each node's log the timeline of a continuous run has.
const continuousTimeline = 512 << 10

// Run is what a timeline is made from.
type Run struct {
	Clock      runclock.Clock
	LoadEnded  int64
	Continuous bool
	Nodes      []string // those that were started
	Log        func(node string) *nodelog.Log
	Faults     []report.FaultImpact
	Statistics *report.Statistics // for the leaders; it may be nil
}

// Save writes the timeline into the run's directory. Call it after the nodes have been stopped.
func (r Run) Save(dir string) error {
	var start, end int64 = nodelog.KeptStart, 2 * nodelog.KeptEnd
	if r.Continuous {
		start = 0
		end = continuousTimeline
	}
	sources := []iter.Seq[report.TimelineLine]{slices.Values(r.events())}
	for _, node := range r.Nodes {
		sources = append(sources, func(yield func(report.TimelineLine) bool) {
			for at, text := range r.Log(node).TimedLines(start, end) {
				if !yield(report.TimelineLine{At: r.Clock.At(at), Source: node, Text: text}) {
					return
				}
			}
		})
	}
	return write(dir, sources)
}

// events lists what the harness did and saw, earliest first.
func (r Run) events() (list []report.TimelineLine) {
	add := func(at int64, source, text string) {
		list = append(list, report.TimelineLine{At: at, Source: source, Text: phrase.OneLine(text)})
	}
	add(0, report.SourceLoad, "begins")
	add(r.LoadEnded, report.SourceLoad, "ends")
	for _, fault := range r.Faults {
		add(fault.From, report.SourceFault, "begins: "+fault.Text)
		if fault.To >= fault.From { // otherwise it was never taken back
			add(fault.To, report.SourceFault, "ends: "+fault.Text)
		}
	}
	if stats := r.Statistics; stats != nil && stats.Leadership != nil {
		for _, period := range stats.Leadership.Periods {
			add(period.From, report.SourceLeader, period.Who())
		}
	}
	slices.SortStableFunc(list, func(a, b report.TimelineLine) int { return cmp.Compare(a.At, b.At) })
	return list
}
