package strategy

// This file checks each key alone under the conditions, as byEachKey does under hard order.

import (
	"pinyon/engine/budget"
	"pinyon/engine/order"
	"pinyon/engine/spec"
	"pinyon/internal/algo"
)

// findKeyThatBreaksConditions briefly decides each key of the whole history by itself, and returns the first violation.
// Otherwise the result is unknown. To refute one key, a search of all keys must try every way to interleave the others
// up to that point. The parameters are those of decideWithConditions.
func (c *checker) findKeyThatBreaksConditions(
	b budget.Budget, rules *order.Rules, witness []int32, keepsSpans bool,
) (spec.Part, error) {
	witnesses := algo.Group(len(c.view.KeyName), witness, func(op int32) int32 { return c.view.Key[op] })
	for _, t := range c.tasks() {
		if len(t.keep) == 0 {
			continue
		}
		share := b.Share(statesForAttempt(len(t.keep)))
		keyRules := rules.Slice(t.keep, c.view.Slice(t.keep))
		part, err := c.decideWithConditions(share, t, keyRules, witnesses.Of(c.view.Key[t.keep[0]]), keepsSpans)
		if err != nil || part.Kind == spec.Violation {
			part.Culprit = t.key
			return part, err
		}
	}
	return spec.Part{Kind: spec.Unknown}, nil
}
