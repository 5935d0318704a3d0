package verify

// This file is for a session whose positions on one key come from different oracles or logs. No comparison shows whether
// such a session went back, so its guarantees give no pairs, and are left to the replay of an order.

import (
	"slices"

	"pinyon/engine/spec"
)

// findMixed sets isMixed.
func (p *positioned) findMixed() {
	v := p.view
	for _, session := range sessions(v) {
		examples := map[int32][]int32{} // by key: one operation for each set of logs
		isKeyMixed := map[int32]bool{}
		for _, x := range session {
			key := v.Key[x]
			hasSameLogs := func(y int32) bool { return !p.hasOwnLog(x, y) && !p.hasOwnLog(y, x) }
			if v.Info[x] || p.occupies(x) || isKeyMixed[key] || slices.ContainsFunc(examples[key], hasSameLogs) {
				continue
			}
			hasOtherLogs := func(y int32) bool { return p.hasOwnLog(x, y) && p.hasOwnLog(y, x) }
			isKeyMixed[key] = slices.ContainsFunc(examples[key], hasOtherLogs)
			examples[key] = append(examples[key], x)
		}
		for _, x := range session {
			p.isMixed[x] = isKeyMixed[v.Key[x]] && !p.occupies(x)
		}
	}
}

// hasOwnLog reports whether x has a position that cannot be compared with any of y.
func (p *positioned) hasOwnLog(x, y int32) bool {
	return slices.ContainsFunc(p.positions, func(of Positions) bool {
		_, _, isPlaced := of.PositionOf(x)
		_, isComparable := p.distance(of, x, y)
		return isPlaced && !isComparable
	})
}

// isOnlyMixed reports whether the pair of x and a read that must see it is missing only because their session is mixed.
// If the read comes first, even the order of a pass must then have no change between the two.
func (p *positioned) isOnlyMixed(x, read int32) bool { return p.isMixed[x] && !p.mayBeAheadOf(x, read) }

// hasNoChange reports whether the key stays the same from a read up to and including the later operation x.
func (r *replay) hasNoChange(read, x int32) bool {
	return r.after[read].epoch == r.after[x].epoch && r.after[read].changes == r.after[x].changes
}

// goesBackAcrossWrite reports whether the edges are a cycle through a write that changed its key. Each edge must lead to
// the same state of that key or a later one, which the guarantees on that key do even in a mixed session.
func (c *checker) goesBackAcrossWrite(edges []spec.Edge) bool {
	p := c.file.byPositions
	isMixed := func(e spec.Edge) bool { return p.isMixed[e.From] && p.mustSee(e.From, e.To) && !c.extra(e.From, e.To) }
	if p == nil || !slices.ContainsFunc(edges, isMixed) {
		return false
	}
	key := p.view.Key[edges[slices.IndexFunc(edges, isMixed)].From]
	isChange := func(e spec.Edge) bool { return p.view.Key[e.From] == key && p.occupies(e.From) }
	leadsOn := func(a, b int32) bool { return c.extra(a, b) || p.view.Key[a] == key && p.mustSee(a, b) }
	return slices.ContainsFunc(edges, isChange) && checkCycle(c.Definition, c.subject, leadsOn, edges) == nil
}

// refuseUnlessMixed is the result for a cycle or counterexample, made of ops, that has failed with err. If it may rest on
// the pairs of a mixed session, the verdict may still be right, so the caller gets the chance to decide it again.
func (c *checker) refuseUnlessMixed(part *FilePart, ops []int32, err error) Result {
	p := c.file.byPositions
	if p == nil || !slices.ContainsFunc(ops, func(x int32) bool { return p.isMixed[x] }) {
		return refuse("%s: %v", proofOf(part.Key), err)
	}
	return cannot("%s relies on the order of a session whose positions come from different logs", proofOf(part.Key))
}
