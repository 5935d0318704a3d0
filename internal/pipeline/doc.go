// Package pipeline takes a history from a file to a verdict. It has no checking algorithm of its own. It decides
// what is to be checked, calls package consistency, and adds what the user must know about the result. It is not
// public: package pinyon wraps it, and documents the options.
//
// # How it works
//
// [File], [Raw] and [Typed] check a file, a history in memory, and a history of Go values. They are in check.go,
// the file to read first, and in typed.go. A check has five stages. Each is a package, which imports only earlier ones:
//
//  1. Package read parses the files.
//  2. Package interpret applies the reading rules, and what the user has stated about results.
//  3. Package decide finds the definitions, binds the history to its model, and runs the engine or an analysis.
//  4. Package reconsider checks again with changes to the question.
//  5. Package explain adds notices, warnings and measurements.
//
// A pass that misses a requirement then becomes vacuous (package require). [DryRun] stops within the third stage.
// This package itself has only the entry points, and the work that needs whole checks of other files or flags: the
// draft of a mapping, a counterexample, and etcd's watches.
//
// # What is interpreted
//
// The definitions of a check are its model, its level and its oracles. An analysis stands in for both model and level:
// it judges a history by rules of its own, such as "no added element is lost".
//
// A reading is one way to understand what a recording leaves unsaid. A guess is Pinyon's choice of one, with the
// alternatives (package reading, imported as guessed).
//
// # Guesses
//
// Each reading rule comes from an option, else from the header, else from the format's default. Where a fixed rule is
// possible, nothing is guessed: SQL statements and their results have one grammar
// (engine/history/importers/table/grammar.go). What an answer such as 412 or false means is in one table
// (history.WordOf). What the name of an operation means is the model's to say, and in one table where no model is known
// yet (internal/opname).
//
// Other questions are settled by the history itself. Null is a refusal if other calls of the operation state their
// success. An inferred model must decode the whole history. A guessed oracle needs a read that confirms it
// (reconsider/oracle_guess.go).
//
// Whoever guesses about the recording records a reading.Guess (internal/reading), whose alternatives are values of
// flags such as --answer. If a guess from the data decides the verdict, there is none.
// To try another unit of time, a table is read again. A window of --follow tries other readings only after a violation,
// which stays provisional if one of them passes.
//
// If a verdict still rests on an assumption, such as a format's default, it carries a spec.Remark, which is printed
// even with --quiet. So does a pass for which decoding or --answer discarded part of a result (interpret/losses.go, and
// guesses_unchecked.go in package decode).
//
// The draft of a mapping is never applied. Advice names the strict reading first, and says what a lenient flag would
// stop checking.
package pipeline

// The code calls the result of --level all the ladder, and that of --anomalies the census. An endless run is a run of
// the test harness without a set end.
