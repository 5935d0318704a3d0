package leveldef

// This file gives the verifier access to the parts of a Definition and a Relation. Those two types
// are public through package verify, so a method of theirs would become part of the public API.

import (
	"errors"
	"slices"

	"pinyon/engine/history"
	"pinyon/engine/spec"
)

// ErrUnclear says that a counterexample, a few operations that are said to be a violation by themselves, may be a
// true one, but that the operations outside it could not be shown to be irrelevant. The reference implementation
// returns it to the verifier.
var ErrUnclear = errors.New("cannot show that the other operations are irrelevant")

// Detailed is a Definition with methods for its parts. In them, an int32 is an operation of v.
type Detailed struct{ Definition }

// Detail wraps d.
func Detail(d Definition) Detailed { return Detailed{d} }

// Kind says which level, or which family of levels, d defines.
func (d Detailed) Kind() Kind { return d.level }

// SessionClasses says which pairs of a process's operations keep their order, as a set of the four combinations of
// a read or a write with a later read or write.
func (d Detailed) SessionClasses() Classes { return d.session }

// Entitled says what operation x is promised: whether real time and its session order it, and how stale it may be.
// The Kind of d must be ByOperation, a level that promises different things to different operations.
func (d Detailed) Entitled(v *history.View, x int32) spec.Entitlement { return d.entitled(v, x) }

// IsLinearizable reports whether the level, whatever its name, orders all operations of v by session and by real time,
// and lets reads see only the latest version.
func (d Detailed) IsLinearizable(v *history.View) bool {
	switch d.level {
	case StaleByVersions:
		return d.Versions == 1
	case ByOperation:
		isRelaxed := func(x int32) bool { return d.entitled(v, x) != spec.Entitlement{} }
		return !slices.ContainsFunc(v.Positions(), isRelaxed)
	}
	return d.level == Linearizable
}

// PerKey reports whether the level only orders operations of the same key.
func (d Detailed) PerKey() bool { return d.perKey() }

// Timeless reports whether the level ignores real time.
func (d Detailed) Timeless() bool { return d.timeless() }

// InSession reports whether a must come before b because one process performed both.
func (d Detailed) InSession(v *history.View, a, b int32) bool { return d.inSession(v, a, b) }

// InTime reports whether a must come before b because of real time.
func (d Detailed) InTime(v *history.View, a, b int32) bool { return d.inTime(v, a, b) }

// Old reports whether the write returned so early that it counts against d.Missing if the read misses it. A level
// with that limit lets a read miss fewer than Missing such writes.
func (d Detailed) Old(v *history.View, write, read int32) bool { return d.old(v, write, read) }

// Overdue reports whether the write returned more than d.Bound, the level's bound on staleness in time, before the
// read was invoked.
func (d Detailed) Overdue(v *history.View, write, read int32) bool { return d.overdue(v, write, read) }

// AddPair adds the pair (a, b) to the matrix r, so that a must come before b.
func AddPair(r *Relation, a, b int32) { r.add(a, b) }
