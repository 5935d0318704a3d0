package verify

// This file has the sets of open operations that a sweep uses.

import "math/bits"

// slotSet is a set of open operations, with one bit for each slot (see openOperation). Sets may differ in length, and
// nil is the empty set.
type slotSet []uint64

// word returns the bits of the 64 slots from 64*i on.
func (s slotSet) word(i int) uint64 {
	if i < len(s) {
		return s[i]
	}
	return 0
}

func (s slotSet) has(slot int) bool { return s.word(slot/64)&(1<<(slot%64)) != 0 }

func (s *slotSet) add(slot int) {
	for len(*s) <= slot/64 {
		*s = append(*s, 0)
	}
	(*s)[slot/64] |= 1 << (slot % 64)
}

func (s slotSet) removeAll(other slotSet) {
	for i := range s {
		s[i] &^= other.word(i)
	}
}

func (s slotSet) keepOnly(other slotSet) {
	for i := range s {
		s[i] &= other.word(i)
	}
}

// union returns a new set.
func (s slotSet) union(other slotSet) slotSet {
	both := make(slotSet, max(len(s), len(other)))
	for i := range both {
		both[i] = s.word(i) | other.word(i)
	}
	return both
}

// countOutside returns how many members of s are not in other.
func (s slotSet) countOutside(other slotSet) (n int) {
	for i, word := range s {
		n += bits.OnesCount64(word &^ other.word(i))
	}
	return n
}

// includes reports whether s has every member of other that is also in among.
func (s slotSet) includes(other, among slotSet) bool {
	for i, word := range other {
		if word&among.word(i)&^s.word(i) != 0 {
			return false
		}
	}
	return true
}
