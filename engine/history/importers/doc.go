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
// A table is any CSV or JSON Lines file, whose columns Options.Map describes. Package [table] reads those.
package importers

// Start reading at importers.go, then open.go and detect.go. Most other files read one format. What the readers share,
// such as the source, the events and their builder, is in internal/ingest, whose doc.go has a glossary.
