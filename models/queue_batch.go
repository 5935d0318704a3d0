package models

// This file lets the models queue and unordered-queue check dequeues that return a batch: a list of the elements that
// they took in one step.
//
// A batch is performed as one dequeue after another, with nothing in between. What makes batches costly is a pending
// dequeue, which may then have taken any number of elements. So a history without batches keeps the plain model, and
// its fast path. A history with batches gets a model that allows for such dequeues, wrapped in a batchQueue.

import (
	"slices"

	"pinyon/engine/history"
	"pinyon/engine/spec"
	"pinyon/internal/algo"
	"pinyon/models/internal/decode"
)

// queueModel is the model of a queue whose state is an S.
type queueModel[S any] = spec.Model[S, QueueIn, history.Value]

// batchingEntry completes the entry e of a queue. plain makes the model for a history without batches, from the
// initial elements. withPendingBatches makes the same queue, in which a dequeue without a known result takes any
// number of elements; that model must have Steps and Why. FindBatches returns the outputs of dequeues that are
// lists, unless that very list was an element.
func batchingEntry[S, T any](
	e Entry, plain func(...history.Value) queueModel[S], withPendingBatches func(...history.Value) queueModel[T],
) Entry {
	// A broker may answer an enqueue with an id for the message. The model does not check that output, so drop it.
	e.prepare = decode.IgnoreMessageIDs("enqueue")
	result := entry(e, queueOps(), startingWith(plain))
	bindPlain := result.Bind
	result.Bind = func(h *history.Raw, o Options) (*spec.Subject, error) {
		batches := decode.FindBatches(h, o.decoding())
		if len(batches) == 0 {
			s, err := bindPlain(h, o)
			if err == nil && hasPendingDequeue(s) {
				s.Provisional = "a pending dequeue may have taken a batch"
			}
			return s, err
		}
		return inseparable(entry(e, queueOps(), func(initial history.Value) (queueModel[T], error) {
			elems, err := containerElements(initial)
			return batchQueue[T]{plain: withPendingBatches(elems...), batches: batches}.model(), err
		}).Bind(h, o))
	}
	return result
}

// hasPendingDequeue reports whether s has a pending dequeue. If so, a batch later in a growing history would change
// what s allows.
func hasPendingDequeue(s *spec.Subject) bool {
	v := s.View
	nameOf := decode.Namer(queueOps())
	// v.F[x] is the name of operation x, as an index in v.FName.
	dequeues := algo.Map(v.FName, func(f string) bool { return nameOf(f) == "dequeue" })
	for x, pending := range v.Info {
		if pending && dequeues[v.F[x]] {
			return true
		}
	}
	return false
}

// batchQueue wraps the model of a queue so that it takes a whole batch in one step.
type batchQueue[S any] struct {
	// takes one element at a time, or any number if the result is not known
	plain   queueModel[S]
	batches map[history.Value]bool // the outputs in the history that are batches, and not elements that are lists
}

// model returns the wrapped model. A batch is read-only if its first single operation is, as when it is empty.
func (q batchQueue[S]) model() queueModel[S] {
	m := q.plain
	m.Steps = q.steps
	m.Why = q.why
	m.ReadOnly = func(in QueueIn, out *history.Value) bool {
		if out != nil {
			out = &q.answers(in, *out)[0]
		}
		return q.plain.ReadOnly(in, out)
	}
	m.Elements = new(*q.plain.Elements)
	m.Elements.Access = q.access
	return m.Sealed()
}

// access says what an operation does to the elements.
func (q batchQueue[S]) access(in QueueIn, out *history.Value) spec.Access {
	if out == nil {
		return q.plain.Elements.Access(in, nil)
	}
	answers := q.answers(in, *out)
	access := q.plain.Elements.Access(in, &answers[0])
	if len(answers) > 1 {
		// A null in a batch is no element, but says that the queue was empty.
		isNull := func(v history.Value) bool { return v == history.Null }
		access.List = asAny(slices.DeleteFunc(slices.Clone(answers), isNull))
	}
	return access
}

// answers returns the outputs of the single operations for which an operation with the output out stands. An empty
// batch says that the queue is empty, as null does.
func (q batchQueue[S]) answers(in QueueIn, out history.Value) []history.Value {
	if in.F != "dequeue" || !q.batches[out] {
		return []history.Value{out}
	}
	if elems, _ := out.Elems(); len(elems) > 0 {
		return elems
	}
	return []history.Value{history.Null}
}

// take performs single operations with the given outputs until one is impossible. It returns the state after those that
// were possible, and their number.
func (q batchQueue[S]) take(s S, in QueueIn, answers []history.Value) (S, int) {
	for n := range answers {
		next := q.plain.Steps(s, in, &answers[n])
		if len(next) == 0 {
			return s, n
		}
		s = next[0]
	}
	return s, len(answers)
}

