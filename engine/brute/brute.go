package brute

import (
	"context"
	"errors"
	"fmt"

	"pinyon/engine/history"
	"pinyon/engine/spec"
	"pinyon/internal/leveldef"
)

// MaxOps is the greatest number of operations that are tried.
const MaxOps = 20

// ErrTooLarge is returned for a history of more than MaxOps operations.
var ErrTooLarge = errors.New("too many operations to try every order")

// Decide reports whether s is consistent at the level with this full name,
// and an order that shows it (positions in s.View). extra, where not nil, is
// the hard order of the oracles, joined to the level's. It fails with
// ErrTooLarge, spec.ErrCannotTell, for a level without a definition, and where
// the model itself fails (*spec.StepError).
func Decide(s *spec.Subject, level string, extra func(a, b int32) bool) (consistent bool, order []int32, err error) {
	d, err := leveldef.Define(level)
	if err != nil {
		return false, nil, err
	}
	return DecideDefinition(s, d, extra)
}

// DecideDefinition is Decide for a level by its definition.
func DecideDefinition(s *spec.Subject, d leveldef.Definition, extra func(a, b int32) bool) (consistent bool, order []int32, err error) {
	return decide(s, d, extra, 0)
}

// maxWork bounds the states that Allows and DecideViews visit. States that keep
// the order of many concurrent writes, such as a queue's, do not repeat.
var maxWork = 4_000_000

var errWork = fmt.Errorf("%w: gave up after %d states", ErrTooLarge, maxWork)

// Allows is DecideDefinition with a limit on the states that it visits, for verify.File.
func Allows(s *spec.Subject, d leveldef.Definition, extra func(a, b int32) bool) (bool, error) {
	// With conditions no configuration repeats, so ten concurrent reads alone have millions of orders. Most violations
	// do not need the conditions.
	if d.HasConditions() {
		if ok, _, err := decide(s, leveldef.WithoutConditions(d), extra, maxWork); !ok && err == nil {
			return false, nil
		}
	}
	ok, _, err := decide(s, d, extra, maxWork)
	return ok, err
}

func decide(s *spec.Subject, d leveldef.Definition, extra func(a, b int32) bool, limit int) (consistent bool, order []int32, err error) {
	if s.View.N > MaxOps {
		return false, nil, fmt.Errorf("%w: %d, at most %d", ErrTooLarge, s.View.N, MaxOps)
	}
	if d.Parts != nil {
		return decideAll(s, d, extra, limit)
	}
	d = leveldef.ForHistory(d, s.View)
	if d.Versions > 1 && s.View.JoinsKeys() { // only that form counts the versions of each key
		d = leveldef.WithHints(d)
	}
	hard, err := d.Order(s.View, extra)
	if err != nil {
		return false, nil, err
	}
	m := s.Machine(context.Background(), s.View, false)
	o := objectFor(m, s.View, max(d.Versions, d.LogVersions))
	if free := d.Free(s.View); free != nil {
		o = lenient{o, free}
	}
	if d.HasConflicts(s.View) {
		o = newConflicting(m, s, d)
	}
	by := &searcher{object: o, level: d, limit: limit}
	if d.LogVersions > 0 {
		by.age = o.(*pasts).age
	}
	return search(s.View, hard, by)
}

// decideAll decides a level that is several: each needs an order of its own.
// The order returned is the last one's.
func decideAll(s *spec.Subject, d leveldef.Definition, extra func(a, b int32) bool, limit int) (ok bool, order []int32, err error) {
	for _, part := range d.Parts {
		if ok, order, err = decide(s, part, extra, limit); !ok || err != nil {
			return ok, nil, err
		}
	}
	return true, order, nil
}

// DecideFunc is Decide for a level of the caller's own: hard says which
// operation must come before which, validity what
// a legal sequence is.
func DecideFunc(s *spec.Subject, hard func(a, b int32) bool, validity spec.Validity) (consistent bool, order []int32, err error) {
	if s.View.N > MaxOps {
		return false, nil, fmt.Errorf("%w: %d, at most %d", ErrTooLarge, s.View.N, MaxOps)
	}
	m := s.Machine(context.Background(), s.View, false)
	if validity.Over != nil {
		if m, err = validity.Over(m, s.View); err != nil {
			return false, nil, err
		}
	}
	return search(s.View, leveldef.NewRelation(s.View.N, hard), &searcher{object: objectFor(m, s.View, 0)})
}

