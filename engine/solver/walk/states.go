package walk

// This file gives one number to the states of all keys together, so that a configuration stays small however many keys
// there are. The states are the leaves of a binary tree, whose equal subtrees are shared and have equal numbers. A step
// changes one path of that tree.

import (
	"math/bits"

	"pinyon/engine/history"
	"pinyon/engine/spec"
)

// jointStates numbers the states of all keys. With one key, the number is that key's state.
type jointStates struct {
	leafOf  []int32 // by key: its index among the keys that have operations
	height  int
	initial int32
	pairs   [][2]int32 // by number: the two subtrees
	numbers map[[2]int32]int32
}

func newJointStates(v *history.View, m spec.Machine) *jointStates {
	s := &jointStates{leafOf: make([]int32, max(1, len(v.KeyName))), numbers: map[[2]int32]int32{}}
	isUsed := make([]bool, len(s.leafOf))
	var level []int32
	for _, key := range v.Key {
		if !isUsed[key] {
			isUsed[key] = true
			s.leafOf[key] = int32(len(level))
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
	s.initial = level[0]
	return s
}

func (s *jointStates) hasOneKey() bool { return s.height == 0 }

func (s *jointStates) number(pair [2]int32) int32 {
	n, known := s.numbers[pair]
	if !known {
		n = int32(len(s.pairs))
		s.numbers[pair] = n
		s.pairs = append(s.pairs, pair)
	}
	return n
}

// of returns the state of one key.
func (s *jointStates) of(joint, key int32) int32 {
	for bit := s.height - 1; bit >= 0; bit-- {
		joint = s.pairs[joint][s.leafOf[key]>>bit&1]
	}
	return joint
}

// with returns the states that differ from joint in that key has the given one.
func (s *jointStates) with(joint, key, state int32) int32 {
	return s.replace(joint, s.height, s.leafOf[key], state)
}

func (s *jointStates) replace(tree int32, height int, leaf, state int32) int32 {
	if height == 0 {
		return state
	}
	pair := s.pairs[tree]
	side := leaf >> (height - 1) & 1
	pair[side] = s.replace(pair[side], height-1, leaf, state)
	return s.number(pair)
}

func (s *jointStates) bytes() int64 {
	const perPair = 40
	return perPair * int64(len(s.pairs))
}
