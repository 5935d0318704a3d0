package leveldef

// This file defines the reads that have a spec.ReadPromise, at a level per operation.

import (
	"slices"

	"pinyon/engine/history"
	"pinyon/engine/spec"
)

// ForOperation returns the definition that says what must come before x. That is the level max-staleness for a read
// with a promise, and otherwise d itself.
func (d Definition) ForOperation(v *history.View, x int32) Definition {
	if d.level != ByOperation || v.Read == nil || !v.Read[x] {
		return d
	}
	promise, hasPromise := d.entitled(v, x).Promised()
	if !hasPromise {
		return d
	}
	d.level = MaxStale
	d.Timed = promise.Bound.Time >= 0
	d.Bound = max(0, int64(promise.Bound.Time))
	d.Missing = max(0, int(promise.Bound.Versions)+1)
	d.session = WriteWrite
	if promise.MonotonicReads {
		d.session |= ReadRead
	}
	if promise.ReadYourWrites {
		d.session |= WriteRead
	}
	return d
}

// holdsForSome reports whether test is true of the definition for some operation of v.
func (d Definition) holdsForSome(v *history.View, test func(Definition) bool) bool {
	if d.level != ByOperation {
		return test(d)
	}
	return slices.ContainsFunc(v.Positions(), func(x int32) bool { return test(d.ForOperation(v, x)) })
}

// MayMiss returns how many of the writes that are Old for x may stand after x. isLimited is false if x is no read, or
// if there is no such limit.
func (d Definition) MayMiss(v *history.View, x int32) (writes int, isLimited bool) {
	limit := d.ForOperation(v, x).Missing
	return limit - 1, limit > 0 && v.Read[x]
}

// LimitsMisses reports whether MayMiss can have a limit for some operation of v.
func (d Definition) LimitsMisses(v *history.View) bool {
	return d.holdsForSome(v, func(d Definition) bool { return d.Missing > 0 })
}

// isAboutReads reports whether e treats a read differently than a write.
func isAboutReads(e spec.Entitlement) bool {
	_, hasPromise := e.Promised()
	return hasPromise || e.Early > 0
}
