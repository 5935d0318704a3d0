package engine

import (
	"math"
	"slices"
)

// openSets is the memo of the search in call order: an exact set of keys of any length.
// A key there names a placed set by the few operations that it leaves open, so its size
// does not grow with the history.
type openSets struct {
	slots []uint64 // open addressing: the upper half of a hash, and where its key starts in words; 0: free
	words []int32  // each key, after its length
	count int64
	key   []int32 // room to build a key in
}

// insert adds key and reports whether it was new.
func (m *openSets) insert(key []int32) bool {
	if m.key = key; 4*m.count >= 3*int64(len(m.slots)) {
		m.grow()
	}
	var hash uint64
	for _, word := range key {
		hash = (hash ^ hash>>29 + uint64(word) + 1) * 0x9e3779b97f4a7c15
	}
	hash >>= 32
	mask := uint64(len(m.slots) - 1)
	i := hash & mask
	for ; m.slots[i] != 0; i = (i + 1) & mask {
		if at := uint32(m.slots[i]); m.slots[i]>>32 == hash && slices.Equal(m.words[at:][:m.words[at-1]], key) {
			return false
		}
	}
	m.words = append(roomFor(m.words, 1+len(key)), int32(len(key)))
	m.slots[i] = hash<<32 | uint64(len(m.words))
	m.words = append(m.words, key...)
	m.count++
	return true
}

func (m *openSets) grow() {
	old := m.slots
	m.slots = make([]uint64, max(32, 2*len(old)))
	mask := uint64(len(m.slots) - 1)
	for _, slot := range old {
		if slot == 0 {
			continue
		}
		i := slot >> 32 & mask
		for m.slots[i] != 0 {
			i = (i + 1) & mask
		}
		m.slots[i] = slot
	}
}

// bytes is the memory held, with what the next growth takes.
func (m *openSets) bytes() int64 { return 3 * (8*int64(len(m.slots)) + 4*int64(cap(m.words))) }

// full reports whether positions in words are about to run out.
func (m *openSets) full() bool { return len(m.words) > math.MaxInt32/2 }
