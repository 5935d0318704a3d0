package txn

// This file presents hard order as two tests on pairs of transactions, for the code that finds
// sources and explains cycles. It also ranks the kinds of hard order. An explanation uses as little
// of it as possible, because a cycle that needs no real time, say, violates more levels than one
// that does.

import (
	"slices"

	"pinyon/engine/history"
	"pinyon/engine/order"
)

// Order is hard order, or a part of it.
type Order struct {
	// Precedes reports whether a commits before b starts. It is false if a equals b.
	Precedes func(a, b int32) bool
	// Commits reports whether a commits before b commits. That also follows from hints, which order
	// only commits.
	Commits func(a, b int32) bool
	// Call has the time of each transaction's call. It only guides choices.
	Call []int64

	hard     []order.Source
	strength Strength
	// guessSource is nil, except in LikelyCycle. It picks the source of an ambiguous read, or
	// returns severalSources.
	guessSource func(*Access) int32
}

// Order returns what the sources of hard order mean at the strength of h.
func (h *History) Order(v *history.View, hard []order.Source) Order {
	return Order{Call: v.Call, hard: hard, strength: h.Strength}.upTo(ByHints)
}

// Need says how much of hard order a conclusion rests on.
type Need uint8

// The needs. Each includes those before it.
const (
	ByValues  Need = iota // no hard order at all
	ByProcess             // session order
	ByRealTime
	ByHints
)

// FillsSnapshot reports whether x must see, and not just commit after, the transactions that the source puts before it.
// That is so of the level's own order, and of hints that say what a snapshot holds.
func (s Strength) FillsSnapshot(source *order.Source, x int32) bool {
	return !source.Hint || s >= Prefix && source.IsSeenBy(x)
}

// bindsPending reports whether s may put a pending transaction before another.
func bindsPending(s order.Source) bool { return s.Hint || order.IsExpiry(s) }

func needOf(s order.Source) Need {
	switch {
	case s.Hint:
		return ByHints
	case s.Name == order.SessionName:
		return ByProcess
	}
	return ByRealTime
}

// upTo returns the part of o that has no greater need than n.
func (o Order) upTo(n Need) Order {
	hard := slices.DeleteFunc(slices.Clone(o.hard), func(s order.Source) bool { return needOf(s) > n })
	by := func(hints bool) func(a, b int32) bool {
		return func(a, b int32) bool {
			return a != b && slices.ContainsFunc(hard, func(s order.Source) bool {
				return s.Precedes(a, b) && (hints || o.strength.FillsSnapshot(&s, b))
			})
		}
	}
	// From Repeatable on, the level lets no transactions overlap, so that hints count for Precedes too.
	o.Precedes = by(o.strength >= Repeatable)
	o.Commits = by(true)
	o.hard = hard
	return o
}

// leastNeed returns the least Need under which hard order puts a before b.
func (o Order) leastNeed(a, b int32) Need {
	least := ByHints
	for _, s := range o.hard {
		if s.Precedes(a, b) {
			least = min(least, needOf(s))
		}
	}
	return least
}

// greatestNeed returns the greatest Need among the edges and their reasons.
func greatestNeed(edges []*Edge) (most Need) {
	for _, e := range edges {
		most = max(most, e.need, greatestNeed(e.Because))
	}
	return most
}
