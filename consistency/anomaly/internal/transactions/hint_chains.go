package transactions

// This file tells a chain of hints as one link. An oracle whose scope is one key orders each transaction only after the
// latest ones on its keys. So a cycle may lead through many transactions whose reads and writes play no part in it.

import (
	"pinyon/consistency/anomaly/internal/cores"
	"pinyon/consistency/anomaly/internal/scope"
	"pinyon/consistency/anomaly/internal/story"
	"pinyon/engine/solver/txn"
)

// joinHintChains returns a copy of the path and its reasons, with one edge for each run of edges that hints give.
func joinHintChains(e *cores.Explorer, path []*txn.Edge) (joined []*txn.Edge) {
	isHint := func(edge *txn.Edge) bool { return edge.Kind == txn.Hard && hardLink(e, edge).Source == scope.Hinted }
	for i, edge := range path {
		if i > 0 && isHint(path[i-1]) && isHint(edge) && joined[len(joined)-1].From != edge.To {
			joined[len(joined)-1].To = edge.To
			continue
		}
		copied := *edge
		copied.Because = joinHintChains(e, edge.Because)
		joined = append(joined, &copied)
	}
	return joined
}

// hardLink returns the link of an edge of hard order, which may be one that joinHintChains has made.
func hardLink(e *cores.Explorer, edge *txn.Edge) story.Link {
	if e.Reason(edge.From, edge.To) != nil {
		return story.HardLink(e.Scope, edge.From, edge.To)
	}
	return story.Link{From: edge.From, To: edge.To, Source: scope.Hinted, Short: string(scope.Hinted),
		Why: "by their hints, and those in between"}
}