func (q batchQueue[S]) steps(s S, in QueueIn, out *history.Value) []S {
	if out == nil {
		return q.plain.Steps(s, in, nil)
	}
	answers := q.answers(in, *out)
	if next, n := q.take(s, in, answers); n == len(answers) {
		return []S{next}
	}
	return nil
}

// why says at which element a batch became impossible, and why.
func (q batchQueue[S]) why(s S, in QueueIn, out *history.Value) (why string) {
	if out == nil {
		return ""
	}
	answers := q.answers(in, *out)
	s, n := q.take(s, in, answers)
	if n < len(answers) {
		why = q.plain.Why(s, in, &answers[n])
	}
	if n > 0 && why != "" {
		why = "after " + answers[n-1].Label() + ", " + why
	}
	return why
}

// queueWithPendingBatches returns the model Queue, except that a dequeue without a known result may take any number of
// elements from the front.
func queueWithPendingBatches(initial ...history.Value) queueModel[Run] {
	m := Queue(initial...)
	// Steps replaces it
	m.Apply = nil
	// the fast path knows nothing of batches
	m.Container = nil
	m.Steps = func(s Run, in QueueIn, out *history.Value) (all []Run) {
		// the step of the ordinary queue
		if next, answer, _ := queueApply(s, in); out == nil || *out == answer {
			all = []Run{next}
		}
		for n := 2; out == nil && in.F == "dequeue" && n <= s.n; n++ { // s.n is the length of the queue
			all = append(all, s.drop(n))
		}
		return all
	}
	m.Why = func(s Run, _ QueueIn, _ *history.Value) string {
		if s.n == 0 {
			return "the queue is empty"
		}
		return s.At(0).Label() + " is next in the queue"
	}
	return m
}

// uncertainQueue is the state of an unordered queue from which pending dequeues may have taken any elements. One such
// state stands for all their choices, which would otherwise be a state each. Each Tree has, by element, a Pile with the
// number of its copies.
type uncertainQueue struct {
	sure    Tree[Pile] // enqueued since the last pending dequeue
	perhaps Tree[Pile] // may still be in the queue, or may have been taken
}

// FromPlain converts a state of UnorderedQueue. The check of a growing history (--follow) calls it through an
// interface, to go on from its saved state after the first batch.
func (uncertainQueue) FromPlain(state any) any { return uncertainQueue{sure: state.(Tree[Pile])} }

// unorderedQueueWithPendingBatches returns the model UnorderedQueue, except that a dequeue without a known result may
// take any of the elements.
func unorderedQueueWithPendingBatches(initial ...history.Value) queueModel[uncertainQueue] {
	m := UnorderedQueue(initial...)
	return queueModel[uncertainQueue]{
		Name:      m.Name,
		Text:      m.Text,
		Refusable: m.Refusable,
		Steps:     uncertainQueueSteps,
		ReadOnly:  m.ReadOnly,
		Elements:  m.Elements,
		Learns:    true,
		Init:      func() uncertainQueue { return uncertainQueue{sure: m.Init()} },
		Why:       func(s uncertainQueue, in QueueIn, out *history.Value) string { return m.Why(s.sure, in, out) },
		Describe: func(s uncertainQueue) string {
			if s.perhaps.empty() {
				return describePiles(s.sure)
			}
			return describePiles(s.sure) + " and any of " + describePiles(s.perhaps)
		},
	}
}

// uncertainQueueSteps first updates what is certain, and then lets the plain model (unorderedSteps) step the
// certain elements. pile(t, v, v, n) adds n copies of the element v to t, under the key v.
func uncertainQueueSteps(s uncertainQueue, in QueueIn, out *history.Value) []uncertainQueue {
	switch {
	case in.F == "enqueue", out == nil && in.F == "peek":
	case out == nil: // a dequeue, which may have taken anything
		for v, copies := range s.sure.All() {
			s.perhaps = pile(s.perhaps, v, v, copies.N)
		}
		return []uncertainQueue{{perhaps: s.perhaps}}
	case *out == history.Null: // the queue is empty, so all the uncertain elements were taken
		s.perhaps = Tree[Pile]{}
	case !s.sure.has(*out) && s.perhaps.has(*out): // one copy was not taken
		s.sure = pile(s.sure, *out, *out, 1)
		s.perhaps = pile(s.perhaps, *out, *out, -1)
	}
	if next := unorderedSteps(s.sure, in, out); next != nil {
		return []uncertainQueue{{sure: next[0], perhaps: s.perhaps}}
	}
	return nil
}
