// Package anomaly explains a violation. It finds the few operations that contradict each other, names what went
// wrong, and says why in plain sentences. The terminal, JSON, JUnit and the HTML report are all written from one
// [Anomaly], which [Case.Explain] returns.
//
// An explanation never changes a verdict. Its work is bounded by counts, so the same history gives the same
// explanation unless time or memory runs out.
//
// # How it works
//
// It first reduces the history to a faithful core: a small part of it that is a violation only if the whole history is.
// It then tries patterns on the core in a fixed order: a value that nobody wrote in time; for registers, paths of hard
// order (the order that the level and the hints require) and of who saw what; for other models, a replay of the core
// without its last operation. A replayed core may be trimmed further. It is then a violation of the same kind, but only
// the verdict proves that the whole history is one. Transactions have patterns of their own.
//
// The patterns cannot know what the operations of a custom model do, and the states of a core are not the real ones.
// So such a model gets the [Facts] of the whole history instead, and each [Cause] that a test confirms (diagnose.go).
// So does any model if the search for a core would be too costly, as with many timeouts.
//
// Lost writes are a fact about the whole history, so they are looked for after the patterns. An initial value is
// suggested only if the history passes with it, and no recorded operation accounts for it.
//
// An Anomaly is one case. Its [Name] is defined in docs/reference/glossary.md, and each [Op] is one of its operations.
// An [Extent] describes all known cases: the first, their number and nodes, and whether they outlasted the fault before
// them.
package anomaly

