package lostwrites

// This file lists the writes to one key, and tests whether a read of the key accounts for each of them.

import (
	"slices"

	"pinyon/engine/history"
	"pinyon/internal/algo"
	"pinyon/internal/traits"
)

// Write is a write that took effect, or may have.
type Write struct {
	Value        history.Value // the value of a register, an element, or the amount that is added to a sum
	Removes      bool          // the element is removed, and not added
	Call, Return int64         // Return is history.Never if the write is pending
	Acknowledged bool          // the store said that the write took effect
	Op           int32         // its position in the View, if there is one

	sum int64 // of the acknowledged additions up to this one
}

// Precedes reports whether a write that returned at one time takes effect before a write that was called at another.
type Precedes func(returned, called int64) bool

// AnyOrder is Precedes for a level at which any write may overwrite another, as when the last writer wins by a skewed
// clock.
func AnyOrder(_, _ int64) bool { return false }

// Key has the writes to one register, collection or sum.
type Key struct {
	Retention traits.Retention
	// Initial is the state before any write, with elements as an array. Null stands for no elements, or for 0.
	Initial history.Value
	// Opaque says that an operation with an unknown effect may have changed the key.
	Opaque bool

	writes []Write
	sum    int64
}

// Add enters a write.
func (k *Key) Add(w Write) {
	if k.Retention == traits.KeepsSum {
		// A sum shows what is missing only if it never shrinks.
		amount, isNumber := w.Value.Int64()
		k.Opaque = k.Opaque || !isNumber || amount < 0 || k.sum+amount < k.sum
		w.Acknowledged = w.Acknowledged && w.Value != history.Int(0)
		if w.Acknowledged {
			k.sum += amount
			w.sum = k.sum
		}
	}
	k.writes = append(k.writes, w)
}

// Acknowledged returns a new list of the key's acknowledged writes.
func (k *Key) Acknowledged() []Write {
	return algo.Filter(k.writes, func(w Write) bool { return w.Acknowledged })
}

// AccountsFor returns a function that reports whether a node whose key has the given state may have a write, or may
// have had it until another write undid it. A key can have millions of writes, so that function takes constant time.
func (k *Key) AccountsFor(state history.Value, precedes Precedes) func(Write) bool {
	switch k.Retention {
	case traits.KeepsElements:
		return k.elementsAccountFor(state, precedes)
	case traits.KeepsSum:
		sum, isNumber := state.Int64()
		initial, _ := k.Initial.Int64()
		return func(w Write) bool { return sum-initial >= w.sum || !isNumber && state != history.Null }
	}
	written := false
	var lastReturn int64 // of the writes that can have left this state
	for _, other := range k.writes {
		if other.Value == state && (!written || other.Return > lastReturn) {
			written = true
			lastReturn = other.Return
		}
	}
	if written {
		return func(w Write) bool { return !precedes(lastReturn, w.Call) }
	}
	// Nothing can be said of a value that nobody wrote, unless it is the initial one.
	return func(Write) bool { return state != k.Initial }
}

// elementsAccountFor is AccountsFor for a collection. Each element is like a register that holds whether it is there.
func (k *Key) elementsAccountFor(state history.Value, precedes Precedes) func(Write) bool {
	elements, isList := state.Elems()
	if !isList && state != history.Null {
		return func(Write) bool { return true }
	}
	present := algo.Set(elements)
	isShown := func(w Write) bool { return present[w.Value] != w.Removes }
	// lastReturn has, by element, the last return of a write that the state agrees with.
	lastReturn := map[history.Value]int64{}
	if slices.ContainsFunc(k.writes, func(w Write) bool { return w.Removes }) {
		for _, w := range k.writes {
			if last, has := lastReturn[w.Value]; isShown(w) && (!has || w.Return > last) {
				lastReturn[w.Value] = w.Return
			}
		}
	}
	return func(w Write) bool {
		undoneAt, mayBeUndone := lastReturn[w.Value]
		return isShown(w) || mayBeUndone && !precedes(undoneAt, w.Call)
	}
}

// newestCall returns the latest time by which some element of state had not even been sent to the store. ok is false
// if the state shows no write, or if the key is no collection.
func (k *Key) newestCall(state history.Value) (call int64, ok bool) {
	if k.Retention != traits.KeepsElements {
		return 0, false
	}
	firstCall := map[history.Value]int64{}
	for _, w := range k.writes {
		if first, has := firstCall[w.Value]; !w.Removes && (!has || w.Call < first) {
			firstCall[w.Value] = w.Call
		}
	}
	initial, _ := k.Initial.Elems()
	for _, element := range initial {
		delete(firstCall, element)
	}
	elements, _ := state.Elems()
	for _, element := range elements {
		if first, has := firstCall[element]; has && (!ok || first > call) {
			call = first
			ok = true
		}
	}
	return call, ok
}
