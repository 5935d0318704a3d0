package analysis

// This file is the analysis page-cache, for distributed file systems in which a node caches a file's pages while it
// holds the lock on the file's inode. Before the node yields that lock to another, it must invalidate its cached pages,
// or it could later serve stale data.
//
// The key is the inode. For each acknowledged yield, an invalidation on the same node must have succeeded since that
// node's previous yield, and before this yield was called. Nodes that never invalidate anything are taken to have no
// cache.

import (
	"cmp"
	"math"
	"slices"
	"sort"

	"pinyon/engine/history"
	"pinyon/engine/spec"
	"pinyon/internal/algo"
	"pinyon/internal/opname"
	"pinyon/internal/traits"
	"pinyon/models/internal/decode"
)

// cachedInode is the operations on one inode. The input of an operation is true for a yield and false for an
// invalidation. The output is true for an invalidation that reported an error.
type cachedInode struct {
	*object[bool, bool]
	// startsUnknown says that the recording began while the system ran, so it may lack the invalidation that belongs to
	// a node's first yield.
	startsUnknown bool
}

// pageCacheOps are the two operations, with inputs and outputs as described at cachedInode. An invalidation also
// succeeds by returning "gone", which says that the node's session has ended and its cache with it.
var pageCacheOps = []decode.Operation[bool, bool]{{
	OpDoc: decode.OpDoc{F: "invalidate"}, Takes: unusedInput, Input: decode.Always(false),
	Returns: decode.Custom(`nothing, true, false, "gone" or an error such as "EIO"`,
		func(r decode.Recorded) (history.Value, bool) {
			failed := r.Out == history.False || decode.Errno(r.Out) != ""
			return history.Bool(failed), failed || r.Succeeded() || decode.BareName(r.Out) == "gone"
		}).Noting(`"gone" says that the session and its cache are`),
	Output: decode.To(func(failed history.Value) bool { return failed == history.True }),
}, {
	OpDoc: decode.OpDoc{F: "yield"}, Takes: unusedInput, Input: decode.Always(true), Returns: decode.CallSucceeded,
}}

// pageCache returns the definition of the analysis. It replaces the Run of perKey, because which nodes have a cache
// must be gathered from all keys before any is judged.
func pageCache() Analysis {
	about := Analysis{
		Name:        "page-cache",
		Doc:         "A node that caches pages invalidates an inode (the key) each time before it yields its lock.",
		FromUnknown: true,
		Traits:      traits.Of{OldData: []string{"missing invalidation"}},
	}
	// no judge, since Run is replaced
	a := perKey(about, pageCacheOps, nil)
	a.Run = func(h *history.Raw, o decode.Options) (*Result, error) {
		// The nodes that have a cache. NodeOf is an operation's node, or its client if no node was recorded.
		caches := map[string]bool{}
		for i := range h.Len() {
			if opname.Squeeze(h.F(i)) == "invalidate" {
				caches[decode.NodeOf(h, i)] = true
			}
		}
		return perKey(about, pageCacheOps, func(b *object[bool, bool]) {
			cachedInode{object: b, startsUnknown: o.StartsUnknown(h)}.judge(caches)
		}).Run(h, o)
	}
	return a
}

// judge checks the yields of the nodes in caches.
func (b cachedInode) judge(caches map[string]bool) {
	yields := map[string][]int{}        // by node, in the order of their returns
	invalidations := map[string][]int{} // likewise
	byReturn := func(i, j int) int { return cmp.Or(cmp.Compare(b.when.ReturnTime(i), b.when.ReturnTime(j)), i-j) }
	for _, i := range algo.SortedFunc(b.ops, byReturn) {
		node := decode.NodeOf(b.h, i)
		if isYield := b.Ops[i].In; !isYield {
			invalidations[node] = append(invalidations[node], i)
		} else if caches[node] && b.Ops[i].Outcome == history.OK {
			yields[node] = append(yields[node], i)
		}
	}
	if len(yields) == 0 {
		b.settle(spec.Vacuous, "no node that ever invalidates its cache yielded the inode")
	}
	for _, node := range algo.SortedKeys(yields) {
		for n, yield := range yields[node] {
			b.judgeYield(node, yield, b.returnedBy(yields[node][:n], b.when.CallTime(yield)), invalidations[node])
		}
	}
}

// returnedBy returns those of ops that had returned by the time t. ops must be sorted by return.
func (b cachedInode) returnedBy(ops []int, t int64) []int {
	return ops[:sort.Search(len(ops), func(i int) bool { return b.when.ReturnTime(ops[i]) > t })]
}

// judgeYield checks one yield of a node. earlierYields are the node's yields that had returned when it was called. Both
// lists are sorted by return.
func (b cachedInode) judgeYield(node string, yield int, earlierYields, invalidations []int) {
	b.when.budget.Check()
	since := int64(math.MinInt64 + 1) // when the previous yield returned; +1 keeps since-1 from overflowing
	if len(earlierYields) > 0 {
		since = b.when.ReturnTime(earlierYields[len(earlierYields)-1])
	}
	finished := b.returnedBy(invalidations, b.when.CallTime(yield))
	old := b.returnedBy(invalidations, since-1) // these belong to earlier yields
	fresh := finished[len(old):]
	unfinished := invalidations[len(finished):]
	succeeded := func(i int) bool { return b.Ops[i].Outcome == history.OK && !b.Ops[i].Out }
	if slices.ContainsFunc(fresh, succeeded) {
		return
	}
	// No invalidation succeeded in time. Report the most telling reason.
	running := slices.IndexFunc(unfinished, func(i int) bool {
		return since <= b.when.CallTime(i) && b.when.CallTime(i) <= b.when.CallTime(yield)
	})
	switch {
	case running >= 0:
		b.report(true, "unfinished invalidation", []int{unfinished[running], yield},
			"node %s yielded the inode in %s while its invalidation, %s, was still running",
			node, b.h.Where(yield), b.h.Where(unfinished[running]))
	case len(fresh) > 0:
		b.report(true, "failed invalidation", []int{fresh[0], yield},
			"node %s yielded the inode in %s although its invalidation, %s, had failed",
			node, b.h.Where(yield), b.h.Where(fresh[0]))
	case len(old) > 0:
		b.report(true, "reused invalidation", []int{old[len(old)-1], earlierYields[len(earlierYields)-1], yield},
			"node %s yielded the inode in %s, but had not invalidated it since its previous yield",
			node, b.h.Where(yield))
	case len(earlierYields) > 0 || !b.startsUnknown:
		b.report(true, "missing invalidation", []int{yield},
			"node %s yielded the inode in %s without invalidating its cached pages", node, b.h.Where(yield))
	}
}
