package nemesis

import (
	"slices"

	"pinyon/faultnet"
	"pinyon/internal/algo"
)

// absentNodes returns those of the clients' nodes that a resolved step pauses, or cuts off from a majority of the
// store's nodes. Unlike a killed node, such a node takes calls without knowing that the others have moved on.
func absentNodes(t faultnet.Topology, step faultnet.Step) []string {
	cutsLinks := slices.Contains([]faultnet.Kind{faultnet.Drop, faultnet.Stall, faultnet.Reset, faultnet.Refuse}, step.Kind)
	hits := func(from, to string) bool { return slices.Contains(step.Links, faultnet.Link{From: from, To: to}) }
	return algo.Filter(t.Dialed(), func(node string) bool {
		reached := algo.Count(t.Nodes, func(other string) bool { return !hits(node, other) && !hits(other, node) })
		isPaused := step.Kind == faultnet.Pause && slices.Contains(step.Nodes, node)
		return isPaused || cutsLinks && reached <= len(t.Nodes)/2
	})
}
