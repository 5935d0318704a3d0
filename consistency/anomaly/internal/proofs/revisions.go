package proofs

// This file explains violations in stores that number their writes with revisions, as etcd does. An example is a
// write that returns revision 9 when only seven writes can have happened. The engine's solver for revisions has
// already named and described such a violation in a spec.Finding. The engine does the same for an element that came out
// of a container more often than it went in, which is another count of all earlier operations.

import (
	"pinyon/consistency/anomaly/internal/cores"
	"pinyon/consistency/anomaly/internal/opset"
	"pinyon/consistency/anomaly/internal/story"
	"pinyon/consistency/anomaly/internal/wording"
	"pinyon/internal/algo"
)

// RevisionViolation returns the story of the engine's finding. A revision counts every write before it, so no
// search would make the core small. The core is only widened until it is a violation by itself, and the story
// shows just the operations that the engine named.
func RevisionViolation(e *cores.Explorer) *story.Story {
	f := e.Proof.Finding
	named := opset.Union(e.Proof.Ops)
	e.WidenUntilViolation(named)
	return story.TellWords(e, f.Name, algo.SortedFunc(named, e.ByCall), wording.Sentence(f.Text))
}
