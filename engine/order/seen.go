package order

// This file says what hard order means for a read at a level where reads have no place among the writes.
//
// If hints put a read before a write, the read did not see that write. That holds of every Source. The other direction
// does not: a read-only transaction may commit after a write, and yet have a snapshot from before it. So an oracle has
// to state that its reads saw the writes before them.

import (
	"slices"
	"sort"

	"pinyon/engine/history"
	"pinyon/internal/algo"
)

// SeenBy returns s with the statement that each of these completed reads saw the writes that s puts before it, or later
// ones. The relation must be transitive, or a list of Edges.
func (s Source) SeenBy(reads Filter) Source {
	s.seenBy = &reads
	return s
}

// SaysWhatReadsSaw reports whether IsSeenBy can be true of any operation.
func (s *Source) SaysWhatReadsSaw() bool { return s.seenBy != nil || s.Positions != nil }

// IsSeenBy reports whether op is a read that saw the writes that s puts before it.
func (s *Source) IsSeenBy(op int32) bool {
	return s.seenBy != nil && (*s.seenBy)(op) || s.IsExactRead(op)
}

// LatestBefore calls visit(a, b) for each b of targets, and for the latest few of the candidates a that rel puts before
// b. Any other candidate before b is a completed operation that precedes one of those. All of the operations must have
// one key in v. It stops early once stop, which may be nil, says so.
func LatestBefore(rel Relation, v *history.View, candidates, targets []int32, stop func() bool, visit func(a, b int32)) {
	if limited, ok := rel.(*oneKey); ok {
		rel = limited.Relation
	}
	if edges, ok := rel.(*Edges); ok {
		isTarget := algo.SortedSet(slices.Clone(targets))
		for _, a := range candidates {
			for _, b := range edges.To[a] {
				if _, found := slices.BinarySearch(isTarget, b); found {
					visit(a, b)
				}
			}
		}
		return
	}
	chains := chainsOf(rel, v, candidates, stop)
	for _, b := range targets {
		if stop != nil && stop() {
			return
		}
		for _, chain := range chains[groupOf(rel, b)] {
			isNotBefore := func(i int) bool { return chain[i] == b || !rel.Precedes(chain[i], b) }
			if count := sort.Search(len(chain), isNotBefore); count > 0 {
				visit(chain[count-1], b)
			}
		}
	}
}

// chainsOf divides ops into chains, by their groups. In a chain, each operation precedes the next. A pending operation
// stands alone, since no order leads through it.
func chainsOf(rel Relation, v *history.View, ops []int32, stop func() bool) map[int32][][]int32 {
	ops = slices.Clone(ops)
	if c, ok := rel.(*Clock); ok {
		ops = slices.DeleteFunc(ops, func(op int32) bool { return c.Out[op] == OutNever })
		SortBy(ops, c.Out)
	} else {
		SortBy(ops, v.Call) // which gives about as many chains as there are concurrent operations
	}
	chains := map[int32][][]int32{}
	for _, op := range ops {
		if stop != nil && stop() {
			break
		}
		group := groupOf(rel, op)
		at := slices.IndexFunc(chains[group], func(chain []int32) bool {
			last := chain[len(chain)-1]
			return !v.Info[op] && !v.Info[last] && rel.Precedes(last, op)
		})
		if at < 0 {
			chains[group] = append(chains[group], []int32{op})
		} else {
			chains[group][at] = append(chains[group][at], op)
		}
	}
	return chains
}

// groupOf returns the group of op if rel is a clock with groups, and otherwise 0.
func groupOf(rel Relation, op int32) int32 {
	if c, ok := rel.(*Clock); ok && c.Within != nil {
		return c.Within[op]
	}
	return 0
}
