package spec

// This file has the text of an operation as people see it. Proofs hold a digest of Subject.Text, which must not change.

import (
	"strings"
	"sync"

	"pinyon/internal/govalue"
)

// ShownText is Text for display, or the Label if there is one. A model ends its text with NoResult whenever it has no
// output to compare, but a completed operation was answered, if only with an acknowledgement.
func (s *Subject) ShownText(i int32) string {
	if s.Label != nil {
		return s.Label(i)
	}
	if s.View.Info[i] {
		return s.Text(i)
	}
	return strings.TrimSuffix(s.Text(i), NoResult)
}

// WithLabels returns m, but people then see an operation whose input is a struct by its fields, without the empty ones.
// It is for a model that has no Text of its own.
func WithLabels[S, In, Out any](m Model[S, In, Out]) Model[S, In, Out] {
	m.hasLabels = true
	return m
}

// setLabels gives s, which is the Subject of e, the texts of WithLabels.
func (e *erased) setLabels(s *Subject) {
	labeler := sync.OnceValue(func() *govalue.Labeler {
		const maxSample = 20_000 // a field that is not zero is always shown, so a sample will do
		var l govalue.Labeler
		for i := 0; i < e.whole.N; i += 1 + e.whole.N/maxSample {
			c := e.at(int32(i), new(call))
			l.Add(e.whole.FName[e.whole.F[i]], c.in, c.out)
		}
		return &l
	})
	label := func(i int32, withOutput bool) string {
		c := e.at(i, new(call)).answered(withOutput)
		if text := labeler().Label(e.whole.FName[e.whole.F[i]], c.in, c.out); text != "" {
			return text
		}
		return e.text(i, withOutput)
	}
	s.Label = func(i int32) string { return label(i, true) }
	s.CallText = func(i int32) string { return label(i, false) }
}
