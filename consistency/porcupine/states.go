package porcupine

// This file gives numbers to the states of a Model. A search remembers the states that it has visited
// by number, so a state that it meets again should get the same number.
//
// The difficulty is that a Model may have an Equal but no Hash, and comparing each new state with all
// earlier ones would take quadratic time. But a search needs to recognize a state only if it was reached
// by the same set of operations, in any order. So every operation has a pseudo-random number, and a
// state carries the sum of the numbers of the operations that led to it. That sum, the path hash, serves
// as the hash. For example, the states after "put a, put b" and "put b, put a" have the same path hash,
// and Equal decides whether they are the same.
//
// The engine must also recognize a state that other operations led to: it finds the reads by seeing which steps leave
// the state as it was, and it drops guesses about timeouts that lead to the same state. So its tables also look a state
// up by its content. That cannot replace the path hash, because Equal may ignore some content. Nor can Equal and Hash
// replace the content: they may ignore what the operations so far determine, such as their number.
//
// Unequal states never share a number. Equal states sometimes get different ones, which costs only time.

import (
	"bytes"
	"hash/maphash"
	"reflect"
	"slices"

	"pinyon/internal/govalue"
)

// A state is a state of a Model with its path hash.
type state struct {
	value    any
	pathHash uint64 // 0 for the initial state
}

// after returns the state with the value next, to which op has led from s.
func (s state) after(op *engineInput, next any) state {
	// Keeping the path hash lets the table recognize a state even if its content cannot be hashed.
	if reflect.ValueOf(next).Kind() == reflect.Pointer && next == s.value {
		return s
	}
	return state{value: next, pathHash: s.pathHash + op.pathTerm}
}

// A stateTable numbers the states of a Model from 0. It implements spec.States.
//
// If == can compare the states, and the model has no Equal, the table is the Go map byValue. Otherwise
// it is a hash table whose buckets are linked lists. Their links are state numbers plus one, so that
// the zero value means "none".
type stateTable struct {
	model *Model
	// cannotHash says that a state was cyclic or too large for a key. That is slow to find out, and is likely to
	// be true of later states too.
	cannotHash bool

	states           []state          // by number
	byValue          map[any]int32    // from a state's value to its number
	byContent        map[uint64]int32 // by the hash of a key: the newest state with that hash; see findByContent
	lastInBucket     map[uint64]int32 // by hash: the newest state with that hash, plus one
	previousInBucket []int32          // by number: the next older state with the same hash, plus one
	initialPlusOne   int32            // the number of the initial state, plus one

	key, otherKey []byte // buffers for findByContent
}

// State returns the state with number n.
func (t *stateTable) State(n int32) state { return t.states[n] }

// Number returns the number of s, and adds s to the table if it is new.
func (t *stateTable) Number(s state) int32 {
	// Only the initial state has the path hash 0.
	if s.pathHash != 0 {
		return t.lookUpOrAdd(s)
	}
	// Porcupine passes the initial state to neither Hash nor Equal, so they may panic on it: it is
	// often nil. In that case it gets a number of its own, outside any bucket.
	if t.initialPlusOne == 0 {
		added := falseIfPanics(func() bool {
			t.initialPlusOne = t.lookUpOrAdd(s) + 1
			return true
		})
		if !added {
			t.states = append(t.states, state{value: s.value})
			t.previousInBucket = append(t.previousInBucket, 0)
			t.initialPlusOne = int32(len(t.states))
		}
	}
	return t.initialPlusOne - 1
}

// lookUpOrAdd is Number without the special treatment of the initial state.
func (t *stateTable) lookUpOrAdd(s state) int32 {
	newNumber := int32(len(t.states))
	equal := t.model.Equal
	switch {
	case equal != nil: // the model's own
	case !canCompare(s.value):
		equal = defaultEqual
	default:
		if n, ok := t.byValue[s.value]; ok {
			return n
		}
		t.byValue[s.value] = newNumber
		t.states = append(t.states, s)
		t.previousInBucket = append(t.previousInBucket, 0)
		return newNumber
	}

	hash := s.pathHash
	if t.model.Hash != nil {
		hash += t.model.Hash(s.value)
	}
	n, bucketSize := t.findInBucket(hash, s, equal)
	if n < 0 && bucketSize >= maxBucketSize && t.model.Hash == nil {
		// The bucket is full, so also hash everything that the state contains.
		content, _ := contentHash(s.value)
		hash += content
		n, _ = t.findInBucket(hash, s, equal)
	}
	if n < 0 {
		n = t.findByContent(s, equal)
	}
	if n >= 0 {
		return n
	}
	if len(t.states) == cap(t.states) {
		// Doubling copies much less than append, which grows a long slice by a quarter.
		t.states = slices.Grow(t.states, len(t.states))
	}
	t.states = append(t.states, s)
	t.previousInBucket = append(t.previousInBucket, t.lastInBucket[hash])
	t.lastInBucket[hash] = newNumber + 1
	return newNumber
}

// findByContent returns the number of a state that equals s and has the same content, whichever operations led to it. If
// it finds none, it returns -1, and expects s to get the next number.
func (t *stateTable) findByContent(s state, equal func(a, b any) bool) int32 {
	if t.cannotHash {
		return -1
	}
	var hasKey bool
	t.key, hasKey = govalue.AppendDeepKey(t.key[:0], s.value)
	if !hasKey {
		t.cannotHash = true
		return -1
	}
	hash := maphash.Bytes(keySeed, t.key)
	if n, ok := t.byContent[hash]; ok {
		t.otherKey, _ = govalue.AppendDeepKey(t.otherKey[:0], t.states[n].value)
		// The keys lack the addresses of pointers, which equal may compare.
		if bytes.Equal(t.key, t.otherKey) && equalStates(s, t.states[n], equal) {
			return n
		}
	}
	if t.byContent == nil {
		t.byContent = map[uint64]int32{}
	}
	t.byContent[hash] = int32(len(t.states))
	return -1
}

var keySeed = maphash.MakeSeed()

// maxBucketSize is the number of states with one path hash beyond which further states are also hashed
// by their content. Every order of a few appends to a list gives a different state with the same path
// hash, and comparing them all would take quadratic time. Content is only a second resort, because Equal
// may ignore some of it, and equal states then get different numbers.
const maxBucketSize = 16

// findInBucket looks for s among the states with this hash, to which the same operations have led. It returns the number of the equal state,
// or else -1 and the size of the bucket.
func (t *stateTable) findInBucket(hash uint64, s state, equal func(a, b any) bool) (n int32, compared int) {
	n = t.lastInBucket[hash] - 1
	isSame := func(other state) bool { return other.pathHash == s.pathHash && equal(s.value, other.value) }
	for n >= 0 && !isSame(t.states[n]) {
		compared++
		n = t.previousInBucket[n] - 1
	}
	return n, compared
}

// equalStates compares two states by equal. Porcupine only compares states that the same operations led
// to, so equal may panic on other pairs. Such a pair counts as unequal.
func equalStates(a, b state, equal func(a, b any) bool) bool {
	if a.pathHash == b.pathHash {
		return equal(a.value, b.value)
	}
	return falseIfPanics(func() bool { return equal(a.value, b.value) })
}
