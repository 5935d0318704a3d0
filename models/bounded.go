package models

// This file makes the bounded variants of the queue models, such as queue:capacity=8. In a bounded queue, adding an
// element returns whether there was room. The variant wraps the plain model, and refuses an add that succeeded when the
// queue was full, or that was refused when it was not.
//
// The types of the inputs (In) of all containers have the fields of QueueIn, which the constraint element requires. So
// the code converts to QueueIn to get at the operation's name.

import (
	"fmt"
	"slices"
	"strconv"

	"pinyon/engine/history"
	"pinyon/engine/spec"
	"pinyon/models/internal/decode"
)

// capacityOption returns the option "capacity" for the entry e of a container. ops are its operations, of which the
// first must be the one that adds an element. model makes the plain model from the initial elements, and size counts
// the elements in a state.
func capacityOption[S any, In element](
	e Entry,
	ops []decode.Operation[In, history.Value],
	model func(...history.Value) spec.Model[S, In, history.Value],
	size func(S) int,
) option {
	// form is an example of the option, for messages. with makes the variant, and reports whether its value is
	// valid.
	return option{form: "capacity=8", with: func(name, value string) (Entry, bool) {
		capacity, err := strconv.Atoi(value)
		valid := err == nil && capacity > 0
		ops := slices.Clone(ops)
		add := &ops[0]
		add.Returns = decode.OptionalAnswer("full").Noting(`nothing means true, and "full" false`)
		add.Completion = decode.CompletionIsSuccess
		// a success may also be data, such as a message id
		add.Asks = decode.WhetherGranted
		add.Aliases = append(slices.Clip(add.Aliases), "try-"+add.F)
		variant := e
		variant.Name = name
		variant.prepare = prepareBounded(add.F)
		return entry(variant, ops, func(initial history.Value) (spec.Model[S, In, history.Value], error) {
			elems, err := containerElements(initial)
			if len(elems) > capacity {
				err = fmt.Errorf("%d elements exceed the capacity", len(elems))
			}
			return bounded(model(elems...), name, add.F, capacity, size), err
		}), valid
	}}
}

// prepareBounded returns the prepare hook of a bounded container, in which adds names the operation that adds an
// element. Like the plain container's hook, it drops the ids that a broker may return for added elements. It also
// rejects a dequeue that returned a batch, a list of several elements, which this model would take for one element
// that was never added.
func prepareBounded(adds string) func(r *decode.Reading, name func(i int) string) error {
	return func(r *decode.Reading, name func(i int) string) error {
		batches := decode.FindBatches(r.History, decode.Options{Recording: r.Options.Recording})
		for i := 0; len(batches) > 0 && i < r.History.Len(); i++ {
			if name(i) == "dequeue" && batches[r.History.Out(i)] {
				return r.History.Errorf(i, "%s returns a batch, which is not supported with a capacity; record one "+
					"dequeue for each element, or leave out the capacity, which is then not checked. If the list only wraps "+
					"one element, --answer can select it, as in '%[1]s:*=.1'", r.History.F(i))
			}
		}
		return decode.IgnoreMessageIDs(adds)(r, name)
	}
}

// bounded returns the container plain, limited to capacity elements. The operation named adds returns true if there was
// room, and false otherwise. So an add that blocks until there is room is simply one that returned true.
func bounded[S any, In element](
	plain spec.Model[S, In, history.Value], name, adds string, capacity int, size func(S) int,
) spec.Model[S, In, history.Value] {
	isAdd := func(in In) bool { return QueueIn(in).F == adds }
	refused := func(in In, out *history.Value) bool { return isAdd(in) && out != nil && *out == history.False }
	m := plain
	m.Name = name
	m.Container = nil // the fast path knows nothing of capacities
	m.Elements = new(*plain.Elements)
	m.Elements.Access = func(in In, out *history.Value) spec.Access {
		if refused(in, out) {
			return spec.Access{Kind: spec.AccessNothing}
		} else if isAdd(in) {
			out = nil // the plain container's add has no output
		}
		return plain.Elements.Access(in, out)
	}
	m.Refusable = hasOutput[In, history.Value]
	if plain.Apply != nil {
		m.Apply = func(s S, in In) (S, history.Value, bool) {
			if !isAdd(in) {
				return plain.Apply(s, in)
			} else if size(s) >= capacity {
				return s, history.False, true
			}
			next, _, ok := plain.Apply(s, in)
			return next, history.True, ok
		}
	} else {
		m.Steps = func(s S, in In, out *history.Value) []S {
			switch full := isAdd(in) && size(s) >= capacity; {
			case out != nil && full != refused(in, out):
				return nil
			case full:
				return []S{s}
			}
			return plain.Steps(s, in, out)
		}
	}
	m.ReadOnly = func(in In, out *history.Value) bool { return refused(in, out) || plain.ReadOnly(in, out) }
	m.Text = func(in In, out *history.Value) string {
		if refused(in, out) {
			return plain.Text(in, nil) + " = full"
		}
		return plain.Text(in, out)
	}
	m.Why = func(s S, in In, out *history.Value) string {
		if isAdd(in) && size(s) >= capacity {
			return fmt.Sprintf("the queue is already full (capacity %d)", capacity)
		} else if isAdd(in) {
			return fmt.Sprintf("the queue is not full (length %d, capacity %d)", size(s), capacity)
		} else if plain.Why != nil {
			return plain.Why(s, in, out)
		}
		_, next, _ := plain.Apply(s, in)
		return shouldReturn(orNull(next, "empty"))
	}
	return m.Sealed()
}

// countPiles returns the number of elements in the state of an unordered or priority queue. That state has a Pile for
// each distinct element, with the number of its copies.
func countPiles(s Tree[Pile]) (n int) {
	for _, p := range s.All() {
		n += p.N
	}
	return n
}
