// Package ingest has what the readers of all formats share, in the packages importers and table: the text of a file
// ([Source]), cursors over EDN and JSON, the [Options] and the [Report].
//
// A reader yields either events, which [Build] or [BuildStream] pairs into operations, or whole operations, which it
// adds to [Intervals]. Events have the form of Jepsen's, so the rules for Jepsen's values are here too, and so is their
// inverse, [WriteEDN].
package ingest

// Start reading at source.go, then event.go and build.go.
//
// Glossary of names in those files and in the readers of the formats, whose own comments are brief:
//
//   - h: the history.Raw that is being built. RawOp is one of its operations as a struct.
//   - Source: the text of the file. ErrorOn and ErrorAt make an error at a line or at an offset. Interrupted(n)
//     returns an error if reading was cancelled, but looks only if the counter n is a multiple of 512.
//   - Event: one record of a log, of kind EvInvoke (a call), or EvOK, EvFail or EvInfo (a completion or a note).
//     Its uncommon fields are in Event.Own: Exact and Rare allocate them for writing, and Seldom reads them. Who
//     names its process for a message. An EventList holds N events, and At(i) returns one.
//   - builder: pairs events into operations. It works through a long file in batches: b.events is the current one,
//     and b.partial says that it is not the whole file. b.clients.get returns the state of a client, or nil for a
//     bystander, which is a process that invokes nothing, such as Jepsen's nemesis, which injects faults.
//   - Intervals: collects operations from formats that record a call and its return together. Its field H is the
//     history so far, and Names has the file's name for each process number. Add(process, op, line) appends an
//     operation, where line may be 0 for none, and Finish returns the history.
//   - EDN, JSONRows: cursors over EDN (Clojure's notation, which Jepsen writes) and JSON text. At gives the offset. An
//     Entry is one field of a map or object: its name (Key), its value (Value, or Val()) and its offset (At).
//   - Report.Order: whether real time comes from the recorded times (history.ByTime) or from the order of the lines
//     (history.ByLine), as with --order file. Report.Timed says that the operations have recorded times.
//   - f: the recorded name of an operation. OpName(f) is f as a mapping spells it, in lower case.
