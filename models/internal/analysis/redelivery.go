package analysis

// This file is the analysis at-least-once-queue, for queues such as SQS or RabbitMQ. A dequeue only delivers an
// element. The element stays in the queue until its consumer confirms it with an ack. After a nack, or after a timeout,
// it is delivered again. Duplicates and any order are therefore allowed, and there are two kinds of violation:
//
//   - an element was delivered that had not been enqueued (checkSource);
//   - the queue was found empty although an element was neither confirmed nor held by a consumer (checkLost).
//
// The file uses three helpers of total_queue.go. without(b, outcome, ops) drops the operations with an outcome,
// acknowledged(b, ops) keeps those that completed, and elementsIn unpacks a batch.
//
// The type removals, of queue_loss.go, lists the operations that found the queue empty (drains, and empties: the final
// empty dequeues), and those without a known result, which may have taken one element (pendingSingles) or any number
// (pendingBatches). Its firstAfter(ends, ops...) returns the first of ends to follow all of ops, and notAfterDrain
// drops the operations that followed the drains. A missingElement should have come out n more times by the return of
// the operation end. separateLost divides such elements into those that are lost and those that a pending dequeue may
// have taken, and returns a clause about that for the message.

import (
	"slices"

	"pinyon/engine/history"
	"pinyon/engine/spec"
	"pinyon/internal/algo"
	"pinyon/internal/phrase"
	"pinyon/internal/traits"
	"pinyon/models/internal/decode"
)

// atLeastOnceQueue returns the definition of the analysis: the operations of total-queue, with ack and nack.
func atLeastOnceQueue() Analysis {
	reply := func(note, f string, aliases ...string) decode.Operation[decode.ElementIn, dequeued] {
		op := decode.AddElementOp[decode.ElementIn](f, aliases...)
		return decode.Operation[decode.ElementIn, dequeued]{
			OpDoc: op.OpDoc, Takes: op.Takes.Noting(note), Input: op.Input, Returns: decode.Done,
		}
	}
	ops := append(totalQueueOps(),
		reply("the one that was processed", "ack", "delete"), reply("the one to deliver again", "nack", "nak", "requeue"))
	return queueAnalysis(Analysis{
		Name: "at-least-once-queue",
		Doc: "A queue that must keep an element until it is acknowledged. It may deliver it in any order and any " +
			"number of times, even after the ack. " +
			"The history must end with a drain or an empty dequeue. If it has no ack or nack, a dequeue counts as " +
			"an ack. A dequeue may return a batch.",
		// A history that total-queue can decode has no ack or nack, so prefer that.
		Traits: traits.Of{Inference: traits.Inference{Ties: []traits.Tie{{
			Stage:    traits.ByConvention,
			YieldsTo: "total-queue",
		}}}},
	}, ops, judgeRedelivery)
}

// redelivery is the operations on one queue.
type redelivery struct {
	*object[decode.ElementIn, dequeued]
	sent, received, acked, nacked tally // the enqueues, the dequeues and drains, the acks and the nacks, by element
	// consumersAck says that the history has acks or nacks. If not, a dequeue also confirms its element.
	consumersAck bool
	// hasUnseenDeliveries says that the result of some dequeue or drain is not known.
	hasUnseenDeliveries bool
}

// judgeRedelivery checks one queue.
func judgeRedelivery(b *object[decode.ElementIn, dequeued]) {
	// openBatches returns the enqueues, and unpacks the batches that dequeues returned.
	q := redelivery{object: b, sent: openBatches(b)}
	for _, i := range algo.SortedFunc(b.ops, b.when.ByCall) {
		q.add(i)
	}
	for _, replies := range []tally{q.acked, q.nacked} {
		for _, v := range replies.values {
			ops := replies.by[v]
			q.consumersAck = q.consumersAck || q.received.by[v] != nil || b.among(ops, history.OK) > 0
			if q.sent.by[v] == nil && q.received.by[v] == nil && b.among(ops, history.Fail) < len(ops) {
				b.err = b.h.Errorf(ops[0], "%s is not an element of the queue; record the element itself, not a "+
					"delivery tag", decode.Brief(v))
				return
			}
		}
	}
	if len(q.received.values) == 0 {
		b.settle(spec.Vacuous, "nothing was dequeued")
	}
	for _, v := range q.received.values {
		q.checkSource(v)
	}
	q.checkLost()
}

