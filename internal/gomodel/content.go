package gomodel

// The engine compares states with ==, and assumes that a step leaves its argument alone. Neither holds for a state
// with a slice or a map. This file wraps a user's model so that such states work: they are compared by content,
// and each step gets its own copy to modify (protection.go). It also fills in the parts of a model that the user may omit.

import (
	"cmp"

	"pinyon/engine/spec"
	"pinyon/internal/govalue"
	"pinyon/internal/traits"
)

// ByContent returns m with states and results that are compared by content, and with steps that may modify the
// slices and maps of their state. What the user has defined, Equal or States, is left as it is. Without Init, the state
// starts empty.
func ByContent[S, In, Out any](m spec.Model[S, In, Out]) spec.Model[S, In, Out] {
	// spec.Wrap applies comparingContent to m. Unlike a direct call, it keeps in force what m declares for the
	// engine's fast algorithms, which ignore the declarations of a model whose functions were replaced.
	return spec.Wrap(m, comparingContent)
}

// comparingContent does the work of ByContent. govalue.PartsOf says which indirections a type has: slices and maps
// (Collections), Pointers, a time.Time, or Floats.
func comparingContent[S, In, Out any](m spec.Model[S, In, Out]) spec.Model[S, In, Out] {
	if m.Init == nil {
		m.Init = govalue.Empty[S]
	}
	if m.Equal == nil && govalue.PartsOf[Out]() != 0 {
		m.Equal = govalue.Equal[Out]
	}
	if m.HasKeysOnDemand() { // they are copied, watched and compared one by one
		return m
	}
	parts := govalue.PartsOf[S]()
	hasReferences := parts&(govalue.Collections|govalue.Pointers) != 0
	if m.States != nil {
		// The steps get no copy, and so must modify nothing. Those of a built-in model are known not to.
		if hasReferences && m.Family == traits.Other {
			return protected(m, protection[S]{watcher: new(govalue.Watcher)})
		}
		return m
	}
	if parts&(govalue.Collections|govalue.Floats) != 0 {
		m.States = newContentStates[S]
	}
	if !hasReferences { // an assignment copies such a state
		return m
	}
	p := protection[S]{copies: true}
	if parts&govalue.Pointers != 0 { // a copy shares their targets, so a step could still damage an earlier state
		p.watcher = new(govalue.Watcher)
	}
	return spec.WithOwnCopies(protected(m, p), m)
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
