package govalue

// This file notices a step that modifies its state. To read the whole state before and after each step would make a check
// quadratic if the state is a large persistent structure, such as a linked list, of which a step replaces only a few blocks.
//
// So the hash of each block goes into a ledger. Normally the whole ledger is verified after the step, and emptied. But if
// that has cost too much, the ledger is kept for some steps, whose walks stop at the blocks that it has already. After such
// a step, only the blocks that its walk has met are verified, and the rest a few steps later. That misses only a change deep
// inside a large state that is undone within those steps.

import (
	"reflect"
	"sync"
	"sync/atomic"
)

// A Watcher watches the steps of one check, which may run concurrently. The zero value is ready for use.
type Watcher struct {
	mu        sync.Mutex
	idle      []*Ledger // those that no step is using
	isDamaged atomic.Bool
}

// A Ledger has the hashes of the memory that some states reach, with the spare capacity of their slices.
type Ledger struct {
	walk memoryWalk
	// credit is how many more values may be read. The ledger is kept while that is negative.
	credit int
}

// The credit of a ledger at its start, and what each step adds. To read a value takes about 100 ns.
const (
	initialCredit = 1 << 19
	creditPerStep = 64
)

// Before notes the memory of the state that a step is about to get. Pass the result to After.
func (w *Watcher) Before(state any) *Ledger {
	l := w.takeLedger()
	isEmpty := len(l.walk.entries) == 0
	l.walk.met = l.walk.met[:0]
	l.walk.valuesRead = 0
	l.walk.dynamicValue(reflect.ValueOf(state))
	l.credit += creditPerStep
	if isEmpty {
		l.credit -= l.walk.valuesRead
	} else {
		// This much had to be read anyway. Counting it in favor of a verification keeps the ledger small.
		l.credit += l.walk.valuesRead
	}
	return l
}

func (w *Watcher) takeLedger() *Ledger {
	w.mu.Lock()
	defer w.mu.Unlock()
	last := len(w.idle) - 1
	if last < 0 {
		return &Ledger{walk: memoryWalk{toCapacity: true}, credit: initialCredit}
	}
	l := w.idle[last]
	w.idle = w.idle[:last]
	return l
}

// After ends a step, and reports false if it or an earlier one is known to have modified a state.
func (w *Watcher) After(l *Ledger) (isIntact bool) {
	if l.credit >= 0 {
		w.verifyAndEmpty(l)
	} else {
		for _, i := range l.walk.met {
			w.verify(l, i)
		}
	}
	w.mu.Lock()
	defer w.mu.Unlock()
	w.idle = append(w.idle, l)
	return !w.isDamaged.Load()
}

// IsIntact reports whether no step has modified a state. Call it before a verdict.
func (w *Watcher) IsIntact() bool {
	w.mu.Lock()
	defer w.mu.Unlock()
	for _, l := range w.idle {
		w.verifyAndEmpty(l)
	}
	return !w.isDamaged.Load()
}

func (w *Watcher) verifyAndEmpty(l *Ledger) {
	for i := range l.walk.entries {
		w.verify(l, i)
	}
	l.walk.forget()
}

// verify notes the damage if the block of entry i has changed.
func (w *Watcher) verify(l *Ledger, i int) {
	e := l.walk.entries[i]
	shallow := memoryWalk{isShallow: true}
	if shallow.hashOf(e.block) != e.hash {
		w.isDamaged.Store(true)
	}
}
