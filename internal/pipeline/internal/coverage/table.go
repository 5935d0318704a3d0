package coverage

// This file counts the calls of each operation.

import (
	"context"
	"sync"
	"time"

	"pinyon/consistency/report"
	"pinyon/engine/history"
	"pinyon/internal/algo"
)

// tableOnDemand returns report.Input.Tested, whose first call makes the table within a time limit.
func (p pass) tableOnDemand(limit time.Duration) func(context.Context) []report.OperationCounts {
	var once sync.Once
	var rows []report.OperationCounts
	return func(ctx context.Context) []report.OperationCounts {
		once.Do(func() {
			limited, cancel := context.WithTimeout(ctx, limit)
			defer cancel()
			p.ctx = limited
			rows = p.table()
		})
		return rows
	}
}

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
