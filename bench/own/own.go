// Package own has models as users write them: a step function on plain Go values, which
// tells a checker nothing else. The benchmarks give the same functions to Pinyon, to its
// drop-in and to Porcupine.
package own

import (
	"fmt"
	"math"
	"math/rand/v2"

	"pinyon/engine/history"
)

// In is the input of every model. F names the operation, which uses some of the other fields.
type In struct {
	F, Key, Text string
	A, B, C      int
}

// Out is the result of every model.
type Out struct {
	OK   bool
	Text string
	N    int
	All  [size]int
}

// size is the number of accounts of a bank, and of keys in a map.
const size = 8

// Model is an object with states of type S.
type Model[S any] struct {
	Init func() S
	// Apply performs an operation as the simulated store does. It does not modify s.
	Apply func(s S, in In) (S, Out)
	// Steps lists the states that can follow, where the store has a choice; else nil. out is
	// nil for a pending operation.
	Steps func(s S, in In, out *Out) []S
	Equal func(a, b S) bool // nil: ==
	// Choose returns a client's next operation.
	Choose func(c Choice) In
}

// Choice is what a client chooses an operation by.
type Choice struct {
	Rand   *rand.Rand
	Update bool // it is to be an update rather than a read
	Unique int  // a positive number that no other operation has
	Last   Out  // the result of the client's latest operation on this key
}

// Step reports whether an operation is legal, and returns the next state.
func (m Model[S]) Step(s S, in In, out *Out) (S, bool) {
	next, got := m.Apply(s, in)
	return next, out == nil || *out == got
}

// ReadOnly reports whether an operation leaves every state as it is.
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
}

// Answer is an output for Porcupine, which has no pending operations.
type Answer struct {
	Out
	Unknown bool
}

func known(answer any) *Out {
	if a := answer.(Answer); !a.Unknown {
		return &a.Out
	}
	return nil
}

func (m Model[S]) untyped() Untyped {
	u := Untyped{Init: func() any { return m.Init() }, Choose: m.Choose}
	u.Apply = func(s any, in In) (any, Out) { return m.Apply(s.(S), in) }
	u.Step = func(s, in, out any) (bool, any) {
		next, ok := m.Step(s.(S), in.(In), known(out))
		return ok, next
	}
	if m.Steps != nil {
		u.Steps = func(s, in, out any) (all []any) {
			for _, next := range m.Steps(s.(S), in.(In), known(out)) {
				all = append(all, next)
			}
			return all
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
	ok := 0
	if out.OK {
		ok = 1
	}
	return pack(out.Text, append([]int{ok, out.N}, out.All[:]...)...)
}

func pack(text string, numbers ...int) history.Value {
	elems := []history.Value{history.String(text)}
	for _, n := range numbers {
		elems = append(elems, history.Int(int64(n)))
	}
	return history.Array(elems...)
}

// unpack is the inverse of pack for n numbers.
func unpack(v history.Value, n int) (text string, numbers []int, ok bool) {
	elems, _ := v.Elems()
	if len(elems) != n+1 {
		return "", make([]int, n), false
	}
	text, ok = elems[0].Str()
	for _, e := range elems[1:] {
		i, integer := e.Int64()
		numbers, ok = append(numbers, int(i)), ok && integer
	}
	return text, numbers, ok
}

// Decode gives the operations of a generated history the types of the models.
func Decode(h *history.Raw) (*history.Of[In, Out], error) {
	typed := &history.Of[In, Out]{Ops: make([]history.Op[In, Out], h.Len())}
	for i := range typed.Ops {
		from := h.Op(i)
		given, in, inOK := unpack(from.In, 3)
		got, out, outOK := unpack(from.Out, 2+size)
		if !inOK || from.Outcome == history.OK && !outOK {
			return nil, fmt.Errorf("operation %d was not generated for a model of this kind", i)
		}
		typed.Ops[i] = history.Op[In, Out]{
			Process: from.Process, F: from.F, Key: from.Key, Invoke: from.Invoke, Return: from.Return, Outcome: from.Outcome, Hints: from.Hints,
			In:  In{F: from.F, Key: from.Key, Text: given, A: in[0], B: in[1], C: in[2]},
			Out: Out{OK: out[0] == 1, Text: got, N: out[1], All: [size]int(out[2:])},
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
// end of time.
func Operations[O any](h *history.Of[In, Out], convert func(Operation) O) []O {
	ops := make([]O, len(h.Ops))
	for i, op := range h.Ops {
		pending := op.Outcome == history.Info
		if pending {
			op.Return = math.MaxInt64
		}
		ops[i] = convert(Operation{op.Process, op.In, Answer{op.Out, pending}, op.Invoke, op.Return})
	}
	return ops
}

// ByKey returns a Partition function for operations whose input it gets from input.
func ByKey[O any](input func(O) any) func([]O) [][]O {
	return func(ops []O) (parts [][]O) {
		place := map[string]int{}
		for _, op := range ops {
			key := input(op).(In).Key
			if _, ok := place[key]; !ok {
				place[key], parts = len(parts), append(parts, nil)
			}
			parts[place[key]] = append(parts[place[key]], op)
		}
		return parts
	}
}
