package verify

// This file makes the definitions of the levels public. They are implemented in package leveldef,
// which the reference implementation uses too.

import (
	"pinyon/engine/history"
	"pinyon/engine/spec"
	"pinyon/internal/leveldef"
)

// A Definition is a level as it is written down: which operation must come before which, and how
// old a version a read may return. Its method Holds reports whether the level puts one operation of
// a View directly before another, and Order returns all such pairs as a [Relation].
type Definition = leveldef.Definition

// Define returns the definition of a level by its full name, such as "linearizable" or
// "bounded-staleness:k=3,t=100ms".
func Define(name string) (Definition, error) { return leveldef.Define(name) }

// PerOperation returns the definition of a level that promises each operation of a View what
// entitled says. Two operations of a process keep their order unless one is Sessionless. Two
// operations keep their real-time order unless one is Untimed, and a read with an Early duration
// counts as invoked that much earlier. A read with a [spec.ReadPromise] follows only what that promise
// puts before it.
func PerOperation(name string, entitled func(v *history.View, i int32) spec.Entitlement) Definition {
	return leveldef.PerOperation(name, entitled)
}

// A Relation is a set of pairs of the operations 0 to N()-1. Its method Has tests a pair, and Close
// replaces the relation by its transitive closure.
type Relation = leveldef.Relation

// NewRelation returns the relation on n operations that has the pairs for which holds returns true.
func NewRelation(n int, holds func(a, b int32) bool) *Relation { return leveldef.NewRelation(n, holds) }
