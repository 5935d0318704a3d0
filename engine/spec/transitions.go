package spec

// transitions remembers steps: (state, class) to the next state, or -1. This
// look-up is on the search's hottest path. It is a cache: beyond maxTransitions
// it starts afresh, so its memory is bounded. The zero value has no slots yet, since a key
// that a fast path decides never needs any.
type transitions struct {
	keys []uint64 // plus one; 0: free
	next []int32
	used int
}

const (
	firstTransitions = 1 << 6  // slots
	maxTransitions   = 1 << 20 // slots
	transitionBytes  = 12      // memory of a slot
)

func newTransitionsOf(slots int) *transitions {
	return &transitions{keys: make([]uint64, slots), next: make([]int32, slots)}
}

// home is the first slot for key; the others follow it.
func (t *transitions) home(key uint64) int {
	return int((key+1)*0x9e3779b97f4a7c15>>32) & (len(t.keys) - 1)
}

// slotOf returns the slot that has key, or else the free one in which it belongs.
func (t *transitions) slotOf(key uint64) int {
	s := t.home(key)
	for t.keys[s] != 0 && t.keys[s] != key+1 {
		s = (s + 1) & (len(t.keys) - 1)
	}
	return s
}

func (t *transitions) get(key uint64) (next int32, ok bool) {
	if t.used == 0 {
		return 0, false
	}
	s := t.slotOf(key)
	return t.next[s], t.keys[s] != 0
}

// put adds key, which is not there.
func (t *transitions) put(key uint64, next int32) {
	switch {
	case t.keys == nil:
		*t = *newTransitionsOf(firstTransitions)
	case 2*t.used <= len(t.keys):
	case len(t.keys) < maxTransitions:
		t.double()
	default:
		// Which entries are lost must not depend on their hashes. The number of a class depends on which worker has
		// asked for it first, and the steps that are taken again count as work, which must be deterministic.
		clear(t.keys)
		t.used = 0
	}
	s := t.slotOf(key)
	t.keys[s] = key + 1
	t.next[s] = next
	t.used++
}

func (t *transitions) double() {
	bigger := newTransitionsOf(2 * len(t.keys))
	for i, k := range t.keys {
		if k != 0 {
			bigger.put(k-1, t.next[i])
		}
	}
	*t = *bigger
}

func (t *transitions) bytes() int64 { return int64(len(t.keys)) * transitionBytes }
