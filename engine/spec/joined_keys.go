package spec

// This file provides View.JoinedKeys, from what a model says in Effect.Keys.

import (
	"maps"
	"slices"

	"pinyon/engine/history"
	"pinyon/internal/algo"
)

// joinedKeys is View.JoinedKeys.
func (e *erased) joinedKeys() [][]int32 {
	v := e.whole
	// A model sets Effect.Keys for all operations or for none.
	if v.N == 0 || v.Read == nil || v.OnDemand || v.Effect(0).Keys == nil {
		return nil
	}
	keys := make([][]int32, v.Ops[v.N-1]+1)
	mostKeys := 0
	for _, ops := range v.Keys() {
		mostKeys = max(mostKeys, numberKeys(v, ops, keys))
	}
	if mostKeys <= 1 {
		return nil
	}
	return keys
}

// numberKeys fills in keys for the operations of one object, and returns how many keys they name. The number of a key
// is its index among those.
func numberKeys(v *history.View, ops []int32, keys [][]int32) (count int) {
	sets := algo.Map(ops, func(op int32) history.KeySet { return keySetOf(v, op) })
	numbers := map[history.Value]int32{}
	for _, set := range sets {
		for _, key := range set.Named {
			numbers[key] = 0
		}
	}
	sorted := algo.SortedFunc(slices.Collect(maps.Keys(numbers)), KeyOrder)
	for number, key := range sorted {
		numbers[key] = int32(number)
	}
	all := algo.Identity(len(sorted))
	for i, set := range sets {
		own := algo.Map(set.Named, func(key history.Value) int32 { return numbers[key] })
		if len(own) == 0 && len(set.Ranges) == 1 { // most scans, which then need no list of their own
			from, to := set.Ranges[0](sorted)
			keys[v.Ops[ops[i]]] = all[from:max(from, to)]
			continue
		}
		for _, covered := range set.Ranges {
			from, to := covered(sorted)
			own = append(own, all[from:max(from, to)]...)
		}
		keys[v.Ops[ops[i]]] = algo.SortedSet(own)
	}
	return len(sorted)
}

// keySetOf returns the keys that View.KeysOf is to number.
func keySetOf(v *history.View, op int32) history.KeySet {
	use := v.Effect(op).Keys
	switch {
	case use == nil:
		return everyKey
	case !v.Read[op]:
		return use.Written
	}
	// A read may have tried to write, and then depends on those keys too.
	return history.KeySet{
		Named:  slices.Concat(use.Read.Named, use.Written.Named),
		Ranges: slices.Concat(use.Read.Ranges, use.Written.Ranges),
	}
}

var everyKey = history.KeySet{Ranges: []history.KeyRange{history.EveryKey}}

// keyUseOfSteps returns Effect.Keys for a model with Cells. areComplete is the second result of Cells.Steps.
func (m *untyped) keyUseOfSteps(steps []CellStep, areComplete bool) *history.KeyUse {
	if !areComplete {
		return &history.KeyUse{Read: everyKey, Written: everyKey}
	}
	use := &history.KeyUse{}
	for _, step := range steps {
		switch {
		case step.Kind.Updates():
			use.Written.Named = append(use.Written.Named, step.Key)
		case step.Kind == CellScan:
			use.Read.Ranges = append(use.Read.Ranges, step.Range.Covering(step.Rows))
		case step.Kind == CellRestZero:
			use.Read.Ranges = append(use.Read.Ranges, history.EveryKey)
		default:
			use.Read.Named = append(use.Read.Named, step.Key)
		}
	}
	if !m.cells.Transactions { // only a transaction must list all its reads
		use.Read = everyKey
	}
	return use
}

// Covering returns the keys that a scan of r which returned rows has looked at.
func (r *Range) Covering(rows []Row) history.KeyRange {
	return func(sorted []history.Value) (from, to int) { return r.Span(sorted, rows) }
}