// For maintainers: read explain.go first, and then closure.go and story.go. reduce.go makes the core, replay.go replays
// it, and transactions.go, lost.go and initial.go start the other steps above.
//
// Glossary of names in explain.go, scope.go, closure.go, story.go, words.go and the files of the patterns, whose own
// comments are brief, and of what those files use from other packages:
//
// # Operations
//
//   - A spec.Subject is a history with its model, and its history.View is the table of operations. An operation
//     (x, y, u, w) is an int32 position in that table. View.Ops maps a position to an index into the whole
//     history. -1 is no operation. Failed operations are not in the table.
//   - The columns of a View are Key, Process (the client), Node, F (the operation's name), In and Out (the
//     recorded input and output; nil in a history of Go types; use the decoded ones of values.go), Call and Ret (the
//     order of calls and returns), Invoke and Return (the recorded times), Info (pending) and Read (cannot change the
//     state). An update is an operation that can change the state. Untimed says that no times were recorded.
//     ClockError is how far the recorded times may be off, as one figure (All) or for each node (ByNode).
//   - A Subject is Transactional if its operations are transactions, and its Verb is the model's name for an
//     operation, such as "acquire". A Case is what the caller gives to be explained: the Subject, the Level, the
//     Oracles, and About, which has the file's format and Header, with the initial value.
//   - Hard order is the order that the level and the hints require: real time, session order (the order of one
//     client), or what an oracle derives from hints, such as revisions, that the store returned. A linearization
//     is an order of operations that obeys hard order and the model. An order.Source is one relation of hard order,
//     and e.reason(a, b) is the Source that puts a before b. order.RealTime with an empty Span gives the Sources of
//     plain real time.
//   - A spec.Machine is a model as a step function on numbered states. s.Machine(ctx, v, false) makes one for the
//     operations of v; false turns off its debugging checks. spec.CapabilitiesOf returns the optional interfaces
//     that a machine has. A traits.Family (sc.family) says roughly what kind of object it is: a Register, Counter,
//     Set, List (a log), Container (a queue or stack), Lock or Semaphore, one whose results are Computed from its
//     updates, or Other. Sets and lists collect elements (Collects). An analysis is a model that reports findings
//     and needs no level.
//   - A spec.Proof is the engine's evidence of a violation. It names some Ops, and may describe them in Words or
//     name the anomaly in a Finding. Its Kind is, among others, ProofPattern (the Ops are in a relation that the
//     level forbids) or ProofHints (their hints contradict each other).
//   - A set of operations is an ascending slice; see union, has, without, filter, every and last (the last n) in
//     sets.go.
//
// # The central types
//
//   - A scope (sc) is the history that is being explained, one key or all. It has the subject s, the view v, the
//     hard order, and the updates of each key. Its methods include precedes (by hard order), completed, returns
//     (the completed operations, sorted by return), byCall, byReturn, seen (the value that an operation saw) and
//     is (whether an operation has a given verb). ordered says that the level needs one order of all operations,
//     and plain that each operation also sees the latest state in that order. bare says that the budget ran out
//     before any of this was known. pace is the budget that interrupts a long pass: pace.Check unwinds to the
//     enclosing Run.
//   - An explainer (e) is a scope with the work on one violation: the Case c, the pool of operations to choose
//     from, the engine's proof, the operation at which the engine's search got stuck, the work that is left (of
//     maxWork), and the current core. e.check checks a core at the level, and e.violates and allowed test for a
//     violation and a pass.
//   - A core is a part of the history that is a violation by itself: a counterexample. Its seeds are the
//     operations whose results matter. Their closure adds every update that they may depend on, and cut drops what
//     follows all seeds. Such a core is faithful: it fails only if the whole history does. inFlight are its
//     operations that count as pending although they returned later; the other completed ones are certain. A core
//     is whole if it is still the entire pool, and fixed if it is not a closure. widen adds operations until a
//     test holds, shrink removes operations while it holds, and supportOracles adds those that the oracles need to
//     find the same order.
//   - A story (s) is an Anomaly under construction: a name, the ops to draw, the culprit (the operation whose
//     result is impossible), links between operations, context sentences, a conclusion and advice. Its title is
//     the name, a code such as "G2-item", and a detail such as "2 versions behind". s.stale says how many Versions
//     behind a stale read was, and how Late, in nanoseconds. A doubt is advice that is shown only if there is no
//     better suspicion. anyStart suppresses advice about the initial value. s.about has the words that must survive
//     when a long text is shortened. s.failed is a failed operation whose effect was seen, and s.cells is non-nil
//     in a story about transactions. e.newStory(name, culprit, ops...) begins a story, whose name may be "" until
//     it is known. e.tellWords makes one with a given conclusion, and e.unnamed one that fits no pattern.
//     e.shown(ops) chooses what to draw: the whole core if it is small, and otherwise mainly ops.
//   - Among the Names, Inversion is a new value and then an old one, and Disagreement is two reads that differ on which
//     write was last. OrderCycle and Impossible are the names of last resort, for any cycle and for any violation.
//   - A link is an arrow in the drawing: from must come before to. Its source is RealTime, Session, Hinted or Value
//     (what an operation saw). why is its caption, and short is a briefer one. missed marks a link from a reader to
//     an update that it did not see. A closing link (closes) leads back and makes the contradiction. e.hardLink
//     makes the link of two operations in hard order, s.linkInOrder adds such links, and sayHidden states the links
//     that a drawing in time does not show. In why, fromName and toName stand for the two operations
//     (link_labels.go).
//   - An Op is an operation as a finished Anomaly shows it, and its At is an index into the whole history.
//     describe(subject, x, false) makes one, with its result; true would show it as pending.
//   - A pattern is a method that returns a story if the core has a certain shape, and otherwise nil. Methods named
//     tell... build a story, and those named say... write its sentences.
//   - A replay (r) is one linearization of the core without its culprit r.x: r.order, with r.states before each
//     operation and after the last. r.fits reports whether the culprit's result is right in a state. r.since lists
//     what ran after the last such state, which the culprit has missed. r.miscounted(n) finds an update that
//     explains the result if it is applied n times, not once. r.base is the model's machine for the operations
//     r.ops, which it numbers by their index there (position(r.ops, x)). r.machine is its deterministic form.
//   - e.registers is set for objects like registers. finds[x] is the value that x read, and leaves[x] the value
//     that it wrote. Both are tokens (small integers for values), or -1 for none. A blind operation does the same
//     in every state. e.writers(x) lists the updates that may have written what x found. Held(state) is the token
//     in a state, and machine.Init(key) is a key's initial state. For a string that is appended to, appends.Piece(x)
//     is the text that x appends, and appends.Text(token) is the string of a token; both also report whether there
//     is one.
//   - e.elements is set for queues, stacks and sets, and says which element each operation adds or takes. Except
//     for a set, its access says what each operation does: AccessAdd, AccessTake, or AccessEmpty (finds nothing).
//
// # Transactions
//
//   - A cell is one key of a transactional store, or one account or counter of a model with several. A step
//     (spec.CellUse) is what an operation did to a cell: CellRead or CellWrite of a Value, CellAdd to a number,
//     CellAppend to a list, CellInsert into a set, CellReadList or CellReadSet of a List of elements, or CellScan.
//     A scan reads a range of rows, and a miss is a row that it did not return.
//   - e.uses has the steps of all operations (spec.CellsOf), and e.steps lists them by operation.
//   - e.txns is set for transactions; it is a txn.History, which indexes their reads and writes by cell. e.counters
//     says that it treats counters as registers. e.isolation, set at an isolation level, is the txn.Problem that
//     the isolation checker decides. Package txn documents its Access, Flaw, Edge, Shape and Strength. The source of a
//     read is the transaction whose write it saw, or txn.Initial for the initial state.
//
// # Words and limits
//
// s.ref names an operation in a sentence, s.txnRef a transaction, and e.client an operation's client. s.clause
// states a link, and sentence gives a clause a capital and a full stop. Places says where to find each of some
// operations, as in "line 7". e.gap(a, b) is the time from the return of a to the call of b, as in "5 ms ", or "".
// count(2, "row") is "2 rows", and Clip shortens a text to a number of characters. history.Readable rewrites the
// values in a text that came from a Jepsen history in that history's notation. e.failedWrite(x, value) returns the
// story that a failed operation explains the result of x, or nil; value is what x saw, or Absent if that is not
// known. c.sayFailure says how such an operation ended, as in "was rolled back".
//
// MaxOps is the most operations that are drawn. maxGraph (64) is the most operations that a pattern examines, and a
// core above ownCore (200) operations counts as large. quoted (60) is the usual length of recorded text in a
// sentence. A unit of work is about one operation in a check. Setting up a check costs checkWork units, and merely
// looking at scansPerUnit operations costs one. A step that must not fail for lack of work first raises e.work.

// # Why a counterexample is a closure
//
// Dropping operations at will can make a consistent history a violation: drop a write, and its readers saw a value
// nobody wrote. So the counterexample that is shown is usually the closure of a few seeds, with every update that these
// may depend on. Every closure of a consistent history is consistent, so one that fails shows a true reason. Delta
// debugging makes the seeds few. For some models the counterexample is trimmed further, and omitted.go then looks for
// an omitted operation that would explain it.
//
// # Names and extents
//
// The anomaly's name is a row of internal/taxonomy. Analyses and a few strategies supply it themselves. Otherwise it
// comes from the shape of a cycle of transactions, or else from patterns that are tried in a fixed order (explain.go).
//
// A counterexample is one case. The extent (extent.go) describes all known cases, and relates the first to the faults.
// It searches for nothing itself: it takes the stale reads from one measurement of the whole history (ages.go),
// anomalies of transactions from the census, and any others from the explanations of a few keys. A stale read's title
// and the HTML report use the same measurement. The logs in the report, and a sweep's faults before a failure, go by
// the first case.
