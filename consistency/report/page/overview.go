package page

import (
	"math"

	"pinyon/engine/history"
)

// The resolution of the overview, which fixes its size.
const (
	maxColumns    = 200
	rowsPerDecade = 8 // of latency
	tickColumns   = 2000
)

// overview is the whole run, counted in equal columns of time by the calls.
type overview struct {
	Time span `json:"time"`
	// Calls counts by outcome (ok, failed, pending) and column.
	Calls [3][]int `json:"calls"`
	// Cells are {outcome, column, row, count}. A latency of 10^(row/rowsPerDecade) ns
	// is the bottom of a row. Pending operations have no latency.
	Cells [][4]int `json:"cells,omitempty"`
	// Violations and Stale are the times of ticks. Stale has only the reads that are not known to be violations.
	Violations []int64       `json:"violations,omitempty"`
	Stale      []int64       `json:"stale,omitempty"`
	Kinds      []anomalyKind `json:"kinds,omitempty"` // with --anomalies
	// UncheckedFrom is the time of a violation that has ended the check, or nil.
	UncheckedFrom *int64 `json:"unchecked_from,omitempty"`
}

func (b builder) overview() overview {
	r := b.run
	o := overview{Time: span{r.clock.First, max(r.clock.Last, r.clock.First+1)}.since(r.clock.Origin)}
	columns := min(maxColumns, max(len(r.byCall)/8, 40))
	for i := range o.Calls {
		o.Calls[i] = make([]int, columns)
	}
	var cells [2][][19 * rowsPerDecade]int32 // by outcome, column and row
	for outcome := range cells {
		cells[outcome] = make([][19 * rowsPerDecade]int32, columns)
	}
	var stale, violations []int32
	for x := range int32(len(r.byCall)) {
		t, outcome := r.times(x), r.outcome(x)
		column := r.column(t.from, columns)
		o.Calls[outcome][column]++
		if outcome != history.Info && r.clock.Timed {
			cells[outcome][column][int(rowsPerDecade*math.Log10(float64(max(1, t.end()-t.from))))]++
		}
		if b.cases[x] != noCase {
			violations = append(violations, x)
		} else if r.age(x).Versions > 0 {
			stale = append(stale, x)
		}
	}
	for outcome := range cells {
		for column := range cells[outcome] {
			for row, n := range cells[outcome][column] {
				if n > 0 {
					o.Cells = append(o.Cells, [4]int{outcome, column, row, int(n)})
				}
			}
		}
	}
	o.Stale, o.Violations = r.ticks(stale), r.ticks(violations)
	if stop := r.in.Stop(); stop != nil && r.clock.Timed {
		o.UncheckedFrom = new(stop.Time - r.clock.Origin)
	}
	return o
}

// column says in which of n equal parts of the run a time lies.
func (r *run) column(t int64, n int) int {
	return min(n-1, int(float64(t-r.clock.First)/float64(max(1, r.clock.Last-r.clock.First))*float64(n)))
}

// ticks returns the calls of ops, but only one of those too close to tell apart.
func (r *run) ticks(ops []int32) (times []int64) {
	var taken [tickColumns]bool
	for _, x := range ops {
		t := r.times(x).from
		if c := r.column(t, tickColumns); !taken[c] {
			taken[c], times = true, append(times, t-r.clock.Origin)
		}
	}
	return times
}
