package anomaly

// This file explains violations in stores that number their writes with revisions, as etcd does. An example is a
// write that returns revision 9 when only seven writes can have happened. The engine's solver for revisions has
// already named and described such a violation in a spec.Finding. The engine does the same for an element that came out
// of a container more often than it went in, which is another count of all earlier operations.

import "pinyon/internal/algo"

// revisionViolation returns the story of the engine's finding. A revision counts every write before it, so no
// search would make the core small. The core is only widened until it is a violation by itself, and the story
// shows just the operations that the engine named.
func (e *explainer) revisionViolation() *story {
	f := e.proof.Finding
	named := union(e.proof.Ops)
	e.widenUntilViolation(named)
	return e.tellWords(Name(f.Name), algo.SortedFunc(named, e.byCall), sentence(f.Text))
}

// widenUntilViolation makes the core a violation by itself that has the named operations as its seeds.
func (e *explainer) widenUntilViolation(named []int32) {
	e.widen(named, e.pool, func(more []int32) bool {
		c := e.cut(e.closure(union(named, more)))
		if !e.violates(c) {
			return false
		}
		e.core = c
		return true
	})
	e.supportOracles()
	e.core.seeds = named
}