// searcher is one search. Sets of operations are bit masks.
type searcher struct {
	required      uint32
	before, after []uint32 // by operation: what precedes it, what it precedes
	key           []int32  // by operation: index into states
	states        []int32  // by key with operations: the state now
	object        object
	level         leveldef.Definition // bounds the writes that a read misses; zero: no bound
	view          *history.View
	age           func(state, op int32) int32 // what op does to the other keys; nil: nothing
	limit         int                         // on the size of seen; 0: none
	seen          map[uint64]struct{}
	pairs         map[uint64]int32 // numbers for pairs of states, see config
	order         []int32
}

// search tries every order of v's operations that hard allows.
func search(v *history.View, hard *leveldef.Relation, s *searcher) (ok bool, order []int32, err error) {
	defer catch(&err)
	s.view, s.seen, s.pairs = v, map[uint64]struct{}{}, map[uint64]int32{}
	s.before, s.after, s.key = make([]uint32, v.N), make([]uint32, v.N), make([]int32, v.N)
	s.order = make([]int32, 0, v.N)
	for a := range int32(v.N) {
		if !v.Info[a] {
			s.required |= 1 << a
		}
		for b := range int32(v.N) {
			if hard.Has(a, b) {
				s.after[a] |= 1 << b
				s.before[b] |= 1 << a
			}
		}
	}
	index := map[int32]int32{} // key code -> index into states
	for a, k := range v.Key {
		i, known := index[k]
		if !known {
			i = int32(len(s.states))
			index[k] = i
			s.states = append(s.states, s.object.init(k))
		}
		s.key[a] = i
	}
	switch {
	case s.place(0):
		return true, s.order, nil
	case s.spent():
		return false, nil, errWork
	}
	return false, nil, nil
}

// catch is deferred to turn the panic of a model's step into an error.
func catch(err *error) {
	switch r := recover().(type) {
	case nil:
	case *spec.StepError:
		*err = r
	default:
		panic(r)
	}
}

func (s *searcher) spent() bool { return s.limit > 0 && len(s.seen) >= s.limit }

// place reports whether the operations of placed can be followed by others
// until every required one is placed. s.order then holds them all.
func (s *searcher) place(placed uint32) bool {
	if !s.level.Admits(s.view, s.order) {
		return false
	}
	if s.required&^placed == 0 {
		return true
	}
	here := s.config(placed)
	if s.level.HasConditions() { // these depend on the whole order so far, so no configuration repeats
		here = uint64(len(s.seen))
	}
	if _, ok := s.seen[here]; ok || s.spent() {
		return false
	}
	s.seen[here] = struct{}{}
	var now [MaxOps]int32
	copy(now[:], s.states)
	for x := range int32(s.view.N) {
		bit := uint32(1) << x
		switch {
		case placed&bit != 0:
			continue
		case s.before[x]&s.required&^placed != 0: // also a required x that precedes itself
			continue
		case s.after[x]&(placed|bit) != 0: // also an optional x that precedes itself
			continue
		case s.level.Misses(s.view, x, func(w int32) bool { return placed&(1<<w) == 0 }):
			continue
		}
		k := s.key[x]
		next, ok := s.object.step(now[k], x)
		if !ok {
			continue
		}
		if s.age != nil {
			for other := range s.states {
				s.states[other] = s.age(now[other], x)
			}
		}
		s.states[k] = next
		s.order = append(s.order, x)
		if s.place(placed | bit) {
			return true
		}
		s.order = s.order[:len(s.order)-1]
		copy(s.states, now[:])
	}
	return false
}

// config numbers the pair of placed and the states of all keys, exactly: the
// states are folded into one number, two at a time, by a table.
func (s *searcher) config(placed uint32) uint64 {
	all := s.states[0] // some operation is left, so there is a key
	for _, state := range s.states[1:] {
		pair := uint64(uint32(all))<<32 | uint64(uint32(state))
		n, ok := s.pairs[pair]
		if !ok {
			n = int32(len(s.pairs))
			s.pairs[pair] = n
		}
		all = n
	}
	return uint64(placed)<<32 | uint64(uint32(all))
}
