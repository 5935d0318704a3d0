package draft

// This file tests whether a history is evidence for an order, or merely fails to contradict it.
//
// Any hint that grows with time agrees with real time. What it says about concurrent operations matters only
// where results depend on their order, and only the model knows where that is. So the test asks the checker. It
// builds decoys: copies of the order in which some neighboring concurrent operations are swapped. For example,
// let the order put write(1) before a concurrent write(2), and let a later read return 2. A decoy that swaps
// the two writes makes the check fail, so the hint was right about something that mattered.
//
// A hint that ordered concurrent operations at random would have had to win a coin toss for every decoy that
// fails. No two decoys swap the same pair, so the tosses are independent, and ten failures leave a chance of
// one in a thousand. The test costs at most maxDecoys checks.

import (
	"context"
	"slices"

	"pinyon/engine/history"
	"pinyon/engine/order"
	"pinyon/engine/spec"
	"pinyon/internal/algo"
)

// maxDecoys is how many decoys are tried at most.
const maxDecoys = 4 * minEvidence

// beatsChance reports whether the history rejects minEvidence decoys of an order. The order is the intersection of
// the clocks: a precedes b if all of them say so. An order by sorting has one clock, and a vector clock has one
// for each counter.
func (s *suggester) beatsChance(ctx context.Context, clocks []*order.Clock) bool {
	swaps := s.swappablePairs(clocks)
	decoys := min(maxDecoys, len(swaps))
	rejected := 0
	// Stop as soon as enough decoys are rejected, or too few are left to reach that number.
	for k := 0; rejected < minEvidence && rejected+decoys-k >= minEvidence; k++ {
		var swapsOfDecoy []pair // the pairs are dealt out to the decoys in turn
		for i := k; i < len(swaps); i += decoys {
			swapsOfDecoy = append(swapsOfDecoy, swaps[i])
		}
		if s.check(ctx, decoy(clocks, swapsOfDecoy)) == spec.Violation {
			rejected++
		}
	}
	return rejected == minEvidence
}

// swappablePairs returns the pairs of concurrent operations of different clients that are neighbors in the
// order of their key, with a before b. It leaves out pairs of two reads, whose order no result shows. No
// operation is in two pairs, so that the swaps do not interfere. The order is the intersection of the clocks.
func (s *suggester) swappablePairs(clocks []*order.Clock) (pairs []pair) {
	time := realTime(s.view)
	hinted := intersect(clocks)
	place := clocks[0].In               // sorting by the first clock agrees with the intersection
	for _, ops := range s.view.Keys() { // the operations of each key
		// Operations that lack the hints have no place in the order.
		unplaced := func(op int32) bool { return place[op] == order.InNever }
		ops = slices.DeleteFunc(completedOps(s.view, ops), unplaced)
		order.SortBy(ops, s.view.Call) // breaks the ties of the next sort, which is stable
		order.SortBy(ops, place)
		for k := 1; k < len(ops); k++ {
			a := ops[k-1]
			b := ops[k]
			onlyHintsOrder := hinted.Precedes(a, b) && !time.Precedes(a, b) && s.view.Process[a] != s.view.Process[b]
			if onlyHintsOrder && (!s.isRead(a) || !s.isRead(b)) {
				pairs = append(pairs, pair{a: a, b: b})
				k++ // b must not be in the next pair too
			}
		}
	}
	return pairs
}

// intersect returns the relation that orders a pair if all the clocks do.
func intersect(clocks []*order.Clock) order.Relation {
	if len(clocks) == 1 {
		return clocks[0]
	}
	return &order.Dominance{Must: clocks}
}

// decoy returns an oracle for the order of the clocks, except that the two operations of each pair in swaps change
// places. It demands nothing else that the original order does not, so a failure is due to the swaps.
func decoy(clocks []*order.Clock, swaps []pair) order.Oracle {
	return order.Oracle{
		Name: "decoy",
		Order: func(v *history.View, r *order.Rules) error {
			var rest []*order.Clock
			for _, original := range clocks {
				relaxed := &order.Clock{Out: slices.Clone(original.Out), In: slices.Clone(original.In)}
				for _, p := range swaps {
					// Drop "a precedes b": a now precedes only what b preceded, and b follows only what a followed.
					relaxed.Out[p.a] = original.Out[p.b]
					relaxed.In[p.b] = original.In[p.a]
				}
				rest = append(rest, relaxed)
			}
			backEdges := algo.Map(swaps, func(p pair) [2]int32 { return [2]int32{p.b, p.a} })
			// The relation of just these pairs. nil: no text explains them, since no report is made.
			edges, err := order.NewEdges(v.N, backEdges, nil)
			r.AddHard("rest", intersect(rest))
			r.AddHard("reversed", edges)
			return err
		},
	}
}
