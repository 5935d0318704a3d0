// Package models holds Pinyon's models, which are sequential specifications of objects such as registers, queues and
// locks, and their registry.
//
// Most models are a typed spec.Model that a library user can call without any
// JSON, with constructors for its inputs:
//
//	m := models.Register(history.Int(0))
//	op := history.Op[models.RegisterIn, history.Value]{F: "write", In: models.Write(history.Int(7)), ...}
//
// The registry (All, Lookup) has an Entry for each model, which binds a recorded history to it. Load makes an Entry
// from a YAML file, and Mixed one from several others.
//
// What no sequential specification says, such as bounds on a counter's reads or
// a list of lost elements, is an Analysis, with a registry of its own (Analyses,
// LookupAnalysis).
//
// Rules that hold for every model:
//
//   - Inputs, outputs and states are immutable and comparable; equal inputs and
//     outputs step alike in every state.
//   - Integers are exact at any size; nothing wraps around.
//   - Outputs are compared as values: 7 and "7" differ, and so do 1 and 1.0.
//   - An operation that answers nothing (a write) has the zero output, or NoOut.
//   - An output that is not known may have been any that the state allows; some
//     models, such as unordered-queue, need several states for that (spec.Model.Steps).
//   - Locks with an owner know it from the input; in a recorded history it is the
//     process.
//   - ReadOnly is exact: it holds when the operation, with that input and that
//     output, leaves every state in which it is possible unchanged
//     (such operations need no branching: see package engine). It is a fact
//     about the operation, never about one state: a write of the value that is
//     already there is not read-only.
package models

