// Package decode turns the operations of a recorded history into the typed inputs and outputs of a model or an
// analysis. Recorders spell the same thing in many ways, so this package holds, once for all models, the rules for what
// a name, an argument and an answer mean. Packages models, analysis and yamlmodel use it.
//
// Read operation.go first, and then bind.go.
//
// # Answers
//
// An answer is an output that says whether an operation succeeded, such as true, 0, "ok" or the HTTP status 412.
// history.ResultOf is the one table of answers. It classifies a value as succeeded, refused, not found, or other. A
// refusal is a completed operation that the store declined, such as a compare-and-set whose comparison failed.
//
// Jepsen records an operation as a call and a completion, each with one value. The completion's value may be the
// output, a repetition of the input, or a new input. Only the model can tell which (completion.go).
//
// # Decoders
//
// A model lists its operations as a table of [Operation]. Each row has the operation's names, and the shapes of its
// input and output (shape.go), which read each into a normal form. Two functions of the row then make the model's types
// from the normal forms.
//
// # Steps
//
// A [Binder] decodes one history for one model. It first rewrites a copy of the history in three steps:
//
//  1. It settles the answers whose meaning depends on the other answers (answer_style.go).
//  2. It calls the model's [Prepare] hook, if there is one.
//  3. It applies Jepsen's rule for completions.
//
// [Bind] then pairs the decoded operations with the model. The result is a spec.Subject, which the engine checks.
//
// These steps have to choose one reading of an ambiguous result. guesses.go records the others, which package pipeline
// checks too. What the user has stated with --answer was applied before the history came here.
//
// Pinyon may check only a part of a history: some of its keys, or with --follow the most recent operations. A part must
// be read as the whole would be. So Options.Recording gives access to the whole, and a Reading notes when its
// interpretation depends on other operations (Rewritten, Contextual) or may be overturned by later ones (Provisional).
//
// # Guesses
//
// The conventions of clients are in guesses.go, and TestClientsNeverDecideTheVerdict simulates such clients. An
// unwritten value such as -1 or "not found" may always mean "nothing". A zero value or an unfamiliar form may mean that
// only if no read returned null. A value that no convention explains falls under the default of --init. A YAML model
// states its outputs, so it gets only the guesses about refusals, errors, wrapped values and the known ways to say
// "nothing".
package decode
