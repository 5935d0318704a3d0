package question

// This file is for a client whose positions cannot be compared, because they come from different oracles or logs.
//
// A session guarantee only says that a read sees the same state as an earlier operation, or a later state. An edge of
// hard order says more, and is wrong if the read stood further back in a log while the key stayed the same. Within one
// log, findSetbacks sees where that happened. Across logs it can depend on all other operations, so the search decides:
// such a stretch of a session loses its edges, and a monitor keeps the key from changing where the session goes back.

import (
	"slices"

	"pinyon/consistency/internal/levels"
	"pinyon/engine/order"
	"pinyon/internal/algo"
)

// findStretches returns the levels.Setbacks.Stretches of the history.
func (c *comparison) findStretches(sources []*order.Source, rules []sessionRule) (stretches [][]int32) {
	v := c.view
	bindsReads := func(g sessionRule) bool { return g.ReadYourWrites || g.MonotonicReads }
	isMixed := func(ops []int32) bool { return c.mixesLogs(sources, ops) }
	if !slices.ContainsFunc(rules, bindsReads) || !slices.ContainsFunc(v.Keys(), isMixed) {
		return nil
	}
	ops := slices.Clone(levels.SortedBySession(v, order.Session(v, nil, false).Relation.(*order.Clock)))
	ops = slices.DeleteFunc(ops, func(op int32) bool { return v.Info[op] || occupiesPosition(sources, op) })
	chains := map[int64][]int32{} // by process and key
	for _, op := range ops {
		id := int64(v.Process[op])<<32 | int64(v.Key[op])
		chains[id] = append(chains[id], op)
	}
	areApart := c.newChangeTest(sources)
	mayGoBack := func(op int32) bool { return v.Read[op] && !rules[0].followsReads(op) }
	bindsLaterReads := func(op int32) bool {
		return slices.ContainsFunc(rules, func(g sessionRule) bool { return g.BindsLaterReads(v.Read[op]) })
	}
	for _, id := range algo.SortedKeys(chains) {
		pieces := [][]int32{chains[id]}
		if !slices.ContainsFunc(chains[id], mayGoBack) {
			pieces = c.splitAtChanges(sources, chains[id], areApart)
		}
		for _, piece := range pieces {
			if isMixed(piece) && slices.ContainsFunc(piece, bindsLaterReads) {
				stretches = append(stretches, algo.Map(piece, func(op int32) int32 { return v.Ops[op] }))
			}
		}
	}
	return stretches
}

// WithStretchesInOrder returns a Variant in which the stretches have their edges in place of the monitor, or nil if q
// has no stretch. Its violations mean nothing for q. The order of its pass obeys the hard order of q, and usually the
// monitor too.
func (q *Question) WithStretchesInOrder() *Question {
	if q.placed == nil || len(q.placed.Stretches) == 0 {
		return nil
	}
	v := q.View
	stretches := q.placed.StretchesIn(v)
	rules := *q.Rules
	// Whether a read must see an earlier operation depends only on whether that operation is a read too. So one clock
	// holds all edges from reads, and another all edges from writes.
	for _, isFromRead := range []bool{true, false} {
		source := order.Session(v, nil, true /* perKey */)
		clock := source.Relation.(*order.Clock)
		rank := clock.In
		clock.Out = slices.Repeat([]int64{order.OutNever}, v.N)
		clock.In = slices.Repeat([]int64{order.InNever}, v.N)
		hasEdges := false
		for _, stretch := range stretches {
			earlier := int32(-1)
			for _, op := range stretch {
				if earlier >= 0 && v.Read[op] && q.placed.mustSee(v.Ops[earlier], v.Ops[op]) {
					clock.In[op] = rank[op]
					hasEdges = true
				}
				if _, isAhead := q.placed.Ahead[v.Ops[op]]; v.Read[op] == isFromRead && !isAhead {
					clock.Out[op] = rank[op]
					earlier = op
				}
			}
		}
		if hasEdges {
			rules.Hard = append(slices.Clip(rules.Hard), source)
		}
	}
	stricter := *q
	stricter.placed = new(*q.placed)
	stricter.placed.Setbacks = levels.NewSetbacks(q.placed.Ahead, nil)
	stricter.placed.Unplaced = q.placed.Unplaced
	return stricter.Variant(q.Level, &rules)
}

