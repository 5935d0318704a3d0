package coverage

// This file counts the calls of each operation.

import (
	"pinyon/consistency/report"
	"pinyon/engine/history"
	"pinyon/internal/algo"
)

// table returns a row for each operation, sorted by name.
func (p pass) table() []report.OperationCounts {
	rows := p.countCalls()
	overlapping, isKnown := p.overlappingCalls(p.Subject.View.N)
	if !isKnown {
		return rows
	}
	countOf := map[string]*int{}
	for i := range rows {
		rows[i].Overlapping = new(int)
		countOf[rows[i].F] = rows[i].Overlapping
	}
	for i := range overlapping.EachSet() {
		*countOf[p.calls.F(int(i))]++
	}
	return rows
}

// countCalls is table without the overlapping calls.
func (p pass) countCalls() []report.OperationCounts {
	type tally struct {
		report.OperationCounts
		byError map[string]int
	}
	tallies := map[string]*tally{}
	for i := range p.calls.Len() {
		name := p.calls.F(i)
		t := tallies[name]
		if t == nil {
			t = &tally{OperationCounts: report.OperationCounts{F: name}, byError: map[string]int{}}
			tallies[name] = t
		}
		t.Calls++
		switch p.calls.Outcome(i) {
		case history.Fail:
			t.Failed++
		case history.Info:
			t.Pending++
		default:
			continue
		}
		if _, text, _ := p.calls.Details(i); text != "" {
			t.byError[text]++
			if t.byError[text] > t.byError[t.CommonestError] {
				t.CommonestError = text
			}
		}
	}
	return algo.Map(algo.SortedKeys(tallies), func(name string) report.OperationCounts {
		return tallies[name].OperationCounts
	})
}
