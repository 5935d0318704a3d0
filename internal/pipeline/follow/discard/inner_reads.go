package discard

// A register that is read often and written seldom has few clean cuts, so its reads would fill the window. This file
// finds the reads that add no constraint, for register.findCut to discard.
//
// Take the settled reads that can only have read from one and the same update. The first of them to return says by
// when the update had taken effect, and the last to be called says until when it was not overwritten. On each hint
// clock, the reads with the least and the greatest hint say the same. These are the outermost reads. Any other read
// fits between them in every linearization. For example, of four reads of 1 that follow each other, the second and
// the third can go.
//
// If a bound on staleness is joined with session guarantees, a read also says what its own client may see next. Real
// time does not imply that, so each process then keeps its own outermost reads.

import (
	"cmp"
	"slices"

	"pinyon/internal/algo"
)

// needlessReads returns, in ascending order, the reads among ops that other reads make needless. sources has the
// register.sourceRank of each of ops.
func (r *register) needlessReads(ops []int32, sources []int) (needless []int32) {
	// If reads may return old versions, the hints of an inner read can put it after newer updates than the outermost
	// reads, and so constrain more than they do.
	if len(r.clocks) > 0 && r.OldStates {
		return nil
	}
	readsBySource := map[[2]int][]int32{} // and by session
	for i, x := range ops {
		if r.view.Read[x] && sources[i] != ambiguous {
			group := [2]int{sources[i], r.sessionOf(x)}
			readsBySource[group] = append(readsBySource[group], x)
		}
	}
	for _, reads := range readsBySource {
		if len(reads) > 2 {
			needless = append(needless, r.innerReads(reads)...)
		}
	}
	algo.Sort32(needless)
	return needless
}

// sessionOf returns the process of a read that has a session guarantee together with its bound, and otherwise -1.
func (r *register) sessionOf(read int32) int {
	if r.Bound != nil {
		if promise, _ := r.PromiseOf(r.view, read); promise.MonotonicReads || promise.ReadYourWrites {
			return int(r.view.Process[read])
		}
	}
	return -1
}

// innerReads returns those of the reads of one update that are outermost neither by times nor by hints. It reuses
// the memory of reads.
func (r *register) innerReads(reads []int32) []int32 {
	v := r.view
	firstEnd := r.end(reads[0])
	lastCall := v.Invoke[reads[0]]
	for _, x := range reads {
		firstEnd = min(firstEnd, r.end(x))
		lastCall = max(lastCall, v.Invoke[x])
	}
	var outermostByHints []int32
	for _, c := range r.clocks {
		if !isTotalOn(c, r.Ops) { // hints that cannot be compared have no least or greatest
			return nil
		}
		// out and in give c.Out and c.In of an operation.
		out, in := clockSides(c)
		first := slices.MinFunc(reads, func(a, b int32) int { return cmp.Compare(out(a), out(b)) })
		last := slices.MaxFunc(reads, func(a, b int32) int { return cmp.Compare(in(a), in(b)) })
		outermostByHints = append(outermostByHints, first, last)
	}
	// A read that ties with an outermost one, within the clock skew, stays as well. At a tie, the order of its
	// client's own operations may say more than real time does.
	return slices.DeleteFunc(reads, func(x int32) bool {
		return v.Return[x] <= firstEnd || v.Invoke[x]+r.skew >= lastCall || slices.Contains(outermostByHints, x)
	})
}
