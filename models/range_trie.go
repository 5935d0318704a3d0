package models

// This file has trie, the sorted map from positions to values in which a rangeMap keeps its borders.
//
// It is a radix tree with path compression. A leaf has the values of 16 adjacent positions, and an inner node divides
// its range among 16 subtrees. No node is empty, and no inner node has only one subtree, so the shape depends only on
// the content. Nodes and values are interned, which makes equal tries ==.
//
// Interning a new node costs far more than anything else here, and a change makes one for each level. That is why the
// nodes are wide: 50,000 adjacent positions need four levels, where a binary tree such as Tree has about twenty.

import (
	"math/bits"
	"unique"
)

const (
	slotBits     = 4
	slotsPerNode = 1 << slotBits
)

// trie is a handle to its root. The zero trie is empty.
type trie struct{ h unique.Handle[trieNode] }

// trieNode covers the positions from first to last(). Each slot stands for 1<<shift of them, so shift is 0 in a leaf.
type trieNode struct {
	first, shift int64
	slots        [slotsPerNode]trie
	value        any // only in a node that boxed has made
}

// boxed returns a node that has nothing but a value, as the slots of a leaf hold them.
func boxed(value any) trie { return trie{unique.Make(trieNode{value: value})} }

// unboxed is the inverse of boxed.
func (t trie) unboxed() any { return t.h.Value().value }

// border says that a run of this value begins at pos, which must not be negative.
type border struct {
	pos   int64
	value any
}

func (t trie) empty() bool { return t == trie{} }

// nodeAround returns the smallest node that covers two positions, with empty slots.
func nodeAround(a, b int64) trieNode {
	shift := int64(max(bits.Len64(uint64(a^b))-1, 0) / slotBits * slotBits)
	return trieNode{first: a &^ (slotsPerNode<<shift - 1), shift: shift}
}

// last returns the last position that n covers. Half of the widest node lies beyond the greatest int64.
func (n *trieNode) last() int64 { return n.first | (slotsPerNode<<n.shift-1)&noEnd }

// slotOf returns the index of the slot for pos, or of the nearest slot if n does not cover pos.
func (n *trieNode) slotOf(pos int64) int64 {
	return (min(max(pos, n.first), n.last()) - n.first) >> n.shift
}

// at returns the value of the last border up to pos, or nil if there is none.
func (t trie) at(pos int64) any {
	if t.empty() {
		return nil
	}
	n := t.h.Value()
	if pos < n.first {
		return nil
	}
	for i := n.slotOf(pos); i >= 0; i-- {
		switch slot := n.slots[i]; {
		case slot.empty():
		case n.shift == 0:
			return slot.unboxed()
		default:
			if value := slot.at(pos); value != nil {
				return value
			}
		}
	}
	return nil
}

// walk yields the borders from first to last, both included, in order. It returns false as soon as yield does.
func (t trie) walk(first, last int64, yield func(border) bool) bool {
	if t.empty() || first > last {
		return true
	}
	n := t.h.Value()
	if last < n.first || n.last() < first {
		return true
	}
	goesOn := true
	for i := n.slotOf(first); goesOn && i <= n.slotOf(last); i++ {
		switch slot := n.slots[i]; {
		case slot.empty():
		case n.shift == 0:
			goesOn = yield(border{pos: n.first + i, value: slot.unboxed()})
		default:
			goesOn = slot.walk(first, last, yield)
		}
	}
	return goesOn
}

// replace returns t with added in place of its borders from first to last, both included. added must be sorted, and lie
// within that range.
func (t trie) replace(first, last int64, added []border) trie {
	if t.empty() && len(added) == 0 {
		return t
	}
	n := t.rootCovering(added)
	if last < n.first || n.last() < first {
		return t
	}
	before := n.slots
	for i := n.slotOf(first); i <= n.slotOf(last); i++ {
		inSlot := 0
		for inSlot < len(added) && n.slotOf(added[inSlot].pos) == i {
			inSlot++
		}
		switch {
		case n.shift > 0:
			n.slots[i] = n.slots[i].replace(first, last, added[:inSlot])
		case inSlot > 0:
			n.slots[i] = boxed(added[0].value)
		default:
			n.slots[i] = trie{}
		}
		added = added[inSlot:]
	}
	if n.slots == before {
		return t
	}
	return n.intern()
}

// rootCovering returns the root of t, or a new node above it if the root does not cover the sorted borders.
func (t trie) rootCovering(borders []border) trieNode {
	if len(borders) == 0 {
		return t.h.Value()
	}
	lowest := borders[0].pos
	highest := borders[len(borders)-1].pos
	if t.empty() {
		return nodeAround(lowest, highest)
	}
	root := t.h.Value()
	if root.first <= lowest && highest <= root.last() {
		return root
	}
	above := nodeAround(min(lowest, root.first), max(highest, root.first))
	above.slots[above.slotOf(root.first)] = t
	return above
}

// intern returns the one trie that has the content of n.
func (n *trieNode) intern() trie {
	used := 0
	var lastUsed trie
	for _, slot := range &n.slots {
		if !slot.empty() {
			used++
			lastUsed = slot
		}
	}
	if used == 0 || used == 1 && n.shift > 0 {
		return lastUsed
	}
	return trie{unique.Make(*n)}
}
