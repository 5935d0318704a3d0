package lag

// This file improves an order in which some reads have no known source, because values repeat and
// hints do not help. The first order of the writes (arrange.go) ignores those reads. The ones that
// then turn out too stale are given a source by guess, and the writes are ordered again, for a few
// rounds.
//
// For example, a get returns 1 long after the only completed put(1) was overwritten. If another
// put(1) timed out, the get is given that put as its source, and is then not stale. A wrong guess
// can only lead to a worse order, never to a violation.

import (
	"slices"

	"pinyon/engine/budget"
	"pinyon/engine/history"
	"pinyon/engine/order"
)

// maxRounds is how often the writes are ordered again.
const maxRounds = 12

// improve returns the order of a with its reads, or a better one. Without mayRaise, only an order
// that keeps the limit of a is better. With mayRaise, any order with less lag is.
func (a *writeOrder) improve(b budget.Budget, mayRaise bool) Order {
	best, late := a.withReads(b)
	if len(late) == 0 || !a.hasOpenReads || a.key.tokens == nil {
		return best
	}
	g := a.key.newGuesses()
	limit := a.limit
	for range maxRounds {
		if !g.add(late, limit) {
			break
		}
		s := a.key.findSources(b, g.sourceOf)
		if s == nil {
			break
		}
		next, complete := s.arrange(b, limit, mayRaise)
		if !complete {
			break
		}
		var o Order
		o, late = next.withReads(b)
		if o.Witness != nil &&
			(best.Witness == nil || len(late) == 0 && !mayRaise || mayRaise && lagIsLess(o.Lag, best.Lag, limit)) {
			best = o
		}
	}
	return best
}

// lagIsLess compares two lags in time, or in versions if the limit has no time.
func lagIsLess(a, b, limit history.Lag) bool {
	if limit.Time >= 0 {
		return a.Time < b.Time
	}
	return a.Versions < b.Versions
}

// guesses are sources for reads that have several candidates.
type guesses struct {
	key *Key
	// sourceOf has, by operation, Key.source or else the guess so far.
	sourceOf []int32
	// withoutPending is the key, measured as if no pending write had taken effect.
	withoutPending *Key
	// pending lists, by value, the pending blind writes, sorted by begin.
	pending map[int32][]int32
	// used has, by value, how many of those have been made a source.
	used map[int32]int
}

func (k *Key) newGuesses() *guesses {
	// Measure a copy again, with no pending write as a candidate (false). Measuring changes Reads and source, and
	// appends to staleIndexes, so the copy must not share these.
	c := *k
	c.Reads = slices.Clone(k.Reads)
	c.source = slices.Clone(k.source)
	c.staleIndexes = nil
	c.measureByValues(false)
	g := &guesses{
		key:            k,
		sourceOf:       slices.Clone(k.source),
		withoutPending: &c,
		pending:        map[int32][]int32{},
		used:           map[int32]int{},
	}
	ops := slices.Clone(k.view.Positions())
	order.SortBy(ops, k.begin)
	for _, x := range ops {
		if k.view.Info[x] && k.isUpdate(x) && k.valueRead[x] < 0 {
			g.pending[k.valueWritten[x]] = append(g.pending[k.valueWritten[x]], x)
		}
	}
	return g
}

// add guesses a source for each late read that has none: its freshest completed candidate, if that
// keeps the limit, and otherwise a pending write. It reports whether any read got a source.
func (g *guesses) add(late []int32, limit history.Lag) (added bool) {
	order.SortBy(late, g.key.begin)
	served := map[int32]int32{} // by value: the last read that got a pending write of its own
	for _, r := range late {
		value := g.key.valueRead[r]
		byCompleted := g.withoutPending.Reads[r]
		list := g.pending[value]
		n := g.used[value]
		last, wasServed := served[value]
		switch {
		case g.sourceOf[r] != unknownSource || value < 0:
			continue
		case byCompleted.Sight == Measured && !byCompleted.Lag().Exceeds(limit):
			g.sourceOf[r] = g.withoutPending.freshest[r]
		case wasServed && g.withoutPending.freshest[last] == g.withoutPending.freshest[r]:
			// The pending write that an earlier read has just been given may explain this read too.
			continue
		case n < len(list) && g.key.begin[list[n]] <= g.key.end[r]:
			g.sourceOf[r] = list[n]
			g.used[value] = n + 1
			served[value] = r
		case n > 0 && g.key.begin[list[n-1]] <= g.key.end[r]:
			// No unused pending write began in time, so the read shares the last one used.
			g.sourceOf[r] = list[n-1]
		default:
			continue
		}
		added = true
	}
	return added
}
