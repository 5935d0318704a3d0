package analysis

import (
	"slices"

	"pinyon/engine/history"
	"pinyon/engine/spec"
	"pinyon/internal/algo"
	"pinyon/internal/traits"
	"pinyon/models/internal/decode"
)

// dequeued is what a dequeue or drain took from a queue. A drain is a final operation that returns all remaining
// elements.
type dequeued struct {
	elems []history.Value
	batch bool // a dequeue returned a list of them, or may have
}

// totalQueue is Jepsen's total-queue: what goes in comes out, at least once.
func totalQueue() Analysis {
	return queueAnalysis(Analysis{
		Name: "total-queue",
		Doc: "A queue that is drained at the end. Every acknowledged element must be dequeued, and none that was never enqueued. " +
			"Duplicates and reordering are reported but allowed. An element that a pending dequeue may have taken is unknown, not lost. " +
			"A dequeue may return a batch.",
		Traits: traits.Of{Inference: traits.Inference{Checker: ":recovered", Ties: []traits.Tie{usualInJepsen("drain")}}},
	}, totalQueueOps(), func(b *object[decode.ElementIn, dequeued]) { judgeQueue(b, false) })
}

// onceQueue is totalQueue that allows neither duplicates nor another order.
func onceQueue() Analysis {
	return queueAnalysis(Analysis{
		Name: "once-queue",
		Doc: "Like total-queue, but each element must be dequeued exactly once and in order. " +
			"Lost, duplicated, reordered and unexpected elements are reported.",
	}, totalQueueOps(), func(b *object[decode.ElementIn, dequeued]) { judgeQueue(b, true) })
}

func totalQueueOps() []decode.Operation[decode.ElementIn, dequeued] {
	queue := decode.QueueOps[decode.ElementIn]()
	return []decode.Operation[decode.ElementIn, dequeued]{{
		OpDoc: queue[0].OpDoc, Takes: queue[0].Takes, Input: queue[0].Input, Returns: decode.Done,
	}, {
		OpDoc: queue[1].OpDoc, Takes: unusedInput, Input: queue[1].Input, Returns: queue[1].Returns,
		Output: decode.To(func(element history.Value) (out dequeued) {
			if element != history.Null {
				out.elems = []history.Value{element}
			}
			return out
		}),
	}, {
		OpDoc: decode.OpDoc{F: "drain"}, Takes: unusedInput, Input: decode.Always(decode.ElementIn{F: "drain"}),
		Returns: decode.OpaqueSet.Noting("those that remain, in order; null for none"),
		Output:  decode.To(func(all history.Value) dequeued { return dequeued{elems: elementsOfRead(all)} }),
	}}
}

// elementsIn returns the elements that v stands for. A list is a batch of them,
// unless such a list was sent.
func elementsIn(v history.Value, sent *tally) dequeued {
	if !decode.IsList(v) || sent.by[v] != nil {
		return dequeued{elems: []history.Value{v}}
	}
	elems, _ := v.Elems()
	return dequeued{elems, true}
}

// openBatches returns the enqueues by element, and replaces each batch that a dequeue
// returned by its elements.
func openBatches(b *object[decode.ElementIn, dequeued]) (sent tally) {
	for _, i := range b.ops {
		if in := b.Ops[i].In; in.F == "enqueue" {
			sent.add(in.Elem, i)
		}
	}
	for _, i := range b.ops {
		if op := &b.Ops[i]; op.In.F == "dequeue" && len(op.Out.elems) == 1 && decode.IsList(op.Out.elems[0]) {
			op.Out = elementsIn(op.Out.elems[0], &sent)
		}
	}
	return sent
}

// without returns the ops that do not have the outcome.
func without[In, Out any](b *object[In, Out], outcome history.Outcome, ops []int) []int {
	if b.among(ops, outcome) == 0 {
		return ops
	}
	return slices.DeleteFunc(slices.Clone(ops), func(i int) bool { return b.Ops[i].Outcome == outcome })
}

// acknowledged returns the ops that succeeded.
func acknowledged[In, Out any](b *object[In, Out], ops []int) []int {
	return without(b, history.Info, without(b, history.Fail, ops))
}

// flow is what went into a queue and what came out.
type flow struct{ in, out tally }

func judgeQueue(b *object[decode.ElementIn, dequeued], once bool) {
	if b.among(b.ops, history.OK) == 0 {
		b.settle(spec.Vacuous, "no operation completed")
		return
	}
	f := flow{in: openBatches(b)}
	for _, i := range b.ops {
		for _, v := range b.Ops[i].Out.elems {
			f.out.add(v, i)
		}
	}
	for _, v := range f.out.values {
		queueOut(b, v, f.in.by[v], f.out.by[v], once)
	}
	t := newRemovals(b)
	all := passages(b, &f, t, once)
	if queueReordered(b, all, once); !once {
		all = nil
	}
	queueLost(b, &f, t, newOvertakers(b.when, all))
}

