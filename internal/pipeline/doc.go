// Package pipeline takes a history from a file to a verdict. It has no checking algorithm of its own. It decides
// what is to be checked, calls package consistency, and adds what the user must know about the result. It is not
// public: package pinyon wraps it, and documents the options.
//
// # How it works
//
// [File], [Raw] and [Typed] check a file, a history in memory, and a history of Go values. They are in check.go,
// the file to read first, and in typed.go. A check has five stages, and most files begin with the name of theirs:
//
//  1. Read the history ([Load], in read.go).
//  2. Interpret it: choose and apply its reading rules, and what the user has stated about results (interpret.go).
//  3. Decide ([Result.Decide], in decide.go). Find the model, the level and the oracles by name (package definitions),
//     or infer them (package infer, oracle_guess.go). Bind the history to the model, and run the engine or an analysis.
//  4. Reconsider (alternatives.go): check again with changes to the question, as described below.
//  5. Explain (explain.go): add notices and warnings. A pass that misses a requirement becomes vacuous (package
//     require).
//
// From stage 3 on, each step takes an answer, which is a [Result] with its question, and returns the next.
// A violation is explained only later, on demand; explain_violation.go prepares
// for that. [DryRun] stops before the engine runs, and reports how the history was understood (dryrun.go).
//
// # Checking again
//
// A verdict may rest on something that the user has not stated, and a second check can often give advice. The function
// alternatives (alternatives.go) returns the table of all such reasons. A row says after which verdicts it is tried,
// lists its changes to the question, and says what a pass, a violation and an unknown then do to the answer: replace it,
// add a warning or a notice, or leave no verdict. The rows that may adopt the answer under their change are tried within
// stage 3, because all further work uses that answer.
//
// answer.checkAgain (again.go) checks one change, and returns a fresh answer. It draws on an allowance that all second
// checks share (package allowance), including those that an explanation makes later.
//
// To add an alternative, add a row. The fields of change (again.go) say what it can vary. Files, windows of --follow and
// histories of Go values all try it, unless it has Go values decoded again. A window of a long stream lacks the
// operations that the user's level no longer needs, so it may fail a weaker level that the whole passes. For that
// reason, a stream that has discarded or skipped operations shows none of the row's notices with a violation, and only
// the warnings whose Brief begins with "the violation". This is an example of a row:
//
//	{
//		purpose: "without the hints",
//		after:   []spec.Kind{spec.Violation},
//		changes: func(context.Context, answer) []change { return []change{{oracles: noOracles}} },
//		ifPass: func(context.Context, trial) amendment {
//			return amendment{notices: []string{"the history passes without its hints"}}
//		},
//	}
//
// # What is interpreted
//
// The definitions of a check are its model, its level and its oracles. An analysis stands in for both model and level:
// it judges a history by rules of its own, such as "no added element is lost".
//
// Reading rules say how to interpret a recording: the initial value, whether a read of nil is a result or an
// unrecorded one (nil-read), whether a failed compare-and-set is dropped or counts as an observation (fail-cas),
// whether 1.0 equals 1 (numeric), whether equal times are concurrent (ties), whether timestamps or the order of the
// lines give real time (order), and the error of the clocks. The header, which is the first line of a history, may name
// both definitions and reading rules.
//
// A reading is one way to understand what a recording leaves unsaid. A guess is Pinyon's choice of one, with the
// alternatives (package reading, imported as guessed).
//
// A notice is a remark for the user. A warning says that the verdict rests on an assumption, and is shown even under
// --quiet.
//
// # Guesses
//
// Each reading rule comes from an option, else from the header, else from the format's default. Where a fixed rule is
// possible, nothing is guessed: SQL statements and their results have one grammar
// (engine/history/importers/tablegrammar.go). What an answer such as 412 or false means is in one table
// (history.WordOf). What the name of an operation means is the model's to say, and in one table where no model is known
// yet (internal/opname).
//
// Other questions are settled by the history itself. Null is a refusal if other calls of the operation state their
// success. An inferred model must decode the whole history. A guessed oracle needs a read that confirms it
// (oracle_guess.go).
//
// Whoever guesses about the recording records a reading.Guess (internal/reading), whose alternatives are values of
// flags such as --answer. If a guess from the data decides the verdict, there is none.
// To try another unit of time, a table is read again
// (read_units.go). A window of --follow tries them only after a violation, which stays provisional if another reading
// passes. If a check of another reading is undecided, the verdict stands, with a warning.
//
// If a verdict still rests on an assumption, such as a format's default, it carries a spec.Warning, which is printed
// even with --quiet. So does a pass for which decoding or --answer discarded part of a result (interpret_losses.go, and
// guesses_unchecked.go in package decode).
//
// A proposed mapping is never applied. Package propose makes a draft for each reading of a table, and Pinyon asks
// wherever their verdicts differ. Advice names the strict reading first, and says what a
// lenient flag would stop checking.
package pipeline

// The code calls the result of --level all the ladder, and that of --anomalies the census. An endless run is a run of
// the test harness without a set end.
