package spec

import (
	"encoding/binary"
	"fmt"
	"slices"

	"pinyon/engine/history"
	"pinyon/internal/algo"
	"pinyon/internal/phrase"
)

// ErrCannotTell is returned where a level or an oracle asks what a read is and
// the model has no ReadOnly.
var ErrCannotTell = history.ErrCannotTell

// KStale is the validity of k-bounded staleness: every placed write pushes a
// version, equal values too, and a read may return what any of the last k
// versions of its object gives (k >= 1; 1 is the usual validity). The initial state is a
// version. States are immutable lists: a child never shares an array that a
// sibling appends to, which is how the paper's Listing 2 goes wrong
// (see the package comment).
func KStale(k int) Validity {
	return Validity{Name: fmt.Sprintf("KStale(%d)", k), OldStates: k > 1, Versions: k, EagerReads: true, Over: func(m Machine, v *history.View) (Machine, error) {
		if v.Read == nil {
			return nil, ErrCannotTell
		}
		if k == 1 {
			return m, nil
		}
		s := &kStale{base: m, view: v, k: k}
		if nd := CapabilitiesOf(m).Nondeterministic; nd != nil {
			return &kStaleSets{s, nd}, nil
		}
		return s, nil
	}}
}

// stateLists numbers lists of states by their content.
type stateLists struct {
	numbers map[string]int32
	lists   [][]int32
	held    int64 // states in all lists
}

// number returns the number of a list, which it may keep.
func (s *stateLists) number(list []int32) int32 {
	key := make([]byte, 0, 64)
	for _, n := range list {
		key = binary.LittleEndian.AppendUint32(key, uint32(n))
	}
	n, ok := s.numbers[string(key)]
	if !ok {
		if s.numbers == nil {
			s.numbers = map[string]int32{}
		}
		n = int32(len(s.lists))
		s.numbers[string(key)], s.lists, s.held = n, append(s.lists, list), s.held+int64(len(list))
	}
	return n
}

func (s *stateLists) describe(base Machine, list int32, sep string) string {
	return phrase.Join(s.lists[list], sep, func(n int32) string { return DescribeState(base, n) })
}

// kStale's states are lists of the last k states of base, newest last.
type kStale struct {
	base Machine
	view *history.View
	k    int
	stateLists
}

func (s *kStale) Init(key int32) int32 { return s.number([]int32{s.base.Init(key)}) }

func (s *kStale) Step(state, op int32) (int32, bool) {
	list := s.lists[state]
	if s.view.Read[op] {
		for i := len(list) - 1; i >= 0; i-- {
			if _, ok := s.base.Step(list[i], op); ok {
				return state, true
			}
		}
		return 0, false
	}
	next, ok := s.base.Step(list[len(list)-1], op)
	if !ok {
		return 0, false
	}
	return s.push(state, op, next), true
}

// Versions implements Recent.
func (s *kStale) Versions() (k int, base Machine) { return s.k, s.base }

// push returns the state after the write op has led to next: a list with one version more, in an array of its own.
func (s *kStale) push(state, op, next int32) int32 {
	if s.view.IsRewrite(op) {
		return state
	}
	list := s.lists[state]
	if len(list) == s.k {
		list = list[1:]
	}
	fresh := make([]int32, 0, len(list)+1)
	return s.number(append(append(fresh, list...), next))
}

// Bytes implements Sizer.
func (s *kStale) Bytes() int64 {
	return BytesOf(s.base) + int64(len(s.lists))*int64(stateBytes+24+8*s.k)
}

func (s *kStale) Class(op int32) int32 { return ClassOf(s.base, op) }

func (s *kStale) Describe(state int32) string { return s.describe(s.base, state, ", then ") }

// kStaleSets is kStale over a nondeterministic base: the set of states is
// taken outside the list of versions, since each possible past has its own.
type kStaleSets struct {
	*kStale
	nd Nondeterministic
}

func (s *kStaleSets) Steps(state, op int32) (next []int32) {
	list := s.lists[state]
	if s.view.Read[op] {
		for _, n := range list {
			if len(s.nd.Steps(n, op)) > 0 {
				return []int32{state}
			}
		}
		return nil
	}
	for _, n := range s.nd.Steps(list[len(list)-1], op) {
		next = append(next, s.push(state, op, n))
	}
	return next
}

// Deterministic returns m itself, or m over sets of states when it is
// Nondeterministic: a set holds every state that the operations placed so far
// may have led to, and an operation is legal when it is in one of them.
func Deterministic(m Machine) Machine {
	if base, ok := m.(Nondeterministic); ok {
		return &sets{base: base}
	}
	return m
}

// WithoutSets is the inverse of Deterministic.
func WithoutSets(m Machine) Machine {
	if s, ok := m.(*sets); ok {
		return s.base
	}
	return m
}

// sets is the subset construction (Rabin and Scott, 1959), built as needed.
type sets struct {
	base Nondeterministic
	stateLists
}

func (s *sets) Init(key int32) int32 { return s.number([]int32{s.base.Init(key)}) }

func (s *sets) Step(state, op int32) (int32, bool) {
	var all []int32
	for _, n := range s.lists[state] {
		all = append(all, s.base.Steps(n, op)...)
	}
	if len(all) == 0 {
		return 0, false
	}
	if slices.Equal(all, s.lists[state]) { // as after a read
		return state, true
	}
	return s.number(slices.Clone(algo.SortedSet(all))), true
}

// Bytes implements Sizer.
func (s *sets) Bytes() int64 { return BytesOf(s.base) + int64(len(s.lists))*(stateBytes+24) + 8*s.held }

func (s *sets) Class(op int32) int32 { return ClassOf(s.base, op) }

func (s *sets) Describe(state int32) string { return s.describe(s.base, state, " or ") }
