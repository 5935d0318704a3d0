package repair

// This file has the order that the searches try first. It is the longest order, until some repair has come farther.

import (
	"cmp"
	"slices"
)

type guide struct {
	ops   []int32
	place []int32 // the index in ops of each operation, or -1
	// shared is how many of its first steps are those of the longest order.
	shared int
}

// setGuide makes the order that ends at a node the guide.
func (d *Diagnosis) setGuide(end int32) {
	g := guide{place: slices.Repeat([]int32{-1}, d.view.N)}
	for _, n := range d.pathTo(end) {
		if op := d.nodes[n].op; op != inserted {
			g.place[op] = int32(len(g.ops))
			g.ops = append(g.ops, op)
		}
	}
	for g.shared < min(len(g.ops), len(d.Steps)) && g.ops[g.shared] == d.Steps[g.shared].Op {
		g.shared++
	}
	d.guide = g
}

// pendingAfter returns the pending write that follows the last operation of the node n in the guide, or -1.
func (d *Diagnosis) pendingAfter(n int32) int32 {
	for n != root && d.nodes[n].op == inserted {
		n = d.nodes[n].parent
	}
	rest := d.guide.ops
	if n != root {
		place := d.guide.place[d.nodes[n].op]
		if place < 0 {
			return -1
		}
		rest = rest[place+1:]
	}
	if len(rest) == 0 || !d.view.Info[rest[0]] {
		return -1
	}
	return rest[0]
}

// byLikelihood sorts completed operations as the guide has them. The others follow: first the reads, and then the
// writes by the middle of their intervals.
func (d *Diagnosis) byLikelihood(a, b int32) int {
	if place := d.guide.place; place[a] != place[b] {
		return cmp.Compare(uint32(place[a]), uint32(place[b])) // -1 becomes the greatest
	}
	if d.isRead(a) != d.isRead(b) {
		if d.isRead(a) {
			return -1
		}
		return 1
	}
	v := d.view
	return cmp.Or(cmp.Compare(v.Call[a]/2+v.Ret[a]/2, v.Call[b]/2+v.Ret[b]/2), cmp.Compare(a, b))
}
