package versions

import (
	"math/bits"
	"math/rand/v2"

	"pinyon/engine/history"
	"pinyon/engine/solver/txn/internal/size"
	"pinyon/engine/spec"
)

// Table says which transaction left a value in a register. For integers, each cell has a hash
// table of its own, with chaining.
type Table struct {
	// The buckets of cell c are buckets[first[c]:first[c+1]]. There are none if nobody writes the cell.
	// Each has the index in entries at which its chain starts.
	buckets []int32
	first   []uint32
	// entries[0] is not used, so that the index 0 can end a chain.
	entries []versionEntry
	// others has the writers of the values that are not integers, or SeveralWriters.
	others map[otherVersion]int32
	// Writes is the number of steps that write.
	Writes int
	// prefetched receives what Prefetch loads, because the compiler would remove loads without a use.
	prefetched int32
}

// SeveralWriters stands for the writer of a value that more than one transaction has left in a cell.
const SeveralWriters int32 = -2

// versionEntry says that a transaction left an integer in a cell.
type versionEntry struct {
	value        int64
	writer, next int32
}

// otherVersion is a value of a cell that is not an integer.
type otherVersion struct {
	cell  int32
	value history.Value
}

// These say how many buckets a Table has for every 8 writes.
const (
	// Sparse keeps the chains short, for the method Writer, which goes through a whole chain.
	Sparse = 16
	// Dense keeps the buckets in the processor's cache. That suits the method Has, if versions are
	// added in commit order: most reads then find theirs at the start of a chain.
	Dense = 1
)

// NewTable returns an empty table with room for all writes in uses. It returns nil unless the
// history is long, and all its steps read or write registers. bucketsPer8Writes is Sparse or Dense.
func NewTable(uses *spec.CellUses, bucketsPer8Writes uint64) *Table {
	if uses.Numbers || len(uses.Steps) <= size.FewTransactions {
		return nil
	}
	t := &Table{first: make([]uint32, len(uses.Key)+1), others: map[otherVersion]int32{}}
	// At first, first counts the writes of each cell.
	for _, steps := range uses.Steps {
		for i := range steps {
			// CellRead is 0 and CellWrite is 1. The processor could not predict a branch between the two.
			s := &steps[i]
			if s.Kind > spec.CellWrite {
				return nil
			}
			t.first[s.Cell] += uint32(s.Kind)
		}
	}
	buckets := uint32(0)
	for cell, writes := range t.first {
		t.first[cell] = buckets
		buckets += uint32((uint64(writes)*bucketsPer8Writes + 7) / 8)
		t.Writes += int(writes)
	}
	t.buckets = make([]int32, buckets)
	t.entries = make([]versionEntry, 1, 1+t.Writes)
	return t
}

// hashFactor is random, so that no choice of values is always slow. No result depends on it.
var hashFactor = rand.Uint64() | 1

// bucket returns the bucket for an integer in a cell, which somebody must write.
func (t *Table) bucket(cell int32, value int64) *int32 {
	buckets := t.buckets[t.first[cell]:t.first[cell+1]]
	hash := uint64(value) * hashFactor
	hash = (hash ^ hash>>32) * hashFactor
	// The upper half of this product is an index into buckets.
	i, _ := bits.Mul64(hash, uint64(len(buckets)))
	return &buckets[i]
}

// Add records that the step s is the last write of its cell by the transaction x.
func (t *Table) Add(s *spec.CellUse, x int32) {
	value, isInteger := s.Value.Int64()
	if !isInteger {
		version := otherVersion{cell: s.Cell, value: s.Value}
		if _, repeated := t.others[version]; repeated {
			x = SeveralWriters
		}
		t.others[version] = x
		return
	}
	bucket := t.bucket(s.Cell, value)
	t.entries = append(t.entries, versionEntry{value: value, writer: x, next: *bucket})
	*bucket = int32(len(t.entries) - 1)
}

// Prefetch loads into the processor's cache the entries at which the lookups of the reads among steps
// will start. It changes no result. A lookup mostly waits for memory, and in this short loop the waits
// overlap.
func (t *Table) Prefetch(steps []spec.CellUse) {
	for i := range steps {
		s := &steps[i]
		if value, isInteger := s.Value.Int64(); isInteger && s.Kind == spec.CellRead && t.isWritten(s.Cell) {
			entry := &t.entries[*t.bucket(s.Cell, value)]
			t.prefetched += t.entries[entry.next].next
		}
	}
}

// isWritten reports whether some step writes a cell.
func (t *Table) isWritten(cell int32) bool { return t.first[cell] < t.first[cell+1] }

// Has reports whether some transaction left the value which s reads.
func (t *Table) Has(s *spec.CellUse) bool {
	value, isInteger := s.Value.Int64()
	if !isInteger || !t.isWritten(s.Cell) {
		_, ok := t.others[otherVersion{cell: s.Cell, value: s.Value}]
		return ok
	}
	i := *t.bucket(s.Cell, value)
	for i != 0 && t.entries[i].value != value {
		i = t.entries[i].next
	}
	return i != 0
}

// Writer returns the transaction that left the value which s reads, or SeveralWriters. ok is false if
// none did.
func (t *Table) Writer(s *spec.CellUse) (x int32, ok bool) {
	if !t.isWritten(s.Cell) {
		return 0, false
	}
	value, isInteger := s.Value.Int64()
	if !isInteger {
		x, ok = t.others[otherVersion{cell: s.Cell, value: s.Value}]
		return x, ok
	}
	for i := *t.bucket(s.Cell, value); i != 0; i = t.entries[i].next {
		if t.entries[i].value != value {
			continue
		}
		if ok {
			return SeveralWriters, true
		}
		x = t.entries[i].writer
		ok = true
	}
	return x, ok
}
