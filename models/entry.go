package models

// This file makes the Entry of an ordinary model: one whose operations can each be decoded by itself. A model's file
// calls entry with its table of operations and its constructor, and gets an Entry whose Bind decodes a history and
// pairs it with the model.

import (
	"fmt"

	"pinyon/engine/history"
	"pinyon/engine/spec"
	"pinyon/models/internal/decode"
)

// entry completes e from the table of its operations and the constructor of its model, which is called for each
// history with the initial value, or Absent. The constructor's result is wrapped in a decode.Eraser: a function
// that pairs the model with the operations o of a View, and is told whether the initial state is unknown.
func entry[S, In, Out any](
	e Entry, ops []decode.Operation[In, Out], model func(initial history.Value) (spec.Model[S, In, Out], error),
) Entry {
	return bindable(e, decode.Decoders(ops), func(initial history.Value) (decode.Eraser, error) {
		m, err := model(initial)
		return func(o *decode.ViewOps, unknown bool) (*spec.Subject, error) {
			// This closure is the only part of binding that knows the types. The conversion lets o decode its
			// operations into them. e.fromUnknown wraps the model so that it can start from an unknown state (see
			// unknown.go).
			from := (*decode.TypedViewOps[In, Out])(o)
			if unknown {
				return e.fromUnknown(o.About, o.View, from, m)
			}
			return spec.EraseOperations(o.About, o.View, from, m)
		}, err
	})
}

// bindable is the part of entry that needs no type parameters, so that it is compiled once and not for every model.
func bindable(e Entry, ops []decode.Decoder, model func(initial history.Value) (decode.Eraser, error)) Entry {
	e.Ops = append(e.Ops, decode.OpDocs(ops)...)
	e.Bind = func(h *history.Raw, o Options) (*spec.Subject, error) {
		if o.startsUnknown(h) && e.fromUnknown == nil {
			return nil, fmt.Errorf("model %s %w", e.Name, ErrNeedsInitial)
		}
		s, err := decode.Bind(h, e.decodingTable(ops), o.decoding(), model)
		if err != nil {
			return nil, err
		}
		s.Traits = e.Traits
		s.View.HasPlainWrites = s.View.HasPlainWrites || e.hasPlainWrites
		if e.Keyed {
			err = checkKeyless(h, s, e.Name, ops)
		}
		return s, err
	}
	return e
}

// decodingTable returns what package decode needs to know of the model e, whose operations are ops.
func (e Entry) decodingTable(ops []decode.Decoder) decode.Table {
	return decode.Table{Model: e.Name, Ops: ops, Prepare: e.prepare, Initial: e.ownInitial}
}

// inseparable passes on the result of a Bind, after marking that the model was made for the whole history and might
// read a part of it differently.
func inseparable(s *spec.Subject, err error) (*spec.Subject, error) {
	if err == nil {
		s.Separable = false
	}
	return s, err
}
