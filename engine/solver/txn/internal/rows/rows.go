package rows

// A scan may cover far more keys than it has rows. So a Table keeps the places that have a row in a
// bit set, and a further bit set for each condition that is worth it. For example, among a million
// keys with ten rows, a scan tests ten values, and skips empty stretches 4096 places at a time.

import (
	"iter"
	"math/bits"

	"pinyon/engine/history"
	"pinyon/engine/spec"
)

// Matches reports whether the scan s returns a cell in its range that has this key and holds v.
func Matches(s *spec.Scan, key, v history.Value) bool {
	return v != history.Null && (s.Range.Where == nil || s.Range.Where(key, v))
}

// Table holds the values of the scanned cells at one moment.
type Table struct {
	uses *spec.CellUses
	// values is indexed by place.
	values []history.Value
	// indexes starts with the index of all rows, and has one more for each condition that scans use
	// much.
	indexes []index
	// indexOf has, by the text of a condition, its entry in indexes. Any other condition gets 0.
	// Equal conditions have equal texts (spec.Range.Condition).
	indexOf map[string]int
	// work is the caller's count of work, in which four tests of a value are one unit.
	work *int64
}

// index holds the places whose values match the condition of one scan.
type index struct {
	scan   *spec.Scan
	places bitTree
}

// NewTable returns a table in the initial state, or nil if there are no scans. The table adds the
// work that it does to *work.
func NewTable(uses *spec.CellUses, work *int64) *Table {
	if uses == nil || uses.Scans == nil {
		return nil
	}
	n := len(uses.Sorted)
	t := &Table{uses: uses, values: make([]history.Value, n), indexOf: map[string]int{}, work: work}
	// The scan of the first index has no condition, and so matches every row.
	t.indexes = []index{{&spec.Scan{Range: &spec.Range{}}, newBitTree(n)}}
	// By condition: how many cells its scans would test without an index.
	covered := map[string]int{}
	for i := range uses.Scans {
		if s := &uses.Scans[i]; s.Range.Condition != "" && t.indexOf[s.Range.Condition] == 0 {
			// An index costs a test for each cell and each write, of which a transaction has a few.
			covered[s.Range.Condition] += int(s.To - s.From)
			if covered[s.Range.Condition] > n+4*len(uses.Steps) {
				t.indexOf[s.Range.Condition] = len(t.indexes)
				t.indexes = append(t.indexes, index{scan: s, places: newBitTree(n)})
			}
		}
	}
	for _, cell := range uses.Sorted {
		t.Set(cell, uses.Initial[cell])
	}
	return t
}

// Set changes the value of a cell. It does nothing if t is nil, or if the cell is not in CellUses.Sorted.
func (t *Table) Set(cell int32, v history.Value) {
	if t == nil || !t.uses.Scanned(cell) {
		return
	}
	at := t.uses.Place[cell]
	t.values[at] = v
	*t.work += int64(len(t.indexes) / 4)
	for _, x := range t.indexes {
		x.places.put(at, Matches(x.scan, t.uses.Key[cell], v))
	}
}

// Rows yields the cells that s would return now, in the order of their keys. It leaves out those at
// the places except, which are ascending.
func (t *Table) Rows(s *spec.Scan, except []int32) iter.Seq[int32] {
	return func(yield func(int32) bool) {
		places := t.indexes[t.indexOf[s.Range.Condition]].places
		rest := except
		tested := 0
		for at := places.next(s.From, s.To); at < s.To; at = places.next(at+1, s.To) {
			for len(rest) > 0 && rest[0] < at {
				rest = rest[1:]
			}
			if len(rest) > 0 && rest[0] == at {
				continue
			}
			tested++
			if tested%4 == 0 {
				*t.work++
			}
			if cell := t.uses.Sorted[at]; Matches(s, t.uses.Key[cell], t.values[at]) && !yield(cell) {
				return
			}
		}
	}
}

// bitTree is a set of small numbers, with one bit of words for each. Bit i of upper says that
// words[i] is not zero.
type bitTree struct{ words, upper []uint64 }

func newBitTree(n int) bitTree {
	return bitTree{words: make([]uint64, n/64+1), upper: make([]uint64, n/4096+1)}
}

// put adds i to the set, or removes it if member is false.
func (b bitTree) put(i int32, member bool) {
	if member {
		b.words[i/64] |= 1 << (i % 64)
		b.upper[i/4096] |= 1 << (i / 64 % 64)
		return
	}
	b.words[i/64] &^= 1 << (i % 64)
	if b.words[i/64] == 0 {
		b.upper[i/4096] &^= 1 << (i / 64 % 64)
	}
}

// next returns the least member that is at least i. If there is none below end, it returns some
// number that is at least end.
func (b bitTree) next(i, end int32) int32 {
	for i < end {
		if word := b.words[i/64] >> (i % 64); word != 0 {
			return i + int32(bits.TrailingZeros64(word))
		}
		// Jump to the next word with a member among these 4096 places, or else past them.
		if later := b.upper[i/4096] >> (i / 64 % 64) >> 1; later != 0 {
			i = 64 * (i/64 + 1 + int32(bits.TrailingZeros64(later)))
		} else {
			i = 4096 * (i/4096 + 1)
		}
	}
	return end
}
