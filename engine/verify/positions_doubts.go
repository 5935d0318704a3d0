package verify

// This file recognizes the uses of exact positions for which the verifier has no rule. A proof whose answer would
// depend on such a rule is not checkable.

import (
	"slices"

	"pinyon/engine/spec"
	"pinyon/internal/leveldef"
)

// The values of positioned.doubt.
const (
	doubtOfSeveralLogs = "a key has positions in several logs, and may have changed between two reads of one position"
	doubtOfObstacle    = "a key changes between two operations that must have seen one state of it, " +
		"and another operation may keep them apart"
)

// unlessInDoubt returns r, unless r rests on an order that is in doubt. Such an order has been let through, so it can
// have made the verifier accept a pass, or refuse a violation.
func (f *File) unlessInDoubt(r Result) Result {
	favored := Accepted
	if f.Verdict == spec.Violation.String() {
		favored = Refused
	}
	if f.byPositions == nil || f.byPositions.doubt == "" || r.Answer != favored {
		return r
	}
	return cannot("%s", f.byPositions.doubt)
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
// and precede the last, so that the two cannot meet, unless it is unordered.
func (g *keyGroups) hasObstacle(key int32) bool {
	v := g.view
	for root, members := range g.members {
		first := members[0]
		last := members[len(members)-1]
		// Exact positions do not promise that an object of several keys stays the same between two reads.
		hasSeveralKeys := v.OnDemand || g.subject.Transactional || v.Effect(first).OnKey != nil
		if hasSeveralKeys || g.hasNoChange(first, last) {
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

// isUnordered reports whether neither the level nor an oracle puts op before or after any other operation. Only the weak
// levels can leave an operation that free, since they order nothing but the operations of one session.
func (p *positioned) isUnordered(op int32) bool {
	if !p.isWeak {
		return false
	}
	mayPrecede := func(a, b int32) bool { return leveldef.Session(p.view, a, b) || p.extra != nil && p.extra(a, b) }
	for other := range int32(p.view.N) {
		if other != op && (mayPrecede(op, other) || mayPrecede(other, op)) {
			return false
		}
	}
	return true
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
