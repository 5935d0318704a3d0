package page

import (
	"cmp"
	"math"
	"slices"

	"pinyon/engine/history"
	"pinyon/engine/spec"
)

// linearizes reports whether an order that was found is a linearization. At other levels it
// may go against real time, or give reads other states than those at their place.
func (r *run) linearizes() bool {
	return r.in.Level == "linearizable" || r.in.Level == "strict-serializable"
}

// markOrder gives the operations of each part that passes their place in its witness, and at
// a linearization their points. at has their positions in ops, and events the instants that
// the ranks of ops stand for.
func (r *run) markOrder(ops []op, at map[int32]int32, events []int64) {
	for _, p := range r.parts {
		if p.Kind != spec.Consistent && r.in.Verdict.Kind != spec.Consistent { // a pass may have keys without reads
			continue
		}
		var byTime, byEvent []float64
		if r.linearizes() && len(events) > 0 {
			byTime = points(p.Witness, func(x int32) span { return r.times(x).since(r.origin) })
			byEvent = points(p.Witness, func(x int32) span { return r.events(x).since(events[0]) })
		}
		for i, x := range p.Witness {
			j, drawn := at[x]
			if !drawn {
				continue
			}
			if ops[j].Place = i + 1; byTime != nil {
				ops[j].Point = &point{rounded(byTime[i]), rounded(rankAmong(events, byEvent[i]))}
			}
		}
	}
}

// points chooses an instant within the span of each operation so that they ascend, well apart
// where there is room. An operation gets NaN if it has no such instant: it or an earlier one
// was called after it or a later one had returned, which clock error may allow.
func points(order []int32, spanOf func(int32) span) []float64 {
	// latest[i] is the first return from i on, and sharing[i] counts those that must fit before it.
	latest, sharing := make([]int64, len(order)+1), make([]int32, len(order)+1)
	latest[len(order)] = history.Never
	for i, x := range slices.Backward(order) {
		if latest[i], sharing[i] = min(spanOf(x).to, latest[i+1]), 1; latest[i] == latest[i+1] {
			sharing[i] += sharing[i+1]
		}
	}
	list, earliest := make([]float64, len(order)), math.Inf(-1)
	for i, x := range order {
		earliest = max(earliest, float64(spanOf(x).from))
		switch room := float64(latest[i]) - earliest; {
		case room < 0:
			list[i] = math.NaN()
			continue
		case latest[i] != history.Never:
			earliest += room / float64(sharing[i]+1)
		}
		list[i] = earliest
	}
	return list
}

// rankAmong places the instant t, counted from events[0], between the ranks of the events around it.
func rankAmong(events []int64, t float64) float64 {
	if math.IsNaN(t) {
		return t
	}
	i, exact := slices.BinarySearchFunc(events, t, func(e int64, t float64) int { return cmp.Compare(float64(e-events[0]), t) })
	if exact || i == 0 || i == len(events) {
		return float64(min(i, len(events)-1))
	}
	return float64(i) - (float64(events[i]-events[0])-t)/float64(events[i]-events[i-1])
}

// rounded keeps three decimals; it is nil for NaN.
func rounded(t float64) *float64 {
	if math.IsNaN(t) {
		return nil
	}
	whole := math.Floor(t)
	return new(whole + math.Round((t-whole)*1000)/1000)
}

// marksOf says what the bars of a part show of its order, or is "".
func (r *run) marksOf(p *spec.Part) string {
	switch {
	case p.Kind != spec.Consistent || len(p.Witness) == 0:
		return ""
	case r.linearizes():
		return "Each bar below is marked with a linearization point: if every operation takes effect at its point, all results are right. Other points may fit too."
	}
	return "The bars below are numbered in an order that this level allows. It is no linearization, so it need not follow real time."
}
