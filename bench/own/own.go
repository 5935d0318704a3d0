package own

// This file defines the form that all models of this package have, and converts the models and their histories
// for those who use them: the generator, Pinyon's typed API, and the two checkers with Porcupine's API.

import (
	"fmt"
	"math"
	"math/rand/v2"

	"pinyon/engine/history"
	"pinyon/engine/spec"
	"pinyon/internal/algo"
)

// In is the input of an operation, for every model. Each model says which of the arguments it uses, and for what.
type In struct {
	F       string // the name of the operation
	Key     string // the object that it is for; different keys are independent
	Text    string // an argument
	A, B, C int    // more arguments
}

// Out is the output of an operation, for every model. The fields that an operation does not use are zero.
type Out struct {
	OK   bool         // an operation that can be refused has succeeded
	Text string       // a string that was read
	N    int          // a number that was read
	All  [numKeys]int // the result of a read of several accounts or keys
}

// numKeys is the number of accounts of a bank, and of keys in a map.
const numKeys = 8

// Model is an object with states of type S.
type Model[S any] struct {
	Init func() S
	// Apply performs an operation as the simulated store does. It does not modify s.
	Apply func(s S, in In) (S, Out)
	// Steps is set only for a nondeterministic model, and then replaces the method Step. It lists all states
	// that can follow the operation, and none if it is illegal. out is nil for a pending operation.
	Steps func(s S, in In, out *Out) []S
	Equal func(a, b S) bool // compares states; nil: ==
	// Choose draws a client's next operation.
	Choose func(c Choice) In
}

// Choice is what Model.Choose may use to draw a client's next operation.
type Choice struct {
	Rand   *rand.Rand
	Update bool // the generator asks for an update rather than a read
	Unique int  // a positive number that no other operation has
	Last   Out  // the result of the client's latest operation on this key
}

// Step returns the next state, and whether the output is legal. out is nil for a pending operation.
func (m Model[S]) Step(s S, in In, out *Out) (S, bool) {
	next, got := m.Apply(s, in)
	return next, out == nil || *out == got
}

// ReadOnly reports whether an operation of any model of this package leaves the state as it is: it is a read,
// or an update that was refused.
func ReadOnly(in In, out *Out) bool {
	switch in.F {
	case "get", "scan":
		return true
	case "cas", "transfer", "ack", "lease":
		return out != nil && !out.OK
	}
	return false
}

// Untyped is a Model with the signatures of Porcupine's. Inputs are of type In, and outputs
// of type Answer.
type Untyped struct {
	Init   func() any
	Apply  func(s any, in In) (any, Out)
	Step   func(s, in, out any) (bool, any)
	Steps  func(s, in, out any) []any // nil unless the Model has Steps
	Equal  func(a, b any) bool        // nil: ==
	Choose func(c Choice) In
	bind   func(h *history.Raw) (*spec.Subject, error)
}

// Answer is an output as Porcupine's API gets it. That API has no notion of a pending operation, so the output
// itself must say that it is unknown.
type Answer struct {
	Out
	Unknown bool // the operation is pending
}

// outputOf returns the output in an Answer, or nil if the operation is pending.
func outputOf(answer any) *Out {
	if a := answer.(Answer); !a.Unknown {
		return &a.Out
	}
	return nil
}

// untyped wraps the functions of m so that they take and return states of type any.
func (m Model[S]) untyped() Untyped {
	u := Untyped{Init: func() any { return m.Init() }, Choose: m.Choose, bind: m.bind}
	u.Apply = func(s any, in In) (any, Out) { return m.Apply(s.(S), in) }
	u.Step = func(s, in, out any) (bool, any) {
		next, ok := m.Step(s.(S), in.(In), outputOf(out))
		return ok, next
	}
	if m.Steps != nil {
		u.Steps = func(s, in, out any) []any {
			return algo.Map(m.Steps(s.(S), in.(In), outputOf(out)), func(next S) any { return next })
		}
	}
	if m.Equal != nil {
		u.Equal = func(a, b any) bool { return m.Equal(a.(S), b.(S)) }
	}
	return u
}

// Value is the input as a history records it, without F and Key.
func (in In) Value() history.Value { return pack(in.Text, in.A, in.B, in.C) }

// Value is the result as a history records it.
func (out Out) Value() history.Value {
	return pack(out.Text, append([]int{algo.OneIf(out.OK), out.N}, out.All[:]...)...)
}

// pack makes the array [text, numbers...], which is how a history records an In or an Out.
func pack(text string, numbers ...int) history.Value {
	elems := []history.Value{history.String(text)}
	for _, n := range numbers {
		elems = append(elems, history.Int(int64(n)))
	}
	return history.Array(elems...)
}

// unpack is the inverse of pack for n numbers. ok is false if v has another form. It returns n numbers even then.
func unpack(v history.Value, n int) (text string, numbers []int, ok bool) {
	elems, _ := v.Elems()
	if len(elems) != n+1 {
		return "", make([]int, n), false
	}
	text, ok = elems[0].Str()
	for _, e := range elems[1:] {
		i, integer := e.Int64()
		numbers = append(numbers, int(i))
		ok = ok && integer
	}
	return text, numbers, ok
}

// Decode converts a history that package gen made for one of these models to the types In and Out.
func Decode(h *history.Raw) (*history.Of[In, Out], error) {
	typed := &history.Of[In, Out]{Ops: make([]history.Op[In, Out], h.Len())}
	for i := range typed.Ops {
		from := h.Op(i)
		inText, in, inOK := unpack(from.In, 3)             // A, B and C
		outText, out, outOK := unpack(from.Out, 2+numKeys) // OK, N and All
		if !inOK || from.Outcome == history.OK && !outOK {
			return nil, fmt.Errorf("operation %d was not generated for a model of this kind", i)
		}
		typed.Ops[i] = history.Op[In, Out]{
			Process: from.Process, F: from.F, Key: from.Key,
			Invoke: from.Invoke, Return: from.Return, Outcome: from.Outcome, Hints: from.Hints,
			In:  In{F: from.F, Key: from.Key, Text: inText, A: in[0], B: in[1], C: in[2]},
			Out: Out{OK: out[0] == 1, Text: outText, N: out[1], All: [numKeys]int(out[2:])},
		}
	}
	return typed, nil
}

// Operation has the fields of Porcupine's type of that name.
type Operation struct {
	Client        int
	Input, Output any
	Call, Return  int64
}

// Operations returns h as users give it to Porcupine: a pending operation returns at the
// end of time. convert makes the operation type of Porcupine, or of the drop-in, which this package does not import.
func Operations[O any](h *history.Of[In, Out], convert func(Operation) O) []O {
	ops := make([]O, len(h.Ops))
	for i, op := range h.Ops {
		pending := op.Outcome == history.Info // Jepsen's word for an unknown outcome
		if pending {
			op.Return = math.MaxInt64
		}
		ops[i] = convert(Operation{
			Client: op.Process,
			Input:  op.In,
			Output: Answer{Out: op.Out, Unknown: pending},
			Call:   op.Invoke,
			Return: op.Return,
		})
	}
	return ops
}

// ByKey returns a function for the field Partition of a Porcupine model, which groups operations by In.Key.
// input returns the In of an operation.
func ByKey[O any](input func(O) any) func([]O) [][]O {
	return func(ops []O) [][]O {
		return algo.GroupBy(ops, func(op O) string { return input(op).(In).Key })
	}
}
