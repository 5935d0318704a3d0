package decode

// This file defines Operation, the row in which a model says how one kind of recorded call is decoded, and converts
// such rows to Decoders, which the Binder works with.

import (
	"pinyon/engine/history"
	"pinyon/internal/algo"
)

// Operation is one row of a model's table of operations. In and Out are the model's types for inputs and outputs. Takes,
// Returns and Input are required, and so is Output unless Out is history.Value. The other fields are optional.
type Operation[In, Out any] struct {
	// OpDoc has the operation's names. Its descriptions In and Out come from the shapes.
	OpDoc
	// Takes and Returns are the shapes of the recorded input and output.
	Takes, Returns Shape
	// Input makes the model's input from the normal form of the recorded one; see From. want is "", unless the value
	// breaks a rule that its shape does not express, and then says what a valid value would look like.
	Input func(v history.Value) (in In, want string)
	// Output makes the model's output from r.Out, the normal form of what a completed call returned; see To. It is not
	// called if that says nothing. known is false if nothing was recorded that could be compared. Without Output, the
	// normal form is the model's output.
	Output func(r Recorded) (out Out, known bool, want string)
	// WithClient adds to the input which client made the call, as a lock needs for its owner.
	WithClient func(in In, client history.Value) In
	// Asks is the question that the output answers, such as whether a delete found its key. It is set if the
	// meaning of an answer, such as null, may depend on the outputs of other calls.
	Asks Question
	// InputIfAnswered returns the input to use instead, for a call whose output is known.
	InputIfAnswered func(in In, out Out) In
	// NilRead marks a read whose output of null means "not recorded" if Options.NilRead says so.
	NilRead bool
	// Happened is the output to use for a completed call that has none. It is for operations of which the model
	// must know that they took effect, such as the fence that shuts out a node in the model generation.
	Happened *Out
	// Completion says what the value of a Jepsen completion is.
	Completion Completion
	// Verbatim is a shortcut that decodes operation i straight from its text. It may return ok only for a valid call
	// whose Jepsen completion, if any, does not replace its input. Otherwise Input and Output are used.
	Verbatim func(h *history.Raw, i int) (in In, out Out, known, ok bool)
}

// Recorded is one call as the history holds it.
type Recorded struct {
	In, Out history.Value
	// MayRepeatInput says that the history comes from a format that may repeat the input as the output of an operation
	// that returns nothing. The importers for Jepsen's formats remove such repetitions themselves.
	MayRepeatInput bool
	// IsCompletion says that Out is the value of a Jepsen completion, in which Absent stands for the input repeated.
	IsCompletion bool
	// unused collects the fields that no shape declares. It is nil if the value is only being tried.
	unused *unusedFields
}

// From returns the Operation.Input that makes the model's input from any value that fits the shape.
func From[In any](build func(normal history.Value) In) func(history.Value) (In, string) {
	return func(normal history.Value) (In, string) { return build(normal), "" }
}

// Always returns the Operation.Input of an operation whose input in the model does not depend on the recorded one.
func Always[In any](in In) func(history.Value) (In, string) {
	return func(history.Value) (In, string) { return in, "" }
}

// To returns the Operation.Output that makes the model's output from any value that fits the shape.
func To[Out any](build func(normal history.Value) Out) func(Recorded) (Out, bool, string) {
	return func(r Recorded) (Out, bool, string) { return build(r.Out), true, "" }
}

// Acknowledges reports whether the output says no more than "done".
func (r Recorded) Acknowledges() bool {
	// The count 1 is no acknowledgement, since it may as well be a value.
	return r.IsBareAcknowledgement() || r.Result() == history.ResultSucceeded && !IsZeroOrOne(r.Out)
}

// Repeats reports whether the output only repeats the input.
func (r Recorded) Repeats() bool { return r.MayRepeatInput && r.Out == r.In }

