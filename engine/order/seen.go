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
// ones. Unless the relation is transitive or a list of Edges, a read that breaks this may get only a warning.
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

// maxLatest limits the calls of LatestBefore for one target, which would otherwise be quadratic if many hints are equal.
const maxLatest = 64

// LatestBefore calls visit(a, b) for each b of targets, and for the latest few of the candidates a that rel puts before
// b. As a rule, any other candidate before b precedes one of those. The exceptions are a relation that is not
// transitive, and more than 64 latest candidates. All of the operations must have one key in v.
func LatestBefore(rel Relation, v *history.View, candidates, targets []int32, visit func(a, b int32)) {
	if limited, ok := rel.(*oneKey); ok {
		rel = limited.Relation
	}
	switch rel := rel.(type) {
	case *Edges:
		isTarget := algo.SortedSet(slices.Clone(targets))
		for _, a := range candidates {
			for _, b := range rel.To[a] {
				if _, found := slices.BinarySearch(isTarget, b); found {
					visit(a, b)
				}
			}
		}
	case *Clock:
		rel.latestBefore(v, candidates, targets, visit)
	default:
		chains := chainsOf(rel, v, candidates)
		for _, b := range targets {
			for _, chain := range chains {
				isNotBefore := func(i int) bool { return chain[i] == b || !rel.Precedes(chain[i], b) }
				if count := sort.Search(len(chain), isNotBefore); count > 0 {
					visit(chain[count-1], b)
				}
			}
		}
	}
}

// latestBefore is LatestBefore for a clock. Sorted by Out, the candidates before a target are a prefix.
func (c *Clock) latestBefore(v *history.View, candidates, targets []int32, visit func(a, b int32)) {
	type group struct {
		ops []int32
		// highestIn has, for each prefix of ops, the highest In of a completed operation. Whatever ends below it precedes
		// that operation.
		highestIn []int64
	}
	sorted := slices.Clone(candidates)
	SortBy(sorted, c.Out)
	groups := map[int32]group{}
	for _, op := range sorted {
		g := groups[c.GroupOf(op)]
		highest := int64(InNever)
		if len(g.ops) > 0 {
			highest = g.highestIn[len(g.ops)-1]
		}
		if !v.Info[op] && c.In[op] <= c.Out[op] { // an operation must not hide itself
			highest = max(highest, c.In[op])
		}
		groups[c.GroupOf(op)] = group{append(g.ops, op), append(g.highestIn, highest)}
	}
	for _, b := range targets {
		g := groups[c.GroupOf(b)]
		end := sort.Search(len(g.ops), func(i int) bool { return !c.Precedes(g.ops[i], b) })
		for i := end - 1; i >= max(0, end-maxLatest) && c.Out[g.ops[i]] >= g.highestIn[end-1]; i-- {
			if g.ops[i] != b {
				visit(g.ops[i], b)
			}
		}
	}
}

// chainsOf divides ops into at most maxLatest chains, in which each operation precedes the next, and leaves out those
// that fit none. A pending operation stands alone, since no order leads through it.
func chainsOf(rel Relation, v *history.View, ops []int32) (chains [][]int32) {
	ops = slices.DeleteFunc(slices.Clone(ops), func(op int32) bool { return len(v.Hints) > 0 && !v.Hints.HasAny(op) })
	SortBy(ops, v.Call) // which gives about as many chains as there are concurrent operations
	for _, op := range ops {
		at := slices.IndexFunc(chains, func(chain []int32) bool {
			last := chain[len(chain)-1]
			return !v.Info[op] && !v.Info[last] && rel.Precedes(last, op)
		})
		if at >= 0 {
			chains[at] = append(chains[at], op)
		} else if len(chains) < maxLatest {
			chains = append(chains, []int32{op})
		}
	}
	return chains
}
