package jit

// This file finds the keys that make a Product slow, so that an unknown verdict can name them.

import (
	"cmp"
	"math"
	"slices"

	"pinyon/internal/algo"
)

// noteJoins is called before the lacking variables join the workspace. It adds to the weight of each key that brings a
// factor along.
//
// A factor weighs the square root of its rows. The rows themselves double with each call, so any key of the last call
// would weigh half as much as the key that all of the calls have.
func (r *round) noteJoins() {
	for i, v := range r.work.lacking {
		state := &r.variables[v]
		isRepeat := i > 0 && r.work.lacking[i-1] == v
		if !r.isKey(v) || state.owner == nil || state.inWork > 0 || isRepeat {
			continue
		}
		key := int(v - r.firstKey)
		if missing := key + 1 - len(r.joinWeights); missing > 0 {
			r.joinWeights = append(r.joinWeights, make([]float64, missing)...)
		}
		r.joinWeights[key] += math.Sqrt(float64(state.owner.count))
	}
}

// BusiestKeys returns the names of the keys that have joined the largest factors, and the weight of the first and
// heaviest. The others weigh at least half as much.
func (p *Product) BusiestKeys() (names []string, weight int) {
	weights := p.joinWeights
	if len(weights) == 0 {
		return nil, 0
	}
	most := slices.Max(weights)
	keys := slices.DeleteFunc(algo.Identity(len(weights)), func(key int32) bool { return 2*weights[key] < most })
	algo.Sort32StableFunc(keys, func(a, b int32) int { return cmp.Compare(weights[b], weights[a]) })
	return algo.Map(keys, p.Keys.Name), int(most)
}
