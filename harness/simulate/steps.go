package simulate

// This file is the boundary to the user's code. It calls Init and Next, collects the successors that Next adds,
// and protects the explorations from the usual mistakes: states that share memory, a Next that modifies its
// argument, and panics.

import (
	"bytes"
	"cmp"
	"errors"
	"fmt"
	"path/filepath"
	"runtime"
	"slices"
	"strings"

	"pinyon/internal/govalue"
)

// Step is one transition of a protocol.
type Step struct {
	Actor  string  `json:"actor"` // who takes it, e.g. "n2"
	Label  string  `json:"label"` // its kind, e.g. "replicate"
	Events []Event `json:"events,omitempty"`
}

// successor is a step together with the state that it leads to.
type successor[S any] struct {
	Step
	state S
}

// Steps collects the successors of a state.
type Steps[S any] struct {
	protocol Protocol[S]
	// flatState says that S has no slices, maps, pointers or other references, so assignment copies an S and ==
	// compares it. Such states need no reflection.
	flatState bool
	// list has the successors that the current call of Next has added.
	list []successor[S]
	// events is the array that the Events of all entries of list point into. It is reused, to avoid allocation.
	events []Event
}

// Add says that actor can take a step to the state next, during which clients see
// events. Coverage is counted by label.
func (s *Steps[S]) Add(actor, label string, next S, events ...Event) {
	if !s.flatState {
		// Without a copy, two successors could append to the same underlying array.
		next = Clone(next)
	}
	n := len(s.list)
	from := len(s.events)
	s.events = append(s.events, events...)
	s.list = slices.Grow(s.list, 1)[:n+1]
	// The entry is filled in place, because random walks spend most of their time here.
	added := &s.list[n]
	added.Actor = actor
	added.Label = label
	added.Events = s.events[from:]
	added.state = next
}

// Clone returns a copy of s that shares no slice or map with it. It does not
// follow pointers.
func Clone[S any](s S) S { return govalue.CloneClipped(s) }

// newSteps returns a collector for use by one goroutine.
func (p Protocol[S]) newSteps() *Steps[S] {
	// PartsOf is a bit set of the kinds of references in S.
	return &Steps[S]{protocol: p, flatState: govalue.PartsOf[S]()&^govalue.Floats == 0}
}

// initialState returns the state in which every run starts. It shares no slice or map with another run.
func (s *Steps[S]) initialState() S {
	switch {
	case s.protocol.Init == nil:
		return govalue.Empty[S]()
	case s.flatState:
		return s.protocol.Init()
	}
	return Clone(s.protocol.Init())
}

// successorsOf calls Next, and returns the successors of state in a reproducible order. They are valid until the
// next call.
func (s *Steps[S]) successorsOf(state S) ([]successor[S], error) {
	s.list = s.list[:0]
	s.events = s.events[:0]
	if s.flatState {
		s.protocol.Next(state, s)
		return s.list, nil
	}
	before := s.stateKey(state)
	s.protocol.Next(state, s)
	if s.stateKey(state) != before {
		return nil, errors.New("the function Next modified a slice, map or pointer of its state; " +
			"start each step with t := simulate.Clone(s), and copy what pointers refer to")
	}
	// Next may have ranged over a map, whose order is random. Sorting keeps the index of each successor the same,
	// so that a seed or a path always means the same run.
	slices.SortFunc(s.list, func(a, b successor[S]) int {
		if c := cmp.Or(cmp.Compare(a.Actor, b.Actor), cmp.Compare(a.Label, b.Label)); c != 0 {
			return c
		}
		// Content encodes a value as bytes, following its pointers.
		return bytes.Compare(govalue.Content(a), govalue.Content(b))
	})
	return s.list, nil
}

// stateKey returns a comparable value that only equal states share: the state itself if it is flat, and otherwise
// an encoding of its content.
func (s *Steps[S]) stateKey(state S) any {
	if s.flatState {
		return state
	}
	content := govalue.Content(state)
	if content == nil {
		panic("the state has a cycle of pointers; use indexes instead")
	}
	return string(content)
}

// catchPanic runs f. If f panics, it returns an error with the file and line of the first stack frame outside the
// Go runtime, which is usually in the user's protocol.
func catchPanic(f func() error) (err error) {
	defer func() {
		r := recover()
		if r == nil {
			return
		}
		pcs := make([]uintptr, 16)
		// Skip two frames: Callers and this function.
		frames := runtime.CallersFrames(pcs[:runtime.Callers(2, pcs)])
		at, more := frames.Next()
		for more && (strings.HasPrefix(at.Function, "runtime.") || strings.HasPrefix(at.Function, "internal/")) {
			at, more = frames.Next()
		}
		err = fmt.Errorf("panic at %s:%d: %v", filepath.Base(at.File), at.Line, r)
	}()
	return f()
}
