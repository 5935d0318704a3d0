package page

// This file shows who led the store when: as strips in the chart of availability, and as a table with the faults.

import (
	"fmt"
	"slices"
	"strings"

	"pinyon/consistency/report"
	"pinyon/internal/algo"
)

// A leaderTable lists the periods of leadership.
type leaderTable struct {
	Summary string
	Rows    []leaderRow
	More    int // the periods that the page omits for lack of room
}

// A leaderRow is a period, with the faults that were active in it.
type leaderRow struct{ When, Who, Faults string }

// maxFaultsPerPeriod is how many faults a leaderRow names.
const maxFaultsPerPeriod = 3

// newLeaderTable returns the table of a run's leaders, or nil if they are unknown.
func newLeaderTable(s *report.Statistics, l limits) *leaderTable {
	if s.Leadership == nil {
		return nil
	}
	periods := head(s.Leadership.Periods, l.Rows)
	table := &leaderTable{Summary: capital(s.Leadership.Summary()), More: len(s.Leadership.Periods) - len(periods)}
	for _, p := range periods {
		var faults []string
		for i, f := range s.Faults {
			if f.From > p.To || f.To < p.From {
				continue
			}
			if len(faults) == maxFaultsPerPeriod {
				faults = append(faults, "and more")
				break
			}
			faults = append(faults, fmt.Sprintf("%d: %s", i+1, f.Text))
		}
		table.Rows = append(table.Rows, leaderRow{
			When:   report.MomentText(p.From) + " to " + report.MomentText(p.To),
			Who:    l.Short(p.Who()),
			Faults: l.Short(strings.Join(faults, "; ")),
		})
	}
	return table
}

// leaderStrips returns a strip for each node that led in the time from a.From to a.To. Where several nodes led at
// once, their segments have another class. The caller sets each Y.
func leaderStrips(leadership *report.Leadership, a *report.Availability, l limits) (strips []strip) {
	if leadership == nil {
		return nil
	}
	visible := algo.Filter(leadership.Periods, func(p report.LeaderPeriod) bool { return p.To >= a.From && p.From <= a.To })
	visible = head(visible, l.Rows)
	var leaders []string
	for _, p := range visible {
		leaders = append(leaders, p.Nodes...)
	}
	labels := l.labels(leaders, 4)
	for _, p := range visible {
		from := max(p.From, a.From)
		drawn := segment{
			X:     percent(from-a.From, a.To-a.From),
			Width: max(0.2, percent(min(p.To, a.To)-from, a.To-a.From)),
			Class: "leading",
		}
		if len(p.Nodes) > 1 {
			drawn.Class = "contested"
		}
		for _, node := range head(p.Nodes, l.Rows/4) {
			name := labels[node] + " led"
			i := slices.IndexFunc(strips, func(s strip) bool { return s.Name == name })
			if i < 0 {
				i = len(strips)
				strips = append(strips, strip{Name: name})
			}
			strips[i].Segments = append(strips[i].Segments, drawn)
		}
	}
	return head(strips, l.Rows/4)
}
