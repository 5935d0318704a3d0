package analysis

// This file is the analysis counter-final, which is the checker of Maelstrom, a test bench built on Jepsen, for the
// workloads g-counter and pn-counter. An eventually consistent counter may return anything while it is in use, so only
// the reads that the test marks as final are judged.
//
// A final read must return the sum of all adds that were acknowledged before it, plus the sum of some subset of the
// open adds: those that are pending or overlap the read. For example, with 10 acknowledged and open adds of 1 and 5, it
// may return 10, 11, 15 or 16.
//
// That is the subset sum problem. The reachable sums are kept as ranges of consecutive integers, of which there are few
// if the amounts are small. If there are more than maxSumRanges, the verdict is unknown.

import (
	"cmp"
	"slices"
	"sort"

	"pinyon/engine/budget"
	"pinyon/engine/history"
	"pinyon/engine/spec"
	"pinyon/internal/algo"
	"pinyon/internal/opname"
	"pinyon/internal/traits"
	"pinyon/models/internal/decode"
)

// counterFinal returns the definition of the analysis. Its operations are those of counter-bounds (boundedOps), and
// final-read. If a history names no model, it is chosen exactly if some read is marked as final.
func counterFinal() Analysis {
	final := decode.Operation[counterIn, history.Value]{
		OpDoc: decode.OpDoc{F: "final-read"}, NilRead: true,
		Takes: decode.Nothing, Input: decode.Always(counterIn{F: "final-read"}),
		Returns: decode.Integer.Noting("the count"),
	}
	return perKey(Analysis{
		Name: "counter-final",
		Doc: "An eventually consistent counter. A final read (:final? true, the hint final, or final-read) must " +
			"return the sum of the acknowledged adds and of some pending ones. Other reads may return anything.",
		Initial: "The counter starts at 0. To change that, give --init an integer.",
		Traits: traits.Of{
			FindsLosses: true,
			Family:      traits.Counter, Updates: counterUpdates, Workload: traits.Workload{Converging: true},
			Inference: traits.Inference{
				Checker: ":final-reads", // marks the results of Maelstrom's checker
				Tests:   []string{"g-counter", "pn-counter"},
				Ties: []traits.Tie{
					{
						Stage:    traits.ByConvention,
						YieldsTo: traits.AnyOther,
						If:       func(h *history.Raw) bool { return !hasFinalReads(h) },
					},
					{Stage: traits.ByConvention, Wins: true},
				},
			},
		},
	}, append(boundedOps(), final), judgeCounterFinal)
}

// isFinalRead reports whether op is called final-read, or is a read with a hint "final" that does not say no.
func isFinalRead(op *history.Op[counterIn, history.Value]) bool {
	return op.In.F == "final-read" || op.In.F == "read" && slices.ContainsFunc(op.Hints, marksFinal)
}

// marksFinal reports whether a hint is called "final" and does not say no.
func marksFinal(hint history.Hint) bool {
	if opname.Squeeze(hint.Name) != "final" {
		return false
	}
	yes, known := history.FlagOf(hint.Value)
	return yes || !known
}

// judgeCounterFinal checks the final reads of one counter.
func judgeCounterFinal(b *object[counterIn, history.Value]) {
	var adds, reads []int
	for _, i := range b.ops {
		if op := &b.Ops[i]; op.In.F == "add" && op.Outcome != history.Fail {
			adds = append(adds, i)
		} else if b.known(i) && isFinalRead(op) {
			reads = append(reads, i)
		}
	}
	if len(reads) == 0 {
		b.settle(spec.Vacuous, "no read that is marked as final returned a result")
		return
	}
	algo.SortStableFunc(reads, b.when.ByCall)
	sweep := newAddSweep(b, adds)
	for _, read := range reads {
		b.when.budget.Check()
		certain, possible := sweep.at(read)
		switch out := b.Ops[read].Out; {
		case possible.has(decode.Difference(out, certain)): // the read is correct
		case possible.ranges == nil:
			b.settle(spec.Unknown, "the pending adds have too many different sums")
		case possible.adds == 0:
			b.report(true, "wrong final count", []int{read}, "the final read %s returned %s, but the adds come to %s",
				b.h.Where(read), out.Label(), certain.Label())
		default:
			b.report(true, "wrong final count", []int{read},
				"the final read %s returned %s, but the adds acknowledged before it come to %s, "+
					"and no combination of the pending or concurrent adds makes up the difference",
				b.h.Where(read), out.Label(), certain.Label())
		}
	}
}

// addSweep divides the adds into acknowledged and open ones, for one read after another in the order of their calls.
type addSweep struct {
	b        *object[counterIn, history.Value]
	returned runningSum // the running total of the adds, by the time of their return
	future   [][]int    // the adds that were called after every read so far had returned, by group and call
	started  []int      // the other adds, without those that returned before the current read was called
	// sums are those of the adds in summed. Consecutive reads mostly have the same open adds, and reuse them.
	summed []int
	sums   subsetSums
}

