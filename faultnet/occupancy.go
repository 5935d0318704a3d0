package faultnet

import (
	"fmt"
	"time"
)

// occupancy finds steps that get into each other's way: while one holds a node,
// or a way of a link, another may not, or the end of the first would end the
// second. Leader may be any node.
type occupancy struct {
	t    Topology
	ends map[place]taking
}

// place is a node (To is empty), or one way of a link.
type place struct {
	link Link
	side int
}

// taking says until when a place is taken, and by whom.
type taking struct {
	end  time.Duration
	step string
}

// add takes what step touches; steps come in the order of At.
func (o *occupancy) add(step Step, name string) error {
	for _, p := range o.places(step) {
		if t, ok := o.ends[p]; ok && step.At < t.end {
			return fmt.Errorf("starts at %v on %s, which %s holds until %v; expected no overlap (%s may be any node)", step.At, p, t.step, t.end, Leader)
		}
	}
	for _, p := range o.places(step) {
		o.ends[p] = taking{step.End(), name}
	}
	return nil
}

// places lists what step may touch, whoever leads.
func (o *occupancy) places(step Step) []place {
	if step.Kind == Action {
		return nil // an action leaves nothing to take back, and a fault in the middle of one is a good test
	}
	nodes, links := step.expand(o.t, o.t.Nodes)
	all := mapped(nodes, func(node string) place { return place{link: Link{From: node}} })
	for _, l := range links {
		for _, side := range step.Way.sides() {
			all = append(all, place{l, side})
		}
	}
	return all
}

func (p place) String() string {
	if p.link.To == "" {
		return p.link.From
	}
	return p.link.String() + " " + wayNames[p.side+1]
}
