package anomaly

// This file explains a violation that the walk along the log has found. The usual search for a small core suits it
// badly in two cases. If a timed-out write would explain everything but has no room in the log, the values alone show
// nothing wrong. And if each result depends on all earlier updates, leaving out reads only makes the timeouts hard to
// decide.

import (
	"fmt"

	"pinyon/engine"
	"pinyon/engine/spec"
	"pinyon/internal/algo"
)

// alongLog returns the story of the part p, or nil if the usual patterns should tell it.
func (e *explainer) alongLog(p *spec.Part) *story {
	if p.Engine != engine.WalkEngine || e.stuck < 0 || e.bare {
		return nil
	}
	lacksRoom := e.proof.Finding != nil
	if !lacksRoom && !e.reliesOnHints {
		return nil
	}
	if !lacksRoom || !e.suitsPatterns() {
		if s := e.diagnose(); s != nil {
			if lacksRoom {
				s.context = append(s.context, sentence(e.proof.Finding.Text))
			}
			return s
		}
	}
	named := union(e.proof.Ops, []int32{e.stuck})
	e.core = core{ops: e.v.Positions(), seeds: named, whole: true} // other keys occupy positions too
	if !e.reliesOnHints {
		e.widenUntilViolation(named)
	}
	s := e.endOfLongestOrder()
	if p.Explain.State != "" {
		s.conclusion += fmt.Sprintf(" The state is then %s.", Clip(p.Explain.State, quoted))
	}
	if lacksRoom {
		s.ops = algo.SortedFunc(union(s.ops, named), e.byCall)
		s.links = nil
		s.linkInOrder()
		s.conclusion += " " + sentence(e.proof.Finding.Text)
	}
	// Another initial value would have spoiled the results of a long order.
	s.anyStart = lacksRoom || len(p.Explain.Prefix) > ownCore
	return s
}

// HardWithoutHints reports whether an explanation so far has shown that a brief check without the hints would be in
// vain.
func (c *Case) HardWithoutHints() bool { return c.hardWithoutHints }

// findRelianceOnHints sets reliesOnHints: the part is long, has many pending updates, and its results may depend on all
// earlier updates. Only the walk decides that, and it needs both the hints and the reads.
func (e *explainer) findRelianceOnHints() {
	const fewPendingUpdates = 12
	if len(e.hints.Hard) == 0 || len(e.pool) <= ownCore || e.bare {
		return
	}
	pending := algo.Count(e.pool, func(x int32) bool { return !e.completed(x) && e.isUpdate(x) })
	hasSmallCores := e.isOftenOverwritten() || e.plain && e.elements != nil || e.txns != nil
	e.reliesOnHints = pending > fewPendingUpdates && !hasSmallCores
	e.c.hardWithoutHints = e.c.hardWithoutHints || e.reliesOnHints
}

// isOftenOverwritten reports whether the object is like a register, and a fair part of its updates store a known value
// whatever they find. What came before such an update does not matter to later results.
func (e *explainer) isOftenOverwritten() bool {
	if e.registers == nil {
		return false
	}
	const maxUpdatesPerOverwrite = 10
	updates := filter(e.pool, func(x int32) bool { return e.isUpdate(x) && e.completed(x) })
	overwrites := func(x int32) bool { return e.registers.leaves[x] >= 0 && e.registers.finds[x] < 0 }
	return maxUpdatesPerOverwrite*algo.Count(updates, overwrites) >= len(updates)
}
