package decode

// This file lets a model rewrite a history before it is decoded. Some recorded values mean nothing without a model,
// such as the argument of a lock, which may be its name or its owner. The model replaces them with values that its
// decoders understand. The caller's history is never changed: a copy is made at the first change.

import (
	"fmt"

	"pinyon/engine/history"
	"pinyon/internal/reading"
)

// Reading is a history as one model understands it, with notes on how it was interpreted.
type Reading struct {
	History   *history.Raw
	Options   Options
	unsettled *history.Raw // History as it was before settleAnswers; nil if that was not called
	copied    bool         // History is a private copy, which may be changed
	Notices   []string     // for the user; see Notice
	// Rewritten says that some operation was changed in a way that may depend on the others. Every change sets it. A
	// caller whose changes would be the same in any part of the history may reset it.
	Rewritten bool
	// Provisional says why these operations might be read differently if the history went on, or is "". Whatever
	// interprets one operation by later ones must set it, so that --follow does not stop at a violation that may yet
	// disappear.
	Provisional string
	// Contextual says that some operation was interpreted by the values of others, even if nothing had to be rewritten.
	// If this or Rewritten is set, --follow cannot discard old operations.
	Contextual bool

	// The fields below tell guesses.go what a Prepare hook has assumed.

	// IsRelease is set by a lock that takes unknown results of acquires for successes. It tests the model's own names.
	IsRelease func(f string) bool
	// Excuse is a guess of the model's own that may explain a violation.
	Excuse   reading.Guess
	adds     []string     // the operations that add an element, and whose unknown results are taken for ids
	recorded *history.Raw // History before any rewriting
	// ReadsTimes becomes spec.Subject.ReadsTimes.
	ReadsTimes bool
}

// RawOp is an operation that has not been decoded.
type RawOp = history.Op[history.Value, history.Value]

// SetOp replaces the key, input and output of operation i.
func (r *Reading) SetOp(i int, key string, in, out history.Value) {
	if key == r.History.Key(i) && in == r.History.In(i) && out == r.History.Out(i) {
		return
	}
	op := r.History.Op(i)
	op.Key = key
	op.In = in
	op.Out = out
	r.replace(i, &op)
}

// RenameOp replaces the name of operation i.
func (r *Reading) RenameOp(i int, f string) {
	op := r.History.Op(i)
	op.F = f
	r.replace(i, &op)
}

// replace overwrites operation i, after copying the history if this is the first change.
func (r *Reading) replace(i int, with *RawOp) {
	if !r.copied {
		var op RawOp
		own := history.NewRaw(r.History.Len())
		// all but the operations: the header, the path and so on
		own.About = r.History.About
		for j := range r.History.Len() {
			op = r.History.Op(j)
			own.Add(&op)
		}
		r.History = own
		r.copied = true
	}
	r.History.Set(i, with)
	r.Rewritten = true
}

// Notice adds a sentence that tells the user how the history was read.
func (r *Reading) Notice(format string, args ...any) {
	r.Notices = append(r.Notices, fmt.Sprintf(format, args...))
}

// IsNil reports whether v is missing or null.
func IsNil(v history.Value) bool { return v == history.Absent || v == history.Null }

// Prepare is a model's hook for rewriting a history before it is decoded. name returns the model's own name for
// operation i, whichever alias the history uses.
type Prepare func(r *Reading, name func(i int) string) error
