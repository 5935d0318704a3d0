// Package decide is the third stage of a check. It answers exactly one question, and never checks again.
//
// [Verdict] takes a [Check] through [Check.Define], which finds or infers the model, the level and the oracles. Then
// comes either [Check.Analyse], or [Check.Bind] and [Check.RunEngine]. The steps are exported, because a dry run stops
// after some of them, and package reconsider repeats only those that a change to the question affects.
package decide
