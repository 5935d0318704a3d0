package follow

// If each write has a position of its own in the store's log, a pending write can take effect only in a gap of that log.
// To the check of a window, the positions of discarded writes look like gaps. So the stream remembers which positions
// are taken, and finds a free one for each pending write that a window needs. If there is none, it gives no pass.

import (
	"cmp"
	"slices"

	"pinyon/engine/order"
	"pinyon/internal/algo"
)

// positionRequest says that the pending write op needs a free one above floor, up to and including ceiling.
type positionRequest struct {
	op             int32
	floor, ceiling int64
}

// assignPositions gives each pending write of the linearizations a free position, or warns.
func (j *joining) assignPositions() {
	j.takeCompletedPositions()
	j.boundPositions()
	var requests []positionRequest
	for _, k := range j.keys {
		requests = append(requests, j.positionRequests(k)...)
	}
	// Serving the lowest ceiling first, with the lowest free position, succeeds whenever any assignment does.
	slices.SortStableFunc(requests, func(a, b positionRequest) int { return cmp.Compare(a.ceiling, b.ceiling) })
	given := map[number]bool{} // a write that stays in the window may need another position later
	for _, r := range requests {
		p := j.places[r.op]
		n, found := j.freePosition(r, given)
		if !found {
			if !j.writesSharePositions && !j.remarks.gapsAreUnusable() {
				j.warnAt(r.op, "discarded operations may have left no room in the log for this pending write")
			}
			continue
		}
		given[n] = true
		p.ownsPosition = j.leaving[r.op] || p.ownsPosition && p.position == n.value
		p.position = n.value
		if j.leaving[r.op] {
			j.takenPositions.add(n)
		}
	}
	for _, k := range j.keys {
		for _, x := range j.leavingPrefix(k) {
			position, ok := j.recordedPosition(x)
			if !ok {
				position = j.places[x].position
			}
			if k.past.position == nil || *k.past.position < position {
				k.past.position = &position
			}
		}
	}
}

// recordedPosition returns the position that the hints give a completed operation.
func (j *joining) recordedPosition(x int32) (position int64, ok bool) {
	position = j.cutter.Log.Position[x]
	return position, position != order.InNever && !j.check.plainSubject.View.Info[x]
}

// inLogOf returns a position in the log to which x belongs.
func (j *joining) inLogOf(x int32, position int64) number {
	if v := j.check.plainSubject.View; !j.cutter.LogHasAllKeys {
		return number{scope: v.KeyName[v.Key[x]], value: position}
	}
	return number{value: position}
}

// takeCompletedPositions adds the positions of the completed writes to stream.takenPositions.
func (j *joining) takeCompletedPositions() {
	inWindow := map[number]bool{}
	for _, k := range j.keys {
		for _, x := range j.cutter.WritesWithOwnPositions(k.linearization) {
			position, ok := j.recordedPosition(x)
			if !ok {
				continue
			}
			n := j.inLogOf(x, position)
			j.writesSharePositions = j.writesSharePositions || inWindow[n] && j.cutter.IsRegister()
			inWindow[n] = true
			if !j.takenPositions.has(n) {
				j.takenPositions.add(n)
			}
		}
	}
}

// boundPositions narrows the floor and the ceiling of each operation by those that hard order puts around it. Within
// one key, the linearization says as much.
func (j *joining) boundPositions() {
	if !j.cutter.LogHasAllKeys || !j.ordersAcrossKeys {
		return
	}
	for _, c := range j.clocks {
		floors, ceilings := c.neighbors(j.recordedPosition)
		for x, p := range j.places {
			p.floor = max(p.floor, floors[x])
			p.ceiling = min(p.ceiling, ceilings[x])
		}
	}
}

// positionRequests returns a request for each pending write of k that lies between two known positions.
func (j *joining) positionRequests(k passedKey) (requests []positionRequest) {
	v := j.check.plainSubject.View
	isPending := func(x int32) bool { return v.Info[x] }
	if !slices.ContainsFunc(k.linearization, isPending) {
		return nil
	}
	needsPosition := algo.Set(algo.Filter(j.cutter.WritesWithOwnPositions(k.linearization), isPending))
	ceilings := make([]int64, len(k.linearization))
	ceiling := int64(noUpper)
	for i, x := range slices.Backward(k.linearization) {
		ceiling = min(ceiling, j.places[x].ceiling)
		if position, ok := j.recordedPosition(x); ok {
			ceiling = min(ceiling, position)
		}
		ceilings[i] = ceiling
	}
	floor := int64(noLower)
	if k.past.position != nil {
		floor = *k.past.position
	}
	for i, x := range k.linearization {
		floor = max(floor, j.places[x].floor)
		if position, ok := j.recordedPosition(x); ok {
			floor = max(floor, position)
		}
		if needsPosition[x] && floor != noLower && ceilings[i] != noUpper {
			requests = append(requests, positionRequest{op: x, floor: floor, ceiling: ceilings[i]})
		}
	}
	return requests
}

// freePosition returns the position that the write of r had in the last window, if that is still possible, and
// otherwise the lowest one that is certainly free.
func (j *joining) freePosition(r positionRequest, given map[number]bool) (n number, found bool) {
	p := j.places[r.op]
	n = j.inLogOf(r.op, p.position)
	isFree := func() bool { return !given[n] && !j.takenPositions.has(n) }
	if r.floor < n.value && n.value <= r.ceiling && (isFree() || p.ownsPosition && !given[n]) {
		return n, true
	}
	n.value = r.floor
	if j.takenPositions.mayHaveForgotten(n) {
		n.value = j.takenPositions.forgottenUpTo[n.scope]
	}
	for n.value < r.ceiling {
		n.value++
		if isFree() {
			return n, true
		}
	}
	return n, false
}
