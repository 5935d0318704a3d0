// Package analysis holds the analyses: checks that judge a recorded history by conditions that every correct history
// meets, instead of searching for a legal order of its operations. Examples are "every acknowledged element of a queue
// is dequeued in the end" and "no offset of a log holds two values". A violation that an analysis finds is certain.
// Package models registers the analyses and exports Result and Finding.
//
// Read analysis.go first, and then unique_ids.go, which is the smallest analysis.
//
// # Histories
//
// A history.Raw, usually called h, is the recorded operations. An operation is identified by its index in h, so a
// variable named op or i, or a list named ops, holds such indexes; noIndex (-1) stands for none. An operation has a
// name (F), a key, an input, an output and an outcome: OK (completed; a completed write is "acknowledged"), Fail
// (certainly had no effect) or Info ("pending": it may take effect at any time after its call, or never). NoOut says
// that the output of a completed operation was not recorded. A process makes one call at a time; a client goes on as a
// new process after a pending operation. Hints are extra fields that were recorded with an operation.
//
// A history.Value is a parsed JSON value, and Absent is the lack of one. A history.Literal is the same as JSON text,
// and "" is the lack of one. A Cursor walks a literal without parsing it: Enter steps into an array, More reports
// whether another element follows (and otherwise steps out), and Literal and Name consume one element. Package decode
// has the helpers for both. FieldIn returns a field of an object, NameIn a string without its quotes, IsBlank tests for
// nothing or null, and Brief shortens a value for a message. For parsed values, BareName is NameIn, Unquoted turns "7"
// into 7, and Label writes a value for people; the key of an operation is such a label, and ParseLabel reads it back.
// opname.Fold and opname.Squeeze spell a name in lower case, with hyphens or without punctuation. A decode.Recorded is
// the input and output of one call, and its Acknowledges reports whether the output only says "done". A result named
// want describes what a valid value would look like, and is "" if the value is valid; decode.Unless(ok, want) makes it.
//
// # Time
//
// The type when, which most types here embed or have as a field, holds h and answers questions about time. precedes(a,
// b) reports whether a certainly returned before b was called, given the clock error (Slack) and the order of each
// process. ByCall and byReturn compare operations for sorting, and where(op) names one in a message. These methods also
// check the budget of time and memory, and unwind the analysis if it has run out. Two helpers summarize a growing set
// of operations: horizon.add(op, tag) adds a member with any number as its tag, and horizon.after(op) returns the tag
// of a member that op precedes. lastReturns.precede(op) reports whether all members precede op. For that it keeps only
// two, ops[:n]: the last to return, and the last of any other process.
//
// # Findings
//
// An analysis reports findings. report(bad, name, ops, text...) adds one, with the operations that show it; bad is true
// for a violation, and false for something that is only worth knowing. settle(kind, reason) sets the verdict unless
// there is a violation: Unknown if the history cannot decide, or Vacuous if it tested nothing. The type findings holds
// one key's findings (found) and its verdict (part), and Result.add merges those into the result for all keys.
//
// # Definitions
//
// In an Analysis, Initial is help text: sentences on the default initial value and how to change it. FromUnknown says
// that it can judge a history that began while the store was in use. Its Traits do not affect verdicts, but are for
// other packages:
//
//   - Family is the kind of object, and chooses the words of an explanation. Updates names the
//     operations that add data, and OldData the findings that data from before the recording may explain.
//   - Workload says what a generated test needs: values that never repeat (Unique), a last read of all
//     that is left (Remains), or final reads after the replicas have converged (Converging).
//   - Inference is for a history that names no model, and that several fit. Tests names the workloads
//     of Maelstrom that mean this analysis. Each of Ties is a rule by which it Wins, or YieldsTo
//     another, if its condition If holds. Its Stage says when the rule applies: ByNames when only the
//     names of the operations have been compared, and ByConvention after decoding.
//
// A decode.Operation has an OpDoc (its name F and its aliases), the shapes of its input and output (Takes and Returns),
// and the functions Input and Output, which turn the normal forms of those into the analysis's types. NilRead marks a
// read whose null means "not recorded" under --nil-read unknown.
//
// Functions that make closures are marked go:noinline to save build time: inlining would copy the closures into every
// caller.
//
// # Two kinds of analysis
//
// Most analyses judge each key by itself. They give perKey a table of decode.Operation and a judge function, which is
// called with an object for each key. An object, usually called b, has the decoded operations of the whole history
// (Ops) and the indexes of those on its key (ops). known(i) reports whether operation i completed with a recorded
// output, and among(ops, outcome) counts operations by outcome. A tally groups operations by the value that they are
// about: by maps each value to them, and values lists the values. A judge sets b.err if the history is malformed.
//
// The queue analyses (total_queue.go, once_queue.go, redelivery.go) are of that kind. A "drain" is a final operation
// that returns all remaining elements, and a "batch" is a list of elements that one dequeue returned. Their output
// type, dequeued, has the elements (elems), and a flag, batch, for a dequeue that returned a batch or may have.
//
// The analyses stream and watch have operations that span keys. They read the history in one pass with a scanner
// (scan.go), and rebuild numbered sequences in ledgers (ledger.go). A ledger is one partition of a log, numbered by
// offsets, or the changes of one key, numbered by revisions; the code says "offset" for both. Its writes and reads are
// observations: an operation, an offset (or noOffset if it is not known) and a value. The value tombstone is a
// deletion. The ledger has a slot for each known offset, in ascending order, so "at" is an index into both slots and
// offsets. index(offset) finds a slot, evidence(at) returns the observation that shows what the slot holds, and show
// describes an observation in a message. reconcile fills the slots, and reports what contradicts a single sequence. It
// matches a slot that was only read with a write of that value that has no offset; the slot is "guessed" if another
// such write may be the real one. withoutOffset has those writes by value, and isUnreceived reports whether no slot can
// be that of one. A ledgerSlot is one slot of a ledger; its writer is the operation that certainly wrote it, and its
// reader the first that returned it. offsetOf decodes an offset, and endOffset is above all real ones. The scanner's
// hasOldData says that the store may hold entries from before the recording, and its setup maps a poll to the operation
// that says what it polls, so that an explanation can show both.
//
// In stream (stream.go), the type streams is the state of the whole analysis, and a partition is a ledger with what
// consumers did. A "send" appends a record and a "poll" receives records. A consumerRun, or run, is a period in which
// one consumer must receive the records of one partition in order and without gaps. Consumers may form a group, which
// shares one position in each partition. A "jump" is an operation that may move that position past records: a seek, a
// commit or a pending poll. A jumpBound sums up how far some jumps may have gone. A run has the offset at which it
// starts (from), what it received (reads, as indexes in the ledger's reads), and the polls since its last record
// (emptyPolls). It "resumes" if it starts where its group left off. A transaction sends several records atomically, and
// may poll. commitProofs has, for a pending one, the polls that received its records and so prove that it committed.
// reportMissing reports a record that a consumer, or the named group unless that is "", went past without receiving it.
//
// In watch (watch.go), the type watches is the state of the whole analysis, and a watchedKey is the ledger of one key.
// A watcher is one subscription to a key or a prefix. It receives events, each of which is a change of a key, or a
// bookmark: a promise that all changes up to a revision have been sent. A recordedSpan is a part of a watcher's events
// in which no response is missing from the history; it must have every change of its keys with a revision in the range
// from..to. The first events of a Kubernetes watch may only list what existed when it began; listed counts them. A put
// may attach its key to a lease, whose expiry deletes the key without any write (mayExpire).
package analysis
