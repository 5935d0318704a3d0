package algo

// This file finds the strongly connected components of a graph, by Tarjan's algorithm ("Depth-First Search and Linear
// Graph Algorithms", 1972) without recursion.

import (
	"math"
	"slices"
)

// Components numbers the strongly connected components of a graph given by successor lists. A component gets a greater
// number than those that it reaches. The search starts at firstRoots, in their order, and then at all other nodes.
func Components(succ Lists, firstRoots []int32) (comp []int32, count int) {
	n := succ.Len()
	t := &tarjan{succ: succ, index: make([]int32, n), comp: make([]int32, n)}
	for _, root := range firstRoots {
		if t.index[root] == unseen {
			t.visit(root)
		}
	}
	for root := range n {
		if t.index[root] == unseen {
			t.visit(root)
		}
	}
	return t.comp, int(t.count)
}

// Two values of tarjan.index. A closed node already has its component, and its index is too great to lower any other.
const (
	unseen = 0
	closed = math.MaxInt32
)

type tarjan struct {
	succ        Lists
	index       []int32 // by node: when the search reached it, counted from 1
	comp        []int32
	stack       []int32 // the nodes that are seen and not closed
	path        []tarjanCall
	seen, count int32
}

// tarjanCall is the state of one call of the recursive algorithm.
type tarjanCall struct {
	node int32
	next int32 // the position in succ.All of its next edge
	low  int32 // the least index that it is known to reach
}

// enter begins the call for a node.
func (t *tarjan) enter(node int32) tarjanCall {
	t.seen++
	t.index[node] = t.seen
	t.stack = append(t.stack, node)
	return tarjanCall{node: node, next: t.succ.From[node], low: t.seen}
}

// visit closes all components that root reaches.
func (t *tarjan) visit(root int32) {
	call := t.enter(root)
	for {
		for call.next < t.succ.From[call.node+1] {
			w := t.succ.All[call.next]
			call.next++
			if t.index[w] == unseen {
				t.path = append(t.path, call)
				call = t.enter(w)
			} else {
				call.low = min(call.low, t.index[w])
			}
		}
		if call.low == t.index[call.node] {
			t.close(call.node)
		}
		if len(t.path) == 0 {
			return
		}
		low := call.low
		call = t.path[len(t.path)-1]
		t.path = t.path[:len(t.path)-1]
		call.low = min(call.low, low)
	}
}

// close takes the component whose first-seen member is v off the stack.
func (t *tarjan) close(v int32) {
	for _, w := range slices.Backward(t.stack) {
		t.stack = t.stack[:len(t.stack)-1]
		t.comp[w] = t.count
		t.index[w] = closed
		if w == v {
			break
		}
	}
	t.count++
}