// add files operation i under each element that it confirms, rejects or receives.
func (q *redelivery) add(i int) {
	switch op := &q.Ops[i]; op.In.F {
	case "ack":
		for _, v := range elementsIn(op.In.Elem, &q.sent).elems {
			q.acked.add(v, i)
		}
	case "nack":
		for _, v := range elementsIn(op.In.Elem, &q.sent).elems {
			q.nacked.add(v, i)
		}
	default:
		for _, v := range op.Out.elems {
			q.received.add(v, i)
		}
	}
}

// checkSource reports a delivery of v that no enqueue can explain.
func (q *redelivery) checkSource(v history.Value) {
	enqueues := q.sent.by[v]
	deliveries := q.received.by[v]
	notFailed := without(q.object, history.Fail, enqueues)
	tooEarly := slices.IndexFunc(deliveries, func(delivery int) bool {
		return !slices.ContainsFunc(notFailed, func(enqueue int) bool { return !q.when.precedes(delivery, enqueue) })
	})
	switch {
	case tooEarly < 0:
	case len(enqueues) == 0:
		q.report(true, "unexpected", deliveries[:1], "%s dequeued %s, which was never enqueued",
			q.when.where(deliveries[0]), decode.Brief(v))
	case len(notFailed) == 0:
		q.report(true, "aborted read", []int{deliveries[0], enqueues[0]},
			"%s dequeued %s, but it was enqueued by %s, which failed",
			q.when.where(deliveries[0]), decode.Brief(v), q.when.where(enqueues[0]))
	default:
		q.report(true, "element seen before it was sent", []int{deliveries[tooEarly], notFailed[0]},
			"%s dequeued %s before it was enqueued by %s",
			q.when.where(deliveries[tooEarly]), decode.Brief(v), q.when.where(notFailed[0]))
	}
}

// stillQueued returns how many copies of v must be available for another delivery, and the enqueues, deliveries and
// nacks after which they must. It considers only the operations that the filter keep returns. An element that a
// consumer still holds counts as available only if holdsExpired is true.
func (q *redelivery) stillQueued(v history.Value, keep func([]int) []int, holdsExpired bool) missingElement {
	enqueues := keep(acknowledged(q.object, q.sent.by[v]))
	deliveries := keep(q.received.by[v])
	nacks := keep(acknowledged(q.object, q.nacked.by[v]))
	e := missingElement{value: v, n: 1}
	if len(q.sent.by[v]) > 1 {
		enqueues, e.n = q.when.shortfall(enqueues, q.unavailableCopies(v, keep, holdsExpired))
	}
	if len(q.sent.by[v]) == 1 || e.n <= 0 {
		// Even if no enqueue was acknowledged, a delivery shows that there was a copy.
		drained := slices.ContainsFunc(deliveries, func(i int) bool { return q.Ops[i].In.F == "drain" })
		mayBeConfirmed := len(keep(without(q.object, history.Fail, q.acked.by[v]))) > 0
		mayBeHeld := len(deliveries) > len(nacks) && !holdsExpired
		if drained || mayBeConfirmed || mayBeHeld || len(enqueues)+len(deliveries)+len(nacks) == 0 {
			return missingElement{}
		}
		e.n = 1
	}
	e.copies = len(enqueues)
	e.ops = slices.Concat(enqueues, deliveries, nacks)
	return e
}

