package engine

import (
	"pinyon/engine/order"
	"pinyon/engine/paths"
	"pinyon/engine/spec"
)

// DecidePreferringRealTime is Decide, but first looks briefly for a linearization
// that also obeys real time. Stores that promise less often deliver that much, it
// is easier to find, and Interleave can merge it with those of other keys.
func DecidePreferringRealTime(t Task) (spec.Part, error) {
	strict, rules := t, *t.Rules
	rules.Hard = append(order.RealTime(rules.View, order.Span{}), rules.Hard...)
	strict.Rules, strict.Mute = &rules, true
	strict.Budget = t.Budget.Share(int64(2*rules.View.N + 100))
	if part, err := Decide(strict); err == nil && part.Kind == spec.Consistent {
		return part, nil
	}
	return Decide(t)
}

// Interleave merges the linearizations of all keys by time. It returns nil if the
// result does not obey the rules.
func Interleave(r *order.Rules, keys []spec.Part) []int32 {
	lines := make([][]int32, len(keys))
	for i := range keys {
		lines[i] = keys[i].Witness
	}
	return (&paths.Problem{Rules: r}).Interleave(lines)
}
