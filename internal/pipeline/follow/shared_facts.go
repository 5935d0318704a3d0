package follow

// For each key that fails, verdict.go and guess.go need some facts about the whole window that was checked. Each
// fact takes a pass over the window, and a faulty store can fail on thousands of keys at once. So this file
// computes each fact once for a check, when it is first needed.

import (
	"context"

	"pinyon/engine/order"
	"pinyon/internal/pipeline/reconsider"
)

// sharedFacts is the cache in a windowCheck. A field is nil until the function of the same purpose has filled it.
type sharedFacts struct {
	hintsAreOrdered *bool
	opsByKey        map[string][]int32
	indexByID       map[int64]int32
	hintRules       *order.Rules
	answerReadings  *[]reconsider.AnswerReading
	unrefuted       []string // by their flags: the readings that isRefuted has tried in vain
}

// hintsAreOrdered reports whether the hints of c are a total order, which package discard requires to cut its
// keys.
func (s *stream) hintsAreOrdered(c *windowCheck) bool {
	if c.shared.hintsAreOrdered == nil {
		// newCutter prepares c for package discard, and returns nil if that refuses the hints.
		c.shared.hintsAreOrdered = new(s.newCutter(context.Background(), c) != nil)
	}
	return *c.shared.hintsAreOrdered
}

// opsOf returns the operations of k, as indexes into the View of c.
func (c *windowCheck) opsOf(k *keyState) []int32 {
	if c.shared.opsByKey == nil {
		v := c.plainSubject.View
		c.shared.opsByKey = make(map[string][]int32, len(v.KeyName))
		for code, ops := range v.Keys() {
			c.shared.opsByKey[v.KeyName[code]] = ops
		}
	}
	return c.shared.opsByKey[k.name]
}

// hintRules returns the order that the oracle of c, which must have exactly one, gives its operations. An
// order.Rules is a collection of relations "a must precede b".
func (c *windowCheck) hintRules() *order.Rules {
	if c.shared.hintRules == nil {
		c.shared.hintRules = order.NewRules(c.plainSubject.View)
		_ = c.Definitions.Oracles[0].Apply(c.shared.hintRules) // the check has applied it without error
	}
	return c.shared.hintRules
}

// boundIndex returns the index that operation i of the window has in the history that the model has bound. The two
// differ if the check has left out operations, joined attempts, or split operations that span keys.
func (c *windowCheck) boundIndex(i int) (index int32, ok bool) {
	if c.shared.indexByID == nil {
		c.shared.indexByID = make(map[int64]int32, c.plainSubject.View.N)
		for x, index := range c.plainSubject.View.Ops {
			c.shared.indexByID[c.plainSubject.ID(int32(x))] = index
		}
	}
	for _, attempt := range c.window.attemptsOf(i) {
		if index, ok := c.shared.indexByID[c.window.ID(attempt)]; ok {
			return index, true
		}
	}
	return 0, false
}
