// Package importers reads the logs of other tools as histories. [Load] is the entry point, and [Formats] lists
// what it reads.
//
// Every format takes the same path. The file is read, and unpacked if it is compressed. Its format is detected
// from its content. A reader for that format yields either events (a call, a completion or a note) or whole
// operations, and one builder pairs events into operations. The result is a history.Raw, and a [Report] of what
// was decided on the way.
//
// These rules hold for every format:
//
//   - A process is a client if it invokes something. The lines of all other processes are notes.
//   - A call pairs with the next completion of its process. Without a completion, the operation is pending (Info).
//   - Malformed input is a *history.Error that names the file and the line, never a guess. A reader counts and
//     reports what it skips or drops.
//   - Numbers stay exact, and no input makes a reader panic.
//
// # Terms from package history
//
// A history.Raw, always named h, is a history whose inputs and outputs are recorded values. Operation i has a name
// (F), a key, an input, an output, and an outcome: OK, Fail (it certainly had no effect) or Info (pending: its
// effect is unknown). h.Origins[i] has its lines in the file. Hints are extra fields from the store, such as a
// revision. rawOp is one operation as a struct, in which NoOut says that it succeeded but its output was not
// recorded. A key is stored as a short text (Value.Label), which history.ParseLabel turns back into a value. A note
// is a line that is no operation, such as the start of a fault. h.Header.Model names the model, such as rw-register
// or kv, that says which results are legal. Real time is the order of operations that do not overlap; a history
// without it has all operations at time 0 (history.View.NoRealTime).
//
// A history.Value is an interned JSON-like value that == compares. history.Absent means that there is no value,
// which differs from history.Null. A history.Literal is the same value as canonical JSON text, which is cheaper to
// make. Of a Value, Text gives that JSON, Str the text of a string or keyword, Elems the elements of a list,
// Members the entries of an object, and Get one of them by name. history.ResultOf classifies a result such as "ok",
// false or 404 as succeeded, refused, not found, blank or other.
//
// # The package's own types and words
//
//   - source: the text of the file. errorOn and errorAt make an error at a line or at an offset. interrupted(n)
//     returns an error if reading was cancelled, but looks only if the counter n is a multiple of 512. A place is a
//     path, resolved to the file that holds the history.
//   - event: one record of a log, of kind evInvoke (a call), or evOK, evFail or evInfo (a completion or a note).
//     Its uncommon fields are in event.own: exact and rare allocate them for writing, and seldom reads them. who
//     names its process for a message. An eventList holds n events, and at(i) returns one.
//   - builder: pairs events into operations. It works through a long file in batches: b.events is the current one,
//     and b.partial says that it is not the whole file. b.clients.get returns the state of a client, or nil for a
//     bystander, which is a process that invokes nothing, such as Jepsen's nemesis, which injects faults.
//   - intervals: collects operations from formats that record a call and its return together. Its field h is the
//     history so far, and names has the file's name for each process number. add(process, op, line) appends an
//     operation, where line may be 0 for none, and finish returns the history.
//   - edn, jsonRows: cursors over EDN (Clojure's notation, which Jepsen writes) and JSON text. at is the offset. An
//     entry is one field of a map or object: its name (key), its value (value, or val()) and its offset (at).
//   - Report.warnMayHide, warnMayAccuse: warn of an interpretation that can hide a violation, or cause a false one.
//     They also list the warning in Report.MayHide or MayAccuse.
//   - Report.Order: whether real time comes from the recorded times (history.ByTime) or from the order of the lines
//     (history.ByLine), as with --order file. Report.Timed says that the operations have recorded times.
//   - f: the recorded name of an operation. source.resolve and tableReader.operationNamed say what it means
//     (names.go). opName(f) is f as a mapping spells it, in lower case.
//   - fName(v) is a value as a plain word, orNone(s) shortens a text for a message, and orNull(v) turns Absent
//     into Null. note(&first, line) keeps the first line that it is given. steps(v) reports whether v is a
//     transaction: a list of steps such as ["r", key, value].
//
// # Tables
//
// A table is any CSV or JSON Lines file. The user's [Mapping] (--map) assigns its columns to names such as f, key,
// in, out, txn and outcome, as in "in=old+new", and renames operations, as in "op.update=cas". Mapping.oneColumn
// says that inputs and outputs share a column. A cell is one value of a row, with its text (text), its parsed value
// (v, from cellValue) and its place in the file. Mapping.columns lists the columns that are assigned to each name,
// and Mapping.ops maps the names of operations to their new ones.
//
// A tableReader, always named r, reads the rows. r.m is the mapping, r.rep the report, and r.x the intervals, with
// one operation for each row. r.get(row, name) returns the cell that the mapping assigns to a name. r.fail(cell,
// name, ...) makes an error about a cell, and r.failAt(h, i, name, ...) about the row of operation i, where name is
// the mapping's name for the column at fault. r.model is the name of the model that the user chose, or "".
// r.versionAt["in"] and ["out"] say which of two input or output columns is named for a version: 0, 1, or -1 for
// neither. readMapped reads a whole table.
//
// In a log of statements, each row is an SQL statement, and the rows are joined into transactions. r.txns is nil
// for any other table. A command tag is a result such as "UPDATE 1", which parseCommandTag splits into a verb and a
// count of rows. A statement gets one of the names in tablegrammar.go: a select is "read", an upsert "write" and a
// rollback "abort". "update-if" and "delete-if" had a condition that the log does not give. The mapping
// op.update=update declares that updates have none (Mapping.declaresPlain).
//
// # Files
//
// Start with importers.go, then detect.go, event.go and build.go. Most other files read one format. For tables,
// start with table.go, and for logs of statements with tablesql.go.
package importers
