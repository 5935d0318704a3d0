package page

// This file shows in the page why a history passed. The checker returns a witness, a legal order of the
// operations, and each operation that is drawn gets its number in that order. If the level is linearizability,
// it also gets a linearization point: an instant between its call and its return, such that the points are in
// the order of the witness. The checker does not compute such instants, so they are chosen here.
//
// The page can draw operations, as bars, on two scales: by time, or by the order of events, where calls and
// returns are evenly spaced. A point is computed for each scale. A span is an operation's interval on one of
// them; it ends at history.Never if the operation is pending.

import (
	"cmp"
	"math"
	"slices"

	"pinyon/engine/history"
	"pinyon/engine/spec"
)

// witnessIsLinearization reports whether the level's witnesses are linearizations. At weaker levels a witness
// may contradict real time, or a read may have seen an earlier state than the one at its place.
func (r *run) witnessIsLinearization() bool {
	return r.in.Level == "linearizable" || r.in.Level == "strict-serializable"
}

// markOrder sets Place, the number in the witness from 1, and Point, of the drawn operations of every part
// that passes. ops are the operations that the page draws, and index has the position of each operation in
// ops. events are the sorted instants of their calls and returns, on the clock that decides real-time order;
// on the scale of events, position i stands for events[i].
func (r *run) markOrder(ops []op, index drawnIndex, events []int64) {
	isDrawn := func(x int32) bool { return index[x] >= 0 }
	for _, p := range r.parts {
		if !slices.ContainsFunc(p.Witness, isDrawn) {
			continue
		}
		// In a history that passes, a key without reads is vacuous and not consistent, but has a witness too.
		if p.Kind != spec.Consistent && r.in.Verdict.Kind != spec.Consistent {
			continue
		}
		var byTime, byEvent []float64 // the points, by index in the witness
		// r.times(x) and r.events(x) are the spans of x in recorded time and on the clock that decides real-time
		// order. r.clock.Origin is where the axis of time starts.
		if r.witnessIsLinearization() && len(events) > 0 {
			// Instants are counted from the start, because a float64 would round large timestamps.
			byTime = linearizationPoints(p.Witness, func(x int32) span { return r.times(x).since(r.clock.Origin) })
			byEvent = linearizationPoints(p.Witness, func(x int32) span { return r.events(x).since(events[0]) })
		}
		for i, x := range p.Witness {
			j := index[x]
			if j < 0 {
				continue
			}
			ops[j].Place = i + 1
			if byTime != nil {
				rank := fractionalRank(events, byEvent[i])
				// Time is the point on the scale of time, and Order on the scale of events.
				ops[j].Point = &point{Time: roundedOrNil(byTime[i]), Order: roundedOrNil(rank)}
			}
		}
	}
}

// linearizationPoints chooses an instant within the span of each operation of order, such that the instants
// ascend, and lie well apart where there is room. It takes linear time.
//
// An operation's point must not be earlier than its call or the previous point. Its deadline is the earliest
// return among itself and all later operations. The operations with the same deadline divide the room before
// it evenly. For example, the spans [0, 9], [0, 9] get the points 3 and 6.
//
// An operation gets NaN if there is no room: it or an earlier operation was called after its deadline. That
// can happen if the check allowed for clock error.
func linearizationPoints(order []int32, spanOf func(int32) span) []float64 {
	deadline := make([]int64, len(order)+1)
	sharers := make([]int32, len(order)+1) // sharers[i] counts the operations from i on that have deadline[i]
	deadline[len(order)] = history.Never
	for i, x := range slices.Backward(order) {
		deadline[i] = min(spanOf(x).to, deadline[i+1])
		sharers[i] = 1
		if deadline[i] == deadline[i+1] {
			sharers[i] += sharers[i+1]
		}
	}
	points := make([]float64, len(order))
	earliest := math.Inf(-1) // no further point may lie before it
	for i, x := range order {
		earliest = max(earliest, float64(spanOf(x).from))
		room := float64(deadline[i]) - earliest
		if room < 0 {
			points[i] = math.NaN()
			continue
		}
		if deadline[i] != history.Never {
			earliest += room / float64(sharers[i]+1)
		}
		points[i] = earliest
	}
	return points
}

// fractionalRank converts the instant t, which is counted from events[0], to the scale of events. An instant
// halfway between events[2] and events[3] gives 2.5. NaN stays NaN.
func fractionalRank(events []int64, t float64) float64 {
	if math.IsNaN(t) {
		return t
	}
	i, exact := slices.BinarySearchFunc(events, t, func(event int64, t float64) int {
		return cmp.Compare(float64(event-events[0]), t)
	})
	if exact || i == 0 || i == len(events) { // t is an event, or lies outside all of them
		return float64(min(i, len(events)-1))
	}
	untilNext := float64(events[i]-events[0]) - t
	return float64(i) - untilNext/float64(events[i]-events[i-1])
}

// roundedOrNil rounds t to three decimals, which keeps the JSON short. It returns nil for NaN.
func roundedOrNil(t float64) *float64 {
	if math.IsNaN(t) {
		return nil
	}
	whole := math.Floor(t) // only the fraction is multiplied, so that a large t loses no precision
	return new(whole + math.Round((t-whole)*1000)/1000)
}

// orderCaption returns the sentences that explain the marks of markOrder for a part, or "" if it has none.
func (r *run) orderCaption(p *spec.Part) string {
	switch {
	case p.Kind != spec.Consistent || len(p.Witness) == 0:
		return ""
	case r.witnessIsLinearization():
		return "In the timeline of operations below, the dot on each bar is its linearization point. " +
			"If every operation takes effect at its point, all the results are correct. Other points may work too."
	}
	return "In the timeline of operations below, the bars are numbered in an order that this level allows. " +
		"That order is not a linearization, so it need not follow real time."
}
