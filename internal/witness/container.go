package witness

import (
	"slices"

	"pinyon/engine/spec"
	"pinyon/internal/algo"
)

// OnContainer performs a line on a plain container and returns how many of its
// operations were as the accesses say. It is the last look at a long order,
// and so as plain as can be.
func OnContainer(a *spec.Accesses, line []int32) int {
	s := shelf{discipline: a.Discipline, rank: a.Rank}
	for k, op := range line {
		if !s.perform(a, op) {
			return k
		}
	}
	return len(line)
}

// shelf is a container with its elements.
type shelf struct {
	discipline spec.Discipline
	rank       []int32
	ranked     algo.Heap // ByPriority only
	elements   []int32   // otherwise, in the order added
	first      int       // FIFO: those before it are gone
}

// perform is one operation; false where it is not possible here.
func (s *shelf) perform(a *spec.Accesses, op int32) bool {
	length := int64(len(s.elements) - s.first + len(s.ranked))
	switch a.Kind[op] {
	case spec.AccessNothing:
		return true
	case spec.AccessAdd:
		if a.Index != nil && a.Index[op] >= 0 && a.Index[op] != length {
			return false
		}
		s.add(a.Value[op])
		return true
	case spec.AccessUnknown:
		if length > 0 {
			s.take()
		}
		return true
	case spec.AccessPeek:
		if a.Index != nil {
			return a.Index[op] < length && s.elements[a.Index[op]] == a.Value[op]
		}
		return length > 0 && s.next() == a.Value[op]
	case spec.AccessTake:
		if length == 0 || s.next() != a.Value[op] {
			return false
		}
		s.take()
		return true
	case spec.AccessEmpty:
		return a.Index == nil && length == 0 || a.Index != nil && a.Index[op] >= length
	case spec.AccessList:
		return slices.Equal(s.elements[min(a.Index[op], length):], a.List[op])
	}
	return false
}

// next is the element that comes out next, of one or more.
func (s *shelf) next() int32 {
	switch s.discipline {
	case spec.FIFO:
		return s.elements[s.first]
	case spec.LIFO:
		return s.elements[len(s.elements)-1]
	}
	return s.ranked[0].Value
}

func (s *shelf) add(x int32) {
	if s.discipline == spec.ByPriority {
		s.ranked.Push(-int64(s.rank[x]), x)
	} else {
		s.elements = append(s.elements, x)
	}
}

// take takes the next element out, of one or more.
func (s *shelf) take() {
	switch s.discipline {
	case spec.FIFO:
		s.first++
	case spec.LIFO:
		s.elements = s.elements[:len(s.elements)-1]
	default:
		s.ranked.Pop()
	}
}