// checkLost reports the elements that should have been available when the queue was found empty. An empty dequeue says
// nothing about the elements that consumers hold. A drain does: it is taken to wait until their holds have expired.
func (q *redelivery) checkLost() {
	all := newRemovals(q.object)
	q.hasUnseenDeliveries = all.mayBeTakenUnseen(1) > 0
	holdsExpired := q.consumersAck && len(all.drains) > 0
	atDrain := *all // the removals that matter for an element that a drain missed
	if holdsExpired {
		// A pending dequeue before the last drain explains nothing: its element was not confirmed, so it came back.
		lastDrain := all.drains[len(all.drains)-1]
		beforeDrain := func(i int) bool { return q.Ops[i].In.F == "dequeue" && q.when.ByCall(i, lastDrain) < 0 }
		atDrain.drains = []int{lastDrain}
		atDrain.pendingSingles = slices.DeleteFunc(slices.Clone(all.pendingSingles), beforeDrain)
		atDrain.pendingBatches = slices.DeleteFunc(slices.Clone(all.pendingBatches), beforeDrain)
	}
	keepAll := func(ops []int) []int { return ops }
	var missedByDrain, missedByDequeue []missingElement
	var held []history.Value // by a consumer, when a history without a drain ends
	for _, v := range q.sent.values {
		if e := q.stillQueued(v, all.notAfterDrain, holdsExpired); e.n > 0 {
			e.end = all.firstAfter(atDrain.drains, e.ops...)
			if e.end != noIndex {
				missedByDrain = append(missedByDrain, e)
				continue
			}
		}
		e := q.stillQueued(v, keepAll, false)
		e.end = noIndex
		if e.n > 0 {
			e.end = all.firstAfter(all.empties, e.ops...)
		}
		if e.end != noIndex {
			missedByDequeue = append(missedByDequeue, e)
		} else if q.stillQueued(v, keepAll, holdsExpired).n > 0 {
			q.settle(spec.Unknown, reasonMayBeQueued)
		} else if q.consumersAck && q.stillQueued(v, keepAll, true).n > 0 {
			held = append(held, v)
		}
	}
	if len(held) > 0 {
		delivery := q.received.by[held[0]][0]
		q.reportUnchecked("still held", "some delivered elements may have been lost", delivery,
			"%s got neither ack nor nack, such as %s in %s. Such an element may be lost, or only still held. To tell, "+
				"end the test with a drain, after all redelivery timeouts have passed",
			phrase.Count(len(held), "delivered element"), decode.Brief(held[0]), q.when.where(delivery))
	}
	if anyLost := q.reportLost(&atDrain, missedByDrain); !anyLost {
		// Pending dequeues explain those, but each can explain only one element, so count both kinds together.
		missedByDequeue = append(missedByDequeue, missedByDrain...)
	}
	q.reportLost(all, missedByDequeue)
}

// reportLost reports the missing elements that the pending dequeues in t cannot explain, and returns whether there are
// any. If they explain some, the verdict is at best unknown.
func (q *redelivery) reportLost(t *removals, missing []missingElement) bool {
	lost, clause, excused := t.separateLost(missing)
	for _, e := range lost {
		v := e.value
		what := "was never dequeued"
		if slices.ContainsFunc(e.ops, func(i int) bool { return q.Ops[i].In.F == "dequeue" }) {
			what = "was neither acknowledged nor delivered again"
		}
		enqueued := "enqueued by " + q.when.where(q.sent.by[v][0])
		if len(q.sent.by[v]) > 1 && e.copies > 0 {
			enqueued = e.enqueuedBy(q.h)
			what = q.fateOfCopies(e, what)
		}
		if q.Ops[e.end].In.F == "drain" &&
			slices.ContainsFunc(slices.Concat(q.received.by[v], q.acked.by[v]), t.isAfterDrain) {
			what = "was neither acknowledged before the drain nor drained"
		}
		q.report(true, "lost", append(e.ops, e.end), "%s, %s, %s, and %s found the queue empty%s",
			decode.Brief(v), enqueued, what, q.when.where(e.end), clause)
	}
	if len(excused) > 0 {
		q.settle(spec.Unknown, reasonMayBeTaken)
	}
	return len(lost) > 0
}
