package walk

// This file lets the relaxed search start in the middle of the log, at an anchor: an operation that is legal in only
// one state, such as a read. Whatever came before it, every order has the same state there. So the proof of a violation
// need not repeat the whole walk.

import (
	"slices"

	"pinyon/engine/spec"
)

// maxUncertainWrites limits the writes that may come either before or after the anchor. Each doubles the
// configurations.
const maxUncertainWrites = 4

// startsInTheMiddle returns configurations of which any order passes through one, or one that can do more. They are at
// a stage no later than latest. order is legal, and has placed the backbone up to that stage. The result is nil if
// there is no anchor near that stage.
func (m *mover) startsInTheMiddle(order []int32, latest int) []configuration {
	const maxDistance, maxAttempts = 256, 8
	// A watcher would have to know what was placed before.
	if m.watcher != nil || m.view.Read == nil || !m.states.HasOneKey() {
		return nil
	}
	attempts := 0
	for stage := latest; stage >= max(0, latest-maxDistance) && attempts < maxAttempts; stage-- {
		anchor := m.backbone[stage]
		if !spec.ShowsWholeState(m.Machine, anchor) {
			continue
		}
		attempts++
		following, uncertain := m.around(anchor, int32(stage))
		if len(uncertain) > maxUncertainWrites {
			continue
		}
		after := configuration{stage: int32(stage), state: m.stateAt(order, anchor), cursor: beforeLog}
		if m.log != nil {
			after.cursor = m.bounds.low[anchor]
		}
		return m.withEachSubset(after, following, uncertain)
	}
	return nil
}

// around sorts the operations that are released by the stage of the anchor, and that need not come before it. following
// has those that come after it or are pending, and uncertain the other writes. The reads are left out, as if they had
// been placed.
func (m *mover) around(anchor, stage int32) (following, uncertain []int32) {
	released := m.releases.All[:m.releases.From[stage+1]]
	m.work += int64(len(released) / waitingPerStep)
	for _, op := range released {
		switch {
		case op == anchor || m.precedes(op, anchor):
		case m.view.Info[op] || m.precedes(anchor, op):
			following = append(following, op)
		case !m.view.Read[op]:
			uncertain = append(uncertain, op)
		}
	}
	return following, uncertain
}

// stateAt returns the state after the operation last of a legal order.
func (m *mover) stateAt(order []int32, last int32) int32 {
	state := m.Machine.Init(m.view.Key[0])
	for _, op := range order[:slices.Index(order, last)+1] {
		state, _ = m.step(state, op)
	}
	m.work += int64(len(order) / waitingPerStep) // such models remember their steps
	return state
}

// withEachSubset returns a copy of c for each subset of uncertain, in which that subset and all of following wait.
func (m *mover) withEachSubset(c configuration, following, uncertain []int32) (all []configuration) {
	for subset := range 1 << len(uncertain) {
		c.waiting = slices.Clone(following)
		for i, op := range uncertain {
			if subset&(1<<i) != 0 {
				c.waiting = append(c.waiting, op)
			}
		}
		slices.SortStableFunc(c.waiting, func(a, b int32) int { return int(m.rank[a] - m.rank[b]) })
		all = append(all, c)
	}
	return all
}
