package replicas

import (
	"math/rand/v2"

	"pinyon/engine/spec"
)

// State is the state of any of the models, and also the result of a call.
type State [4]int32

// In is a call. Each model uses the fields that it needs.
type In struct {
	IsRead        bool
	At, To, Value int32
}

// Model is a data type, with the calls that its clients make.
type Model struct {
	Name string
	// draw returns a call. unique is a positive number that no other call gets.
	draw  func(r *rand.Rand, unique int32) In
	write func(s State, in In) (next State, result int32)
	// readsOne says that a read returns only the element At. Otherwise it returns the whole state.
	readsOne bool
}

// Counter is one of the Models.
var Counter = Model{
	Name:  "counter",
	draw:  func(r *rand.Rand, _ int32) In { return In{Value: 1 + r.Int32N(5)} },
	write: func(s State, in In) (State, int32) { return State{s[0] + in.Value}, 0 },
}

// Models are the data types. Each starts with the zero State.
var Models = []Model{{
	Name:  "register",
	draw:  func(r *rand.Rand, _ int32) In { return In{Value: r.Int32N(20)} },
	write: assign,
}, Counter, {
	Name:  "set", // of twelve elements, each of which is a bit
	draw:  func(r *rand.Rand, _ int32) In { return In{At: r.Int32N(12), Value: r.Int32N(2)} },
	write: func(s State, in In) (State, int32) { return State{s[0]&^(1<<in.At) | in.Value<<in.At}, 0 },
}, {
	Name: "bank",
	draw: func(r *rand.Rand, _ int32) In {
		from := r.Int32N(4)
		return In{At: from, To: (from + 1 + r.Int32N(3)) % 4, Value: 1 + r.Int32N(5)}
	},
	write: func(s State, in In) (State, int32) {
		s[in.At] -= in.Value
		s[in.To] += in.Value
		return s, 0
	},
}, {
	Name: "stock", // of three products; a sale takes as many as it can get, and says how many
	draw: func(r *rand.Rand, _ int32) In {
		return In{At: r.Int32N(3), Value: (1 + r.Int32N(5)) * (2*r.Int32N(2) - 1)}
	},
	write: func(s State, in In) (State, int32) {
		change := max(in.Value, -s[in.At])
		s[in.At] += change
		return s, change
	},
	readsOne: true,
}, {
	Name:  "feed", // the three newest posts
	draw:  func(_ *rand.Rand, unique int32) In { return In{Value: unique} },
	write: func(s State, in In) (State, int32) { return State{s[1], s[2], in.Value}, 0 },
}, {
	Name:  "profile", // three fields, which are changed one at a time and read together
	draw:  func(r *rand.Rand, unique int32) In { return In{At: r.Int32N(3), Value: unique} },
	write: assign,
}}

func assign(s State, in In) (State, int32) {
	s[in.At] = in.Value
	return s, 0
}

// Apply carries out a call, which is always possible.
func (m *Model) Apply(s State, in In) (next, out State, ok bool) {
	switch {
	case !in.IsRead:
		next, out[0] = m.write(s, in)
		return next, out, true
	case m.readsOne:
		return s, State{s[in.At]}, true
	}
	return s, s, true
}

// Spec returns the model as Pinyon takes it.
func (m *Model) Spec() spec.Model[State, In, State] {
	return spec.Model[State, In, State]{
		Name:     m.Name,
		Init:     func() State { return State{} },
		Apply:    m.Apply,
		ReadOnly: func(in In, _ *State) bool { return in.IsRead },
	}
}
