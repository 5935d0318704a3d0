package leveldef

import (
	"github.com/bits-and-blooms/bitset"

	"pinyon/engine/history"
)

// Relation is a set of pairs over the operations 0..n-1, one row of bits for
// each left side.
type Relation struct {
	rows []*bitset.BitSet
}

// NewRelation returns the relation that holds the pairs for which holds
// returns true, by asking every pair.
func NewRelation(n int, holds func(a, b int32) bool) *Relation {
	r := &Relation{rows: make([]*bitset.BitSet, n)}
	for a := range int32(n) {
		r.rows[a] = bitset.New(uint(n))
		for b := range int32(n) {
			if holds(a, b) {
				r.Add(a, b)
			}
		}
	}
	return r
}

// Order builds the level's relation over v by asking the definition for every
// pair, joined with extra, the order of the oracles (nil: none). It has only
// these direct pairs. It fails with spec.ErrCannotTell where the level asks for
// reads and the model cannot tell.
func (d Definition) Order(v *history.View, extra func(a, b int32) bool) (*Relation, error) {
	if err := Usable(d, v); err != nil {
		return nil, err
	}
	d = ForHistory(d, v)
	return NewRelation(v.N, func(a, b int32) bool {
		return d.Holds(v, a, b) || extra != nil && extra(a, b)
	}), nil
}

// N is the number of operations.
func (r *Relation) N() int { return len(r.rows) }

// Add makes a come before b.
func (r *Relation) Add(a, b int32) { r.rows[a].Set(uint(b)) }

// Has reports whether the pair a, b is in the relation.
func (r *Relation) Has(a, b int32) bool {
	return r.rows[a].Test(uint(b))
}

// Close makes r its own transitive closure (Warshall, 1962) and returns it.
// The closure goes through every operation, so r should hold only operations
// that took effect.
func (r *Relation) Close() *Relation {
	for mid, through := range r.rows {
		for _, row := range r.rows {
			if row.Test(uint(mid)) {
				row.InPlaceUnion(through)
			}
		}
	}
	return r
}
