// Package spec defines the problem that a check solves: the [Model] that operations must follow, the [Validity]
// that says what a legal sequence is, and the [Verdict]. It is also the one place that decides which operations
// are reads (Subject.View.Read).
//
// # From a model to a machine
//
// A Model is the sequential specification of one object, in the user's own types for states (S), inputs (In) and
// outputs (Out). Its step says whether an operation may return its output in a state, and gives the next state.
// Each key of a history is a separate object. An output of nil means that the output is not known. A model has its
// step in one of the fields Apply, Step or StepContext (a slow step that can be cancelled), or, if a step may lead to
// several states, in Steps. Learns says that a state is only what is known of the object, so that a read may change it.
// Unknown is a state that allows whatever any other does.
//
// [Erase] joins a model and a history into a [Subject], which has no type parameters. Everything after that (the
// engine, the reference implementation and the verifier) works on numbers, so Go compiles it once and not for
// every model:
//
//   - An operation is an int32: its position in a [history.View], which holds the operations as columns. View.Slice
//     makes a View of some operations, with positions of its own. View.Info[op] says that op is pending, so that
//     it may or may not have taken effect. View.Key[op] is the code of its key: an index into View.KeyName.
//   - A state is an int32. Equal states get the same number, when they are first reached.
//   - A [Machine] is the step function over these numbers. Subject.Machine(ctx, view, debug) makes one for a View;
//     debug turns on checks for mistakes in the model, such as a step that changes a state in place.
//   - A class is a number that operations share if they step alike in every state.
//   - A token is a number that stands for one value of a register. See [Tokens].
//
// To place an operation is to append it to the order that a search builds.
//
// # Descriptions and capabilities
//
// With only a step function, the engine must search for an order of the operations. A model may also describe its
// object, so that a fast path or a solver can decide instead: as a register (Model.Holds), a [Container], a
// [Lock], a set ([Members]), a number ([Count]), keys that transactions read and write ([Cells]), or a store that
// numbers its writes ([Revisions]). A description must say no more than the step does. (A fast path decides one
// kind of object in polynomial time. A solver is also for one kind of object, but may have to search.)
// [Elements] says less of a container, and serves only to find violations.
//
// A Machine offers these descriptions, and other abilities, through optional interfaces, which [Capabilities]
// lists. A wrapper is a Machine built on another, such as [KStale] or [Deterministic]. It hides the capabilities
// that it does not implement itself. A model's own Machine is one that Subject.Machine returned for a history with
// a single model, and that nothing wraps.
//
// In Cells, a cell is one key of a transactional store, which holds a value, a list, a set or a number. A
// transaction is a list of steps on cells, and a scan is a step that reads a [Range] of keys. [CellUses] has the
// steps of all operations.
package spec

// Start reading at spec.go, then erase.go and machine.go. verdict.go has the results.
//
// Glossary of names in erase.go, tokens.go, container.go, effects.go, replay.go, try.go, numbering.go and validity.go,
// whose own comments are brief:
//
//   - erased: an untyped (model), a source (from) and the View of the entire history (whole). All machines of a
//     Subject share it.
//   - tokened, appending, contained, effective, replaying, trying: types that embed a machine and add the capabilities
//     of one kind of model. ask(t, op, f) applies a function of the model to an operation.
//   - numbering: a table that numbers distinct values from 0. Its methods of and ofValue return the number of a value,
//     and whether it is new, and all returns the values by number.
//   - sets: the wrapper that Deterministic makes. Each of its states is a set of states (lists) of its base.

// # Reads and effects
//
// A read is read-only given its input and output, like a refused compare-and-set or an empty dequeue. Everything else
// is a write, including every pending operation. The model decides this once (spec.Model.ReadOnly), for levels, the
// search and the reference implementation alike. If the input of a pending operation shows that it cannot write, the
// search never places it, and oracles treat it as a read.
//
// The model also gives each operation's effect (history.Effect): whether it certainly changes the object, whether it
// removes it, and what it stores and finds. Oracles ask for that, and compare only the names that their definitions
// list. If a model does not say, the effect is derived from its descriptions for the fast paths, and is otherwise the
// weakest claim.
//
// # Stale reads
//
// The level bounded-staleness:k changes what is legal (KStale): the state is the list of the last k versions, and a
// read may see any of them. The lists must be immutable, because branches of the search share them.
//
// # Rules about a whole history
//
// A model may also have a rule that holds at every level (spec.Subject.Refute), such as that an SQL insert creates its
// row. It is applied before the strategies. RefuteLinearizable is for a rule that holds only at the levels that equal
// linearizability, such as that etcd's compactions advance. After a pass at an isolation level above read-uncommitted,
// a second check adds a register for the existence of each row (spec.RowClaims), and must pass too.
