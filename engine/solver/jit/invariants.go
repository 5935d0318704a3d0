package jit

// This file asserts what a violation rests on. See package invariant.

import (
	"slices"

	"pinyon/internal/invariant"
)

// isDone is window.isDone for the form that a node keeps.
func (w savedWindow) isDone(x rank) bool {
	found := w.from(x / wordBits)
	return x < w.first || found != nil && found.index == x/wordBits && found.done&(1<<(x%wordBits)) != 0
}

// assertOneCanDoAllOfOther compares the cursor with n operation by operation, before one of the two is dropped.
func (s *Search) assertOneCanDoAllOfOther(n *node, keepsNode bool) {
	// Unlike most, this check should cover windows of several words.
	if !invariant.Enabled || len(s.opAt) > 4*wordBits {
		return
	}
	invariant.Assert(n.state == s.at.state, "a configuration is dropped only for one with the same state")
	for x := range rank(len(s.opAt)) {
		saved := n.ofCompleted
		if s.isPending(x) {
			saved = n.ofPending
		}
		byKept, byDropped := s.windowOf(x).isDone(x), saved.isDone(x)
		if keepsNode {
			byKept, byDropped = byDropped, byKept
		}
		switch {
		case s.isPending(x):
			invariant.Assert(byDropped || !byKept,
				"a configuration is dropped only for one with all its pending operations left")
		case s.isRead(x):
			invariant.Assert(byKept || !byDropped, "a configuration is dropped only for one that has placed all its reads")
		default:
			invariant.Assert(byKept == byDropped, "a configuration is dropped only for one with the same completed writes")
		}
	}
}

// assertNoneIsHeldBack checks the ready operations of the cursor against the clocks, pair by pair. An operation that
// never becomes ready looks like a violation.
func (s *Search) assertNoneIsHeldBack() {
	if !invariant.Enabled || len(s.opAt) > invariant.FewOps/2 {
		return
	}
	for x := range rank(len(s.opAt)) {
		w := s.windowOf(x)
		if w.isDone(x) || w.ready.Test(uint(x)) || s.In[s.opAt[x]] > s.lastCall {
			continue
		}
		mustWait := false
		for _, c := range s.Clocks {
			missing := 0
			for y := s.at.ofCompleted.first; y < s.completed; y++ {
				if y != x && !s.at.ofCompleted.isDone(y) && c.Precedes(s.opAt[y], s.opAt[x]) {
					missing++
				}
			}
			mustWait = mustWait || missing > c.MayMiss
		}
		invariant.Assert(mustWait, "an operation is ready as soon as the clocks allow")
	}
}

// assertPrecedes checks that placing x takes the chance of the pending operation y, which is then never tried again.
func (s *Search) assertPrecedes(y, x rank) {
	if !invariant.Enabled {
		return
	}
	precedes := slices.ContainsFunc(s.Clocks, func(c Clock) bool { return c.Precedes(s.opAt[y], s.opAt[x]) })
	invariant.Assert(precedes, "a pending operation loses its chance only to a successor")
}

// assertNoOrderIsAdded checks that an operation ends before another begins only if hard order says so, directly or by
// way of others. Only a delayed read may begin later than that.
func (t *timeline) assertNoOrderIsAdded(p *Problem, isDelayed []bool) {
	if !invariant.Enabled || len(p.Ops) > invariant.FewOps {
		return
	}
	precedes := p.Keys.Precedes
	if precedes == nil {
		precedes = p.Clocks[0].Precedes
	}
	for _, later := range p.Ops {
		found := []int32{later}
		for i := 0; i < len(found); i++ {
			for _, x := range p.Ops {
				if !p.Pending[x] && precedes(x, found[i]) && !slices.Contains(found, x) {
					found = append(found, x)
				}
			}
		}
		for _, x := range p.Ops {
			isAdded := !p.Pending[x] && t.ends[x] < t.begins[later] && !slices.Contains(found, x)
			invariant.Assert(!isAdded || isDelayed[later], "an operation waits only for the ends of its predecessors")
		}
	}
}

// assertRowsAreCombinations checks, after settle has made its factors, that they have each row of the workspace.
func (r *round) assertRowsAreCombinations() {
	if !invariant.Enabled {
		return
	}
	for i, row := range r.rows {
		for column, v := range r.work.columns {
			state := r.variables[v]
			value := state.value
			for k, f := range r.factors[len(r.factors)-len(r.groups):] {
				if f == state.owner {
					value = f.row(int(r.groups[k].ids[i]))[state.column]
				}
			}
			invariant.Assert(value == r.work.row(int(row))[column], "splitting a table loses no configuration")
		}
	}
}

// assertWatchersAreListed checks that an operation which may still be placed will be tried again after a change of any
// variable that it has depended on.
func (r *round) assertWatchersAreListed() {
	if !invariant.Enabled || len(r.ops) > invariant.FewOps {
		return
	}
	for op, state := range r.ops {
		own := r.variables[op]
		if state.phase != open || own.owner == nil && own.value == 1 && !r.mayBeSpoiled(int32(op)) {
			continue
		}
		for _, v := range state.touched.list {
			invariant.Assert(slices.Contains(r.variables[v].watchers, int32(op)), "an open operation watches its variables")
		}
	}
}