// # Reading the source
//
// The rest of this comment is for maintainers. Read register.go first: it is one whole model with its entry. Then read
// registry.go. A larger model has several files that begin with its name. Three packages under internal do the rest:
// decode reads recorded operations, analysis has the analyses, and yamlmodel compiles models from files.
//
// Histories. A history.Raw, usually called h, is the recorded operations, and i is the index of one. An operation has a
// name (F), a key, an input, an output and an outcome: OK (completed), Fail (certainly had no effect) or Info (pending:
// it may take effect at any time after its call, or never). NoOut says that the output of a completed operation was not
// recorded. Each key is a separate object unless a model says otherwise. A client goes on as a new process after a
// pending operation. Times are in nanoseconds; history.Never is the return of a pending operation, and "slack" is the
// error of the clocks. A history.View, usually v, is the engine's form of a history, or of a part of one. It leaves out
// the failed operations, and v.Ops[x] is the index in h of its operation x.
//
// A View is in columns: for operation x, v.Info[x] says that it is pending, v.Call[x] and v.Ret[x] are its times, and
// v.Key[x] is an index into v.KeyName. v.In and v.Out are the recorded values, which h.Recorded(v) supplies. h.About is
// all of a history but its operations. A decode.Clock compares recorded times, given the clock error (Slack); its
// ByCall sorts operations by their calls.
//
// Values. A history.Value is a JSON value, or a keyword or set of Jepsen's EDN. Absent is the lack of a value, and
// differs from Null; decode.IsNil tests for either. Label writes a value for people, and ParseLabel reads that back;
// the key of an operation is such a label. decode.BareName is the text of a value without quotes, decode.Unquoted turns
// "7" into 7, and opname.Fold spells a name in lower case with hyphens. A history.Literal is a value as JSON text,
// and "" is the lack of one. A Cursor walks a literal without parsing it: Enter steps into an array, More reports
// whether another element follows (and otherwise steps out), and Literal, Value and Name consume one element.
//
// States are built from the immutable collections List, Run (a queue: the last n elements of the List all), Tree (a
// sorted map) and Map (a Tree of values), whose methods push, pop, put and remove return a new collection. Run.words,
// keyLabels and describePairs give their content as text. A rangeMap gives a value to each integer position: with sets a
// range of them, and runsIn yields the runs of equal values in a range. A range is a spec.Places, from From up to but
// not including To; allPositions is the range from 0 to noEnd.
//
// Models. A spec.Model has a state, an initial state (Init), and one of three step functions. Apply returns the next
// state and the output. Step says whether an operation can have a given output, and Steps returns all states that may
// follow. In these and all other functions, a nil *out means that the output is not known. The engine searches for an
// order of the operations in which every step is possible; it applies a pending operation at any point, or leaves it
// out. The other fields are optional:
//
//   - InitFor is Init for one key. Family is the kind of object, such as a register or a
//     counter, and chooses the words of an explanation.
//   - Text and Describe write an operation and a state. Why says why a step was refused, and is
//     called only then. NamesAnomalies says that its text begins with a name, as in "stale read: ".
//     withReasons makes Step and Why from one function, which returns a refusal, or nil for a legal step.
//   - ReadOnly says that an operation changes nothing. Refusable says that some state would
//     refuse it; a history without such operations tests nothing, and is "vacuous".
//   - Learns says that a state is what is known of the object so far. A read-only operation leaves
//     the object unchanged, but may then add to that knowledge. Unknown is a state that allows
//     whatever any other does.
//   - Footprint divides the object into numbered places, such as the bytes of a file.
//     Touches lists those that a pending operation changes, and Needs those on which a
//     completed one depends, so that the search tries the former only when they matter.
//   - Container, Members, Cells, Revisions, and Holds with Demands, Writes and Values, describe
//     the object as a queue, a set, named cells, a store with numbered writes, or a register.
//     The engine then uses a special algorithm (a fast path or a solver) in place of the search.
//     Sealed ties such a description to the present step function, so that the engine ignores it
//     if a user replaces that function. Cells lists the steps of each operation as spec.CellSteps;
//     its Transactions says that they describe the model completely, so that isolation levels apply,
//     and its Rows are the keys that have a value at the start.
//
// Entries. Entry.Bind decodes a history and "erases" the model's types. Its result is a spec.Subject, which the engine
// checks. A Subject's Notices tell the user how the history was read, and its Warnings qualify a pass. Its Machine
// makes the step function for a View; the last argument, debug, tests that no step modifies its state. The function
// entry makes an Entry from a table of decode.Operation and a constructor of the model; entryWithContext does so for a
// model that first looks at the whole decodedHistory, and may add to the inputs in its Ops. Some fields of an Entry:
//
//   - Initial is help text: sentences on the default initial value and how to change it.
//   - Keyed says that operations usually have keys. NeverSplit says that one operation may
//     touch several parts of the object, such as accounts, which cannot be checked separately.
//   - prepare may rewrite the history before it is decoded, through a decode.Reading. Its
//     argument name(i) returns the model's own name for operation i.
//   - spread, which Spread calls, replaces an operation on many keys by one for each key.
//   - options are its variants, such as queue:capacity=8. A wordOption is one without a value.
//   - Traits do not affect verdicts, but tell other packages how to infer and explain the model.
//
// Operations. A decode.Operation has an OpDoc (its name F, its aliases, and help texts In and Out), and the decoders
// Input and Output. A decoder returns last a string, want, that describes a valid value, or is "" if the value is
// valid; decode.Unless(ok, want) makes it. An output decoder gets a decode.Recorded, the call's input and output, and
// also returns known, which is false if the output says nothing to check. Acknowledges reports whether the output only
// says "done", and Succeeded also accepts the 0 of a system call. errorAdvice ends a want with how to record errors.
// Both decoders get the normal form of their value, which the operation's shapes Takes and Returns have read. An answer
// is an output that says whether a call succeeded, such as true, 0, "ok" or 412. history.ResultOf is the table of
// answers, and the shape decode.OptionalAnswer reads one as true or false, where none means true. The optional fields
// of an Operation are:
//
//   - NilRead marks a read whose null means "not recorded" under --nil-read unknown.
//   - Asks is the question that an answer is about, such as WhetherDone. The decoder needs it to
//     interpret an ambiguous answer, such as null, by those of the other calls.
//   - Completion says what the value of Jepsen's :ok event means. With CompletionIsSuccess the
//     event itself means true, and with CompletionIsSteps the value is a transaction's steps.
//
// With --follow, Pinyon checks a growing history and discards old operations. A Subject is Separable if it reads each
// operation without regard to the others, as discarding requires; the function inseparable clears that. Provisional
// gives a reason why later operations might undo a violation. Options.Recording is the whole history when only a part
// is bound.
//
// Helpers for text are in text.go: answered appends an output to an operation, orNull writes a value with a word for
// null, and listed(open, n, elements, separator, close) writes the first maxShown of n elements.
