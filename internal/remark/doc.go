// Package remark lists the kinds of warnings and notices that a check can give.
//
// A warning says that a verdict rests on an assumption, and a notice only informs. The weight of a warning says what it
// does to the verdict, and [Policy.Settle] is the one function that applies it. Each has a [Kind], whose code is
// stable: it appears in the JSON, and users name it in --allow. The sentences are for people, and may change. So code
// that must recognize a remark asks its kind, and reads its data (spec.Remark.Oracle and About), but never its text.
//
// To add a kind, declare it in warnings.go or notices.go, and regenerate the manual. Never rename or remove a code.
package remark