// queueOut judges the dequeues outs of one element.
func queueOut(b *object[decode.ElementIn, dequeued], v history.Value, ins, outs []int, once bool) {
	live := without(b, history.Fail, ins)
	algo.SortFunc(outs, b.when.ByReturn)
	algo.SortFunc(live, b.when.ByCall)
	// The first excess dequeues have an enqueue each that does not follow them.
	excess := max(1, len(live))
	for n := min(len(outs), len(live)) - 1; n > 0; n-- {
		if b.when.Before(b.when.ReturnTime(outs[n]), b.when.CallTime(live[n])) {
			excess = n
		}
	}
	switch {
	case len(ins) == 0:
		b.report(true, "unexpected", outs, "%s dequeued %s, which was never enqueued", b.h.Where(outs[0]), v.Label())
	case !slices.ContainsFunc(ins, func(i int) bool { return !b.when.precedes(outs[0], i) }):
		b.report(true, "unexpected", append(outs[:1:1], ins...), "%s dequeued %s before it was enqueued by %s", b.h.Where(outs[0]), v.Label(), b.h.Where(ins[0]))
	case len(outs) > excess && excess < len(live):
		b.report(once, "duplicated", slices.Concat(outs, ins), "%s had been dequeued %d times when %s returned, but enqueued at most %d", v.Label(), excess+1, b.h.Where(outs[excess]), excess)
	case len(outs) > excess:
		b.report(once, "duplicated", slices.Concat(outs, ins), "%s was enqueued %d and dequeued %d times, last by %s", v.Label(), len(live), len(outs), b.h.Where(outs[len(outs)-1]))
	case len(live) == 0:
		b.report(false, "recovered", slices.Concat(outs, ins), "%s was dequeued though its enqueue, %s, had failed", v.Label(), b.h.Where(ins[len(ins)-1]))
	case len(outs) > b.among(ins, history.OK):
		b.report(false, "recovered", slices.Concat(outs, ins), "%s was dequeued though its enqueue was never acknowledged", v.Label())
	}
}

// queueLost finds the acknowledged elements that did not come out in time. They are
// lost only if there are more than pending takes may have taken.
func queueLost(b *object[decode.ElementIn, dequeued], f *flow, t *removals, fifo overtakers) {
	var debts []missingElement
	for _, v := range f.in.values {
		ins, outs := acknowledged(b, f.in.by[v]), f.out.by[v]
		if _, missing := b.when.notDequeued(ins, t.notAfterDrain(outs)); missing <= 0 {
			continue
		}
		due := slices.DeleteFunc(slices.Clone(ins), func(i int) bool { return t.firstAfter(t.drains, i) == noIndex })
		d := missingElement{value: v, end: noIndex}
		d.ops, d.n = b.when.notDequeued(due, t.notAfterDrain(outs))
		if d.n > 0 {
			d.end = t.firstAfter(t.drains, d.ops...)
		} else if d.ops, d.n = b.when.notDequeued(ins, outs); d.n > 0 {
			d.end = t.firstAfter(t.empties, d.ops...)
		}
		d.copies = len(d.ops)
		if out := fifo.first(ins); len(outs) == 0 && out != noIndex && (d.end == noIndex || b.when.ReturnTime(out) < b.when.ReturnTime(d.end)) {
			d.end = out
		}
		// Without any drain, the dequeues are taken to have emptied the queue.
		wasDrainTried := len(t.drains) > 0 || t.hasFailedDrain
		if d.n > 0 && d.end == noIndex && wasDrainTried {
			b.settle(spec.Unknown, reasonMayBeQueued)
		} else if d.n > 0 {
			debts = append(debts, d)
		}
	}
	lost, clause, excused := t.separateLost(debts)
	for _, d := range lost {
		outs, fate := f.out.by[d.value], "was never dequeued"
		if len(outs) > 0 && t.isAfterDrain(outs[len(outs)-1]) && slices.Contains(t.drains, d.end) {
			fate = "was missed by the drain, " + b.h.Where(d.end) + ", and came out only after it"
		} else if len(outs) > 0 && d.n == len(d.ops) {
			fate = "was never dequeued after that"
		} else if len(outs) > 0 {
			fate = "was dequeued less often than that"
		}
		ops := slices.Concat(d.ops, outs)
		if d.end != noIndex {
			ops = append(ops, d.end)
		}
		b.report(true, "lost", ops, "%s, %s, %s%s", d.value.Label(), d.enqueuedBy(b.h), fate, clause)
	}
	for _, d := range excused {
		b.report(false, "possibly dequeued", d.ops,
			"%s, %s, is missing, but a pending dequeue or drain may have taken it", d.value.Label(), d.enqueuedBy(b.h))
		b.settle(spec.Unknown, reasonMayBeTaken)
	}
}
