package jit

// This file has the sets of operations of a configuration. They have bits only for a window of ranks, so their size
// depends on how many operations are open at once, and not on the length of the history.

import (
	"iter"

	"github.com/bits-and-blooms/bitset"
)

const wordBits = 64

// window says which operations of one kind, completed or pending, are done, and which ones are ready. An operation is
// done if it has been placed, or if it is pending and a successor has been placed. It is ready if it is not done, and
// the clocks let it come next.
type window struct {
	first  rank // the first operation that is not done
	offset rank // the operation of bit 0, which is at most first
	// Both sets have the same number of words.
	done, ready bitset.BitSet
}

func (w *window) isDone(x rank) bool { return x < w.first || w.done.Test(uint(x-w.offset)) }

func (w *window) setReady(x rank) {
	w.reach(x)
	w.ready.Set(uint(x - w.offset))
}

func (w *window) setDone(x rank) {
	w.reach(x)
	w.done.Set(uint(x - w.offset))
	w.ready.Clear(uint(x - w.offset))
	for w.done.Test(uint(w.first - w.offset)) {
		w.first++
	}
}

// reach widens the window until it has a bit for x.
func (w *window) reach(x rank) {
	for uint(x-w.offset) >= w.done.Len() {
		w.done.SetBitsetFrom(append(w.done.Words(), 0))
		w.ready.SetBitsetFrom(append(w.ready.Words(), 0))
	}
}

// readyOps yields the ready operations in the order of their ranks.
func (w *window) readyOps() iter.Seq[rank] {
	return func(yield func(rank) bool) {
		for i, ok := w.ready.NextSet(0); ok && yield(w.offset+rank(i)); {
			i, ok = w.ready.NextSet(i + 1)
		}
	}
}

// savedWindow is a window in the compact form that a node keeps.
type savedWindow struct {
	first, offset rank
	words         []uint64 // those of done, and then those of ready
}

// save returns w without the leading words in which all is done. The result uses the array of buffer.
func (w *window) save(buffer []uint64) savedWindow {
	skipped := (w.first - w.offset) / wordBits
	words := append(buffer[:0], w.done.Words()[skipped:]...)
	words = append(words, w.ready.Words()[skipped:]...)
	return savedWindow{first: w.first, offset: w.offset + skipped*wordBits, words: words}
}

func (w *window) load(saved *savedWindow) {
	w.first = saved.first
	w.offset = saved.offset
	half := len(saved.words) / 2
	w.done.SetBitsetFrom(append(w.done.Words()[:0], saved.words[:half]...))
	w.ready.SetBitsetFrom(append(w.ready.Words()[:0], saved.words[half:]...))
}

func (w *savedWindow) doneWords() []uint64 { return w.words[:len(w.words)/2] }

func (w *savedWindow) isDone(x rank) bool {
	return x < w.first || bitset.From(w.doneWords()).Test(uint(x-w.offset))
}

func (w *savedWindow) isReady(x rank) bool {
	return x >= w.first && bitset.From(w.words[len(w.words)/2:]).Test(uint(x-w.offset))
}

// covers reports whether every operation that is done in other is done in w.
func (w *savedWindow) covers(other *savedWindow) bool {
	if w.first < other.first {
		return false
	}
	others := other.doneWords()
	skipped := int(w.offset-other.offset) / wordBits
	return skipped >= len(others) || bitset.From(w.doneWords()).IsSuperSet(bitset.From(others[skipped:]))
}
