package order

// This file writes the order of a chainCover as a Clock where it can, without further calls of the function.
//
// Chains that links connect form a group, such as one shard. A clock can express the order of a group exactly if that
// is an interval order, in which the sets of predecessors are nested (Fishburn, "Intransitive Indifference with Unequal
// Indifference Intervals", 1970). Then In can be the number of an operation's predecessors, and Out one less than the
// least In of its successors. These numbers order at least the pairs that the cover does. If they also give each
// operation the right number of predecessors, they order no other pair.

import (
	"slices"

	"pinyon/internal/algo"
)

// addToClockOrEdges adds each group to the clock, or else to the edges. The links of pending operations always become
// edges, so that no order leads through them. It reports false if the counts show that the order is not transitive.
func (c *chainCover) addToClockOrEdges() bool {
	c.countPredecessors()
	isTransitive := true
	in, out := c.clock.In, c.clock.Out
	c.eachEdge(func(a, b int32) {
		c.isOrdered[a] = true
		c.isOrdered[b] = true
		if !c.view.Info[a] && !c.view.Info[b] {
			isTransitive = isTransitive && in[a] < in[b]
			out[a] = min(out[a], in[b]-1)
		}
	})
	if !isTransitive {
		return false
	}
	groups := int32(0)
	for _, ops := range c.groups() {
		isClock := len(ops) > 1 && c.renumberIfExact(ops)
		for _, op := range ops {
			if isClock {
				c.clock.Within[op] = groups
			} else {
				in[op] = InNever
				out[op] = OutNever
			}
		}
		if isClock {
			groups++
		}
	}
	c.eachEdge(func(a, b int32) {
		if in[a] == InNever || in[b] == InNever {
			c.edges = append(c.edges, [2]int32{a, b})
		}
	})
	return true
}

// eachEdge visits the neighbors in each chain, and the ends of each link. The function has affirmed each of them.
func (c *chainCover) eachEdge(visit func(a, b int32)) {
	for _, chain := range c.chains[:c.long] {
		for i, op := range chain[1:] {
			visit(chain[i], op)
		}
	}
	for _, pair := range c.linked {
		for _, link := range c.links[pair] {
			visit(c.chains[pair[0]][link.count-1], c.chains[pair[1]][link.start])
		}
	}
}

// countPredecessors sets the In of each completed operation to the number of completed operations that precede it.
func (c *chainCover) countPredecessors() {
	in := c.clock.In
	for _, op := range c.ops {
		if !c.view.Info[op] {
			in[op] = 0
		}
	}
	// First count only the predecessors in other chains that the previous operation of the same chain lacks.
	for _, pair := range c.linked {
		if c.isPending(pair[0]) || c.isPending(pair[1]) {
			continue
		}
		previous := int32(0)
		for _, link := range c.links[pair] {
			in[c.chains[pair[1]][link.start]] += int64(link.count - previous)
			previous = link.count
		}
	}
	for _, chain := range c.chains[:c.long] {
		for i, op := range chain[1:] {
			in[op] += in[chain[i]] + 1
		}
	}
}

// groups returns the completed operations of each group.
func (c *chainCover) groups() [][]int32 {
	// This is a disjoint-set forest over the chains.
	parent := algo.Identity(len(c.chains))
	root := func(chain int32) int32 { return algo.Root(parent, chain) }
	for _, pair := range c.linked {
		if !c.isPending(pair[0]) && !c.isPending(pair[1]) {
			parent[root(pair[0])] = root(pair[1])
		}
	}
	completed := slices.DeleteFunc(slices.Clone(c.ops), func(op int32) bool { return c.view.Info[op] })
	byRoot := algo.Group(len(c.chains), completed, func(op int32) int32 { return root(c.chain[op]) })
	return byRoot.NonEmpty()
}

// renumberIfExact reports whether the clock has just the order of a group. If so, it closes the gaps between the
// numbers. That makes In and Out equal if the order is a sequence with ties, as for the hints of a log.
func (c *chainCover) renumberIfExact(ops []int32) bool {
	in, out := c.clock.In, c.clock.Out
	size := int64(len(ops))
	outsBelow := make([]int64, size+1) // by number: how many operations have a smaller Out
	rank := make([]int64, size)        // by number: how many different values of In are at most that number
	for _, op := range ops {
		out[op] = min(out[op], size-1)
		outsBelow[out[op]+1]++
		rank[in[op]] = 1
	}
	for number := int64(1); number < size; number++ {
		outsBelow[number] += outsBelow[number-1]
		rank[number] += rank[number-1]
	}
	if slices.ContainsFunc(ops, func(op int32) bool { return outsBelow[in[op]] != in[op] }) {
		return false
	}
	for _, op := range ops {
		in[op] = rank[in[op]]
		out[op] = rank[out[op]]
	}
	return true
}
