package leveldef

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

// Kind says which level, or which family of levels, d defines.
func (d Definition) Kind() Kind { return d.level }

// SessionClasses says which pairs of a process's operations keep their order, as a set of the four combinations of
// a read or a write with a later read or write.
func (d Definition) SessionClasses() Classes { return d.session }

// Entitled says what operation x is promised: whether real time and its session order it, and how stale it may be.
// The Kind of d must be ByOperation, a level that promises different things to different operations.
func (d Definition) Entitled(v *history.View, x int32) spec.Entitlement { return d.entitled(v, x) }

// IsLinearizable reports whether the level, whatever its name, orders all operations of v by session and by real time,
// and lets reads see only the latest version.
func (d Definition) IsLinearizable(v *history.View) bool {
	switch d.level {
	case StaleByVersions:
		return d.Versions == 1
	case ByOperation:
		isRelaxed := func(x int32) bool { return d.entitled(v, x) != spec.Entitlement{} }
		return !slices.ContainsFunc(v.Positions(), isRelaxed)
	}
	return d.level == Linearizable
}
