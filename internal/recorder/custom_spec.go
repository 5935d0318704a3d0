package recorder

// This file lets the stress tester use a custom model. The stress tester is not generic, so the user's inputs and
// outputs travel as pointers in Op.customIn and result.customOut. CustomSpec wraps them, and customStressModel
// unwraps them for the check.

import (
	"io"
	"math/rand/v2"
	"reflect"
	"slices"

	"pinyon/engine/history"
	"pinyon/engine/spec"
	"pinyon/internal/gomodel"
	"pinyon/internal/govalue"
	"pinyon/internal/pipeline"
)

// SequentialName is the name of the models that pinyon.Sequential makes from a sequential implementation of the
// object.
const SequentialName = "sequential implementation"

// CustomSpec returns the ObjectSpec of an object with the custom model m, for pinyon.Stress. newObject makes an
// object, input generates a random input, and call applies an input to an object.
func CustomSpec[S, In, Out any](m spec.Model[S, In, Out], newObject func() any,
	call func(object any, in In) (Out, error), input func(*rand.Rand) In) ObjectSpec {
	// Values with slices or maps are copied. The object may modify an input that the next round uses again, or an
	// output that it has returned.
	cloneIn := govalue.PartsOf[In]()&govalue.Collections != 0
	cloneOut := govalue.PartsOf[Out]()&govalue.Collections != 0
	outHasPointers := govalue.PartsOf[Out]()&govalue.Pointers != 0
	kind := StepKind{Implemented: true, HasResult: true, Generate: func(g *Generator) Step {
		op := &Op{customIn: new(input(g.Rand))}
		op.F = govalue.Verb(*op.customIn.(*In))
		// If In embeds history.Times, the model looks at the times of each call. SetTimes reports whether it does,
		// and clears these times.
		op.timed = govalue.SetTimes(op.customIn, history.Times{})
		return Step{Run: func(object any, c *Caller) {
			in := *op.customIn.(*In)
			out := new(Out)
			if cloneIn {
				in = govalue.Clone(in)
			}
			_, _ = c.record(op, func() (_ result, err error) {
				*out, err = call(object, in)
				if cloneOut {
					*out = govalue.CloneClipped(*out)
				}
				returned := result{customOut: out}
				if outHasPointers {
					returned.fingerprint = govalue.Fingerprint(out)
				}
				return returned, err
			})
		}}
	}}
	var ref *reference
	if m.Name == SequentialName {
		m, ref = asReference(m)
	}
	model := customStressModel[S, In, Out]{custom: newCustomModel(m), usesLabels: m.Text == nil}
	objectSpec := ObjectSpec{
		custom:    model,
		reference: ref,
		New: func() (any, func() error) {
			object := newObject()
			return object, Closer(object)
		},
		StepKinds: func(any) []StepKind { return []StepKind{kind} },
	}
	if m.Apply != nil {
		objectSpec.returnsZero = model.returnsZero
	}
	return objectSpec
}

// asReference returns the model of a sequential implementation with steps that cannot hang, and its reference.
func asReference[S, In, Out any](m spec.Model[S, In, Out]) (spec.Model[S, In, Out], *reference) {
	ref := &reference{}
	apply := m.Apply
	m.Apply = func(s S, in In) (next S, out Out, ok bool) {
		earlier, _ := any(s).([]In)
		ref.watch(func() { next, out, ok = apply(s, in) }, len(earlier)+1, func() string {
			return govalue.Text(append(slices.Clip(earlier), in))
		})
		return next, out, ok
	}
	ref.apply = func(state any, op *Op) (any, result, bool) {
		s, _ := state.(S)
		next, out, ok := m.Apply(s, *op.customIn.(*In))
		return next, result{customOut: &out}, ok
	}
	equal := m.Equal
	if equal == nil {
		equal = govalue.Equal[Out]
	}
	ref.equal = func(a, b result) bool { return equal(*a.customOut.(*Out), *b.customOut.(*Out)) }
	return m, ref
}

// Closer returns the Close method of an object, with or without an error, or nil.
func Closer(object any) func() error {
	switch c := object.(type) {
	case io.Closer:
		return c.Close
	case interface{ Close() }:
		return func() error { c.Close(); return nil }
	}
	return nil
}

// customStressModel is the stressModel of a custom model: a recordedModel for the stress tester's calls, which can
// also write them as text. It converts the calls to the user's types, and leaves the rest to the recordedModel
// custom.
type customStressModel[S, In, Out any] struct {
	custom     customModel[S, In, Out]
	usesLabels bool // in place of the default Text
}

// label writes a call as its explanation does. out is a *Out, or nil.
func (m customStressModel[S, In, Out]) label(op *Op, out any) string {
	if label := new(govalue.Labeler).Label("", op.customIn, out); label != "" && m.usesLabels {
		return label
	}
	result, _ := out.(*Out)
	return m.custom.model.Text(*op.customIn.(*In), result)
}

// text writes a call without its result, for which nil stands.
func (m customStressModel[S, In, Out]) text(op *Op) string { return m.label(op, nil) }

// describeCall and describeResult write a call for the listing of a failure. They ignore the name of the user's
// method, since a custom model has its own Text.
func (m customStressModel[S, In, Out]) describeCall(_ string, op *Op) string { return m.text(op) }

func (m customStressModel[S, In, Out]) describeResult(_ string, op *Op, out result) string {
	return m.label(op, out.customOut)
}

// returnsZero runs calls on the model from its initial state, and reports for each whether it returns the zero
// value. It stops before a call that the model refuses.
func (m customStressModel[S, In, Out]) returnsZero(calls []*Op) (zero []bool) {
	model := m.custom.model
	var state S
	if model.InitFor != nil {
		state = model.InitFor("") // the initial state by key; these calls have none
	} else if model.Init != nil {
		state = model.Init()
	}
	for _, op := range calls {
		// Apply may modify its state in place, and Init may return the same one every time.
		next, out, possible := model.Apply(govalue.Clone(state), *op.customIn.(*In))
		if !possible {
			break
		}
		state = next
		zero = append(zero, reflect.ValueOf(&out).Elem().IsZero())
	}
	return zero
}

// typed converts a history of the stress tester to the user's types.
func (m customStressModel[S, In, Out]) typed(h *history.Of[*Op, result]) *history.Of[In, Out] {
	typed, _ := gomodel.ConvertOps(h, func(from *history.Op[*Op, result], to *history.Op[In, Out]) error {
		to.F = from.In.F
		to.In = *from.In.customIn.(*In)
		if out, returned := from.Out.customOut.(*Out); returned {
			to.Out = *out
		}
		return nil
	})
	return typed
}

func (m customStressModel[S, In, Out]) encode(h *history.Of[*Op, result]) (*history.Raw, error) {
	return m.custom.encode(m.typed(h))
}

func (m customStressModel[S, In, Out]) check(h *history.Of[*Op, result], o pipeline.Options) (*pipeline.Result, error) {
	return m.custom.check(m.typed(h), o)
}

func (m customStressModel[S, In, Out]) recheck(h *history.Raw, o pipeline.Options) (*pipeline.Result, error) {
	return m.custom.recheck(h, o)
}
