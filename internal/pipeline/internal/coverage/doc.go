// Package coverage says how much a pass has tested. A history passes at any level if every write was refused, if every
// read timed out, or if its times are in the wrong unit, and such a pass says little about the store.
//
// Package pipeline calls [Assess] at the end of every check. The remarks rest on a table of the calls by operation
// (table.go), on the keys that each call touched (package effects), and on a probe of whether the model accepts a wrong
// result (report.Input.DoubtModel). Those that need neither the failed calls nor an explanation come from
// consistency.Pass, so that consistency.Check has them too.
//
// A model's steps may be slow, so all of this stops between them if time runs out or the user interrupts. A probe that
// was stopped leaves the warning model-not-probed in place of what it might have found. Otherwise a small budget could
// make a pass complete.
//
// To count the overlapping calls takes a sort, and with keys on demand a replay. So the table is made only when a report
// asks for it, and a remark looks at the whole history only if the beginning has no overlap.
package coverage
