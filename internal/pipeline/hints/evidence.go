package hints

// This file has the tests of a candidate that need no check of the history.

import (
	"fmt"
	"slices"

	"pinyon/engine/history"
	"pinyon/engine/order"
	"pinyon/internal/algo"
)

// FitsNames reports whether the history has the oracle's main hint, the first that it lists. The oracle raft
// reads a hint named index too. So applied-index is no candidate if the history also has a term, and no read
// reports what it had applied.
func FitsNames(oracle order.Oracle, hints history.Columns) bool {
	if oracle.Name == "applied-index" && hints["applied"] == nil && hints["term"] != nil {
		return false
	}
	return hints[oracle.Hints[0]] != nil || oracle.Name == "applied-index" && hints["applied"] != nil
}

// CompareWithCounter sets RisingReads and Stalls, which tell whether the hint looks like a client's request
// counter.
func (c *Candidate) CompareWithCounter(v *history.View, hint *history.Column) {
	byCall := algo.Identity(v.N)
	// Sort the operations by the time of their call.
	order.SortBy(byCall, v.Call)
	previous := map[int32]int64{} // by process
	for _, op := range byCall {
		value, hinted := hint.Int(op)
		if !hinted {
			continue
		}
		before, known := previous[v.Process[op]]
		if known && value <= before {
			c.Stalls = true
			return
		}
		if known && v.Read[op] {
			c.RisingReads++
		}
		previous[v.Process[op]] = value
	}
}

// TestAcrossKeys finds out whether the hints also order operations of different keys, as the
// oracle claims. Keys whose hints are not used take no part.
func (c *Candidate) TestAcrossKeys(v *history.View) {
	if len(v.KeyName) < 2 {
		return
	}
	rules := order.NewRules(v)
	limited := c.Limited()
	if limited.Apply(rules) != nil {
		c.WithinKeys = true
		return
	}
	// Findings are contradictions that the oracle itself has noticed, such as two writes with one index.
	c.KeysClash = len(rules.Findings) > 0
	c.WithinKeys = c.KeysClash || !agreesWithRealTime(v, rules)
}

// agreesWithRealTime reports whether the clocks among the rules put no write before an operation,
// of any key, that returned before the write was called.
func agreesWithRealTime(v *history.View, rules *order.Rules) bool {
	// Real time as a clock: In is the call of an operation, and Out its return. The empty Span means all
	// operations, unshifted. The first relation is the one that holds for all pairs; a second would be for pairs
	// on one node.
	realTime := order.RealTime(v, order.Span{})[0].Relation.(*order.Clock)
	byCall := algo.Identity(v.N)
	byReturn := algo.Identity(v.N)
	order.SortBy(byCall, realTime.In)
	order.SortBy(byReturn, realTime.Out)
	for _, source := range rules.Hard {
		clock, ok := source.Relation.(*order.Clock)
		if !ok || clock.Within != nil {
			continue
		}
		// Go through the calls in time order. running has the operations that have not returned before the current
		// call.
		running := byReturn
		latest := int64(order.InNever) // the greatest position of an operation that has returned
		for _, op := range byCall {
			for len(running) > 0 && realTime.Out[running[0]] < realTime.In[op] {
				latest = max(latest, clock.In[running[0]])
				running = running[1:]
			}
			if !v.Read[op] && clock.Out[op] < latest {
				return false
			}
		}
	}
	return true
}

// Placed says for each operation of v whether the oracle, which has been applied to rules,
// found a hint on it that it can use. A clock shows that exactly. For an oracle with any other kind
// of relation, it is enough that the operation has one of the oracle's hints.
func Placed(v *history.View, oracle order.Oracle, rules *order.Rules) []bool {
	placed := make([]bool, v.N)
	hasHint := func(op int32) bool {
		return len(oracle.Hints) == 0 ||
			slices.ContainsFunc(oracle.Hints, func(name string) bool { return v.Hints[name].Has(op) })
	}
	for _, source := range rules.Hard {
		clock, isClock := source.Relation.(*order.Clock)
		if isClock && source.Name == oracle.Name+": "+order.RealTimeName { // some oracles repeat real time
			continue
		}
		for op := range int32(v.N) {
			switch {
			case placed[op]:
			case isClock:
				// A negative group also means that the clock does not order the operation.
				placed[op] = clock.Out[op] != order.OutNever && (clock.Within == nil || clock.Within[op] >= 0)
			default:
				placed[op] = hasHint(op)
			}
		}
	}
	return placed
}

// KeysWithHintedRead returns the keys on which the hints tie a completed read to a write.
//
// Under an oracle for all keys, a read reports how far its replica had come, so any hinted write of
// its key will do. Under the others, a read reports the version that it saw, so a write of its key
// must have the very same hints.
func KeysWithHintedRead(v *history.View, oracle order.Oracle, placed []bool) map[string]bool {
	version := func(op int32) (text string) {
		if oracle.AllKeys {
			return ""
		}
		for _, name := range oracle.Hints {
			value, _ := v.Hints[name].Text(op)
			text += fmt.Sprintf("%q", value)
		}
		return text
	}
	keys := map[string]bool{}
	for key, ops := range v.Keys() {
		written := map[string]bool{}
		read := map[string]bool{}
		for _, op := range ops {
			if !placed[op] || v.Info[op] {
				continue
			}
			id := version(op)
			if v.Read[op] {
				read[id] = true
			} else {
				written[id] = true
			}
			if read[id] && written[id] {
				keys[v.KeyName[key]] = true
				break
			}
		}
	}
	return keys
}
