package ingest

// What a value or a cell means depends on its operation. This file resolves the name of an operation: by the model if
// one was chosen, and by the table of package opname.

import (
	"strings"

	"pinyon/internal/opname"
)

// Vocabulary describes the operations of a model.
type Vocabulary interface {
	// Operation returns the operation that a history calls f, and whether the model has one.
	Operation(f string) (Operation, bool)
}

// Operation describes one operation of a model.
type Operation struct {
	Name                string // the model's own name for it
	HasInput, HasOutput bool
}

// Resolved is what a recorded name means.
type Resolved struct {
	// Operation is the model's. If the model is unknown or lacks the name, it has only a Name: the recorded one,
	// folded.
	Operation
	Kind     opname.Kind
	recorded string
	Squeezed string // the recorded name without capitals or punctuation
}

// Resolver resolves each name once. Its zero value knows no model.
type Resolver struct {
	Vocabulary Vocabulary
	met        []*Resolved
}

// maxNames limits the names that a resolver remembers, because it searches them one by one.
const maxNames = 64

// Resolve returns what the recorded name f means.
func (n *Resolver) Resolve(f string) *Resolved {
	for _, op := range n.met {
		if op.recorded == f {
			return op
		}
	}
	f = strings.Clone(f) // or the text of the file would stay in memory
	op := &Resolved{Operation: Operation{Name: opname.Fold(f)}, recorded: f, Squeezed: opname.Squeeze(f)}
	op.Kind = opname.KindOf(f)
	if n.Vocabulary != nil {
		if own, isKnown := n.Vocabulary.Operation(f); isKnown {
			op.Operation = own
			// A transaction that is called read or write may be recorded as the single step that it consists of.
			if kind := opname.KindOf(own.Name); kind != opname.Transaction || op.Kind == opname.Other {
				op.Kind = kind
			}
		}
	}
	if len(n.met) < maxNames {
		n.met = append(n.met, op)
	}
	return op
}

// resolve returns what the name f means in the events of a file. The model has no say here, because a proof names its
// model even if the check inferred it, and both must read the same history. The model interprets the values of names
// that the table lacks when it decodes them (history.Header.Completions).
func (s *Source) resolve(f string) *Resolved { return s.PlainNames.Resolve(f) }
