package strategy

// This file decides the keys of a history one by one. That gives the verdict if the history can be split by key (the
// strategy "keys"), and is the first step if it cannot (together.go). key_pool.go has the workers.

import (
	"pinyon/consistency/internal/question"
	"pinyon/engine/plan"
	"pinyon/engine/spec"
	"pinyon/internal/algo"
)

// tasks returns a subhistory for each key of the question.
func (c *checker) tasks() []task {
	return algo.Map(c.question.Keys(), func(key question.Key) task { return task{key: key.Name, keep: key.Ops} })
}

// decidesKeysApart reports whether each key gets a verdict of its own. Options.NoSplit asks for one verdict for
// all.
func (c *checker) decidesKeysApart() bool { return c.oneOrder() && c.split && !c.opts.NoSplit }

// byKeys is the strategy "keys".
func (c *checker) byKeys() (plan.Outcome, error) {
	parts, err := c.decideKeys(c.isVariant && c.opts.FailFast)
	return plan.Outcome{Part: spec.Part{Kind: question.WorstVerdict(parts)}, Keys: parts}, err
}

// earlierPass returns a pass of task i from another of the levels that take turns, or from Options.Stricter. It returns
// nil if there is none, or if the budget runs out.
func (c *checker) earlierPass(i int) *spec.Part {
	var part *spec.Part
	switch stricter := c.opts.Stricter; {
	case c.keyPasses != nil && c.keyPasses[i] != nil:
		part = c.keyPasses[i]
	// With one key, the verdict has other positions than the checker.
	case stricter != nil && stricter.Split && !c.opts.HasOnlyKey && len(stricter.Parts) == len(c.question.Keys()):
		part = &stricter.Parts[i]
	}
	if part == nil || part.Kind != spec.Consistent {
		return nil
	}
	// Another level or other oracles may place the reads differently, and then the order is of no use here.
	sub := c.question.Subhistory(c.question.Keys()[i].Ops)
	ops, ok := sub.Positions(part.Witness)
	if !ok || c.budget.Run(func() { ok = sub.TestOrder(c.budget, ops) == nil }) != "" || !ok {
		return nil
	}
	return part
}
