package nemesis

import (
	"slices"

	"pinyon/faultnet"
)

// absentNodes returns those of the clients' nodes that a resolved step pauses, or cuts off from a majority of the
// store's nodes. Unlike a killed node, such a node takes calls without knowing that the others have moved on.
func absentNodes(t faultnet.Topology, step faultnet.Step) []string {
	cutsLinks := slices.Contains([]faultnet.Kind{faultnet.Drop, faultnet.Stall, faultnet.Reset, faultnet.Refuse}, step.Kind)
	var absent []string
	for _, node := range t.Dialed() {
		reached := 0
		for _, other := range t.Nodes {
			if !slices.Contains(step.Links, faultnet.Link{From: node, To: other}) &&
				!slices.Contains(step.Links, faultnet.Link{From: other, To: node}) {
				reached++
			}
		}
		if cutsLinks && reached <= len(t.Nodes)/2 || step.Kind == faultnet.Pause && slices.Contains(step.Nodes, node) {
			absent = append(absent, node)
		}
	}
	return absent
}