// Decoder is an Operation without its types, so that the code that uses it is compiled once and not for every model.
// Its fields are those of the Operation. The arguments in and out of its functions are an *In and an *Out to store the
// result in, or nil to discard it.
type Decoder struct {
	OpDoc
	takes, returns  Shape
	nilRead         bool
	asks            Question
	completion      Completion
	makeIn          func(normal history.Value, in any) (want string)
	makeOut         func(r Recorded, out any) (known bool, want string)
	withClient      func(in any, client history.Value)
	inputIfAnswered func(in, out any)
	happened        func(out any)
	verbatim        func(h *history.Raw, i int, in, out any) (known, ok bool)
}

// store sets *to to v if to is a *T, and otherwise does nothing.
func store[T any](to any, v T) {
	if p, ok := to.(*T); ok {
		*p = v
	}
}

// Decoders removes the types from a table of operations.
func Decoders[In, Out any](ops []Operation[In, Out]) []Decoder {
	all := make([]Decoder, len(ops))
	for i := range ops {
		o := &ops[i]
		d := &all[i]
		*d = Declare(o.OpDoc, o.Takes, o.Returns)
		d.nilRead = o.NilRead
		d.completion = o.Completion
		d.asks = o.Asks
		d.makeIn = func(v history.Value, to any) (want string) {
			if in, ok := to.(*In); ok { // store would copy each input twice more
				*in, want = o.Input(v)
			} else {
				_, want = o.Input(v)
			}
			return want
		}
		d.makeOut = func(r Recorded, to any) (bool, string) {
			if o.Output == nil {
				store(to, r.Out)
				return true, ""
			}
			out, known, want := o.Output(r)
			store(to, out)
			return known, want
		}
		if o.WithClient != nil {
			d.withClient = func(to any, client history.Value) {
				if in, ok := to.(*In); ok {
					*in = o.WithClient(*in, client)
				}
			}
		}
		if o.InputIfAnswered != nil {
			d.inputIfAnswered = func(toIn, from any) {
				in, wantsIn := toIn.(*In)
				if out, ok := from.(*Out); ok && wantsIn {
					*in = o.InputIfAnswered(*in, *out)
				}
			}
		}
		if o.Happened != nil {
			d.happened = func(to any) { store(to, *o.Happened) }
		}
		if o.Verbatim != nil {
			d.verbatim = func(h *history.Raw, i int, toIn, toOut any) (bool, bool) {
				in, out, known, ok := o.Verbatim(h, i)
				store(toIn, in)
				store(toOut, out)
				return known, ok
			}
		}
	}
	return all
}

// Declare returns a Decoder that has only names and shapes, and its descriptions from the shapes.
func Declare(names OpDoc, takes, returns Shape) Decoder {
	d := Decoder{OpDoc: names, takes: takes, returns: returns}
	if takes.IsDeclared() {
		d.In = takes.Doc()
	}
	if returns.IsDeclared() {
		d.Out = returns.Doc()
	}
	return d
}

// in decodes a recorded input into to. If the input is not valid, the result says why.
func (d *Decoder) in(v history.Value, to any, unused *unusedFields) *mismatch {
	if d.takes.read != nil { // readAny would copy the Recorded once more
		var problem *mismatch
		v, problem = d.takes.read(Recorded{Out: v, unused: unused})
		if problem != nil {
			return problem
		}
	}
	return wanting(d.makeIn(v, to))
}

// out decodes a recorded output into to. known says that the output can be compared with the model's.
func (d *Decoder) out(r Recorded, to any) (known bool, problem *mismatch) {
	if d.returns.read != nil {
		r.Out, problem = d.returns.read(r)
		if problem != nil || r.Out == history.Absent {
			return false, problem
		}
	}
	known, want := d.makeOut(r, to)
	return known, wanting(want)
}

// wanting returns the mismatch of a whole value that should be want, or nil if want is "".
func wanting(want string) *mismatch {
	if want == "" {
		return nil
	}
	return &mismatch{want: want}
}

// OpDocs returns the descriptions of the operations.
func OpDocs(ops []Decoder) []OpDoc { return algo.Map(ops, func(o Decoder) OpDoc { return o.OpDoc }) }

// OpDoc describes one operation in words. Package models exports it, so its fields are public.
type OpDoc struct {
	F       string
	Aliases []string // other names that a history may use
	In, Out string   // "" for none
}
