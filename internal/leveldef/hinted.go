package leveldef

// This file defines the levels whose reads may see any of the last k versions, for a check with hints. An oracle places
// a read at the version that it saw, so such a level takes this equivalent form:
//
//   - The level puts nothing before a read. All other pairs are as without hints.
//   - Take a read, and an operation that the level without hints puts before it. If that operation stands after the
//     read, then fewer than k writes of the read's scope stand between them, counting the operation itself.
//   - An operation that precedes a read also precedes whatever that read precedes. This adds pairs only if clock errors
//     are given by node.
//
// The scope is the read's key, or all keys at cosmos-tla2022. If an object has several keys, each key of the read is a
// scope, and this form is the definition even without hints.

import (
	"cmp"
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
func (d Definition) ImpliedBound() (bound Definition, ok bool) {
	full := d.withoutHints
	if full == nil || full.Timed {
		return bound, false
	}
	missing := max(full.Versions, full.LogVersions)
	return Definition{Name: d.Name, level: MaxStale, session: WriteWrite, Missing: missing}, true
}

// HasConditions reports whether Admits can be false.
func (d Definition) HasConditions() bool { return d.withoutHints != nil || d.condition != nil }

// Admits reports whether an order of some operations of v meets the conditions that pairs cannot express. If it does
// not, then no longer order that begins with it does.
func (d Definition) Admits(v *history.View, order []int32) bool {
	return (d.condition == nil || d.condition(v, order)) &&
		(d.withoutHints == nil || d.withoutHints.seesRecent(v, order)) &&
		(d.withoutHints == nil || v.ClockError.ByNode == nil || d.withoutHints.canDelayReads(v, order))
}

// readsByExpiry returns, for each index of the order, the reads for which the k-th later write of their scope stands
// there.
func (d Definition) readsByExpiry(v *history.View, order []int32) map[int][]int32 {
	k := max(d.Versions, d.LogVersions)
	type scope struct{ object, key int32 }
	laterWrites := map[scope][]int{} // their indexes, the last first
	expiring := map[int][]int32{}
	for i, x := range slices.Backward(order) {
		object := v.Key[x]
		if d.LogVersions > 0 {
			object = 0
		}
		for _, key := range d.CountedKeys(v, x) {
			writes := laterWrites[scope{object, key}]
			if v.MakesVersion(x) {
				laterWrites[scope{object, key}] = append(writes, i)
			} else if v.Read[x] && len(writes) >= k {
				at := writes[len(writes)-k]
				expiring[at] = append(expiring[at], x)
			}
		}
	}
	return expiring
}

// nodeAndWidth stands for operations of which the first to end precedes, in real time, whatever another precedes.
type nodeAndWidth struct {
	node    int32
	instant bool
	pending bool
}

// seesRecent reports whether the order keeps the second rule above. d is the level without hints. It goes backwards
// through the order, and the late operations are those that it has passed. Of these it keeps the first to return for
// each process, and for each node and width, since whatever a late operation precedes, one of those precedes too.
// For the same reason it keeps the first pending write to expire on each node.
func (d Definition) seesRecent(v *history.View, order []int32) bool {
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

// canDelayReads reports whether the order keeps the third rule above. d is the level without hints. Each read waits
// until all that precedes it is done. It must be done before it expires, and a write cannot wait at all.
func (d Definition) canDelayReads(v *history.View, order []int32) bool {
	byProcess, byNode := queuesOf(v, order)
	isDone := make([]bool, v.N)
	mustWaitFor := func(queue *[]int32, x int32) bool {
		for len(*queue) > 0 && isDone[(*queue)[0]] {
			*queue = (*queue)[1:]
		}
		return len(*queue) > 0 && d.Holds(v, (*queue)[0], x)
	}
	blocker := func(x int32) int32 {
		if queue := &byProcess[v.Process[x]]; mustWaitFor(queue, x) {
			return (*queue)[0]
		}
		for i := range byNode {
			if mustWaitFor(&byNode[i], x) {
				return byNode[i][0]
			}
		}
		return -1
	}
	expiring := d.readsByExpiry(v, order)
	waitingFor := map[int32][]int32{}
	for i, next := range order {
		if slices.ContainsFunc(expiring[i], func(read int32) bool { return !isDone[read] }) {
			return false
		}
		for ready := []int32{next}; len(ready) > 0; ready = ready[1:] {
			x := ready[0]
			switch y := blocker(x); {
			case y < 0:
				isDone[x] = true
				ready = append(ready, waitingFor[x]...)
				delete(waitingFor, x)
			case v.Read[x]:
				waitingFor[y] = append(waitingFor[y], x)
			default:
				return false
			}
		}
	}
	return true
}

// queuesOf lists the completed operations of each process by their calls, and the operations of each nodeAndWidth by
// their ends.
func queuesOf(v *history.View, ops []int32) (byProcess, byNode [][]int32) {
	ops = slices.Clone(ops)
	SortByCall(v, ops)
	byProcess = make([][]int32, len(v.ProcessName))
	groups := map[nodeAndWidth][]int32{}
	for _, x := range ops {
		if !v.Info[x] {
			byProcess[v.Process[x]] = append(byProcess[v.Process[x]], x)
		}
		if !v.Info[x] || Ends(v, x) {
			kin := nodeAndWidth{node: v.Node[x], instant: v.Call[x] == v.Ret[x], pending: v.Info[x]}
			groups[kin] = append(groups[kin], x)
		}
	}
	for kin, queue := range groups {
		slices.SortFunc(queue, func(a, b int32) int {
			if kin.pending {
				return cmp.Compare(endTime(v, a), endTime(v, b))
			}
			return cmp.Compare(v.Ret[a], v.Ret[b])
		})
		byNode = append(byNode, queue)
	}
	return byProcess, byNode
}
