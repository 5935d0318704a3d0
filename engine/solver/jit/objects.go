package jit

// This file gives one number to the states of all keys together. They are the leaves of a binary tree, in which equal
// subtrees have equal numbers. So a write changes one path, and the tree of a single key is just its state.

import "math/bits"

// objects numbers such trees.
type objects struct {
	leafOf   []int32 // by rank; nil if there is one object
	height   int
	children [][2]int32 // by the number of a tree
	numbers  map[[2]int32]int32
}

const bytesPerTree = 40

// initialState gives each key a leaf, and returns the tree of their initial states.
func (s *Search) initialState() int32 {
	o := &s.objects
	o.leafOf = make([]int32, len(s.opAt))
	o.numbers = map[[2]int32]int32{}
	leafOfKey := map[int32]int32{}
	var trees []int32
	for x, op := range s.opAt {
		leaf, isKnown := leafOfKey[s.Key[op]]
		if !isKnown {
			leaf = int32(len(trees))
			leafOfKey[s.Key[op]] = leaf
			trees = append(trees, s.Machine.Init(s.Key[op]))
		}
		o.leafOf[x] = leaf
	}
	o.height = bits.Len(uint(len(trees) - 1))
	trees = append(trees, make([]int32, 1<<o.height-len(trees))...)
	for len(trees) > 1 { // a queue, in which each pair makes way for its parent
		trees = append(trees[2:], o.number([2]int32(trees)))
	}
	return trees[0]
}

func (o *objects) number(children [2]int32) int32 {
	tree, isKnown := o.numbers[children]
	if !isKnown {
		tree = int32(len(o.children))
		o.numbers[children] = tree
		o.children = append(o.children, children)
	}
	return tree
}

// of returns the leaf on which x operates.
func (o *objects) of(x rank) int32 {
	if o.height == 0 {
		return 0
	}
	return o.leafOf[x]
}

// stateFor returns the state of the key of x.
func (o *objects) stateFor(tree int32, x rank) int32 {
	for level := o.height - 1; level >= 0; level-- {
		tree = o.children[tree][o.leafOf[x]>>level&1]
	}
	return tree
}

// with returns a tree of the given height, with another state for the key of x.
func (o *objects) with(tree int32, height int, x rank, state int32) int32 {
	if height == 0 {
		return state
	}
	children := o.children[tree]
	side := o.leafOf[x] >> (height - 1) & 1
	children[side] = o.with(children[side], height-1, x, state)
	return o.number(children)
}
