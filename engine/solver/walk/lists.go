package walk

// This file stores the many lists of operations that configurations have. Each list extends another by one operation,
// so together they form a tree, and a list is the number of its last node.

import "slices"

// emptyList is the root of every listTree.
const emptyList int32 = 0

// listTree holds lists of operations.
type listTree struct {
	nodes []listNode
	// current is the list that an observer was last told of; see moveTo.
	current int32
	scratch []int32
}

type listNode struct{ op, rest, length int32 }

func newListTree() *listTree { return &listTree{nodes: []listNode{{op: -1}}} }

// add returns the list that extends another by op.
func (t *listTree) add(list, op int32) int32 {
	t.nodes = append(t.nodes, listNode{op: op, rest: list, length: t.nodes[list].length + 1})
	return int32(len(t.nodes) - 1)
}

// commonPrefix returns the longest list that both a and b extend. It calls onlyInA and onlyInB for the operations that
// follow it, the last one first.
func (t *listTree) commonPrefix(a, b int32, onlyInA, onlyInB func(op int32)) int32 {
	for a != b {
		if t.nodes[a].length >= t.nodes[b].length {
			onlyInA(t.nodes[a].op)
			a = t.nodes[a].rest
		} else {
			onlyInB(t.nodes[b].op)
			b = t.nodes[b].rest
		}
	}
	return a
}

// moveTo tells an observer how to get from the current list to another: which operations to remove from the end, and
// which to append then.
func (t *listTree) moveTo(list int32, remove, add func(op int32)) {
	t.scratch = t.scratch[:0]
	t.commonPrefix(t.current, list, remove, func(op int32) { t.scratch = append(t.scratch, op) })
	for _, op := range slices.Backward(t.scratch) {
		add(op)
	}
	t.current = list
}

// ops returns the operations of a list.
func (t *listTree) ops(list int32) []int32 {
	ops := make([]int32, t.nodes[list].length)
	for ; list != emptyList; list = t.nodes[list].rest {
		ops[t.nodes[list].length-1] = t.nodes[list].op
	}
	return ops
}
