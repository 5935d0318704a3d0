package analysis

// This file decides, for the queue analyses, whether missing elements are lost.
//
// An element is missing if it was enqueued, and a later drain or a final empty dequeue shows that it is not in the
// queue. But a dequeue whose result is not known may have taken it. Each such dequeue explains one missing element, or
// any number if it is a drain or may have returned a batch. For example, with one pending dequeue, one missing element
// gives the verdict unknown, and two are a violation.

import (
	"fmt"
	"slices"
	"sort"

	"pinyon/engine/history"
	"pinyon/internal/algo"
	"pinyon/models/internal/decode"
)

// removals are the dequeues and drains of one queue that show that elements are missing, or that may explain it. Each
// list is in the order of the calls.
type removals struct {
	when      when
	drains    []int       // those with a known result
	allDrains lastReturns // the same operations
	// hasFailedDrain says that the queue was meant to be drained, and that at least one attempt failed.
	hasFailedDrain bool
	// empties are the empty dequeues after which no dequeue returned an element, and no drain began that failed or
	// is pending. Earlier ones show nothing, since a queue may come up empty while it has elements.
	empties []int
	// The operations whose result is not known: each of pendingSingles may have taken one element, and each of
	// pendingBatches any number.
	pendingSingles, pendingBatches []int
}

// newRemovals sorts the dequeues and drains of the queue b into those lists.
func newRemovals(b *object[decode.ElementIn, dequeued]) *removals {
	t := &removals{when: b.when}
	activity := horizon{when: b.when} // the operations that disqualify an earlier empty dequeue
	hasBatches := slices.ContainsFunc(b.ops, func(i int) bool { return b.Ops[i].Out.batch })
	for _, i := range algo.SortedFunc(b.ops, b.when.ByCall) {
		op := &b.Ops[i]
		isDrain := op.In.F == "drain"
		switch {
		case isDrain && op.Outcome == history.Fail: // the test had not come to its end before this
			activity.add(i, i)
			t.hasFailedDrain = true
		case !isDrain && op.In.F != "dequeue", op.Outcome == history.Fail:
		case !b.known(i) && (isDrain || hasBatches):
			t.pendingBatches = append(t.pendingBatches, i)
			if isDrain {
				activity.add(i, i)
			}
		case !b.known(i):
			t.pendingSingles = append(t.pendingSingles, i)
		case isDrain:
			t.drains = append(t.drains, i)
			t.allDrains.add(t.when, i)
		case len(op.Out.elems) == 0:
			t.empties = append(t.empties, i)
		default:
			activity.add(i, i)
		}
	}
	t.empties = slices.DeleteFunc(t.empties, func(i int) bool {
		_, found := activity.after(i)
		return found
	})
	return t
}

// isAfterDrain reports whether there are drains, and op was called after all of them had returned.
func (t *removals) isAfterDrain(op int) bool {
	return len(t.drains) > 0 && t.allDrains.precede(t.when, op)
}

// notAfterDrain returns ops without those that were called after the drains. It does not modify ops.
func (t *removals) notAfterDrain(ops []int) []int {
	if !slices.ContainsFunc(ops, t.isAfterDrain) {
		return ops
	}
	return slices.DeleteFunc(slices.Clone(ops), t.isAfterDrain)
}

// firstAfter looks among ends, which are sorted by call, for those that follow all of ops. It returns the first of them
// to return, or noIndex.
func (t *removals) firstAfter(ends []int, ops ...int) int {
	t.when.budget.Check()
	var all lastReturns
	for _, op := range ops {
		all.add(t.when, op)
	}
	first := noIndex
	// Skip the ends that were called before all.ops[0], which is one of ops. Stop at those that are called after
	// the best so far has returned.
	k := sort.Search(len(ends), func(k int) bool { return t.when.ByCall(all.ops[0], ends[k]) < 0 })
	for ; k < len(ends) && (first == noIndex || t.when.CallTime(ends[k]) <= t.when.ReturnTime(first)); k++ {
		if all.precede(t.when, ends[k]) && (first == noIndex || t.when.ReturnTime(ends[k]) < t.when.ReturnTime(first)) {
			first = ends[k]
		}
	}
	return first
}

// calledBy counts the operations in ops, which are sorted by call, that may have taken effect before the operation end
// returned. If end is noIndex, it counts all.
func (t *removals) calledBy(ops []int, end int) int {
	if end == noIndex {
		return len(ops)
	}
	n := sort.Search(len(ops), func(k int) bool { return t.when.CallTime(ops[k]) >= t.when.CallTime(end) })
	for _, op := range ops[n:] {
		if t.when.CallTime(op)-t.when.MaxSkew() > t.when.ReturnTime(end) {
			break
		}
		if !t.when.precedes(end, op) {
			n++
		}
	}
	return n
}

// missingElement is an element that came out of the queue less often than it should have.
type missingElement struct {
	value history.Value
	n     int   // how many more times it should have come out
	end   int   // the operation by whose return it should have, or noIndex for the end of the history
	ops   []int // the operations that put it in the queue, for the finding
	// copies is how many enqueues ops begins with. The n missing elements are among their copies.
	copies int
}

// enqueuedBy names the enqueues of the missing element for a message.
func (e missingElement) enqueuedBy(h *history.Raw) string {
	if e.copies > 1 {
		return fmt.Sprintf("enqueued %d times from %s on", e.copies, h.Where(e.ops[0]))
	}
	return "enqueued by " + h.Where(e.ops[0])
}

// separateLost divides the missing elements into those that are certainly too many for the pending dequeues to
// have taken (lost), and the rest (excused). If pending dequeues explain some of the lost ones, clause says so for
// the message.
//
// It takes the elements in the order of their deadlines, which are the returns of their ends. At each, it compares
// how many are missing so far with how many pending dequeues had been called by then. It finds the last element at
// which more are missing. That one and all before it count as lost, since there is no telling which of them the
// pending dequeues took.
func (t *removals) separateLost(
	elements []missingElement,
) (lost []missingElement, clause string, excused []missingElement) {
	algo.SortStableFunc(elements, func(a, b missingElement) int {
		if a.end == noIndex || b.end == noIndex {
			return b.end - a.end // noIndex, which is -1, comes last
		}
		return t.when.ByReturn(a.end, b.end)
	})
	var missing, explained, lostCount int
	for k, e := range elements {
		if k == 0 || e.end != elements[k-1].end {
			if t.calledBy(t.pendingBatches, e.end) > 0 {
				break // that operation may have taken all the rest
			}
			explained = max(explained, t.calledBy(t.pendingSingles, e.end))
		}
		missing += e.n
		if missing > explained {
			lostCount = k + 1
			if explained > 0 {
				clause = fmt.Sprintf("; %d elements are missing, and pending dequeues can have taken only %d",
					missing, explained)
			}
		}
	}
	return elements[:lostCount], clause, elements[lostCount:]
}

// The reasons for an unknown verdict.
const (
	reasonMayBeTaken  = "some elements are missing, but a pending dequeue or drain may have taken them"
	reasonMayBeQueued = "some elements may still be in the queue; end the test with a drain"
)
