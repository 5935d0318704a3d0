package verify

// This file has the plain and slow forms of some checks, with which tests compare the quick ones.

import (
	"fmt"
	"slices"

	"pinyon/engine/spec"
	"pinyon/internal/leveldef"
)

// InOrderBothWays checks an order of some operations as the verifier does, and by asking about all pairs.
func InOrderBothWays(d leveldef.Definition, s *spec.Subject, extra func(a, b int32) bool, order []int32) (got, want error) {
	p := newPiece(d, s, extra, s.View.Positions())
	direct, err := p.Order(p.view, p.extra)
	if err != nil {
		return err, err
	}
	got = p.inOrder(order, relationsOf(extra, nil))
	for i, late := range order {
		for _, early := range order[:i+1] {
			if direct.Has(late, early) {
				return got, p.misplaced(late, early)
			}
		}
	}
	return got, nil
}

// CausalPastsBothWays looks for a read of an overwritten write, and for one of an overwritten initial value. It does so as
// the verifier does, and by passes over the whole history. Each read must have one thing that it may have seen.
func CausalPastsBothWays(s *spec.Subject) (got, want [2]bool, err error) {
	t, err := newSights(s)
	if err != nil {
		return got, want, err
	}
	w := &witness{sights: t}
	for x := range int32(s.View.N) {
		w.saw = append(w.saw, t.only(x))
	}
	if err := w.causality(); err != nil {
		return got, want, err
	}
	got = [2]bool{w.overwritten() != nil, w.fromTheStart() != nil}
	want = [2]bool{w.overwrittenAnywhere() != nil, w.fromTheStartByKey() != nil}
	return got, want, nil
}

// overwrittenAnywhere checks, for 64 of the writes that were seen at a time, that none
// who saw one has another write of the key between the two in causality.
func (w *witness) overwrittenAnywhere() error {
	seen := slices.DeleteFunc(slices.Clone(w.saw), func(y int32) bool { return y < 0 })
	slices.Sort(seen)
	seen = slices.Compact(seen)
	for block := range slices.Chunk(seen, 64) {
		bit, ofKey := map[int32]uint64{}, map[int32]uint64{}
		for i, y := range block {
			bit[y] = 1 << i
			ofKey[w.view.Key[y]] |= 1 << i
		}
		after, over := make([]uint64, w.view.N), make([]uint64, w.view.N) // what comes before an operation, and what of it is overwritten before it
		for _, x := range w.line {
			for _, y := range w.causes(x) {
				after[x] |= after[y] | bit[y]
				over[x] |= over[y]
				if w.write[y] >= 0 {
					over[x] |= after[y] & ofKey[w.view.Key[y]]
				}
			}
			if y := w.saw[x]; y >= 0 && over[x]&bit[y] != 0 {
				return fmt.Errorf("%s saw %s, which was overwritten in its causal past", w.name(x), w.name(y))
			}
		}
	}
	return nil
}

// fromTheStartByKey checks, for one key at a time, that who saw the initial value has
// no write of the key in its causal past.
func (w *witness) fromTheStartByKey() error {
	for key := range int32(len(w.view.KeyName)) {
		written := make([]bool, w.view.N) // before an operation
		for _, x := range w.line {
			for _, y := range w.causes(x) {
				written[x] = written[x] || written[y] || w.write[y] >= 0 && w.view.Key[y] == key
			}
			if w.saw[x] == initially && w.view.Key[x] == key && written[x] {
				return fmt.Errorf("%s saw the initial value, but its key was written in its causal past", w.name(x))
			}
		}
	}
	return nil
}
