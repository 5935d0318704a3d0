package jit

// This file remembers the way to each row of a factor, so that a pass has an order.
//
// Once a factor has split, its parts go on by themselves, and only the choice of a row in each of them says which way led
// there. So the order is found backward: from a row of each last factor, through every event that made factors of others.

import (
	"slices"

	"pinyon/internal/ondemand"
)

// link is an operation that was placed in the workspace.
type link struct {
	previous trailEnd
	placement
}

// placement is an operation, with the index of its outcome in Step.Next.
type placement struct{ op, choice int32 }

// withdrawn is the choice of a link that takes back the earlier placement of a read.
const withdrawn = -1

// trailEnd is the index of a link. If it is negative, it stands for a row of the product of the inputs.
type trailEnd int32

func startOfTrail(row int) trailEnd { return ^trailEnd(row) }

// transition is one replacement of factors. Each field is where its part of a list in trail begins.
type transition struct{ inputs, outputs, ends int }

// trail has the transitions of a round. A factor's id is its index in rowCounts.
type trail struct {
	transitions []transition
	inputIDs    []int32
	rowCounts   []int32
	// ends has, for each combination of rows of the outputs, the way to it. The last factor is the lowest digit.
	trailEnds []trailEnd
	links     []link
}

func (t *trail) bytes() int64 {
	return int64(24*cap(t.transitions) + 4*(cap(t.inputIDs)+cap(t.rowCounts)+cap(t.trailEnds)) + 12*cap(t.links))
}

// link returns the trail that goes on with an operation.
func (t *trail) link(previous trailEnd, op, choice int32) trailEnd {
	t.links = append(t.links, link{previous, placement{op, choice}})
	return trailEnd(len(t.links) - 1)
}

// recordTransition notes that the groups are about to replace the inputs of the workspace.
func (r *round) recordTransition() {
	first := len(r.trailEnds)
	r.transitions = append(r.transitions, transition{inputs: len(r.inputIDs), outputs: len(r.rowCounts), ends: first})
	for _, f := range r.work.inputs {
		r.inputIDs = append(r.inputIDs, f.id)
	}
	r.trailEnds = append(r.trailEnds, make([]trailEnd, len(r.rows))...)
	for i, row := range r.rows {
		combination := 0
		for _, g := range r.groups {
			combination = combination*len(g.firsts) + int(g.ids[i])
		}
		r.trailEnds[first+combination] = r.work.trails[row]
	}
}

// placements returns a legal order that leads to one of the present configurations, without the reads that are left out.
func (r *round) placements() []placement {
	chosen := make([]int32, len(r.rowCounts)) // by id: a row
	for _, f := range r.factors {
		chosen[f.id] = r.bestRow(f)
	}
	var backward []placement
	isDecided := make([]bool, len(r.ops)) // a read that was placed several times stands at its last place
	following := transition{inputs: len(r.inputIDs), outputs: len(r.rowCounts)}
	for _, t := range slices.Backward(r.transitions) {
		combination := 0
		for id := t.outputs; id < following.outputs; id++ {
			combination = combination*int(r.rowCounts[id]) + int(chosen[id])
		}
		end := r.trailEnds[t.ends+combination]
		for ; end >= 0; end = r.links[end].previous {
			p := r.links[end].placement
			if !isDecided[p.op] && p.choice != withdrawn && r.ops[p.op].role != leftOut {
				backward = append(backward, p)
			}
			isDecided[p.op] = true
		}
		digits := int32(^end)
		for _, id := range slices.Backward(r.inputIDs[t.inputs:following.inputs]) {
			chosen[id] = digits % r.rowCounts[id]
			digits /= r.rowCounts[id]
		}
		following = t
	}
	slices.Reverse(backward)
	return backward
}

// bestRow returns the row of f that has placed the most completed operations, with the fewest pending ones.
func (r *round) bestRow(f *factor) (best int32) {
	bestScore := 0
	for i := range f.count {
		score := 0
		for column, v := range f.columns {
			switch {
			case r.isKey(v) || f.row(i)[column] == 0:
			case r.Pending[v]:
				score--
			default:
				score += len(f.columns)
			}
		}
		if i == 0 || score > bestScore {
			best = int32(i)
			bestScore = score
		}
	}
	return best
}

// keyValues is the state in a replay of placements.
type keyValues struct {
	table   *ondemand.Table
	changed map[int32]int32
}

func newKeyValues(t *ondemand.Table) keyValues {
	return keyValues{table: t, changed: map[int32]int32{}}
}

func (v keyValues) get(key int32) int32 {
	if value, isChanged := v.changed[key]; isChanged {
		return value
	}
	return v.table.Initial(key)
}

func (v keyValues) apply(changes []ondemand.Change) {
	for _, c := range changes {
		v.changed[c.Key] = c.Value
	}
}
