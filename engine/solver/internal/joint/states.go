package joint

import (
	"math/bits"
	"slices"

	"pinyon/engine/spec"
	"pinyon/internal/algo"
)

// States numbers the states of all keys. With one key, the number is that key's state. The zero value serves one key.
type States struct {
	// leafOf has the index of each key among those that have operations. It begins at firstKey, so that one key of a
	// history with many costs little.
	leafOf   []int32
	firstKey int32
	height   int
	Initial  int32      // the number of the initial states
	pairs    [][2]int32 // by number: the two subtrees
	numbers  map[[2]int32]int32
}

// New returns the States for operations with these keys, of which there must be some.
func New(keys []int32, m spec.Machine) *States {
	s := &States{firstKey: slices.Min(keys), numbers: map[[2]int32]int32{}}
	s.leafOf = make([]int32, slices.Max(keys)-s.firstKey+1)
	isUsed := make([]bool, len(s.leafOf))
	var level []int32
	for _, key := range keys {
		if !isUsed[key-s.firstKey] {
			isUsed[key-s.firstKey] = true
			s.leafOf[key-s.firstKey] = int32(len(level))
			level = append(level, m.Init(key))
		}
	}
	s.height = bits.Len(uint(len(level) - 1))
	level = append(level, make([]int32, 1<<s.height-len(level))...)
	for len(level) > 1 {
		for i := range len(level) / 2 {
			level[i] = s.number([2]int32{level[2*i], level[2*i+1]})
		}
		level = level[:len(level)/2]
	}
	s.Initial = level[0]
	return s
}

// HasOneKey reports whether a number is just the state of the only key.
func (s *States) HasOneKey() bool { return s.height == 0 }

func (s *States) number(pair [2]int32) int32 {
	n, isNew := algo.Number(s.numbers, pair)
	if isNew {
		s.pairs = append(s.pairs, pair)
	}
	return n
}

// Of returns the state of one key.
func (s *States) Of(joint, key int32) int32 {
	for bit := s.height - 1; bit >= 0; bit-- {
		joint = s.pairs[joint][s.leafOf[key-s.firstKey]>>bit&1]
	}
	return joint
}

// With returns the states that differ from joint in that key has the given one.
func (s *States) With(joint, key, state int32) int32 {
	return s.replace(joint, s.height, key, state)
}

func (s *States) replace(tree int32, height int, key, state int32) int32 {
	if height == 0 {
		return state
	}
	pair := s.pairs[tree]
	side := s.leafOf[key-s.firstKey] >> (height - 1) & 1
	pair[side] = s.replace(pair[side], height-1, key, state)
	return s.number(pair)
}

// Bytes estimates the memory that s holds.
func (s *States) Bytes() int64 {
	const perPair = 40
	return perPair * int64(len(s.pairs))
}
