package page

import "pinyon/consistency/report"

// These names are for the tests in package page_test. Those tests check their histories with package pipeline, because
// package pinyon imports this one, and Go would compile it again for them.

type Step = step

// Spans returns the ends of an operation, first in time and then in the order of events.
func (o op) Spans() [2][2]int64 {
	return [2][2]int64{{o.Time.from, o.Time.to}, {o.Order.from, o.Order.to}}
}

func DataOf(in *report.Input) *data {
	b := newBuilder(newRun(in), budgets[0])
	return b.data()
}

func KeyRows(in *report.Input) []keyRow {
	b := newBuilder(newRun(in), budgets[0])
	rows, _ := b.keyRows()
	return rows
}

// WithoutSteps returns an order that was found and cannot be stepped through, or nil.
func WithoutSteps(in *report.Input) []int32 {
	b := newBuilder(newRun(in), budgets[0])
	for _, p := range b.shown {
		if _, found := orderOf(p); len(found) > 0 && b.stepping(p, b.opsOf(p), 100) == nil {
			return found
		}
	}
	return nil
}
