package engine

// This file has the memo of the search in call order (callorder.go): the configurations from which it found no way on.
// That search describes a set of operations by a short key of varying length, whereas the memo of the general search
// needs keys of one length. A Go map would need a string for each key. This hash table keeps all keys in one slice.

import (
	"iter"
	"math"
)

// deadEnds is a list of configurations, which are found by their hashes. Each is a key and a state that a spec.Trail has
// kept. The zero value is an empty list.
type deadEnds struct {
	// slots is a hash table with linear probing, whose length is a power of two. A slot has an entry's 32-bit hash in its
	// upper half, and in its lower half the index in words at which its key starts. 0 marks a free slot.
	slots   []uint64
	words   []int32 // all keys, one after the other, each preceded by its state and its length
	count   int     // of entries
	scratch []int32 // a buffer in which the caller may build a key
}

// clear empties the list, and keeps its memory.
func (m *deadEnds) clear() {
	m.slots = m.slots[:0]
	m.words = m.words[:0]
	m.count = 0
}

// withHash yields the state and the key of each entry with this hash.
func (m *deadEnds) withHash(hash uint32) iter.Seq2[int32, []int32] {
	return func(yield func(int32, []int32) bool) {
		mask := uint32(len(m.slots) - 1)
		for i := hash & mask; m.count > 0 && m.slots[i] != 0; i = (i + 1) & mask {
			start := uint32(m.slots[i])
			if uint32(m.slots[i]>>32) == hash && !yield(m.words[start-2], m.words[start:][:m.words[start-1]]) {
				return
			}
		}
	}
}

// add adds an entry, with a copy of key.
func (m *deadEnds) add(hash uint32, state int32, key []int32) {
	// The table is kept at most half full, so that probes stay short.
	if 2*m.count >= len(m.slots) {
		m.grow()
	}
	// roomFor at least doubles the capacity if so many more words do not fit.
	m.words = append(roomFor(m.words, 2+len(key)), state, int32(len(key)))
	m.occupy(uint64(hash)<<32 | uint64(len(m.words)))
	m.words = append(m.words, key...)
	m.count++
}

// occupy puts an entry into the first free slot for its hash.
func (m *deadEnds) occupy(slot uint64) {
	mask := uint64(len(m.slots) - 1)
	i := slot >> 32 & mask
	for m.slots[i] != 0 {
		i = (i + 1) & mask
	}
	m.slots[i] = slot
}

// grow doubles the hash table. The slots have the hashes, so no key is read.
func (m *deadEnds) grow() {
	const leastSlots = 32
	old := m.slots
	if len(old) == 0 {
		m.slots = append(old, make([]uint64, leastSlots)...)
		return
	}
	m.slots = make([]uint64, 2*len(old))
	for _, slot := range old {
		if slot != 0 {
			m.occupy(slot)
		}
	}
}

// bytes returns the memory that the memo will need while it next grows: that of its slices, and twice as much for
// their replacements.
func (m *deadEnds) bytes() int64 { return 3 * (8*int64(len(m.slots)) + 4*int64(cap(m.words))) }

// full reports whether words is so long that an index into it may soon no longer fit an int32.
func (m *deadEnds) full() bool { return len(m.words) > math.MaxInt32/2 }
