package follow

// A dequeue that returns a list has taken either one element, which is that list, or a batch of elements. The
// model of a queue decides by whether the same list is ever enqueued: after enqueue([1 2]), dequeue=[1 2] took one
// element, but after enqueue(1) and enqueue(2) it took two.
//
// A window may lack the enqueue. So this file counts the enqueued lists as their lines arrive, and reading.go
// shows the model a stand-in for each enqueue that it needs. The first batch may also come after cuts were made.
// The model then switches to a variant with other states, so this file says whether the cuts still hold, and
// converts their states.

import (
	"context"
	"slices"

	"pinyon/engine/history"
	"pinyon/engine/spec"
	"pinyon/internal/opname"
	"pinyon/internal/traits"
	"pinyon/models"
)

// queuedLists counts the lists that were enqueued as single elements. A list is counted until the
// line that took it out of the queue is gone for good, so the count is as small as the queue.
type queuedLists struct {
	count map[history.Value]int
	// releasedNestings has the nesting of each list that is no longer counted. That is all that is remembered of
	// those lists.
	releasedNestings map[int]bool
	// By the name that an operation has in the history: whether it is an enqueue, or a dequeue.
	enqueues, dequeues map[string]bool
}

func newQueuedLists() queuedLists {
	return queuedLists{
		count:            map[history.Value]int{},
		releasedNestings: map[int]bool{},
		enqueues:         map[string]bool{},
		dequeues:         map[string]bool{},
	}
}

// learnName finds out whether the model takes the operation named f for an enqueue or a dequeue. Like the model,
// it ignores case and punctuation, and accepts aliases and the prefix "try".
func (q *queuedLists) learnName(model *models.Entry, f string) {
	if _, known := q.enqueues[f]; known {
		return
	}
	name := opname.Squeeze(f)
	means := func(verb string) bool {
		return slices.ContainsFunc(model.Ops, func(op models.OpDoc) bool {
			return op.F == verb && (name == verb || name == "try"+verb || slices.Contains(op.Aliases, name))
		})
	}
	q.enqueues[f] = means("enqueue")
	q.dequeues[f] = means("dequeue")
}

// noteListEnqueued counts the input of the new operation i, if that enqueues a list.
func (s *stream) noteListEnqueued(w *window, i int) {
	// Containers are the models from which elements are taken out one by one, such as queues and stacks.
	if s.model.Traits.Family != traits.Container {
		return
	}
	s.queue.learnName(&s.model, w.F(i))
	if in := w.In(i); s.queue.enqueues[w.F(i)] && isList(in) {
		s.queue.count[s.normalized(in)]++
	}
}

// listRemovedBy returns the list that is out of the queue after the completed operation i, because
// it was dequeued or its enqueue failed. It returns Absent if there is none.
func (s *stream) listRemovedBy(w *window, i int) history.Value {
	list := history.Absent
	switch {
	case len(s.queue.count) == 0:
	case s.queue.dequeues[w.F(i)]:
		list = w.Out(i)
	case s.queue.enqueues[w.F(i)] && w.Outcome(i) == history.Fail:
		list = w.In(i)
	}
	if !isList(list) {
		return history.Absent
	}
	return s.normalized(list)
}

// release takes one copy of a list off the count, when the line that removed it from the queue is deleted.
func (q *queuedLists) release(list history.Value) {
	if q.count[list] > 1 {
		q.count[list]--
	} else if q.count[list] == 1 {
		delete(q.count, list)
		q.releasedNestings[nesting(list)] = true
	}
}

// normalized returns a value as the check will see it. Under --numeric equal, 1.0 and 1 are the same number.
func (s *stream) normalized(v history.Value) history.Value {
	if s.windowOptions.Numeric == "equal" {
		return v.FoldNumbers()
	}
	return v
}

func isList(v history.Value) bool {
	return v.Kind() == history.KindArray || v.Kind() == history.KindSet
}

// enqueueOf returns a stand-in for an enqueue of the list. The model only looks at it, and does not check it. A
// rawOp is one operation of a history.Raw, as a struct.
func enqueueOf(list history.Value) rawOp {
	return rawOp{F: "enqueue", In: list, Outcome: history.Info, Return: history.Never}
}

// nesting is how many lists a value starts with: 0 for 7 and for [], 1 for [7], 2 for [[7]].
func nesting(v history.Value) int {
	if elements, _ := v.Elems(); len(elements) > 0 {
		return 1 + nesting(elements[0])
	}
	return 0
}

// dequeuedLists returns an enqueue for each list that a dequeue of h returns.
func (s *stream) dequeuedLists(h *history.Raw) (enqueues []rawOp) {
	for i := range h.Len() {
		if s.queue.dequeues[h.F(i)] && isList(h.Out(i)) {
			enqueues = append(enqueues, enqueueOf(h.Out(i)))
		}
	}
	return enqueues
}

// onlyHasBatches reports whether batches are the only reason why the model decodes the operations of h as a whole.
// The keys can then start from the states that their cuts left. In that case it also marks those keys as guessed
// whose cuts batches may have made wrong.
func (s *stream) onlyHasBatches(h *history.Raw) bool {
	lists := s.dequeuedLists(h)
	for _, enqueue := range lists {
		if s.queue.count[enqueue.In] == 0 && s.queue.releasedNestings[nesting(enqueue.In)] {
			return false // it may be no batch, but an element that was delivered before
		}
	}
	// Pretend that every list was enqueued. If the model then decodes each operation alone, batches were the only
	// reason. The Recording has operations that guide the decoding but are not checked: the stand-ins, and samples
	// of the earlier operations.
	asElements := models.Options{Recording: historyOf(h.Header, slices.Concat(s.samples.ops, lists))}
	if subject, err := s.model.Bind(h, asElements); lists == nil || err != nil || !subject.Separable {
		return false
	}
	// Where there are batches, a pending dequeue may have taken one. A cut of a key that had a pending update did
	// not allow for that.
	for _, k := range s.keys {
		k.guessed = k.guessed || k.cutWithPending && k.isCut()
	}
	return true
}

// batchState is implemented by the state of a model's variant for batches, if it differs from the state of the
// plain model. FromPlain converts the latter.
type batchState interface{ FromPlain(state any) any }

// stateConverter returns a function that turns the state at a cut into one for the model of s.
func stateConverter(s *spec.Subject) func(state any) any {
	if !s.Separable && len(s.View.KeyName) > 0 {
		machine := s.Machine(context.Background(), s.View, false)
		// Look at the model's own value for the initial state of the first key.
		if state, ok := spec.StateValue(machine, machine.Init(0)).(batchState); ok {
			return state.FromPlain
		}
	}
	return func(state any) any { return state }
}
