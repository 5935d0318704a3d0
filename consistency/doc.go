// Package consistency has the named consistency levels, and decides whether a history of
// operations is possible under a model at one of them.
//
// Most programs use package pinyon instead, which also reads files, applies their headers and
// finds models by name. This package starts from Go values:
//
//	level, err := consistency.LookupLevel("linearizable")
//	verdict, err := consistency.Check(ctx, h, model, level, consistency.Options{})
//
// A model (spec.Model) says what each operation does to one object. A [Level] says in which
// orders the operations may have taken effect; those constraints are called hard order. An
// oracle (order.Oracle) adds hard order from hints, which are numbers such as revisions that the
// store returned. A subject (spec.Subject) is a history together with its model, after the model
// has decoded the operations. Its history.View holds the operations as columns, and an operation
// is identified by its index there. A key is one object, and a session is the operations of one
// process. An operation is pending if its outcome is unknown, as after a timeout.
//
//   - [Check] and [CheckSubject] decide one level.
//   - [LookupLevel] finds a built-in level, [Levels] lists them, and [PerOperation] makes one that
//     promises different things to different operations. [LoadLevel] reads such a level from YAML.
//   - [Climb] checks a history at every level, and [CountAnomalies] counts the anomalies of transactions.
//   - [MeasureLags], [MeasureStaleness], [ReadAges] and [LinearizableAges] measure how stale the reads were.
//   - [Implies] and [Implications] say which levels imply which.
//
// # Kinds of levels
//
//   - A level with a single order, such as linearizable or sequential, asks for a linearization: one order of the
//     operations that obeys hard order and is legal in the model. Level.Validity can change what is legal, for
//     example to allow stale reads. If the level is local, each key can be decided by itself. Otherwise all keys must
//     share one order.
//   - A level without a single order, such as causal or a session guarantee, lets each process see its own order.
//   - An isolation level, such as snapshot-isolation, asks for a commit order of transactions. It says what a
//     transaction may read, and whether hard order is nothing, session order, or also real time.
//
// The level eventual is of none of these kinds. It asks for no order, and compares the last reads of each key.
//
// The level max-staleness has a single order for each key, and bounds the lag of each read: how many acknowledged
// writes it misses, and how long before its call the first of them had returned.
//
// # How a check works
//
// A check asks the level and the oracles for hard order, and then tries a table of strategies until one has a verdict.
// A strategy may answer "cannot tell", and those that search take turns. Most strategies cut the history
// into subhistories, such as the operations of one key, and decide each of these. The evidence for a pass is then
// tested against each requirement of the check, and spec.Verdict.Clauses lists these. Last, a pass that tested nothing
// is marked as vacuous.
//
// So a verdict is a pass (spec.Consistent), a violation, unknown, or vacuous. A spec.Verdict has one spec.Part for each
// key if the history was split, and otherwise one for the whole. A Part holds one verdict with its evidence: a witness,
// which is the order of a pass, or the proof of a violation.
package consistency

// For maintainers: this package only offers what four others do. Each of them imports only those before it:
//
//   - internal/levels defines the levels.
//   - internal/question builds the question, and has the gate that makes every pass.
//   - internal/strategy looks for an answer.
//   - internal/measure has the measurements.
