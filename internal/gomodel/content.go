package gomodel

// The engine compares states with ==, and assumes that a step leaves its argument alone. Neither holds for a state
// with a slice or a map. This file wraps a user's model so that such states work: they are compared by content,
// and each step gets its own copy to modify. It also fills in the parts of a model that the user may omit.

import (
	"bytes"
	"cmp"
	"context"
	"hash/maphash"
	"sync/atomic"

	"pinyon/engine/spec"
	"pinyon/internal/govalue"
)

// ByContent returns m with states and results that are compared by content, and with steps that may modify the
// slices and maps of their state. What the user has defined, Equal or States, is left as it is.
func ByContent[S, In, Out any](m spec.Model[S, In, Out]) spec.Model[S, In, Out] {
	// spec.Wrap applies comparingContent to m. Unlike a direct call, it keeps in force what m declares for the
	// engine's fast algorithms, which ignore the declarations of a model whose functions were replaced.
	return spec.Wrap(m, comparingContent)
}

// comparingContent does the work of ByContent. govalue.PartsOf says which indirections a type has: slices and maps
// (Collections), Pointers, or a time.Time.
func comparingContent[S, In, Out any](m spec.Model[S, In, Out]) spec.Model[S, In, Out] {
	if m.Equal == nil && govalue.PartsOf[Out]() != 0 {
		m.Equal = govalue.Equal[Out]
	}
	parts := govalue.PartsOf[S]()
	// A state without collections and pointers is copied by assignment, and == suits it. Keys on demand are copied
	// and compared one by one.
	if m.States != nil || m.HasKeysOnDemand() || parts&^govalue.Times == 0 {
		return m
	}
	if parts&govalue.Collections != 0 {
		m.States = func() spec.States[S] { return &contentStates[S]{seed: maphash.MakeSeed(), byHash: map[uint64]int32{}} }
	}
	// Clone does not copy what pointers lead to, so a step could still damage an earlier state through one. To
	// catch that mistake, the first steps compare the content of the original before and after. govalue.Content
	// turns a value into bytes, following its pointers.
	var steps atomic.Int32
	copying := withStateCopies(m, func(s S) (S, func()) {
		if parts&govalue.Pointers == 0 || steps.Load() > watchedSteps {
			return govalue.Clone(s), func() {}
		}
		steps.Add(1)
		before := govalue.Content(s)
		return govalue.Clone(s), func() {
			if !bytes.Equal(before, govalue.Content(s)) {
				panic("the step modified its state through a pointer; keep values in the state, or copy before modifying")
			}
		}
	})
	return spec.WithOwnCopies(copying, m)
}

// watchedSteps is how many steps of a check are watched for modifying a state.
const watchedSteps = 1000

// withStateCopies makes every step function of m work on the state that copyState returns, and call done
// afterward.
func withStateCopies[S, In, Out any](
	m spec.Model[S, In, Out], copyState func(S) (own S, done func()),
) spec.Model[S, In, Out] {
	if apply := m.Apply; apply != nil {
		m.Apply = func(s S, in In) (S, Out, bool) {
			s, done := copyState(s)
			defer done()
			return apply(s, in)
		}
	}
	if step := m.Step; step != nil {
		m.Step = func(s S, in In, out *Out) (S, bool) {
			s, done := copyState(s)
			defer done()
			return step(s, in, out)
		}
	}
	if steps := m.Steps; steps != nil {
		m.Steps = func(s S, in In, out *Out) []S {
			s, done := copyState(s)
			defer done()
			return steps(s, in, out)
		}
	}
	if why := m.Why; why != nil {
		m.Why = func(s S, in In, out *Out) string {
			s, done := copyState(s)
			defer done()
			return why(s, in, out)
		}
	}
	if step := m.StepContext; step != nil {
		m.StepContext = func(ctx context.Context, s S, in In, out *Out) (S, bool) {
			s, done := copyState(s)
			defer done()
			return step(ctx, s, in, out)
		}
	}
	return m
}

// contentStates implements spec.States for states that hold slices or maps. It gives each distinct state a number,
// and compares states by their key: the bytes that govalue.AppendKey makes of them. Keys are not stored, to save
// memory.
type contentStates[S any] struct {
	seed maphash.Seed
	// The number of a state, by the hash of its key; a collision takes the next free hash.
	byHash map[uint64]int32
	states []S // by number
	// Buffers: the key of the state being numbered, and that of the last one compared with it.
	key, comparedKey []byte
	// 1 + the number of the state whose key is comparedKey. It saves work, since most steps leave a state as it
	// is.
	compared int32
}

func (c *contentStates[S]) State(n int32) S { return c.states[n] }

// Number returns the number of s, and assigns the next one if s is new.
func (c *contentStates[S]) Number(s S) int32 {
	c.key = govalue.AppendKey(c.key[:0], s)
	for hash := maphash.Bytes(c.seed, c.key); ; hash++ {
		n, taken := c.byHash[hash]
		if !taken {
			n = int32(len(c.states))
			c.byHash[hash] = n
			c.states = append(c.states, s)
			return n
		}
		if c.compared != n+1 {
			c.comparedKey = govalue.AppendKey(c.comparedKey[:0], c.states[n])
			c.compared = n + 1
		}
		if bytes.Equal(c.key, c.comparedKey) {
			return n
		}
	}
}

// WithDefaults fills in what m lacks: a name, the zero value as the initial state, texts for operations and
// states, and the reason for an illegal step.
func WithDefaults[S, In, Out any](m spec.Model[S, In, Out]) spec.Model[S, In, Out] {
	m.Name = cmp.Or(m.Name, "custom")
	if m.Init == nil {
		m.Init = govalue.Empty[S]
	}
	if m.Text == nil {
		m = spec.WithLabels(m)
		m.Text = govalue.Call[In, Out] // for the digest in proofs
	}
	if m.Describe == nil {
		m.Describe = govalue.Text[S]
	}
	if apply := m.Apply; m.Why == nil && apply != nil && !m.HasKeysOnDemand() {
		m.Why = func(s S, in In, out *Out) string {
			if _, want, ok := apply(s, in); ok && out != nil {
				return "it should have returned " + govalue.Text(want)
			}
			return ""
		}
	}
	return m
}
