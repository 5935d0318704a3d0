package leveldef

// This file defines the levels whose reads may see any of the last k versions, for a check with hints. An oracle places
// a read at the version that it saw, so such a level takes this equivalent form:
//
//   - The level puts nothing before a read. All other pairs are as without hints.
//   - Take a read, and an operation that the level without hints puts before it. If that operation stands after the
//     read, then fewer than k writes of the read's scope stand between them, counting the operation itself.
//
// The scope is the read's key, or all keys at cosmos-tla2022.

import (
	"slices"

	"pinyon/engine/history"
)

// WithHints returns the form of d in which a read stands at the version that it saw. It returns d itself for a level at
// which that is so anyway.
func WithHints(d Definition) Definition {
	if d.Versions <= 1 && d.LogVersions == 0 {
		return d
	}
	full := d
	d.withoutHints = &full
	d.readsFloat = true
	d.session &^= WriteRead | ReadRead
	d.Versions = 0
	d.LogVersions = 0
	return d
}

// WithCondition returns d with a further condition on the whole order, for the hints that hard order cannot express.
// admits reports whether an order, or the beginning of one, meets it. Operations are positions in v.
func WithCondition(d Definition, admits func(v *history.View, order []int32) bool) Definition {
	d.condition = admits
	d.Parts = slices.Clone(d.Parts)
	for i := range d.Parts {
		d.Parts[i].condition = admits
	}
	return d
}

// WithoutConditions returns d with its pairs alone.
func WithoutConditions(d Definition) Definition {
	d.withoutHints = nil
	d.condition = nil
	return d
}

// ImpliedBound returns the level max-staleness that the form of WithHints implies: a read of one of the last k versions
// misses fewer than k acknowledged writes. ok is false if d is not of that form, or also allows a lag in time.
func (d Detailed) ImpliedBound() (bound Definition, ok bool) {
	full := d.withoutHints
	if full == nil || full.Timed {
		return bound, false
	}
	missing := max(full.Versions, full.LogVersions)
	return Definition{Name: d.Name, level: MaxStale, session: WriteWrite, Missing: missing}, true
}

// HasConditions reports whether Admits can be false.
func (d Detailed) HasConditions() bool { return d.withoutHints != nil || d.condition != nil }

// Admits reports whether an order of some operations of v meets the conditions that pairs cannot express. If it does
// not, then no longer order that begins with it does.
func (d Detailed) Admits(v *history.View, order []int32) bool {
	return (d.condition == nil || d.condition(v, order)) &&
		(d.withoutHints == nil || d.withoutHints.seesRecent(v, order))
}

// readsByExpiry returns, for each index of the order, the reads for which the k-th later write of their scope stands
// there.
func (d Definition) readsByExpiry(v *history.View, order []int32) map[int][]int32 {
	k := max(d.Versions, d.LogVersions)
	laterWrites := map[int32][]int{} // by scope, their indexes, the last first
	expiring := map[int][]int32{}
	for i, x := range slices.Backward(order) {
		scope := v.Key[x]
		if d.LogVersions > 0 {
			scope = 0
		}
		writes := laterWrites[scope]
		if !v.Read[x] {
			laterWrites[scope] = append(writes, i)
		} else if len(writes) >= k {
			at := writes[len(writes)-k]
			expiring[at] = append(expiring[at], x)
		}
	}
	return expiring
}

// seesRecent reports whether the order keeps the second rule above. d is the level without hints. It goes backwards
// through the order, and the late operations are those that it has passed. Of these it keeps the first to return for
// each process, and for each node and width, since whatever a late operation precedes, one of those precedes too.
// For the same reason it keeps the first pending write to expire on each node.
func (d Definition) seesRecent(v *history.View, order []int32) bool {
	type nodeAndWidth struct {
		node    int32
		instant bool
		pending bool
	}
	byProcess := map[int32]int32{}
	byNode := map[nodeAndWidth]int32{}
	addLate := func(y int32) {
		if old, known := byProcess[v.Process[y]]; !known || first(v, y, old) {
			byProcess[v.Process[y]] = y
		}
		kin := nodeAndWidth{node: v.Node[y], instant: v.Call[y] == v.Ret[y]}
		if old, known := byNode[kin]; !known || v.Ret[y] < v.Ret[old] {
			byNode[kin] = y
		}
	}
	expiring := d.readsByExpiry(v, order)
	for i, late := range slices.Backward(order) {
		if !v.Info[late] {
			addLate(late)
		} else if Ends(v, late) {
			kin := nodeAndWidth{node: v.Node[late], pending: true}
			if old, known := byNode[kin]; !known || endTime(v, late) < endTime(v, old) {
				byNode[kin] = late
			}
		}
		for _, read := range expiring[i] {
			if y, known := byProcess[v.Process[read]]; known && d.Holds(v, y, read) {
				return false
			}
			for _, y := range byNode {
				if d.Holds(v, y, read) {
					return false
				}
			}
		}
	}
	return true
}
