package draft

import (
	"context"
	"slices"

	"pinyon/engine/history"
	"pinyon/engine/order"
	"pinyon/engine/spec"
)

// decoys is how many wrong orders are tried at most.
const decoys = 4 * enough

// tested reports whether the history could have told an order from a slightly wrong one.
//
// Any hint that grows with time obeys real time. What it says of concurrent operations
// counts only where results depend on it, which only the model knows. So the concurrent
// neighbors in the order are dealt out to decoys, each of which reverses its own. A hint
// that ordered them at random would have had to win a coin toss for every decoy that the
// check rejects. The order is what all the clocks agree on.
func (s *suggester) tested(ctx context.Context, by []*order.Clock) bool {
	swaps, rejected := s.swappable(by), 0
	n := min(decoys, len(swaps))
	for k := 0; rejected < enough && rejected+n-k >= enough; k++ {
		var own []pair
		for i := k; i < len(swaps); i += n {
			own = append(own, swaps[i])
		}
		if s.check(ctx, decoy(by, own)) == spec.Violation {
			rejected++
		}
	}
	return rejected == enough
}

// swappable returns pairs of concurrent operations, not both reads, that follow each other
// directly in the order of their key. No operation is in two.
func (s *suggester) swappable(clocks []*order.Clock) (pairs []pair) {
	time, by, in := realTime(s.v), agreed(clocks), clocks[0].In
	for _, ops := range s.v.Keys() {
		ops = slices.DeleteFunc(completed(s.v, ops), func(x int32) bool { return in[x] == order.InNever })
		order.SortBy(ops, s.v.Call)
		order.SortBy(ops, in)
		for k := 1; k < len(ops); k++ {
			a, b := ops[k-1], ops[k]
			if by.Precedes(a, b) && !time.Precedes(a, b) && s.v.Process[a] != s.v.Process[b] && (!s.read(a) || !s.read(b)) {
				pairs = append(pairs, pair{a, b})
				k++
			}
		}
	}
	return pairs
}

// agreed orders the pairs that all the clocks order.
func agreed(clocks []*order.Clock) order.Relation {
	if len(clocks) == 1 {
		return clocks[0]
	}
	return &order.Dominance{Must: clocks}
}

// decoy is the order of each key with some neighbors reversed. It demands nothing else
// that the order does not.
func decoy(clocks []*order.Clock, reversed []pair) order.Oracle {
	return order.Oracle{Name: "decoy", Order: func(v *history.View, r *order.Rules) error {
		var rest []*order.Clock
		for _, by := range clocks {
			c := &order.Clock{Out: slices.Clone(by.Out), In: slices.Clone(by.In)}
			for _, p := range reversed {
				c.Out[p.a], c.In[p.b] = by.Out[p.b], by.In[p.a]
			}
			rest = append(rest, c)
		}
		var back [][2]int32
		for _, p := range reversed {
			back = append(back, [2]int32{p.b, p.a})
		}
		edges, err := order.NewEdges(v.N, back, nil)
		r.AddHard("rest", agreed(rest))
		r.AddHard("reversed", edges)
		return err
	}}
}
