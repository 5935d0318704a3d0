package analysis

// This file is for values that were enqueued more than once. Each enqueue adds a copy, and a history does not say which
// copy a dequeue returned. So the queue analyses use only what holds however the copies are matched:
//
//   - A dequeue or an ack that had returned before a copy was enqueued was not about that copy (shortfall).
//   - In a queue that keeps its order, the third copy to come out is the third that went in. It went in no sooner than
//     the third call of an enqueue, and no later than the third return of one (copyPassages).

import (
	"cmp"
	"fmt"
	"slices"
	"sort"

	"pinyon/engine/history"
	"pinyon/internal/algo"
	"pinyon/models/internal/decode"
)

// returnTimes are the times at which some operations returned, in ascending order.
type returnTimes struct {
	when  when
	times []int64
}

func (w when) returnTimesOf(ops []int) returnTimes {
	times := algo.Map(ops, w.ReturnTime)
	algo.Sort64(times)
	return returnTimes{when: w, times: times}
}

// before counts the operations that had certainly returned when enqueue was called. If enqueue is noIndex, it is 0.
func (r returnTimes) before(enqueue int) int {
	if enqueue == noIndex {
		return 0
	}
	call := r.when.CallTime(enqueue)
	return sort.Search(len(r.times), func(k int) bool {
		// The second test is for operations that took no time, at the same instant.
		return !r.when.Before(r.times[k], call) || r.times[k] >= r.when.ReturnTime(enqueue)
	})
}

// since counts the other operations, which may be about a copy that was enqueued by enqueue or later.
func (r returnTimes) since(enqueue int) int { return len(r.times) - r.before(enqueue) }

// shortfall finds the point from which on the most copies of a value are unaccounted for. It returns the enqueues from
// that point on, and how many of their copies are missing, which is not positive if none is. accounted(first) is the
// most copies that can have left the queue of those enqueued by first or later; noIndex stands for all copies.
func (w when) shortfall(enqueues []int, accounted func(first int) int) (owed []int, missing int) {
	enqueues = algo.SortedFunc(enqueues, w.ByCall)
	owed = enqueues
	missing = len(enqueues) - accounted(noIndex)
	for k := 1; k < len(enqueues); k++ {
		w.budget.Check()
		// In a tie, the later point names the missing copies more precisely.
		if n := len(enqueues) - k - accounted(enqueues[k]); n >= missing {
			owed = enqueues[k:]
			missing = n
		}
	}
	return owed, missing
}

// notDequeued is shortfall for a queue that an element leaves by being dequeued.
func (w when) notDequeued(enqueues, dequeues []int) (owed []int, missing int) {
	if len(enqueues) < 2 {
		return enqueues, len(enqueues) - len(dequeues)
	}
	return w.shortfall(enqueues, w.returnTimesOf(dequeues).since)
}

// copyPassages returns the passages of the copies of one value through a queue that keeps its order. exits have only
// their value, their dequeue and their position. enqueues did not fail, and are no fewer than the exits. At most unseen
// copies can have been taken by dequeues whose result is not known.
func copyPassages(b *object[decode.ElementIn, dequeued], enqueues []int, exits []passage, unseen int) []passage {
	inByCall := algo.SortedFunc(enqueues, b.when.ByCall)
	inByReturn := algo.SortedFunc(enqueues, b.when.ByReturn)
	outByCall := algo.SortedFunc(exits, func(x, y passage) int { return b.when.ByCall(x.out, y.out) })
	algo.SortFunc(exits, func(x, y passage) int {
		return cmp.Or(b.when.ByReturn(x.out, y.out), cmp.Compare(x.position, y.position))
	})
	dequeuesOverlap := false
	for k := 1; k < len(exits); k++ {
		previous := exits[k-1].out
		dequeuesOverlap = dequeuesOverlap || previous != exits[k].out && !b.when.precedes(previous, exits[k].out)
	}
	// Each copy that was taken unseen may make a copy that was seen a later one.
	unseen = min(unseen, len(enqueues)-len(exits))
	for k := range exits {
		p := &exits[k]
		p.in = inByCall[k]
		p.inBy = inByReturn[k+unseen]
		p.outFrom = outByCall[k].out
		p.isCopy = len(enqueues) > 1
		if dequeuesOverlap {
			p.position = noIndex
		}
	}
	return exits
}

// mayBeTakenUnseen returns how many elements the dequeues and drains without a known result can have taken.
func (t *removals) mayBeTakenUnseen(all int) int {
	if len(t.pendingBatches) > 0 {
		return all
	}
	return len(t.pendingSingles)
}

// unavailableCopies returns the function that shortfall needs for the value v of an at-least-once queue. It counts the
// copies that were drained or confirmed, and, unless holdsExpired is true, those that a consumer may still hold. Only
// the operations that the filter keep returns count.
func (q *redelivery) unavailableCopies(v history.Value, keep func([]int) []int, holdsExpired bool) func(int) int {
	received := keep(q.received.by[v])
	notDrain := func(i int) bool { return q.Ops[i].In.F != "drain" }
	notFailed := keep(without(q.object, history.Fail, q.acked.by[v]))
	pendingAcks := q.among(notFailed, history.Info)
	deliveries := q.when.returnTimesOf(received)
	drained := q.when.returnTimesOf(slices.DeleteFunc(slices.Clone(received), notDrain))
	acks := q.when.returnTimesOf(notFailed)
	nacks := q.when.returnTimesOf(keep(acknowledged(q.object, q.nacked.by[v])))
	return func(first int) int {
		n := drained.since(first) + acks.since(first)
		if !q.hasUnseenDeliveries {
			n = min(n, deliveries.since(first)) // an ack confirms only a copy that was delivered
		}
		if holdsExpired {
			return n
		}
		// A nack gives a copy back, unless it answers an earlier delivery, or follows an ack that timed out.
		unanswered := max(0, deliveries.before(first)-acks.before(first)-nacks.before(first))
		givenBack := max(0, nacks.since(first)-unanswered-pendingAcks)
		return max(n, deliveries.since(first)-givenBack)
	}
}

// fateOfCopies words what happened to the missing copies of a value. ifSingle is the phrase for a value without copies.
func (q *redelivery) fateOfCopies(e missingElement, ifSingle string) string {
	deliveries := q.when.returnTimesOf(q.received.by[e.value])
	switch {
	case len(deliveries.times) == 0:
		return ifSingle
	case deliveries.since(e.ops[0]) == 0:
		return "was never dequeued after that"
	case e.copies == 1:
		return ifSingle
	}
	return fmt.Sprintf("is missing in at least %d of these copies", e.n)
}
