package jit

// This file finds the keys that make a Product slow, so that an unknown verdict can name them.

import (
	"cmp"
	"math"
	"slices"

	"pinyon/internal/algo"
)

// Joins adds up, for each key, the weights of the factors that operations have had to join because of that key.
// Several searches of one Service may share a Joins.
//
// The weight of a factor is the square root of its rows. The rows themselves double with each call, so any key of the
// last call would weigh half as much as the key that all of the calls have.
type Joins struct{ weights []float64 }

// noteJoins is called before the lacking variables join the workspace.
func (r *round) noteJoins() {
	joins := r.Keys.Joins
	if joins == nil {
		return
	}
	for i, v := range r.work.lacking {
		state := &r.variables[v]
		isRepeat := i > 0 && r.work.lacking[i-1] == v
		if !r.isKey(v) || state.owner == nil || state.inWork > 0 || isRepeat {
			continue
		}
		key := int(v - r.firstKey)
		if missing := key + 1 - len(joins.weights); missing > 0 {
			joins.weights = append(joins.weights, make([]float64, missing)...)
		}
		joins.weights[key] += math.Sqrt(float64(state.owner.count))
	}
}

// Costliest returns the keys that weigh at least half as much as any other, from the costliest on.
func (j *Joins) Costliest() []int32 {
	if len(j.weights) == 0 {
		return nil
	}
	most := slices.Max(j.weights)
	keys := slices.DeleteFunc(algo.Identity(len(j.weights)), func(key int32) bool { return 2*j.weights[key] < most })
	algo.Sort32StableFunc(keys, func(a, b int32) int { return cmp.Compare(j.weights[b], j.weights[a]) })
	return keys
}