func occupiesPosition(sources []*order.Source, op int32) bool {
	return slices.ContainsFunc(sources, func(s *order.Source) bool { return s.OccupiesPosition(op) })
}

func hasPosition(sources []*order.Source, op int32) bool {
	return slices.ContainsFunc(sources, func(s *order.Source) bool { return s.HasPosition(op) })
}

// mixesLogs reports whether two of the operations each have a position in a log in which the other has none.
func (c *comparison) mixesLogs(sources []*order.Source, ops []int32) bool {
	hasOwnLog := func(op, other int32) bool {
		return slices.ContainsFunc(sources, func(s *order.Source) bool {
			in, _, isPlaced := c.locate(s, op)
			otherIn, _, isOtherPlaced := c.locate(s, other)
			return isPlaced && (!isOtherPlaced || in != otherIn)
		})
	}
	var examples []int32 // one operation for each set of logs
	for _, op := range ops {
		isNew := true
		for _, example := range examples {
			hasMore := hasOwnLog(op, example)
			hasFewer := hasOwnLog(example, op)
			if hasMore && hasFewer {
				return true
			}
			isNew = isNew && (hasMore || hasFewer)
		}
		if isNew {
			examples = append(examples, op)
		}
	}
	return false
}

// newChangeTest returns a function that reports whether two reads of one key certainly saw different versions of it.
func (c *comparison) newChangeTest(sources []*order.Source) func(a, b int32) bool {
	nextWrites := make([][]int32, c.view.N) // by operation: the first change of its key after it, in each of its logs
	for _, s := range sources {
		sorted := slices.Clone(c.view.Positions())
		order.SortBy(sorted, s.Relation.(*order.Clock).In)
		next := map[sequence]int32{}
		for _, op := range slices.Backward(sorted) {
			in, _, isPlaced := c.locate(s, op)
			if write, hasWrite := next[in]; isPlaced && s.OccupiesPosition(op) {
				next[in] = op
			} else if isPlaced && hasWrite && s.Precedes(op, write) {
				nextWrites[op] = append(nextWrites[op], write)
			}
		}
	}
	isOlder := func(a, b int32) bool {
		return slices.ContainsFunc(nextWrites[a], func(write int32) bool {
			return slices.ContainsFunc(sources, func(s *order.Source) bool { return s.Precedes(write, b) })
		})
	}
	return func(a, b int32) bool { return c.foundOtherValues(a, b) || isOlder(a, b) || isOlder(b, a) }
}

// splitAtChanges cuts the operations of one session and key after each read whose version the next read with a position
// did not see. Monotonic reads cannot go back across such a cut, so hard order is exact there, and much quicker.
func (c *comparison) splitAtChanges(
	sources []*order.Source, chain []int32, areApart func(a, b int32) bool,
) (pieces [][]int32) {
	start := 0
	lastRead := -1
	// An operation that is ahead has no edges, so it must stay in one piece with the read that went back.
	awaited := map[int32]bool{}
	mayCut := false
	for i, op := range chain {
		delete(awaited, c.view.Ops[op])
		if read, isAhead := c.ahead[c.view.Ops[op]]; isAhead {
			awaited[read] = true
		}
		if !c.view.Read[op] || !hasPosition(sources, op) {
			continue
		}
		if mayCut && areApart(chain[lastRead], op) {
			pieces = append(pieces, chain[start:lastRead+1])
			start = lastRead + 1
		}
		lastRead = i
		mayCut = len(awaited) == 0
	}
	return append(pieces, chain[start:])
}
