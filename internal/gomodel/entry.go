package gomodel

// This file lets a model that was written in Go check a history from a file. Entry wraps the model in a
// models.Entry, the form that built-in models have. Its Bind decodes the recorded input and result of each
// operation into the model's Go types, and returns the Subject for the engine.
//
// The history's header and the user's Options can each give an initial value (Initial) and say what a result of
// null means (NilRead). The options win. An operation's F is its name, and its Node the server that it was sent to.

import (
	"cmp"
	"fmt"
	"reflect"
	"strings"

	"pinyon/engine/history"
	"pinyon/engine/spec"
	"pinyon/internal/algo"
	"pinyon/internal/govalue"
	"pinyon/models"
)

// Entry returns m as a model that can be registered, and that checks recorded values.
func Entry[S, In, Out any](m spec.Model[S, In, Out]) models.Entry {
	m = WithDefaults(m)
	// Doc, Initial and Ops are documentation, for listings of models.
	return models.Entry{
		Name: m.Name, Doc: "Defined by this program.",
		Initial: fmt.Sprintf("To set the first state, give --init a %v as JSON.", reflect.TypeFor[S]()),
		Ops:     []models.OpDoc{{F: "any", In: reflect.TypeFor[In]().String(), Out: reflect.TypeFor[Out]().String()}},
		Bind:    func(h *history.Raw, o models.Options) (*spec.Subject, error) { return bindTyped(m, h, o) },
	}
}

// bindTyped decodes the operations of h, and the initial value if there is one, and joins them with m.
func bindTyped[S, In, Out any](m spec.Model[S, In, Out], h *history.Raw, o models.Options) (*spec.Subject, error) {
	// Only a model whose states say what is known of the object (Learns) can start from an unknown state.
	if h.Header.InitialUnknown && o.Initial == history.Absent && !m.Learns {
		return nil, fmt.Errorf("model %s %w", m.Name, models.ErrNeedsInitial)
	}
	d := opDecoder[In, Out]{
		codec:           govalue.NewCodec(),
		nilIsUnrecorded: cmp.Or(o.NilRead, h.Header.NilRead) == "unknown",
		nameOf:          map[string]string{},
		noResult:        map[string]bool{},
	}
	if initial := cmp.Or(o.Initial, h.Header.Initial); initial != history.Absent {
		state := govalue.Empty[S]()
		if err := d.codec.Read(initial, &state); err != nil {
			msg := fmt.Sprintf("initial value for model %s: %v", m.Name, err)
			return nil, &history.Error{Path: h.Path, Initial: true, Msg: msg}
		}
		m.Init = func() S { return govalue.Clone(state) }
		m.InitFor = nil
		// These declare that the object is a queue, a lock, a counter and so on, for special fast algorithms.
		// Those assume the model's own initial state, so they are turned off.
		m.Container = nil
		m.Elements = nil
		m.Lock = nil
		m.Members = nil
		m.Count = nil
		m.Cells = nil
		m.Revisions = nil
		m.Like = ""
		m.Items = nil
	}
	typed, err := ConvertOps(h.Records(), d.decode)
	if err != nil {
		return nil, err
	}
	// A View is the read-only form of the history that the engine checks. ByContent makes the model compare and
	// copy states that hold slices or maps.
	v := history.NewView(h)
	s, err := spec.EraseView(typed, v, ByContent(m))
	if err != nil {
		return nil, err
	}
	// Keep the values as they were recorded, for explanations and for oracles, which derive extra order from them.
	v.In, v.Out = h.Recorded(v)
	// Separable says that each operation decodes alike in any part of the history. An input that embeds
	// history.Times, which EraseView filled with its call and return time, does not, since they count from the
	// first call.
	s.Separable = !govalue.MayHaveTimes[In]()
	if len(d.noResult) > 0 && reflect.TypeFor[Out]().Size() > 0 {
		names := strings.Join(algo.SortedKeys(d.noResult), ", ")
		s.Notices = append(s.Notices, "any result is accepted where none was recorded: "+names)
	}
	return s, nil
}

// opDecoder decodes the operations of one history.
type opDecoder[In, Out any] struct {
	codec           *govalue.Codec
	nilIsUnrecorded bool              // a result of null means that the result was not recorded
	nameOf          map[string]string // the recorded name of the operation, by the content of its decoded input
	noResult        map[string]bool   // the names of the operations that completed without a recorded result
}

// decode sets the key, the node, the input and the result of to.
func (d opDecoder[In, Out]) decode(from *RecordedOp, to *history.Op[In, Out]) error {
	to.Key = from.Key
	// ReadCall decodes the input, and stores the operation's name in it if it has a field for that.
	if err := d.codec.ReadCall(from.F, from.In, &to.In); err != nil {
		return fmt.Errorf("input of %s: %w", from.F, err)
	}
	// The model sees only the input. If that does not carry the name of the operation, two operations with
	// different names must not decode to the same input. Verb is the name that an input carries, and Content its
	// value as bytes.
	if govalue.Verb(to.In) != from.F {
		content := string(govalue.Content(to.In))
		if other, ok := d.nameOf[content]; ok && other != from.F {
			return fmt.Errorf("the model cannot tell %s from %s; give its input a string field named op", from.F, other)
		}
		d.nameOf[content] = from.F
	}
	switch {
	// A failed or pending operation has no result.
	case from.Outcome != history.OK:
	case from.Out == history.Absent, from.Out == history.Null && d.nilIsUnrecorded:
		to.NoOut = true // any result is accepted
		d.noResult[from.F] = true
	default:
		if err := d.codec.Read(from.Out, &to.Out); err != nil {
			return fmt.Errorf("result of %s: %w", from.F, err)
		}
	}
	return nil
}

// RecordedOp is an operation whose input and result are recorded values.
type RecordedOp = history.Op[history.Value, history.Value]

// ConvertOps copies a history, and changes the types of its inputs and results from A and B to C and D. It leaves
// the key, input and result of each operation for convert to set.
func ConvertOps[A, B, C, D any](
	h *history.Of[A, B], convert func(*history.Op[A, B], *history.Op[C, D]) error,
) (*history.Of[C, D], error) {
	c := &history.Of[C, D]{About: h.About, Ops: make([]history.Op[C, D], len(h.Ops))}
	for i := range h.Ops {
		op := &h.Ops[i]
		c.Ops[i] = history.Op[C, D]{
			Process: op.Process,
			F:       op.F,
			Invoke:  op.Invoke,
			Return:  op.Return,
			Outcome: op.Outcome,
			Node:    op.Node,
			Error:   op.Error,
			// Hints are what the store reported about its own order, such as revisions.
			Hints: op.Hints,
		}
		if err := convert(op, &c.Ops[i]); err != nil {
			return nil, h.Errorf(i, "%v", err)
		}
	}
	return c, nil
}
