package draft

// This file samples pairs of operations, on which oracles are judged. Concurrent pairs show how useful an
// oracle is, because their order is what a check would otherwise have to search for. Pairs that the level
// already orders show whether a guess is wrong. A history can have billions of pairs, so both sets are samples.

import (
	"fmt"
	"math/rand/v2"
	"slices"
	"sort"

	"pinyon/engine/history"
	"pinyon/engine/order"
	"pinyon/internal/algo"
	"pinyon/internal/phrase"
)

// pair is two operations, as indexes into a history.View.
type pair struct{ a, b int32 }

// maxPairs is about how many concurrent pairs a sample holds at most.
const maxPairs = 500_000

// concurrentPairs describes the pairs of completed operations that overlap in time. Pending operations are left
// out, because they overlap everything that follows their call.
type concurrentPairs struct {
	total   int64  // how many such pairs the history has
	pairs   []pair // all of them, or a uniform sample that is the same every time
	allKeys bool   // the pairs are not limited to operations on the same key
}

// findConcurrentPairs counts the concurrent pairs, and lists about limit of them at most. Unless allKeys is set,
// it takes only pairs on the same key. It needs O(n log n + limit) time for n operations, however many pairs
// there are.
func findConcurrentPairs(v *history.View, allKeys bool, limit int64) *concurrentPairs {
	time := realTime(v)
	c := &concurrentPairs{allKeys: allKeys || len(v.KeyName) < 2}
	groups := [][]int32{v.Positions()} // all operations
	if !allKeys {
		groups = v.Keys() // the operations of each key
	}
	// partners[x] holds the operations that are called after x, but before x returns. With the operations sorted
	// by call, those directly follow x, so partners[x] is a subslice and needs no memory of its own.
	partners := make([][]int32, v.N)
	for _, ops := range groups {
		ops = completedOps(v, ops)
		order.SortBy(ops, time.In)
		for k, x := range ops {
			later := ops[k+1:]
			partners[x] = later[:sort.Search(len(later), func(j int) bool { return time.Precedes(x, later[j]) })]
			c.total += int64(len(partners[x]))
		}
	}
	// Walk through all pairs in random steps whose mean is meanStep. If that is 1, every pair is taken.
	meanStep := max(1, (c.total+limit-1)/limit)
	rng := rand.New(rand.NewPCG(1, 2)) // a fixed seed, so that the output is reproducible
	next := rng.Int64N(meanStep)       // the index of the next pair, counted from the current operation's partners
	for x, others := range partners {
		for ; next < int64(len(others)); next += 1 + rng.Int64N(2*meanStep-1) {
			c.pairs = append(c.pairs, pair{a: int32(x), b: others[next]})
		}
		next -= int64(len(others))
	}
	return c
}

// realTime returns the clock in which a precedes b if a returned before b was called. The empty Span selects all
// operations, and the first source that order.RealTime returns is always that clock.
func realTime(v *history.View) *order.Clock {
	return order.RealTime(v, order.Span{})[0].Relation.(*order.Clock)
}

// completedOps returns a copy of ops without the pending operations.
func completedOps(v *history.View, ops []int32) []int32 {
	return slices.DeleteFunc(slices.Clone(ops), func(x int32) bool { return v.Info[x] })
}

// sampled reports whether c.pairs is only a sample.
func (c *concurrentPairs) sampled() bool { return int64(len(c.pairs)) != c.total }

// countOrdered counts the pairs in c.pairs that one of the sources orders, in either direction.
func (c *concurrentPairs) countOrdered(sources []order.Source) int {
	return algo.Count(c.pairs, func(p pair) bool { return precedes(sources, p.a, p.b) || precedes(sources, p.b, p.a) })
}

// precedes reports whether one of the sources puts a before b.
func precedes(sources []order.Source, a, b int32) bool {
	return slices.ContainsFunc(sources, func(s order.Source) bool { return s.Precedes(a, b) })
}

// describeOrdered writes how many of the pairs the sources order: "30 (75%)", or, as an estimate from a sample, "about
// 3,000,000 (75%)".
func (c *concurrentPairs) describeOrdered(sources []order.Source) string {
	n := c.countOrdered(sources)
	if !c.sampled() {
		return fmt.Sprintf("%s (%s)", phrase.Number(n), percent(n, len(c.pairs)))
	}
	return fmt.Sprintf("about %s (%s)", phrase.Number(int64(float64(n)/float64(len(c.pairs))*float64(c.total))),
		percent(n, len(c.pairs)))
}

// String describes the pairs, as in "40 pairs of concurrent operations on the same key".
func (c *concurrentPairs) String() string {
	text := phrase.Counted(c.total, "pair", "pairs") + " of concurrent operations"
	if !c.allKeys {
		text += " on the same key"
	}
	if c.sampled() {
		text += ", of which " + phrase.Number(len(c.pairs)) + " were sampled"
	}
	return text
}

// percent writes n as a percentage of total. It writes 0% only for none, and 100% only for all.
func percent(n, total int) string {
	if n > 0 && 100*n < total {
		return "<1%"
	}
	return fmt.Sprintf("%d%%", 100*n/max(total, 1))
}

// nearbyOrderedPairs returns pairs that the level orders, a before b, and that are close in time. Nearly every
// wrong order reverses such a pair. level holds the level's relations.
//
// Each operation b is paired with up to five others: the last write and the last read that returned before b was
// called, both on b's key and on any key, and the previous completed operation of b's client.
func nearbyOrderedPairs(v *history.View, level []order.Source, isRead func(op int32) bool) (pairs []pair) {
	byCall := completedOps(v, v.Positions())
	order.SortBy(byCall, v.Call)
	byReturn := order.ByReturn(v)
	// These hold operations, or -1 for none. The first two are indexed by key, with a further entry for any key.
	anyKey := len(v.KeyName)
	lastWrite := slices.Repeat([]int32{-1}, anyKey+1)
	lastRead := slices.Repeat([]int32{-1}, anyKey+1)
	lastOfClient := slices.Repeat([]int32{-1}, len(v.ProcessName))
	for _, b := range byCall {
		for ; len(byReturn) > 0 && v.Ret[byReturn[0]] < v.Call[b]; byReturn = byReturn[1:] {
			a := byReturn[0]
			last := lastWrite
			if isRead(a) {
				last = lastRead
			}
			last[v.Key[a]] = a
			last[anyKey] = a
		}
		key := v.Key[b]
		near := [...]int32{lastWrite[key], lastRead[key], lastWrite[anyKey], lastRead[anyKey],
			lastOfClient[v.Process[b]]}
		for k, a := range near {
			if a >= 0 && !slices.Contains(near[:k], a) && precedes(level, a, b) {
				pairs = append(pairs, pair{a: a, b: b})
			}
		}
		lastOfClient[v.Process[b]] = b
	}
	return pairs
}
