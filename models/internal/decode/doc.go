// Package decode turns the operations of a recorded history into the typed inputs and outputs of a model or an
// analysis. Recorders spell the same thing in many ways, so this package holds, once for all models, the rules for what
// a name, an argument and an answer mean. Packages models, analysis and yamlmodel use it.
//
// Read operation.go first, and then bind.go.
//
// # Terms
//
// A history.Raw, usually called h, is the recorded operations, and i is the index of one. An operation has a name (F),
// a key, an input, an output and an outcome: OK (completed), Fail (certainly had no effect) or Info (pending: it may or
// may not have taken effect). NoOut says that the output of a completed operation was not recorded. Inputs and outputs
// are history.Values: parsed JSON, extended by the keywords and sets of Jepsen's EDN. Absent is the lack of a value,
// which differs from Null; IsNil tests for either. A history.Literal is a value as JSON text, and "" is the lack of
// one. Unquoted turns "7" into 7, BareName is the text of a value without quotes, and Label and Brief write a value for
// a message. opname.Fold spells a name in lower case with hyphens, and opname.Squeeze without any punctuation.
//
// An answer is an output that says whether an operation succeeded, such as true, 0, "ok" or the HTTP status 412.
// history.ResultOf is the one table of answers. It classifies a value as succeeded, refused, not found, or other. A
// refusal is a completed operation that the store declined, such as a compare-and-set whose comparison failed.
//
// Jepsen records an operation as a call and a completion, each with one value. The completion's value may be the
// output, a repetition of the input, or a new input. Only the model can tell which (completion.go). The header of such
// a history has Completions set, and Recorded.IsCompletion says so of one output. Some other formats repeat the input
// as the output of a call that returns nothing (Recorded.MayRepeatInput).
//
// # Decoders
//
// A model lists its operations as a table of Operation. Each row has an OpDoc, with the operation's name (F) and
// its aliases. Takes and Returns are the shapes of its input and output (shape.go), which read each into a normal form.
// Two functions make the model's types from those:
//
//	Input(value) (in, want)
//	Output(Recorded) (out, known, want)
//
// Recorded holds the recorded input and output of one call. want describes what a valid value would look like, for the
// error message, and is "" if the value is valid. known is false if the output says nothing that the model could check.
// The shapes of answers are in answers.go. For example, Done accepts any way of saying "done", and so does
// Recorded.Acknowledges. A Decoder is an Operation without its type parameters, so that the code that uses it is
// compiled only once. Its functions in, out and verbatim decode into the pointers that they get last, or only validate
// if those are nil. Functions that make closures are marked go:noinline, also to save build time: inlining would copy
// the closures into every caller.
//
// Some operations return data when they succeed, such as an id. MayBeRefusal(out, counting) reports whether such an
// output might instead be a refusal; counting says that the data are sequence numbers, so that 0 is no refusal.
//
// # Steps
//
// A Binder decodes one history for one model. It embeds a Reading, which holds the history and lets it be rewritten:
// SetOp replaces the key, input and output of an operation in a copy, and Notice tells the user how something was read.
// Before it decodes, the Binder rewrites in three steps:
//
//  1. It settles the answers whose meaning depends on the other answers (answer_style.go).
//  2. It calls the model's Prepare hook, if there is one.
//  3. It applies Jepsen's rule for completions.
//
// Bind then pairs the decoded operations with the model. The result is a spec.Subject, which the engine checks.
//
// These steps have to choose one reading of an ambiguous result. guesses.go records the others, which package pipeline
// checks too. What the user has stated with --answer was applied before the history came here.
//
// Pinyon may check only a part of a history: some of its keys, or with --follow the most recent operations. A part must
// be read as the whole would be. So Options.Recording gives access to the whole, and a Reading notes when its
// interpretation depends on other operations (Rewritten, Contextual) or may be overturned by later ones (Provisional).
package decode
