package verify

// This file recognizes the uses of exact positions for which the verifier has no rule. A proof whose answer would
// depend on such a rule is not checkable.

import (
	"slices"

	"pinyon/engine/history"
	"pinyon/engine/spec"
	"pinyon/internal/leveldef"
)

// The values of positioned.doubt.
const (
	doubtOfSeveralLogs = "a key has positions in several logs, and may have changed between two reads of one position"
	doubtOfObstacle    = "a key changes between two operations that must have seen one state of it, " +
		"and another operation may keep them apart"
	doubtOfDisclaimer = "the check could not tell whether the operations at one position saw the same writes"
)

// unlessInDoubt returns r, unless r rests on an order that is in doubt. Such an order has been let through, so it can
// have made the verifier accept a pass, or refuse a violation.
func (f *File) unlessInDoubt(r Result) Result {
	favored := Accepted
	if f.Verdict == spec.Violation.String() {
		favored = Refused
	}
	switch {
	case r.Answer != favored:
		return r
	case f.byPositions != nil && f.byPositions.doubt != "":
		return cannot("%s", f.byPositions.doubt)
	case f.IgnoresPositions && favored == Accepted:
		return cannot(doubtOfDisclaimer)
	}
	return r
}

// isAttempt reports whether op tried to write, whatever came of that.
func (p *positioned) isAttempt(op int32) bool {
	effect := p.view.Effect(op)
	return !p.view.Read[op] || effect.Refused || effect.Stores != history.Absent || effect.Change == history.Writes
}

// hasKeyInSeveralLogs reports whether one oracle gives two operations of a key positions that cannot be compared.
func (p *positioned) hasKeyInSeveralLogs() bool {
	v := p.view
	return slices.ContainsFunc(p.positions, func(of Positions) bool {
		logOf := map[int32]int32{} // by key
		return slices.ContainsFunc(v.Positions(), func(x int32) bool {
			log, _, isPlaced := of.PositionOf(x)
			if !isPlaced || v.Info[x] || v.Effect(x).OnKey != nil { // the keys of one object may each have a log
				return false
			}
			other, isKnown := logOf[v.Key[x]]
			logOf[v.Key[x]] = log
			return isKnown && other != log
		})
	})
}

// hasObstacle reports whether the key changes between the first and the last member of a group, and a completed
// operation stands there whose place no one oracle relates to both. That operation may have to follow the first member
// and precede the last, so that the two cannot meet. An operation that nothing orders is no obstacle.
func (g *keyGroups) hasObstacle(key int32) bool {
	v := g.view
	for root, members := range g.members {
		first := members[0]
		last := members[len(members)-1]
		if g.hasSeveralKeys(first) || g.hasNoChange(first, last) {
			continue
		}
		isObstacle := func(op int32) bool {
			if _, isInGroup := g.sameAs[op]; v.Info[op] || isInGroup && g.root(op) == root {
				return false
			}
			isRelated := slices.ContainsFunc(g.positions, func(of Positions) bool {
				_, followsFirst := g.distance(of, first, op)
				_, precedesLast := g.distance(of, op, last)
				return followsFirst && precedesLast
			})
			return !isRelated && !g.isUnordered(op)
		}
		if slices.ContainsFunc(g.ops[key][g.index[first]:g.index[last]], isObstacle) {
			return true
		}
	}
	return false
}

// hasSeveralKeys reports whether the object of op has several keys. Exact positions do not promise that such an object
// stays the same between two reads.
func (p *positioned) hasSeveralKeys(op int32) bool {
	return p.view.OnDemand || p.subject.Transactional || p.view.Effect(op).OnKey != nil
}

// mayPrecede reports whether the hard order or their session may put a before b.
func (p *positioned) mayPrecede(a, b int32) bool {
	return a != b && (leveldef.Session(p.view, a, b) || p.hardOrder(a, b))
}

// isUnordered reports whether nothing puts op before or after any other operation. Only a weak level can leave an
// operation that free.
func (p *positioned) isUnordered(op int32) bool {
	if !p.isWeak {
		return false
	}
	for other := range int32(p.view.N) {
		if p.mayPrecede(op, other) || p.mayPrecede(other, op) {
			return false
		}
	}
	return true
}

// findDeadlines returns the keyGroups.deadlines of a key. To meet after a pending write, the first member of a group
// must move past that write. That may be impossible if the write has to follow any operation from that member on, even
// one of another key, since that operation may in turn have to follow the member.
func (g *keyGroups) findDeadlines(key int32) map[int32]int {
	deadlines := map[int32]int{}
	for root, members := range g.members {
		if g.hasSeveralKeys(root) {
			continue
		}
		mayFollowRoot := func(op int32) bool {
			precedesOp := func(other int32) bool { return g.mayPrecede(other, op) }
			return g.view.Info[op] && !g.view.Read[op] &&
				slices.ContainsFunc(g.order[g.indexInOrder[root]:g.indexInOrder[op]], precedesOp)
		}
		start := g.index[root]
		if at := slices.IndexFunc(g.ops[key][start:g.index[members[len(members)-1]]], mayFollowRoot); at >= 0 {
			deadlines[root] = start + at - 1
		}
	}
	return deadlines
}

// hasSetbackAtGoLevel reports whether exact positions may lift some pairs of File.LevelOrder. The verifier cannot tell
// which.
func (f *File) hasSetbackAtGoLevel(s *spec.Subject) bool {
	if !f.LevelOrderHasGuarantees || s.View.Read == nil {
		return false
	}
	p := &positioned{
		view: s.View, positions: f.Positions, promises: leveldef.WriteRead | leveldef.ReadRead,
		isAhead: make([]bool, s.View.N), isMixed: make([]bool, s.View.N),
	}
	return p.findSetbacks()
}
