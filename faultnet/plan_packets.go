package faultnet

// This file plans the profiles whose faults hit single packets: loss, duplicate and reorder.

import "time"

// disturbPackets returns the plan that fills a run with faults of one kind. Each hits either the links of one node, or all
// links between nodes. The links of clients are spared, since a client's duplicated request is not the store's doing.
func disturbPackets(kind Kind) func(*planner) {
	// The plan alternates faults and pauses until the end of the run, and calls the function for each fault.
	return repeated(steady, func(p *planner, at, length time.Duration) {
		step := Step{At: at, For: length, Kind: kind, Links: []Link{{From: Every, To: Every}}}
		if p.dice.below(2) == 0 {
			node := p.anyTarget()
			step.Links = []Link{{From: Every, To: node}, {From: node, To: Every}}
		}
		percent := 10 + 5*p.dice.below(5) // 10 to 30: enough to hurt, while TCP still gets through
		step.Probability = float64(percent) / 100
		if kind == Reorder {
			step.Delay = p.dice.between(20*ms, 200*ms, ms)
		}
		p.add(step)
	})
}
