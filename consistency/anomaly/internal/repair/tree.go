package repair

// This file keeps the orders of all searches in one tree, and knows which operations may continue each of them.

import (
	"math"
	"slices"

	"pinyon/engine/order"
)

// node is the end of an order. The root has no parent.
type node struct {
	parent    *node
	op, state int32
	// length counts all steps, and results those of completed operations.
	length, results int32
	lastCalled      int32 // the operation of the order that was called last, or -1
	// returned is how many of the first operations in tree.byReturn the order has. It may be too low, until moveTo has
	// been here.
	returned int32
	placed   uint64 // a hash of the set of completed operations
	// filled counts the free positions of the log that are used up, as order.Log.FreeUpTo does.
	filled int64
	fault  *fault // the last one in the order, or nil
}

// inserted is the op of a step that a fault has added to the history, and of the root.
const inserted = -1

// isFaulty reports whether the last step of the order has a fault.
func (n *node) isFaulty() bool { return n.fault != nil && n.fault != n.parent.fault }

// changes reports whether the last step of the order leads to another state.
func (n *node) changes() bool { return n.parent != nil && n.state != n.parent.state }

func (n *node) faults() int {
	if n.fault == nil {
		return 0
	}
	return n.fault.count
}

func (n *node) step() Step { return Step{Op: n.op, Before: n.parent.state, After: n.state} }

// hashOfEarlierStates returns a hash of the states before so many of the last changes, as far as those are near.
func (n *node) hashOfEarlierStates(changes int) (hash uint64) {
	for past := n; changes > 0 && past != nil && n.length-past.length < nearSteps; past = past.parent {
		if past.changes() {
			hash = scramble(hash + uint64(past.parent.state) + 1)
			changes--
		}
	}
	return hash
}

// path returns the nodes from the root to n.
func (n *node) path() []*node {
	path := make([]*node, n.length+1)
	for ; n != nil; n = n.parent {
		path[n.length] = n
	}
	return path
}

type tree struct {
	root     *node
	chains   int
	byReturn []int32 // the completed operations
	// frontier has the operations of the node current.
	frontier *order.Frontier
	current  *node
	descent  []int32 // a buffer
}

func newTree(graph *order.Graph, initial int32, byReturn []int32) tree {
	root := &node{op: inserted, state: initial, lastCalled: -1, filled: order.InNever}
	return tree{root: root, current: root, chains: len(graph.Chains), byReturn: byReturn, frontier: graph.NewFrontier()}
}

// moveTo takes the frontier to another node, through the last ancestor that the two have in common.
func (d *Diagnosis) moveTo(target *node) {
	const movesPerWork = 2
	d.descent = d.descent[:0]
	moves := 0
	for ancestor := target; d.current != ancestor; moves++ {
		if ancestor.length > d.current.length {
			d.descent = append(d.descent, ancestor.op)
			ancestor = ancestor.parent
			continue
		}
		if d.current.op != inserted {
			d.frontier.Unplace(d.current.op)
		}
		d.current = d.current.parent
	}
	for _, op := range slices.Backward(d.descent) {
		if op != inserted {
			d.frontier.Place(op)
		}
	}
	d.current = target
	d.Spend(int64(moves / movesPerWork))
	for int(target.returned) < len(d.byReturn) && d.frontier.Placed[d.byReturn[target.returned]] {
		target.returned++
	}
}

// chainsPerWork is how many chains of hard order can be looked at for one unit of work. Under a bound on staleness,
// there are hundreds of them.
const chainsPerWork = 3

// ready returns the completed operations that hard order allows after the node n.
func (d *Diagnosis) ready(n *node) (ops []int32) {
	d.moveTo(n)
	d.Spend(int64(d.chains / chainsPerWork))
	for chain := range d.chains {
		if x := d.frontier.Head(chain); x >= 0 && d.frontier.Ready(x) {
			ops = append(ops, x)
		}
	}
	return ops
}

// child returns the node that follows parent if op leads to a state.
func (d *Diagnosis) child(parent *node, op, state int32) node {
	n := *parent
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
func (d *Diagnosis) allows(n *node, op int32) bool {
	if d.view.Info[op] {
		hasExpired := func(s order.Source) bool { return s.Precedes(op, n.lastCalled) }
		return n.lastCalled < 0 || !slices.ContainsFunc(d.Expiry, hasExpired)
	}
	if d.log == nil || !d.log.OwnPositions || d.log.FreeUpTo(op) == order.InNever {
		return true
	}
	return n.filled <= d.log.FreeUpTo(op)
}

// hasRoom reports whether the log has a free position between the node n and the operations that are ready there.
func (d *Diagnosis) hasRoom(n *node, ready []int32) bool {
	return !slices.ContainsFunc(ready, func(x int32) bool {
		return d.log.FreeUpTo(x) != order.InNever && d.log.FreeUpTo(x) <= n.filled
	})
}

// now returns the earliest return of the operations that the frontier lacks. What is called later cannot come next in
// real time.
func (d *Diagnosis) now() int64 {
	if int(d.current.returned) == len(d.byReturn) {
		return math.MaxInt64
	}
	return d.view.Ret[d.byReturn[d.current.returned]]
}

// Overlap reports whether each of two operations was called before the other returned, unless they are independent.
func (d *Diagnosis) Overlap(x, y int32) bool {
	return d.view.Call[x] <= d.view.Ret[y] && d.view.Call[y] <= d.view.Ret[x] && !d.areIndependent(x, y)
}

func (d *Diagnosis) areIndependent(x, y int32) bool {
	return d.Keys != nil && d.Keys.AreIndependent(x, y)
}
