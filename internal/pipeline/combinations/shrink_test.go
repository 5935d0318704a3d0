package combinations

// This file makes a trial that fails as small as it can.

import (
	"slices"
	"testing"
)

// shrink returns a trial that fails in the same way as tr, and from which nothing more can be taken.
func (tr trial) shrink(t *testing.T, f *failure) (trial, *failure) {
	for _, smaller := range tr.simplifications() {
		if !smaller.isPossible() {
			continue
		}
		if _, again := smaller.run(t); again != nil && again.kind == f.kind {
			return smaller.shrink(t, again)
		}
	}
	return tr, f
}

// simplifications returns the trials that lack one phrasing, one setting or one operation of tr.
func (tr trial) simplifications() (trials []trial) {
	for i := range tr.phrasings {
		trials = append(trials, trial{tr.seed, tr.ops, slices.Delete(slices.Clone(tr.phrasings), i, i+1)})
	}
	// The dimensions in each group depend on each other.
	groups := [][]dimension{{oracle, oracleForm, design, sources}}
	for dim := range dimensionCount {
		if dim != object {
			groups = append(groups, []dimension{dim})
		}
	}
	for _, group := range groups {
		phrasings := slices.Clone(tr.phrasings)
		for i := range phrasings {
			for _, dim := range group {
				phrasings[i] = phrasings[i].without(dim)
			}
		}
		if !slices.Equal(phrasings, tr.phrasings) {
			trials = append(trials, trial{tr.seed, tr.ops, phrasings})
		}
	}
	for i := range tr.ops {
		trials = append(trials, trial{tr.seed, slices.Delete(slices.Clone(tr.ops), i, i+1), tr.phrasings})
	}
	return trials
}

// isPossible reports whether the values of each phrasing go together, and with the history.
func (tr trial) isPossible() bool {
	for _, d := range tr.phrasings {
		isOutside := func(o operation) bool {
			if o.pending && d.isPlain(timeouts) || o.sawNumber != namedWrite(tr.ops, &o) {
				return true
			}
			return slices.ContainsFunc(o.actions, func(a action) bool {
				return a.key >= d.keyCount() && (a.key != analyzedKey || d.isPlain(analysis))
			})
		}
		if !d.isPossible() || slices.ContainsFunc(tr.ops, isOutside) {
			return false
		}
	}
	return len(tr.ops) > 0
}
