package spec

import (
	"math/bits"
	"math/rand/v2"
)

// intTable maps integers to positive numbers, by linear probing. A map is much slower
// to fill.
type intTable struct {
	slots []intSlot // a power of two, at most three quarters used
	used  int
}

type intSlot struct {
	key    int64
	number int32 // 0: free
}

// intSeed keeps a file from choosing keys that collide. No result depends on it.
var intSeed = rand.Uint64()

// find returns the slot of key, or the free one that it would take. There must be slots.
func (t *intTable) find(key int64) *intSlot {
	hi, lo := bits.Mul64(uint64(key)^intSeed, 0x9e3779b97f4a7c15)
	for i := hi ^ lo; ; i++ {
		if s := &t.slots[i&uint64(len(t.slots)-1)]; s.number == 0 || s.key == key {
			return s
		}
	}
}

// get returns the number of key, or 0.
func (t *intTable) get(key int64) int32 {
	if t.used == 0 {
		return 0
	}
	return t.find(key).number
}

// add stores a new key. A table that must grow makes room for at least so many.
func (t *intTable) add(key int64, number int32, room int) {
	if t.used++; 4*t.used > 3*len(t.slots) {
		old := t.slots
		t.slots = make([]intSlot, 1<<bits.Len(uint(max(len(old), room*4/3, 4))))
		for _, s := range old {
			if s.number != 0 {
				*t.find(s.key) = s
			}
		}
	}
	*t.find(key) = intSlot{key, number}
}
