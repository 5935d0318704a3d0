package oracles

import (
	"fmt"

	"pinyon/engine/history"
	"pinyon/engine/order"
	"pinyon/oracles/rule"
)

// epaxosHints names the hints of both systems. executes says which of them it is.
func epaxosHints(executes string) *depsNames {
	return &depsNames{replica: "replica", inst: "inst", deps: "deps", seq: "seq", pos: "pos", executes: executes}
}

// epaxos: the order in which it executes.
func epaxos() builtin {
	const doc = `Orders EPaxos operations by their dependency graph.
Operation b depends on a if a.inst <= b.deps[a.replica], whatever their keys. The strongly
connected components of that graph are ordered by their dependencies. Within a component,
the lower seq comes first, and equal ones stay unordered. The operations of one instance
are a batch, and are ordered by the optional hint pos. An operation that may depend on an
unrecorded one comes before only those with a greater seq. This takes O(n log n) time.`
	hints := epaxosHints(executesLikeEPaxos)
	return native("epaxos", doc, []string{"replica", "inst", "deps", "seq", "pos"},
		hints.order("", false), hints.defined)
}

// epaxosRevisited is the order in which that system executes, with the time at which a
// replica first saw the operation as a first guess.
func epaxosRevisited() builtin {
	const doc = `Orders like epaxos, except that nothing waits for a read.
An instance waits only for conflicting instances that contain a write. So a read follows
its dependencies and may see later writes, and reads of different batches stay unordered.
The search tries the lower timestamp first, which never changes the verdict.`
	hints := epaxosHints(executesLikeRevisited)
	return native("epaxos-revisited", doc, []string{"replica", "inst", "deps", "seq", "timestamp", "pos"},
		hints.order("deps", false), hints.defined, byTimestamp)
}

// byTimestamp is the soft order of epaxosRevisited.
func byTimestamp(v *history.View, r *order.Rules) error {
	c := &order.Clock{Name: "timestamp", Out: make([]int64, v.N), In: make([]int64, v.N)}
	var missing lackingCount
	timestamps := v.Hints["timestamp"]
	for i := range int32(v.N) {
		t, ok := timestamps.Int(i)
		if c.Out[i], c.In[i] = t, t; !ok {
			c.Out[i], c.In[i] = order.OutNever, order.InNever
		}
		missing.add(v, i, !ok)
	}
	missing.note(r, "a hint that rule soft 1 needs")
	c.Reason = func(a, b int32) string {
		return fmt.Sprintf("a.timestamp < b.timestamp: %d < %d", c.Out[a], c.In[b])
	}
	r.AddSoft("soft 1", c)
	return nil
}

// epaxosPairs is the pair rule that was published for EPaxos. It accuses
// correct runs: three operations of which each depends on the next form one
// component, which the protocol orders by seq, and the rule in a circle.
func epaxosPairs() builtin {
	const doc = `Applies the published EPaxos rule, which can give false positives.
If b depends on a but not vice versa, a comes first. If each depends on the other, the
lower seq comes first. Three operations that each depend on the next are wrongly
ordered in a cycle. This oracle is kept for comparison; use epaxos instead.`
	return native("epaxos-pairs", doc, []string{"replica", "inst", "deps", "seq"}, epaxosByPairs)
}

func epaxosByPairs(v *history.View, r *order.Rules) error {
	depends := func(b, a int32) (yes, known bool) { // b on a
		inst, ok := v.Hints["inst"].Int(a)
		replica, has := v.Hints["replica"].Int(a)
		last, knows := v.Hints["deps"].At(b, replica)
		return inst <= last, ok && has && knows
	}
	oneWay := &order.Pair{Before: func(a, b int32) bool {
		on, known := depends(b, a)
		back, knows := depends(a, b)
		return known && on && knows && !back
	}, Reason: func(a, b int32) string { return "one-way dependency" }}
	bothWays := &order.Pair{Before: func(a, b int32) bool {
		on, known := depends(b, a)
		back, knows := depends(a, b)
		x, ok := v.Hints["seq"].Int(a)
		y, has := v.Hints["seq"].Int(b)
		return known && on && knows && back && ok && has && x < y
	}, Reason: func(a, b int32) string {
		x, _ := v.Hints["seq"].Int(a)
		y, _ := v.Hints["seq"].Int(b)
		return fmt.Sprintf("each depends on the other, seq %d < %d", x, y)
	}}
	r.AddHard("one-way", oneWay)
	r.AddHard("both-ways", bothWays)
	sayDefined(v, r, scope{allKeys: false}, func(a, b int32) rule.Tri {
		if _, known := depends(b, a); known {
			return rule.True
		}
		return rule.Unknown
	})
	return nil
}
