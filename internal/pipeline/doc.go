// Package pipeline takes a history from a file to a verdict. It has no checking algorithm of its own. It decides
// what is to be checked, calls package consistency, and adds what the user must know about the result. It is not
// public: package pinyon wraps it, and documents the options.
//
// # How it works
//
// [File], [Raw] and [Typed] check a file, a history in memory, and a history of Go values. They are in check.go,
// the file to read first, and in typed.go. A check has five stages, and the files of each begin with its name:
//
//  1. Read the history ([Load], in read.go).
//  2. Interpret it: choose and apply its reading rules, and what the user has stated about results (interpret.go).
//  3. Decide ([Result.Decide], in decide.go). Find the model, the level and the oracles by name (package definitions),
//     or infer them (package infer, oracle_guess.go). Bind the history to the model, and run the engine or an analysis.
//  4. Try the other readings (readings.go): decide again under the alternatives of each guess. The other designs of a
//     store are tried within stage 3, because all further work uses the design that is adopted (oracle_designs.go).
//  5. Explain (explain.go): add notices and warnings. A pass that misses a requirement becomes vacuous (package
//     require).
//
// Everything is gathered in a [Result]. A violation is explained only later, on demand; explain_violation.go prepares
// for that. [DryRun] stops before the engine runs, and reports how the history was understood (dryrun.go).
//
// # Terms
//
//   - A model says how the object behaves, such as a register or a queue. A level is a consistency level, such as
//     linearizability. An analysis stands in for both: it judges a history by rules of its own, such as "no added
//     element is lost", and returns findings. These three and the oracles are the definitions of a check.
//   - A hint is a named value that the store reported with an operation, such as a log index. An oracle turns hints
//     into order between operations. Oracle.Hints names those that it reads, and AllKeys says that it also orders
//     operations of different keys. oracle.Apply(rules) adds its order to an order.Rules.
//   - A key names one object of the store, and a node is one of its servers.
//   - A proof is a file with the evidence for a verdict, which package proof writes and later verifies.
//   - A window is the part of a growing history that package follow still holds and checks.
//   - An endless run is a run of the test harness without a set end. It writes its history as a series of files,
//     its segments, and drops the oldest.
//   - The header is the first line of a history, which may name definitions and reading rules.
//   - Reading rules say how to interpret a recording: the initial value, whether a read of nil is a result or an
//     unrecorded one (nil-read), whether a failed compare-and-set is dropped or counts as an observation
//     (fail-cas), whether 1.0 equals 1 (numeric), whether equal times are concurrent (ties), whether timestamps or
//     the order of the lines give real time (order), and the error of the clocks, for all nodes or by node.
//     Header.InitialUnknown says that the objects may start in any state. Header.NilReadAssumed says that the rule
//     nil-read is only the format's default, which a model of sets may override.
//   - A reading is one way to understand what a recording leaves unsaid. A guess is Pinyon's choice of one, with the
//     alternatives (package reading, imported as guessed).
//   - An operation is pending if its outcome is unknown (history.Info). It may or may not take effect.
//   - A verdict (spec.Kind) is Consistent (a pass), Violation, Unknown, or Vacuous: a pass that tested nothing. A
//     notice is a remark for the user. A warning says that the verdict rests on an assumption, and is shown even
//     under --quiet. It has a Brief, for the verdict line, and a full Text.
//   - A bound on staleness (history.Lag) lets a read miss the writes of a given time, or a given number of writes
//     ("versions"). A negative field of the bound is not in force. Level.StalenessBound returns a level's bound or
//     nil, and whether the level is exactly that of --max-staleness, which asks nothing else of reads.
//   - --level all checks every level; its result is called the ladder. --anomalies counts the anomalies of
//     transactions by kind; its result is called the census.
//
// # Types that most files use
//
//   - [Options] (options.go) are what the caller asked for. Their Engine has the budget, and Engine.Mute asks for a
//     verdict without an explanation. Engine.MaxStates limits the states that a search visits, FailFast stops at
//     the first key with a violation, and Progress is a callback. Parse says how to read the file. Key is --key.
//     Definitions.Oracles is nil if no oracle was named, and empty for "none". Resolve(about) loads the definitions
//     that the options name, and takes the rest from the header in about, unless that is nil. timeLeft and
//     withBudget (budget.go) give what is left of the time limit.
//   - [Input] (read.go) is a history that has been read: Raw, with the reading rules in its header, the header as the
//     file had it (Claim), and the importer's report (imported).
//   - [OracleGuess] (oracle_guess.go) is the evidence about each [Candidate]: an oracle that nobody named, but that
//     fits the names of the hints. Keys of the history confirm a candidate, contradict it, or leave it untested.
//     Used returns the candidate whose hints are used, or nil. Its Scope is the keys on which they are.
//
// # Types from other packages
//
//   - history.Raw is a history of recorded values, and history.About is the part of it that is not operations: the
//     header, the path and notes such as faults. history.Absent is "no value", and history.Never is later than any
//     time. importers.Report says how a file was read. Operation i has a name (F), a call time (Invoke), a return
//     time, an input, an output and an outcome (OK, Fail or Info). Origins[i] has the lines of its call and of its
//     completion (Line, DoneLine). A value's Text or Literal is its JSON, and its Label a shorter text for people.
//     history.Readable rewrites the values in a text in Jepsen's notation (EDN), where they came from that.
//   - history.View holds the operations that did not fail as columns. Info[x] says that x is pending, Read[x] that
//     it is a read, and Ops[x] is its index in the history. Key[x] indexes KeyName, and Keys() lists the operations
//     by that index. N is their number. Hints has a column for each name of a hint. NoRealTime() says that the
//     history does not show which operations overlapped.
//   - A model (models.Entry) binds a Raw: it decodes the operations, and returns a spec.Subject, which is a View
//     with a step function. Entry.Traits are optional facts about the model. Entry.Bind is nil if no model was
//     named. Subject.Machine(ctx, view, debug) makes the model runnable on a View; debug adds costly self-checks.
//   - spec.Verdict has one spec.Part for each key if it is Split, and otherwise one for all keys. The Proof of a
//     violated part is its evidence.
//   - report.Input, the field Result.Report, is everything from which the text, the JSON and the HTML report are
//     written. Its Rules are the reading rules as text. Its Level and Oracles are names, and CheckedLevel and
//     CheckedOracles the definitions behind them. An anomaly.Anomaly is the explanation of one violation, and
//     anomaly.Clip(text, n) shortens a text to n characters.
//   - order.Rules collects the relations "a must precede b" that an oracle gives (Rules.Hard). An order.Clock is
//     such a relation in which a precedes b if Out[a] < In[b], and both are in the same group (Within). An
//     operation without a hint has order.OutNever and order.InNever.
//   - Package errs gives each error a class, which becomes the exit status. Usagef makes an error about the
//     options, Malformedf and Unreadable about the input. In(class, err) sets the class, Classify infers it, and
//     Located adds a path to the message. Guarded returns a panic, as of a user's model, as an error.
//   - phrase.Each(list, f) maps a list to texts, and algo.Identity(n) is the list 0, 1, ..., n-1.
package pipeline
