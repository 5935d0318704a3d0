package draft

// This file drafts the two orders that leave some operations unordered on purpose, and so cannot be written as
// order_by. One is an uncertain time: a timestamp with a second hint that says by how much it may be off. The
// other is a vector clock: an object with a counter for each node. The oracle states both as rules under
// "hard". To the rest of the package, each is a sortKey of one hint.

import (
	"context"
	"fmt"
	"go/token"
	"slices"

	"pinyon/engine/order"
	"pinyon/oracles"
)

// hardRules returns the hard rules of an uncertain time or a vector clock, each a condition under which a
// precedes b. It returns nil for a candidate that uses order_by.
func (c *candidate) hardRules() (conditions []string) {
	if c.uncertainty != nil {
		return []string{fmt.Sprintf("a.%s + a.%s < b.%[1]s - b.%[2]s", c.write[0].Name, c.uncertainty.Name)}
	}
	if !c.isVectorClock() {
		return nil
	}
	name := c.write[0].Name
	conditions = []string{fmt.Sprintf("a.%s < b.%[1]s", name)}
	// Between a read and a write with equal clocks, the treatment of ties decides.
	const tieRule = "a.kind == %q && b.kind == %q && a.%s == b.%[3]s"
	switch c.ties {
	case oracles.WriteBeforeRead:
		conditions = append(conditions, fmt.Sprintf(tieRule, "write", "read", name))
	case oracles.ReadBeforeWrite:
		conditions = append(conditions, fmt.Sprintf(tieRule, "read", "write", name))
	}
	return conditions
}

// usableInRule reports whether a rule can refer to a hint by this name, as in a.NAME.
func usableInRule(name string) bool { return plainName().MatchString(name) && token.IsIdentifier(name) }

// partialOrders returns the candidates that are vector clocks or uncertain times. sorted are the candidates
// that use order_by.
func (s *suggester) partialOrders(ctx context.Context, sorted []candidate) (list []candidate) {
	for _, h := range s.hints {
		if h.counterNames != nil && h.onWrites {
			// h is a vector clock, which has no uncertainty.
			list = append(list, s.partialVariants(ctx, h, nil)...)
		}
	}
	return append(list, s.uncertainTimes(ctx, sorted)...)
}

// partialVariants returns the candidates for the vector clock h, or, if uncertainty is not nil, for the
// timestamp h with that uncertainty.
func (s *suggester) partialVariants(ctx context.Context, h, uncertainty *hint) []candidate {
	if ctx.Err() != nil {
		return nil
	}
	key := &sortKey{write: []*hint{h}, read: []*hint{h}, uncertainty: uncertainty}
	// Count the sampled pairs that the key orders, on the same store key and across store keys. From that, make a
	// candidate for each scope and treatment of ties that the pairs allow.
	same, across := s.countPairs(key)
	return s.variants(key, same, across)
}

// uncertainTimes returns the candidates that take one integer hint for a timestamp, and another for its
// uncertainty. sorted are the candidates that use order_by, which show what the hints are otherwise good for.
func (s *suggester) uncertainTimes(ctx context.Context, sorted []candidate) (list []candidate) {
	isLogPosition := map[*hint]bool{} // such a hint is not a timestamp
	hasOtherUse := map[*hint]bool{}   // a hint that orders operations or identifies writes is not an uncertainty
	for _, c := range sorted {
		first := c.write[0]
		hasOtherUse[first] = true
		// A hint looks like a log position if it counts the writes, or if reads often tie with a write while writes
		// never tie with each other.
		if c.isLogPosition && len(c.write) == 1 {
			isLogPosition[first] = true
		}
	}
	// Each match is a hint of reads and a hint of writes that could serve as reads_from. The empty key excludes
	// none.
	for _, match := range s.readsFromHints(&sortKey{}) {
		hasOtherUse[match.read] = true
		hasOtherUse[match.write] = true
	}
	usable := slices.DeleteFunc(slices.Clone(s.hints), func(h *hint) bool {
		sumMayOverflow := h.least <= -1<<62 || h.most >= 1<<62
		return !h.isInteger() || h.isRanked || !h.onWrites || !usableInRule(h.Name) || sumMayOverflow
	})
	for _, time := range usable {
		if !time.varies || isLogPosition[time] {
			continue
		}
		for _, uncertainty := range usable {
			sameOperations := uncertainty.onReads == time.onReads
			if uncertainty != time && !hasOtherUse[uncertainty] && uncertainty.least >= 0 && sameOperations {
				list = append(list, s.partialVariants(ctx, time, uncertainty)...)
			}
		}
	}
	slices.SortStableFunc(list, byStrength)
	// An uncertain time orders fewer pairs than the bare timestamp, and would always rank below it. But if the store
	// itself reports that some of those pairs are in doubt, the bare timestamp fits only by luck. So the uncertain
	// time gets the same strength, with which it is tried first.
	for k := range list {
		uncertain := &list[k]
		for _, bare := range sorted {
			// differsForReads says that reads are placed by other hints than writes.
			sameTimestamp := slices.Equal(bare.write, uncertain.write) && !bare.differsForReads()
			if sameTimestamp && bare.allKeys == uncertain.allKeys && bare.orderedPairs > uncertain.orderedPairs {
				uncertain.strength = max(uncertain.strength, bare.strength)
			}
		}
	}
	return list
}

// vectorClocks expresses the vector clock h as several order.Clocks, which is the form that the test against
// chance (chance.go) needs. The vector clock puts a before b exactly if all the returned clocks do.
//
// There is one clock for each counter, which says that a's counter is not greater than b's. A further clock,
// the first, makes the order strict: it says that the sum of a's counters is less than b's. The sums are
// doubled, so that adding 1 can break the tie between a read and a write with equal counters, unless ties is
// oracles.Concurrent, which leaves them unordered.
func (s *suggester) vectorClocks(h *hint, ties oracles.Ties) []*order.Clock {
	clocks := make([]*order.Clock, 1+len(h.counterNames))
	for k := range clocks {
		// An operation that lacks the hint keeps these values, and so stays unordered.
		clocks[k] = &order.Clock{
			Out: slices.Repeat([]int64{order.OutNever}, s.view.N),
			In:  slices.Repeat([]int64{order.InNever}, s.view.N),
		}
	}
	for op := range int32(s.view.N) {
		entries, ok := h.Object(op)
		if !ok {
			continue
		}
		var sum int64
		for k, name := range h.counterNames {
			sum += 2 * entries[name]
			clocks[1+k].Out[op] = entries[name]
			clocks[1+k].In[op] = entries[name] + 1 // turns the clock's "less than" into "at most"
		}
		if ties != oracles.Concurrent && s.isRead(op) == (ties == oracles.WriteBeforeRead) {
			sum++ // op is of the kind that comes second in a tie
		}
		clocks[0].Out[op] = sum
		clocks[0].In[op] = sum
	}
	return clocks
}
