package spec

// This file has the trails on which a depth-first search keeps its states. To number a state often costs more than the
// step that made it, and such a search needs few states compared.

import (
	"pinyon/internal/algo"
	"pinyon/internal/govalue"
)

// Trail holds the states along the order that a depth-first search is building. The initial state has the depth 0.
type Trail interface {
	// Step performs op in the state at depth. If op is legal there, the next state gets the depth after it.
	// isUnchanged may be false although the two states are equal.
	Step(depth, op int32) (isLegal, isUnchanged bool)
	// Keep stores the state at depth, and returns a number for it.
	Keep(depth int32) (kept int32)
	// Same reports whether the state at depth equals one that was kept. The same operations must have led to both.
	Same(depth, kept int32) bool
	// Hash returns a hash of the state at depth.
	Hash(depth int32) uint64
}

// NumberedTrail returns the Trail of a key of any machine. Its Hash costs nothing.
func NumberedTrail(m Machine, key int32) Trail {
	return &numberedTrail{steps: Trying(m), states: []int32{m.Init(key)}}
}

type numberedTrail struct {
	steps  Tryer   // which does not cache them
	states []int32 // by depth
}

func (t *numberedTrail) Step(depth, op int32) (isLegal, isUnchanged bool) {
	next, isLegal := t.steps.Try(t.states[depth], op)
	if isLegal {
		t.states = algo.AppendDoubling(t.states[:depth+1], next)
	}
	return isLegal, next == t.states[depth]
}

func (t *numberedTrail) Keep(depth int32) int32      { return t.states[depth] }
func (t *numberedTrail) Same(depth, kept int32) bool { return t.states[depth] == kept }
func (t *numberedTrail) Hash(depth int32) uint64     { return uint64(t.states[depth]) }

// GuessingTrail is a Trail for a search that never goes far back. It compares states by their hashes, forgets old ones,
// assumes that reads change nothing, and spares copies of states on a guess. So an order that is found on it must be
// tested, and no failure proves anything.
type GuessingTrail struct {
	machine *machine
	inPlace *inPlaceSteps // nil if the model has none
	live    hashedLazily  // by depth
	kept    hashedLazily  // the latest GuessesKept states of Keep, as a ring
	keeps   int32         // calls of Keep since Start
	// replacesState says that an update has returned other slices or maps than it was given. The model then presumably
	// leaves its argument alone, and needs no copy unless it could append in place.
	replacesState bool
}

// GuessesKept is how many of the states that it was told to keep a GuessingTrail remembers.
const GuessesKept = 2048

// hashedLazily is a list of states, with the hashes of those that have needed one.
type hashedLazily struct {
	stateList
	hashes []uint64 // by index, or 0
}

// stateList is a list of states, whose type it hides.
type stateList struct {
	// put stores the state of the cursor at index i, which may be the length of the list. get moves the cursor to the
	// state at i.
	put, get func(i int32)
}

// putAt returns list with x at index i, which may be its length.
func putAt[T any](list []T, i int32, x T) []T {
	if int(i) == len(list) {
		return algo.AppendDoubling(list, x)
	}
	list[i] = x
	return list
}

// NewGuessingTrail returns a trail on m, which nothing else may use. It returns nil unless m is the own machine of a
// deterministic model with quick steps.
func NewGuessingTrail(m Machine) *GuessingTrail {
	_, hasFastPath := m.(Replayer)
	if _, isPlain := m.(trying); !isPlain && !hasFastPath {
		return nil
	}
	t := baseMachine(m)
	isRemote := t.model.remote.Step != nil
	// The steps of a state with pointers are watched for mistakes, and the error must name the operation. A guess cannot.
	if isRemote || !hasFastPath && govalue.HasPointers(t.model.state) {
		return nil
	}
	return &GuessingTrail{
		machine: t, inPlace: t.newInPlaceSteps(),
		live: hashedLazily{stateList: t.cursor.newList()}, kept: hashedLazily{stateList: t.cursor.newList()},
	}
}

// Start empties the trail, and gives it the initial state of a key.
func (t *GuessingTrail) Start(key int32) {
	t.machine.restart(key)
	if t.inPlace != nil {
		t.inPlace.copyState()
	}
	t.live.set(0, 0)
	t.keeps = 0
}

// set stores the state of the cursor at index i, with its hash or 0.
func (l *hashedLazily) set(i int32, hash uint64) {
	l.put(i)
	l.hashes = putAt(l.hashes, i, hash)
}

// hashOf returns the hash of the state at index i of a list.
func (t *GuessingTrail) hashOf(l *hashedLazily, i int32) uint64 {
	if l.hashes[i] == 0 {
		l.get(i)
		if t.inPlace != nil {
			l.hashes[i] = t.inPlace.hashOfState()
		} else {
			l.hashes[i] = 1 + uint64(t.machine.numberState())
		}
	}
	return l.hashes[i]
}

// Step implements Trail. It does not store the state after a read.
func (t *GuessingTrail) Step(depth, op int32) (isLegal, isUnchanged bool) {
	isRead := t.machine.view.Read != nil && t.machine.view.Read[op]
	t.live.get(depth)
	if t.inPlace == nil {
		isLegal = t.machine.advance(op)
	} else {
		if !isRead && (!t.replacesState || t.inPlace.hasSpareCapacity()) {
			t.inPlace.copyState()
		}
		var isReplaced bool
		isLegal, isReplaced = t.inPlace.advance(op)
		t.replacesState = t.replacesState || isReplaced
	}
	if isLegal && !isRead {
		t.live.set(depth+1, 0)
	}
	return isLegal, isRead
}

// Keep implements Trail.
func (t *GuessingTrail) Keep(depth int32) int32 {
	t.live.get(depth)
	t.kept.set(t.keeps%GuessesKept, t.live.hashes[depth])
	t.keeps++
	return t.keeps - 1
}

// Same implements Trail.
func (t *GuessingTrail) Same(depth, kept int32) bool {
	return t.keeps-kept <= GuessesKept && t.hashOf(&t.live, depth) == t.hashOf(&t.kept, kept%GuessesKept)
}

// Hash implements Trail.
func (t *GuessingTrail) Hash(depth int32) uint64 { return t.hashOf(&t.live, depth) }
