package propose

// This file chooses the model of a queue, by whether the log shows elements that are delivered again, and why.

import (
	"cmp"
	"slices"

	"pinyon/internal/logtext"
)

// chooseQueue chooses between a queue that keeps its order and one that may reorder and redeliver.
func (t *table) chooseQueue() {
	if t.chooseStack() {
		return
	}
	const question = "Does the queue deliver each element once and in order?"
	isOrdered := t.mentions("fifo enqueue offer basic tube group ordering ordered")
	// The queues of clouds hand out receipts, and may deliver an element again even after its ack.
	mayRepeat := t.mentions("receipt pull") && !t.mentions("fifo group exactly")
	causes := t.redeliveries()
	switch {
	case (len(causes) > 0 || t.has("nack")) && all(causes, func(c redelivery) bool { return c == afterRelease }):
		t.out.Model = "at-least-once-queue"
		if isOrdered && t.reorders() {
			remark(&t.out.MayHide, "elements arrive out of order, which at-least-once-queue allows")
		}
	case slices.Contains(causes, afterAck) && !mayRepeat, t.has("peek"),
		isOrdered && (len(causes) == 0 || !t.has("ack nack")):
		t.out.Model = "queue"
	default:
		t.out.Model = t.chooseAmong(question, "queue", "at-least-once-queue")
	}
	if cmp.Or(t.given.Model, t.out.Model) == "at-least-once-queue" {
		return
	}
	// The other queues have no acknowledgments.
	for _, op := range t.having("ack nack") {
		if op.is("nack") && !slices.Contains(causes, afterAck) {
			remark(&t.out.MayExcuse, "the model queue does not know that %s returns an element", op.name)
		}
		op.verb = "skip"
		for _, column := range t.free(op) {
			op.taken[column] = true
		}
	}
}

// chooseStack chooses between a stack and a queue if the elements are popped, since both have an operation of that
// name. It reports whether the model is a stack.
func (t *table) chooseStack() bool {
	const stack = "stack"
	pops := slices.ContainsFunc(t.having("dequeue"), func(op *operation) bool {
		return logtext.HasWord(op.name+" "+t.stated.one("op."+op.name), "pop")
	})
	model := t.given.Model
	if pops && !t.has("ack nack") {
		model = t.chooseAmong("Does pop return the newest element, or the oldest?", stack, "queue")
	}
	if model != stack {
		return false
	}
	t.out.Model = stack
	for _, op := range t.having("enqueue dequeue") {
		op.verb = map[string]string{"enqueue": "push", "dequeue": "pop"}[op.verb]
	}
	return true
}

// redelivery is the cause of the second delivery of an element.
type redelivery int

const (
	unexplained  redelivery = iota
	afterRelease            // the log shows a nack, a failed ack, a timeout that has passed, or a mark on the delivery
	afterAck
)

// redeliveries returns the cause of each delivery of an element that has been delivered before.
func (t *table) redeliveries() (causes []redelivery) {
	last := map[string]*row{}
	answers := t.rowsOf("ack nack")
	for _, r := range t.rowsOf("dequeue") {
		for _, element := range r.values(r.op.column("out")) {
			if previous := last[element]; previous != nil {
				causes = append(causes, t.causeOf(element, previous, r, answers))
			}
			last[element] = r
		}
	}
	return causes
}

// causeOf says why the row r delivers an element again that previous has delivered. answers are the acks and nacks.
func (t *table) causeOf(element string, previous, r *row, answers []*row) (cause redelivery) {
	own := append(previous.values(previous.op.column("receipt")), element)
	for _, answer := range answers {
		names := slices.Concat(answer.values(answer.op.column("in")), answer.values(answer.op.column("receipt")))
		switch {
		case answer.start < previous.start, answer.start > r.end, overlap(names, own) == 0:
		case answer.op.is("ack") && answer.meaning == "ok" && answer.end < r.start:
			return afterAck
		default:
			cause = afterRelease
		}
	}
	for _, column := range r.leaves {
		isMarked := named(column, redeliveryWords) &&
			overlap(r.values(column), []string{"0", "1", "false", "False"}) == 0
		if named(column, "visibility") && r.has(column) {
			// A count of deliveries is no excuse while the first is still invisible.
			return map[bool]redelivery{true: afterRelease,
				false: cause}[int64(t.lengthOf(r, column)) <= r.end-previous.start]
		}
		if isMarked && r.has(column) {
			cause = afterRelease
		}
	}
	return cause
}

// reorders reports whether the first deliveries of two elements are in the reverse order of their sends.
func (t *table) reorders() bool {
	sends := map[string]*row{}
	for _, r := range t.rowsOf("enqueue") {
		sends[r.in("in")] = r
	}
	latest := map[string]*row{} // by queue: the latest send whose element has been delivered
	for _, r := range t.rowsOf("dequeue") {
		for _, element := range r.values(r.op.column("out")) {
			send := sends[element]
			delete(sends, element)
			if before := latest[r.in("key")]; send != nil && before != nil && send.end < before.start {
				return true
			}
			latest[r.in("key")] = cmp.Or(send, latest[r.in("key")])
		}
	}
	return false
}

const redeliveryWords = "redelivered redelivery redeliveries count attempt attempts deliveries"
