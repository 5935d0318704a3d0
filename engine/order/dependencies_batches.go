package order

// This file adapts the dependency graph to EPaxos Revisited (Tollman, Park and Ousterhout, NSDI 2021), as its
// function strongconnect builds it. An instance is a batch of commands. Instance b waits for instance a only if
// all of these hold:
//
//   - a is within b's dependencies.
//   - The two conflict: some key is in both, and at least one of them writes it.
//   - a contains a write. Nothing waits for an instance that only reads, so such an instance is in no cycle, and
//     may see writes that depend on it.

import (
	"slices"

	"pinyon/internal/algo"
)

// batches says which operations share an instance, and which instances only read.
type batches struct {
	next     []int32 // links the operations of each batch in a ring
	reads    []bool  // by operation: the store takes it for a read
	readOnly []bool  // by operation: its whole batch only reads
	shared   bool    // some batch has several operations
	mixed    bool    // some batch both reads and writes
	// namedRead says that a dependency names an instance whose recorded operations all only read.
	namedRead bool
}

// newBatches describes the instances of d.
func newBatches(d *Dependencies) *batches {
	h, n := &d.h, len(d.h.Has)
	b := &batches{next: make([]int32, n), reads: slices.Clone(h.Reads), readOnly: make([]bool, n)}
	named := make([][]bool, d.replicas) // has the shape of d.taken
	for q, insts := range d.taken {
		named[q] = make([]bool, len(insts))
	}
	for _, op := range d.instances.All {
		for q, last := range h.Known[op][:min(len(h.Known[op]), d.replicas)] {
			if k, found := findInstance(d.taken[q], last); found {
				named[q][k] = true
			}
		}
	}
	for instance, isNamed := range slices.Concat(named...) {
		b.add(d.instances.Of(int32(instance)), isNamed)
	}
	return b
}

// findInstance returns the index of inst in an ascending list.
func findInstance(insts []int64, inst int64) (index int, found bool) {
	if len(insts) == 0 {
		return 0, false
	}
	guess := int(min(uint64(inst-insts[0]), uint64(len(insts)-1))) // right if the list has no gaps
	if insts[guess] == inst {
		return guess, true
	}
	index = algo.CountLess(insts, guess, inst)
	return index, index < len(insts) && insts[index] == inst
}

// add takes in one batch. named says that some operation's dependencies name exactly this instance.
func (b *batches) add(batch []int32, named bool) {
	reads := 0
	for k, op := range batch {
		b.next[op] = batch[(k+1)%len(batch)]
		if b.reads[op] {
			reads++
		}
	}
	b.shared = b.shared || len(batch) > 1
	if reads < len(batch) {
		b.mixed = b.mixed || reads > 0
		return
	}
	// EPaxos Revisited never names a read as a dependency. So a named instance holds a write that timed out, or
	// one that changed nothing.
	b.namedRead = b.namedRead || named
	for _, op := range batch {
		b.reads[op] = !named
		b.readOnly[op] = !named
	}
}

// DependsOnReads reports whether some dependency names an instance that only reads. It is false unless
// DependencyHints.Reads was set.
func (d *Dependencies) DependsOnReads() bool { return d.batches != nil && d.batches.namedRead }
