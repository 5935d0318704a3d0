package gomodel

// This file numbers the states that hold slices, maps or floats.

import (
	"bytes"
	"hash/maphash"

	"pinyon/engine/spec"
	"pinyon/internal/govalue"
)

// contentStates implements spec.States. It gives each distinct state a number.
type contentStates[S any] struct {
	states []S // by number
	exact  keyIndex[S]
	// These are set by MergeCapacities.
	withoutCapacities keyIndex[S]
	onMerge           func()
}

// statesWithSlices is contentStates for a type of state that may have slices.
type statesWithSlices[S any] struct{ *contentStates[S] }

func newContentStates[S any]() spec.States[S] {
	c := &contentStates[S]{exact: newKeyIndex(govalue.AppendKey[S])}
	if govalue.PartsOf[S]()&govalue.Slices != 0 {
		return statesWithSlices[S]{c}
	}
	return c
}

// MergeCapacities implements spec.CapacityMerger.
func (s statesWithSlices[S]) MergeCapacities(onMerge func()) {
	s.withoutCapacities = newKeyIndex(govalue.AppendKeyWithoutCapacities[S])
	s.onMerge = onMerge
}

func (c *contentStates[S]) State(n int32) S { return c.states[n] }

// Number returns the number of s, and assigns the next one if s is new.
func (c *contentStates[S]) Number(s S) int32 {
	n, hash := c.exact.find(s, c.states)
	if n >= 0 {
		return n
	}
	next := int32(len(c.states))
	if c.onMerge != nil {
		similar, hashOfElements := c.withoutCapacities.find(s, c.states)
		if similar >= 0 {
			c.onMerge()
			return similar
		}
		c.withoutCapacities.byHash[hashOfElements] = next
	}
	c.exact.byHash[hash] = next
	c.states = append(c.states, s)
	return next
}

// A keyIndex finds a state by its key, which is the bytes that appendKey makes of it. Keys are not stored, to save memory.
type keyIndex[S any] struct {
	appendKey func([]byte, S) []byte
	seed      maphash.Seed
	// The number of a state, by the hash of its key; a collision takes the next free hash.
	byHash map[uint64]int32
	// Buffers: the key of the state that is looked for, and that of the last one compared with it.
	key, comparedKey []byte
	// 1 + the number of the state whose key is comparedKey. It saves work, since most steps leave a state as it is.
	compared int32
}

func newKeyIndex[S any](appendKey func([]byte, S) []byte) keyIndex[S] {
	return keyIndex[S]{appendKey: appendKey, seed: maphash.MakeSeed(), byHash: map[uint64]int32{}}
}

// find returns the number of the state that has the key of s. If there is none, it returns -1 and the free hash for s.
func (x *keyIndex[S]) find(s S, states []S) (n int32, free uint64) {
	x.key = x.appendKey(x.key[:0], s)
	for hash := maphash.Bytes(x.seed, x.key); ; hash++ {
		n, isTaken := x.byHash[hash]
		if !isTaken {
			return -1, hash
		}
		if x.compared != n+1 {
			x.comparedKey = x.appendKey(x.comparedKey[:0], states[n])
			x.compared = n + 1
		}
		if bytes.Equal(x.key, x.comparedKey) {
			return n, 0
		}
	}
}
