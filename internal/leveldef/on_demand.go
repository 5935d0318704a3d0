package leveldef

// This file defines the levels for a model with keys on demand (View.OnDemand). Such a model is one object, and has one
// order of all operations. Where a level puts a write before the reads of its key, that pair binds only if the two
// conflict in the order at hand: the write changes a key that the read has read. A listing has read every key.
// Two reads conflict if a write between them changes a key that both have read.

import (
	"errors"

	"pinyon/engine/history"
)

var errKeysOnDemand = errors.New("the level is not defined for a model with keys on demand")

// needsFixedKeys reports whether the level has no meaning unless each operation has one key, whatever the order.
func (d Definition) needsFixedKeys(v *history.View) bool {
	if d.withoutHints != nil {
		return d.withoutHints.needsFixedKeys(v)
	}
	return d.holdsForSome(v, func(d Definition) bool {
		return d.Versions > 1 || d.Missing > 0 && !d.MissingAll || d.Parts != nil ||
			d.level == safe || d.level == perKeySequential
	})
}

// hasConflicts reports whether all that real time puts before a read binds only in a conflict.
func (d Definition) hasConflicts(v *history.View) bool {
	return v.OnDemand && (d.level == MaxStale || d.level == regular || d.level == RegularSequential)
}

// HasConflicts reports whether OnConflict can be true for some operations of v.
func (d Definition) HasConflicts(v *history.View) bool {
	return v.OnDemand && d.holdsForSome(v, func(d Definition) bool { return d.hasConflicts(v) })
}

// OnConflict reports whether the earlier operation must come before the read, if the two conflict.
func (d Definition) OnConflict(v *history.View, earlier, read int32) bool {
	d = d.ForOperation(v, read)
	if !d.hasConflicts(v) || !v.Read[read] {
		return false
	}
	return d.inTimeByKeys(v, earlier, read) || d.level == MaxStale && d.inSessionByKeys(v, earlier, read)
}

// FollowsReadsOnConflict reports whether OnConflict puts the earlier reads of its session before a read.
func (d Definition) FollowsReadsOnConflict(v *history.View, read int32) bool {
	d = d.ForOperation(v, read)
	return d.level == MaxStale && d.session&ReadRead != 0
}
