package question

import (
	"slices"
	"strings"

	"pinyon/consistency/internal/levels"
	"pinyon/engine/order"
	"pinyon/internal/algo"
)

// splits reports whether the history may be split by key: the level is local,
// and no hard order between operations of different keys goes beyond real
// time (see the package comment).
func (q *Question) splits() bool {
	if !q.Level.Local || q.hintsContradictKeys() {
		return false
	}
	if q.Level.IsMaxStaleness { // a promise about each key, to which one clock across the keys adds nothing
		return !q.hintsChainAcrossKeys()
	}
	tiesKeysTogether := func(s order.Source) bool {
		return s.CrossKey || s.Name == order.SessionName && !s.PerKey && !q.sessionInRealTime(s)
	}
	return !slices.ContainsFunc(q.Rules.Hard, tiesKeysTogether)
}

// sessionInRealTime reports whether every session edge between operations of
// different keys is a real-time edge too. Where a return and the next call
// stand at one instant, or within the clock error, it need not be, and then
// two keys can forbid together what each allows alone.
func (q *Question) sessionInRealTime(session order.Source) bool {
	clock, ok := session.Relation.(*order.Clock)
	if !ok {
		return false
	}
	if len(q.View.KeyName) == 1 {
		return true
	}
	for b, a := range q.lastOfOtherKey(clock) {
		if a >= 0 && !q.inRealTime(a, int32(b)) {
			return false
		}
	}
	return true
}

// lastOfOtherKey finds for each operation the last one of its session before
// it with another key (-1: none). Earlier ones returned no later.
func (q *Question) lastOfOtherKey(session *order.Clock) []int32 {
	v := q.View
	bySession := levels.SortedBySession(v, session)
	last := make([]int32, v.N)
	type pair struct{ a, b int32 } // last operation, and last one of another key than a's
	latest := slices.Repeat([]pair{{-1, -1}}, len(v.ProcessName))
	before := slices.Clone(latest) // as it was before the siblings of x
	for _, x := range bySession {
		p := latest[v.Process[x]]
		ok := p.a >= 0
		if !ok || !v.Siblings(p.a, x) {
			before[v.Process[x]] = p
		}
		last[x] = -1
		if p := before[v.Process[x]]; p.a >= 0 && session.In[x] != order.InNever {
			if v.Key[p.a] != v.Key[x] {
				last[x] = p.a
			} else {
				last[x] = p.b
			}
		}
		if session.Out[x] == order.OutNever {
			continue
		}
		if ok && v.Key[p.a] != v.Key[x] {
			p.b = p.a
		}
		latest[v.Process[x]] = pair{x, p.b}
	}
	return last
}

// inRealTime reports whether a source of real time orders a before b.
func (q *Question) inRealTime(a, b int32) bool {
	for i := range q.Rules.Hard {
		if s := &q.Rules.Hard[i]; s.Name == order.RealTimeName && s.Precedes(a, b) {
			return true
		}
	}
	return false
}

// hintsContradictKeys reports whether an oracle has found a contradiction between operations of different keys.
// The history must then not be split, because no single key would show it.
func (q *Question) hintsContradictKeys() bool {
	return slices.ContainsFunc(q.Rules.Findings, func(f order.Finding) bool {
		return slices.ContainsFunc(f.Ops, func(x int32) bool { return q.View.Key[x] != q.View.Key[f.Ops[0]] })
	})
}

// hintsChainAcrossKeys reports whether several oracles or rules order different keys. One of them may put an operation
// before a call on another key, and the next put that call before a second operation of the first key.
func (q *Question) hintsChainAcrossKeys() bool {
	ordersAllKeys := func(o order.Oracle) bool { return o.AllKeys }
	return len(q.Subject.View.KeyName) > 1 &&
		(algo.Count(q.Oracles, ordersAllKeys) > 1 || slices.ContainsFunc(q.oracleUses, oracleUse.rulesMayChainAcrossKeys))
}

// rulesMayChainAcrossKeys reports whether the rules that an oracle file lists under "hard" may order two operations only
// by way of another key. A single clock cannot, because it is transitive.
func (u oracleUse) rulesMayChainAcrossKeys() bool {
	isRule := func(s order.Statement) bool { return strings.HasPrefix(s.Name, "hard") }
	if !u.AllKeys || len(u.hard) == 0 || !slices.ContainsFunc(u.Statements, isRule) {
		return false
	}
	return len(u.hard) > 1 || HintClock(u.hard[0]) == nil
}
