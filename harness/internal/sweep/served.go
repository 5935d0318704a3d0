package sweep

import (
	"slices"
	"time"

	"pinyon/engine/history"
	"pinyon/faultnet"
	"pinyon/harness/internal/nemesis"
	"pinyon/internal/algo"
)

// settleWithin is how long a majority may take to notice that its leader is on
// the other side of a cut, and to have another.
const settleWithin = 500 * time.Millisecond

// Served counts the operations that were answered with ok while the network was
// cut, from call to answer, by nodes that could still reach a majority both ways.
// cuts is how many faults left somebody such a majority for long enough to use
// it: they were seen to work, lasted for settleWithin, and nothing else was
// broken meanwhile (a majority one of whose nodes is dead is none).
func Served(h *history.Raw, nodes []string, evidence []nemesis.Evidence) (ops, cuts int) {
	for i, e := range evidence {
		side := majoritySide(nodes, e.Step)
		if !e.Verified || len(side) == 0 || e.To-e.From < int64(settleWithin) || overlapped(evidence, i) {
			continue
		}
		cuts++
		for i := range h.Len() {
			op := h.Op(i)
			if op.Outcome == history.OK && side[op.Node] && op.Invoke >= e.From && op.Return <= e.To {
				ops++
			}
		}
	}
	return ops, cuts
}

// overlapped reports whether another fault was under way during the i-th.
func overlapped(evidence []nemesis.Evidence, i int) bool {
	others := slices.Delete(slices.Clone(evidence), i, i+1)
	return slices.ContainsFunc(others, func(e nemesis.Evidence) bool {
		return e.Applied && e.From < evidence[i].To && evidence[i].From < e.To
	})
}

// majoritySide are the nodes from which a majority (with the node itself) can be
// reached and answers during a cut of links between nodes; none where the step
// is no such cut, or leaves no majority.
func majoritySide(nodes []string, s faultnet.Step) map[string]bool {
	if s.Kind != faultnet.Drop || len(s.Links) == 0 {
		return nil
	}
	cut := func(a, b string) bool { return slices.Contains(s.Links, faultnet.Link{From: a, To: b}) }
	side := algo.Set(algo.Filter(nodes, func(a string) bool {
		return algo.Count(nodes, func(b string) bool { return a == b || !cut(a, b) && !cut(b, a) }) > len(nodes)/2
	}))
	if len(side) == len(nodes) {
		return nil // everybody can: there is no side
	}
	return side
}
