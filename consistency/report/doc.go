// Package report writes a verdict for people ([Text]) and for programs ([JSON], [JUnit]). All are
// made from one [Input], and explain a violation from one anomaly.Anomaly, so they cannot disagree.
// Package page writes the same Input as HTML.
//
// The same Input gives the same bytes. Elapsed time appears in Text only with Verbose, and in JSON
// only under "stats".
//
// # Terms
//
// These add to docs/reference/glossary.md:
//
//   - The subject (spec.Subject) is the history with its model; its View has the operations as
//     columns, and an int32 "position" is an index into them.
//   - A spec.Verdict has a spec.Part for each key, or one for the whole history if the keys were not
//     checked separately. The Kind of each is Consistent, Violation, Unknown (undecided), or Vacuous
//     (no result could have been wrong, so nothing was tested).
//   - An Input has the names of its Level and Oracles, and their definitions in CheckedLevel and
//     CheckedOracles.
//   - An anomaly.Anomaly is the explanation of one violation: a name such as "stale read", the few
//     operations that show it (its "core", Ops), and sentences: some Context, a Conclusion, and Advice.
//     anomaly.Places says where operations are in the history's file, as in "line 7". A census counts
//     all anomalies of transactions. It has one class for each kind, with the Cases of that kind.
//     The extent (anomaly.Extent) of the first violation says when it began, and whether it ended.
//   - A ladder (consistency.Ladder) has a rung with the verdict of each level. Its Strongest are the
//     levels that hold and that no other such level implies.
//   - A read's lag is how far it was behind the acknowledged writes: in versions, the number of writes
//     that it missed, and in time, how long before its call the first of them had returned.
//   - Besides the verdicts of a history, a [Run] can be [Crashed] (a node exited by itself) or [Failed]
//     (the harness or the adapter did). A continuous run has no set end.
//   - A [Stream] is a history that is checked while it grows, with old operations discarded.
package report

// For maintainers: start with report.go, which has Input. explain.go makes the explanations on demand, and text.go
// writes the text. Most other files each add one topic to the text or, if their names end in _json.go, to the JSON.
