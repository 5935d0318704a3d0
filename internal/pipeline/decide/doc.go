// Package decide is the third stage of a check. It answers exactly one question, and never checks again.
//
// A [Check] goes through [Check.Define], which finds or infers the model, the level and the oracles. Then comes either
// [Check.Analyse], or [Check.Bind] and [Check.RunEngine]. Package reconsider calls these steps, because it must be able
// to repeat a check from any of them.
package decide
