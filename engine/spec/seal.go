package spec

import "reflect"

// behavior identifies the code of the functions that define a model.
type behavior [7]uintptr

func (m *Model[S, In, Out]) behavior() (b behavior) {
	for i, f := range []any{m.Init, m.InitFor, m.Apply, m.Step, m.StepContext, m.Steps, m.Equal} {
		b[i] = reflect.ValueOf(f).Pointer()
	}
	return b
}

// Sealed ties the Cells and Revisions of m to its present initial state, step and
// Equal. If a user of the model replaces one of these, the descriptions may no
// longer be true, and a check ignores them.
func (m Model[S, In, Out]) Sealed() Model[S, In, Out] {
	if m.Cells != nil {
		m.Cells.of = new(m.behavior())
	}
	if m.Revisions != nil {
		m.Revisions.of = new(m.behavior())
	}
	return m
}

// changedSince reports whether m was sealed with another behavior.
func (m *Model[S, In, Out]) changedSince(seal *behavior) bool {
	return seal != nil && *seal != m.behavior()
}
