package jit

// This file has the sets of operations of a configuration. The cursor has bit sets as long as the history, but a node
// keeps only the words in use. So its size depends on how many operations are open at once.

import (
	"iter"
	"math/bits"
	"slices"

	"github.com/bits-and-blooms/bitset"
)

const wordBits = 64

// window says which operations of one kind, completed or pending, are done, and which ones are ready. An operation is
// done if it has been placed, or if it is pending and a successor has been placed. It is ready if it is not done, and
// the clocks let it come next.
type window struct {
	first rank // the first operation that is not done. The words before its word may be zero.
	done  bitset.BitSet
	ready bitset.BitSet
	inUse []int32 // the indexes of the words that have a bit in either set, in ascending order
}

func newWindow(size int) window {
	return window{done: *bitset.New(uint(size)), ready: *bitset.New(uint(size))}
}

func (w *window) isDone(x rank) bool { return x < w.first || w.done.Test(uint(x)) }

func (w *window) setReady(x rank) {
	w.use(x / wordBits)
	w.ready.Set(uint(x))
}

func (w *window) setDone(x rank) {
	w.use(x / wordBits)
	w.done.Set(uint(x))
	w.ready.Clear(uint(x))
	for w.done.Test(uint(w.first)) {
		w.first++
	}
}

// use must be called before a bit is set in the word with this index.
func (w *window) use(index int32) {
	if w.done.Words()[index]|w.ready.Words()[index] == 0 {
		at, _ := slices.BinarySearch(w.inUse, index)
		w.inUse = slices.Insert(w.inUse, at, index)
	}
}

// firstIn returns the lowest rank in the word with this index, which must not be empty.
func firstIn(index int32, ops uint64) rank { return index*wordBits + rank(bits.TrailingZeros64(ops)) }

// readyOps yields the ready operations in the order of their ranks. The loop may place the one that it has been given.
func (w *window) readyOps() iter.Seq[rank] {
	return func(yield func(rank) bool) {
		for i := 0; i < len(w.inUse); i++ {
			index := w.inUse[i]
			for untried := ^uint64(0); w.ready.Words()[index]&untried != 0; {
				x := firstIn(index, w.ready.Words()[index]&untried)
				untried &^= 1 << (x % wordBits)
				if !yield(x) {
					return
				}
			}
		}
	}
}

func (w *window) hasReady() bool {
	return slices.ContainsFunc(w.inUse, func(index int32) bool { return w.ready.Words()[index] != 0 })
}

// word is one word of both sets of a window, in a list that is sorted by index and never changed. A node shares the end
// of its list with its parent. That matters without a bound on staleness, where the first read of every process is
// ready from the start of the history.
type word struct {
	index       int32
	done, ready uint64
	next        *word
}

const bytesPerWord = 32

// savedWindow is a window in the form that a node keeps.
type savedWindow struct {
	first rank
	words *word // from the one that has first
}

func (w *window) load(saved savedWindow) {
	done := w.done.Words()
	ready := w.ready.Words()
	for _, index := range w.inUse {
		done[index] = 0
		ready[index] = 0
	}
	w.first = saved.first
	w.inUse = w.inUse[:0]
	for each := saved.words; each != nil; each = each.next {
		done[each.index] = each.done
		ready[each.index] = each.ready
		w.inUse = append(w.inUse, each.index)
	}
}

// save returns w for a node, and how many words it could not share with loaded, which w has come from.
func (w *window) save(loaded savedWindow) (saved savedWindow, newWords int) {
	done := w.done.Words()
	ready := w.ready.Words()
	start, _ := slices.BinarySearch(w.inUse, w.first/wordBits)
	indexes := w.inUse[start:]
	old := loaded.from(w.first / wordBits)
	shared := old
	for i, index := range indexes {
		isSame := false
		if old != nil && old.index == index {
			isSame = old.done == done[index] && old.ready == ready[index]
			old = old.next
		}
		if !isSame {
			newWords = i + 1
			shared = old
		}
	}
	saved = savedWindow{first: w.first, words: shared}
	words := make([]word, newWords)
	for i, index := range slices.Backward(indexes[:newWords]) {
		words[i] = word{index: index, done: done[index], ready: ready[index], next: saved.words}
		saved.words = &words[i]
	}
	return saved, newWords
}

// from returns the list of the words that have at least this index.
func (w savedWindow) from(index int32) *word {
	each := w.words
	for each != nil && each.index < index {
		each = each.next
	}
	return each
}

func (w savedWindow) isReady(x rank) bool {
	found := w.from(x / wordBits)
	return found != nil && found.index == x/wordBits && found.ready&(1<<(x%wordBits)) != 0
}

// compare reports whether w has done something that other has not, and whether other has done something that w has not.
func (w *window) compare(other savedWindow) (hasMore, hasLess bool) {
	hasMore = w.first > other.first
	hasLess = w.first < other.first
	start := max(w.first, other.first) / wordBits // before that word, one of the two has done everything
	done := w.done.Words()
	others := other.from(start)
	for _, index := range w.inUse {
		if index < start {
			continue
		}
		for ; others != nil && others.index < index; others = others.next {
			hasLess = hasLess || others.done != 0
		}
		var theirs uint64
		if others != nil && others.index == index {
			theirs = others.done
			others = others.next
		}
		hasMore = hasMore || done[index]&^theirs != 0
		hasLess = hasLess || theirs&^done[index] != 0
	}
	for ; others != nil; others = others.next {
		hasLess = hasLess || others.done != 0
	}
	return hasMore, hasLess
}
