// Package merge reads the files of one run, usually one for each node, as one history. It implements --together,
// for packages pipeline and follow.
//
// The operations of the files are simply appended, since their times give their order. The work is in making the
// rest consistent:
//
//   - The headers (the first lines, with the model, the level and the rules for reading) are merged, and must not
//     contradict each other.
//   - Each file counts time from its own origin. The merged history uses the earliest.
//   - Files may use the same names for different processes. Then all names are "qualified" with the name of their
//     file, as in n1/3.
package merge

// Glossary of the fields that are merged. Their types are in engine/history/history.go and importers/internal/ingest/report.go, whose
// own comments are brief.
//
// A note is an event such as a crash, and its Detail may name the nodes or clients concerned. In a history.Header:
//
//   - Model, Level and Oracles name what is checked: how the object behaves, the consistency level, and the rules
//     that derive order from what the store reported, such as log indexes. Each may be a YAML file beside the
//     history.
//   - NilRead says whether a read of nil is a result or an unrecorded one, and NilReadAssumed that this is only the
//     format's default. FailCas says whether a failed compare-and-set is dropped or counts as a read.
//   - Ties says whether a return and a call at the same instant are concurrent, and HasTies that the file states
//     this.
//   - ClockError bounds how far clocks differ, for All nodes or ByNode. Nodes lists the nodes.
//   - Started is the date of the start.
