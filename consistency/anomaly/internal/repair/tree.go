package repair

// This file keeps the orders of all searches in one tree, and knows which operations may continue each of them.

import (
	"math"
	"slices"

	"pinyon/engine/order"
)

// node is the end of an order. Nodes are named by their index in tree.nodes.
type node struct {
	parent, op, state int32
	// length counts all steps, and results those of completed operations.
	length, results int32
	lastCalled      int32  // the operation of the order that was called last, or -1
	placed          uint64 // a hash of the set of completed operations
	// filled counts the free positions of the log that are used up, as order.Log.FreeUpTo does.
	filled     int64
	isRepaired bool
}

const (
	root = 0
	// inserted is the op of a step that a repair has added to the history.
	inserted = -1
)

type tree struct {
	nodes  []node
	chains int
	// frontier has the operations of the node current.
	frontier *order.Frontier
	current  int32
	descent  []int32 // a buffer
}

func newTree(graph *order.Graph, initial int32) tree {
	start := node{op: inserted, state: initial, lastCalled: -1, filled: order.InNever}
	return tree{nodes: []node{start}, chains: len(graph.Chains), frontier: graph.NewFrontier()}
}

func (t *tree) add(n node) int32 {
	t.nodes = append(t.nodes, n)
	return int32(len(t.nodes) - 1)
}

// moveTo takes the frontier to another node, through the last ancestor that the two have in common.
func (t *tree) moveTo(target int32) {
	t.descent = t.descent[:0]
	for ancestor := target; t.current != ancestor; {
		from := &t.nodes[t.current]
		if to := &t.nodes[ancestor]; to.length > from.length {
			t.descent = append(t.descent, to.op)
			ancestor = to.parent
			continue
		}
		if from.op != inserted {
			t.frontier.Unplace(from.op)
		}
		t.current = from.parent
	}
	for _, op := range slices.Backward(t.descent) {
		if op != inserted {
			t.frontier.Place(op)
		}
	}
	t.current = target
}

// ready returns the completed operations that hard order allows after the node n.
func (t *tree) ready(n int32) (ops []int32) {
	t.moveTo(n)
	for chain := range t.chains {
		if x := t.frontier.Head(chain); x >= 0 && t.frontier.Ready(x) {
			ops = append(ops, x)
		}
	}
	return ops
}

// pathTo returns the nodes from the root to end.
func (t *tree) pathTo(end int32) []int32 {
	path := make([]int32, t.nodes[end].length+1)
	for n := end; n != root; n = t.nodes[n].parent {
		path[t.nodes[n].length] = n
	}
	return path
}

// stepsOf returns the steps between the nodes of a path.
func (t *tree) stepsOf(path []int32) []Step {
	steps := make([]Step, len(path)-1)
	for i, n := range path[1:] {
		steps[i] = Step{Op: t.nodes[n].op, Before: t.nodes[path[i]].state, After: t.nodes[n].state}
	}
	return steps
}

// child returns the node that follows parent if op leads to a state.
func (d *Diagnosis) child(parent, op, state int32) node {
	n := d.nodes[parent]
	n.parent = parent
	n.op = op
	n.state = state
	n.length++
	if op == inserted {
		return n
	}
	if n.lastCalled < 0 || d.view.Call[op] > d.view.Call[n.lastCalled] {
		n.lastCalled = op
	}
	if !d.view.Info[op] {
		n.results++
		n.placed ^= scramble(uint64(op) + 1)
	}
	switch {
	case d.log == nil:
	case d.log.FreeUpTo(op) != order.InNever:
		n.filled = d.log.FreeUpTo(op)
	case d.log.Need(op) == order.NeedsAny && n.filled != order.InNever:
		n.filled++
	}
	return n
}

// scramble is the finalizer of SplitMix64.
func scramble(x uint64) uint64 {
	x = (x ^ x>>30) * 0xbf58476d1ce4e5b9
	x = (x ^ x>>27) * 0x94d049bb133111eb
	return x ^ x>>31
}

// allows applies the two rules that the frontier does not know to op after the node n: a pending write must not have
// expired, and the pending writes before a position of the log must have had room.
func (d *Diagnosis) allows(n, op int32) bool {
	at := &d.nodes[n]
	if d.view.Info[op] {
		hasExpired := func(s order.Source) bool { return s.Precedes(op, at.lastCalled) }
		return at.lastCalled < 0 || !slices.ContainsFunc(d.Expiry, hasExpired)
	}
	if d.log == nil || !d.log.OwnPositions || d.log.FreeUpTo(op) == order.InNever {
		return true
	}
	return at.filled <= d.log.FreeUpTo(op)
}

// hasRoom reports whether the log has a free position between the node n and the operations that are ready there.
func (d *Diagnosis) hasRoom(n int32, ready []int32) bool {
	return !slices.ContainsFunc(ready, func(x int32) bool {
		return d.log.FreeUpTo(x) != order.InNever && d.log.FreeUpTo(x) <= d.nodes[n].filled
	})
}

// now returns the earliest return of the operations that the frontier lacks. What is called later cannot come next in
// real time.
func (d *Diagnosis) now() int64 {
	earliest := int64(math.MaxInt64)
	for chain := range d.chains {
		if x := d.frontier.Head(chain); x >= 0 {
			earliest = min(earliest, d.view.Ret[x])
		}
	}
	return earliest
}
