package models

import (
	"slices"

	"pinyon/engine/history"
	"pinyon/engine/spec"
)

// atLeastOnceQueue is a queue that delivers an element until it is acknowledged.
func atLeastOnceQueue() Analysis {
	ops := totalQueueOps()
	ops[0].Aliases = append(slices.Clip(ops[0].Aliases), "send", "publish")
	ops[1].Aliases = append(slices.Clip(ops[1].Aliases), "receive", "consume")
	for _, doc := range []OpDoc{
		{F: "ack", Aliases: []string{"delete"}, In: "the element that was processed"},
		{F: "nack", Aliases: []string{"nak", "requeue"}, In: "the element to deliver again"},
	} {
		in := elementInput(func(v history.Value) QueueIn { return QueueIn{F: doc.F, Elem: v} })
		ops = append(ops, operation[QueueIn, taken]{OpDoc: doc, in: in, out: noOutput[taken]})
	}
	return analysis(Analysis{
		Name: "at-least-once-queue",
		Doc: "A queue that redelivers an element, in any order, until it is acknowledged. " +
			"The history must end with a drain or an empty dequeue. If it has no ack or nack, a dequeue counts as an ack.",
	}, ops, judgeRedelivery)
}

// redelivery is the history of such a queue, by element.
type redelivery struct {
	*object[QueueIn, taken]
	sent, received, acked, nacked tally
	manual                        bool // consumers acknowledge
	hidden                        int  // how many elements pending takes may hold
	end                           int  // the last take if it left the queue empty, else nobody
	swept                         bool // a drain is pending
}

func judgeRedelivery(b *object[QueueIn, taken]) {
	q := redelivery{object: b, end: nobody}
	for _, i := range slices.SortedFunc(slices.Values(b.ops), b.byCall) {
		q.add(i)
	}
	for _, t := range []tally{q.acked, q.nacked} {
		for _, v := range t.values {
			if q.sent.by[v] == nil && q.received.by[v] == nil {
				b.err = b.Errorf(t.by[v][0], "%s is not an element of the queue; record the element itself, not a delivery tag", got(v))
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

func (q *redelivery) add(i int) {
	op := &q.Ops[i]
	f := op.In.F
	q.manual = q.manual || f == "ack" || f == "nack"
	switch {
	case f == "enqueue":
		q.sent.add(op.In.Elem, i)
	case op.Outcome == history.Fail:
	case f == "ack":
		q.acked.add(op.In.Elem, i)
	case f == "nack":
		q.nacked.add(op.In.Elem, i)
	case q.known(i):
		if q.end = nobody; f == "drain" || op.Out.Len() == 0 {
			q.end = i
		}
		for _, v := range op.Out.Slice() {
			if q.received.add(v, i); f == "drain" {
				q.acked.add(v, i)
			}
		}
	case f == "drain":
		q.hidden, q.swept = len(q.ops), true
	default:
		q.hidden++
	}
}

func (q *redelivery) checkSource(v history.Value) {
	ins, outs := q.sent.by[v], q.received.by[v]
	live := slices.DeleteFunc(slices.Clone(ins), func(i int) bool { return q.Ops[i].Outcome == history.Fail })
	early := slices.IndexFunc(outs, func(out int) bool {
		return !slices.ContainsFunc(live, func(in int) bool { return !q.precedes(out, in) })
	})
	switch {
	case early < 0:
	case len(ins) == 0:
		q.report(true, "unexpected", outs[:1], "%s dequeued %s, which was never enqueued", q.where(outs[0]), got(v))
	case len(live) == 0:
		q.report(true, "aborted read", []int{outs[0], ins[0]}, "%s dequeued %s, but it was enqueued by %s, which failed", q.where(outs[0]), got(v), q.where(ins[0]))
	default:
		q.report(true, "element seen before it was sent", []int{outs[early], live[0]}, "%s dequeued %s before it was enqueued by %s", q.where(outs[early]), got(v), q.where(live[0]))
	}
}

// checkLost reports the elements that the queue still owed when it was empty. An
// empty dequeue says nothing of elements that consumers hold, but a drain does.
func (q *redelivery) checkLost() {
	expired := q.manual && !q.swept && q.end != nobody && q.Ops[q.end].In.F == "drain"
	var lost findings
	lost.part = q.part
	for _, v := range q.sent.values {
		outs := q.received.by[v]
		ops := slices.DeleteFunc(slices.Concat(q.sent.by[v], outs, q.nacked.by[v]), func(i int) bool { return q.Ops[i].Outcome != history.OK })
		held := len(outs) > q.among(q.nacked.by[v], history.OK)
		if len(ops) == 0 || q.acked.by[v] != nil || held && !expired {
			continue
		}
		if q.end == nobody || slices.ContainsFunc(ops, func(i int) bool { return !q.precedes(i, q.end) }) {
			q.settle(spec.Unknown, "some elements may still be in the queue; end the test with a drain")
			continue
		}
		fate := "was never dequeued"
		if len(outs) > 0 {
			fate = "was neither acknowledged nor delivered again"
		}
		lost.report(true, "lost", append(ops, q.end), "%s, enqueued by %s, %s, and %s found the queue empty", got(v), q.where(q.sent.by[v][0]), fate, q.where(q.end))
	}
	switch n := len(lost.found); {
	case n > q.hidden, n > 0 && expired:
		q.part, q.found = lost.part, append(q.found, lost.found...)
	case n > 0:
		q.settle(spec.Unknown, "some elements are missing, but a pending dequeue or drain may have taken them")
	}
}