func newAddSweep(b *object[counterIn, history.Value], adds []int) *addSweep {
	algo.SortStableFunc(adds, b.when.ByCall)
	returned := b.when.runningSumOf(adds, b.when.ByReturn, func(i int) history.Value { return b.Ops[i].In.N })
	return &addSweep{b: b, returned: returned, future: b.when.Groups(adds), sums: sumsOf(nil, b.when.budget)}
}

// at returns the count that the operation read must include, and the sums that its open adds may contribute on top.
func (s *addSweep) at(read int) (certain history.Value, possible subsetSums) {
	b := s.b
	beforeRead := func(add int) bool { return b.when.ReturnedBefore(add, read) }
	afterRead := func(add int) bool { return b.when.ReturnedBefore(read, add) }
	for g, future := range s.future {
		for ; len(future) > 0 && !afterRead(future[0]); future = future[1:] {
			s.started = append(s.started, future[0])
		}
		s.future[g] = future
	}
	// A later read may be of another node, so an add is dropped only once it precedes the read by every clock.
	s.started = slices.DeleteFunc(s.started, func(add int) bool {
		return beforeRead(add) && b.when.Before(b.when.ReturnTime(add), b.when.CallTime(read))
	})
	// An earlier read that took longer may have started adds that this read precedes.
	isOrdered := func(add int) bool { return beforeRead(add) || afterRead(add) }
	if open := slices.DeleteFunc(slices.Clone(s.started), isOrdered); !slices.Equal(open, s.summed) {
		amounts := algo.Map(open, func(add int) history.Value { return b.Ops[add].In.N })
		s.summed = open
		s.sums = sumsOf(amounts, b.when.budget)
	}
	// the sum of the adds that returned before the read
	certain = s.returned.until(beforeRead)
	if decode.IsInt(b.initial) {
		certain, _ = decode.Sum(certain, b.initial)
	}
	return certain, s.sums
}

// subsetSums are the sums of all subsets of some adds.
type subsetSums struct {
	adds   int        // how many adds there are
	ranges [][2]int64 // sorted, each with both ends included; nil if the sums are too many or too large
}

const (
	maxSumRanges = 1 << 20 // bounds the memory to some tens of megabytes
	// maxSumVolume bounds the sum of the absolute amounts, so that no sum overflows an int64.
	maxSumVolume = 1 << 62
)

// sumsOf returns the sums of all subsets of amounts.
func sumsOf(amounts []history.Value, b budget.Budget) subsetSums {
	s := subsetSums{adds: len(amounts)}
	count := map[int64]int64{} // how often each amount occurs
	volume := int64(0)
	for _, amount := range amounts {
		n, fits := amount.Int64()
		if !fits || n < volume-maxSumVolume || n > maxSumVolume-volume {
			return s
		}
		count[n]++
		volume += max(n, -n)
	}
	ranges := [][2]int64{{0, 0}}
	for _, n := range algo.SortedKeys(count) {
		// Take equal amounts in bundles of 1, 2, 4, ... and a remainder. Subsets of the bundles give every multiple.
		left := count[n]
		for bundle := int64(1); left > 0; bundle *= 2 {
			b.Check()
			ranges = withShifted(ranges, n*min(bundle, left))
			if len(ranges) > maxSumRanges {
				return s
			}
			left -= bundle
		}
	}
	s.ranges = ranges
	return s
}

// withShifted returns the union of the ranges and the same ranges moved by n.
func withShifted(ranges [][2]int64, n int64) (union [][2]int64) {
	all := slices.Clone(ranges)
	for _, r := range ranges {
		all = append(all, [2]int64{r[0] + n, r[1] + n})
	}
	algo.SortFunc(all, func(a, b [2]int64) int { return cmp.Compare(a[0], b[0]) })
	for _, r := range all {
		if last := len(union) - 1; last >= 0 && r[0] <= union[last][1]+1 {
			union[last][1] = max(union[last][1], r[1])
		} else {
			union = append(union, r)
		}
	}
	return union
}

// has reports whether v is one of the sums. 0, the sum of no adds, is one even if the ranges are not known.
func (s subsetSums) has(v history.Value) bool {
	n, small := v.Int64()
	i := sort.Search(len(s.ranges), func(i int) bool { return s.ranges[i][1] >= n })
	return small && (n == 0 || i < len(s.ranges) && s.ranges[i][0] <= n)
}

// hasFinalReads reports whether some operation has the hint "final", with which Maelstrom marks its last reads.
func hasFinalReads(h *history.Raw) bool {
	for i := h.Len() - 1; i >= 0; i-- {
		_, _, hints := h.Details(i)
		if slices.ContainsFunc(hints, marksFinal) {
			return true
		}
	}
	return false
}
