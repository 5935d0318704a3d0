// Package importers reads the logs of other tools as histories. [Load] is the entry point, and [Formats] lists
// what it reads.
//
// Every format takes the same path. The file is read, and unpacked if it is compressed. Its format is detected
// from its content. A reader for that format yields either events (a call, a completion or a note) or whole
// operations, and one builder pairs events into operations. The result is a [history.Raw], and a [Report] of what
// was decided on the way.
//
// These rules hold for every format:
//
//   - A process is a client if it invokes something. The lines of all other processes are notes.
//   - A call pairs with the next completion of its process. Without a completion, the operation is pending (Info).
//   - Malformed input is a [*history.Error] that names the file and the line, never a guess. A reader counts and
//     reports what it skips or drops.
//   - Numbers stay exact, and no input makes a reader panic.
//
// # Tables
//
// A table is any CSV or JSON Lines file. A [Mapping] (--map) assigns its columns to names such as f, key, in, out,
// txn and outcome, as in "in=old+new", and renames operations, as in "op.update=cas". [ReadSample] reads a table
// without a mapping, so that one can be drafted. In a log of statements, each row is an SQL statement, and the rows
// are joined into transactions.
package importers

// Start reading at importers.go, then detect.go, event.go and build.go. Most other files read one format. For tables,
// start at table.go and rule.go, and for logs of statements at tablesql.go.
//
// Glossary of names in source.go, event.go, build.go, table.go, mapping.go and the readers of the formats, whose own
// comments are brief:
//
//   - h: the history.Raw that is being built. rawOp is one of its operations as a struct.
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
//   - edn, jsonRows: cursors over EDN (Clojure's notation, which Jepsen writes) and JSON text. at gives the offset. An
//     entry is one field of a map or object: its name (key), its value (value, or val()) and its offset (at).
//   - Report.warnMayHide, warnMayAccuse: warn of an interpretation that can hide a violation, or cause a false one.
//     warnEitherWay is for one that can do both, and warn only informs. Each adds a remark to Report.Remarks.
//   - Report.Order: whether real time comes from the recorded times (history.ByTime) or from the order of the lines
//     (history.ByLine), as with --order file. Report.Timed says that the operations have recorded times.
//   - f: the recorded name of an operation. opName(f) is f as a mapping spells it, in lower case.
//   - fName(v) is a value as a plain word, orNone(s) shortens a text for a message, and orNull(v) turns Absent
//     into Null. note(&first, line) keeps the first line that it is given. steps(v) reports whether v is a
//     transaction: a list of steps such as ["r", key, value].
//   - cell: one value of a row of a table, with its text (text), its parsed value (v, from cellValue) and its place in
//     the file.
//   - Mapping.columns lists the columns that are assigned to each name, and Mapping.ops maps the names of operations
//     to their new ones.
//   - rule, always named u: how to read all rows with one operation and status. r.ruleOf(row, f) returns it.
//   - tableReader, always named r: reads the rows. r.m is the mapping, r.rep the report, and r.x the intervals, with
//     one operation for each row. r.get(row, name) returns the cell that the mapping assigns to a name, and
//     r.fail(cell, name, ...) makes an error about a cell, where name is the mapping's name for its column.
//     r.txns is nil unless the table is a log of statements. readMapped reads a whole table.
