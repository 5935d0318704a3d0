package recorder

// This file spares the stress tester most of its checks. A check takes as long as a hundred rounds, but the rounds
// of one script have only a few different outcomes. So a trial keeps a verdictCache.
//
// A verdict applies to another round with the same results in two cases. The first is that it has the same real-time
// order, so that the same calls precede each other. The second is that the verdict is a pass at the level linearizable,
// and its linearization obeys the real-time order of the new round too. For example, if "Put(1), then Get() = 1"
// explained one round, it explains every round with these results in which Get did not return before Put was called.
//
// Rounds are compared by 64-bit hashes. A collision could hide a failing round, but a reported failure has always
// been checked.

import (
	"hash/maphash"
	"slices"
	"sort"

	"pinyon/engine/history"
	"pinyon/engine/spec"
	"pinyon/internal/algo"
	"pinyon/internal/govalue"
	"pinyon/internal/pipeline"
)

// round is the operations of one round, usually in the order of their calls.
type round []loggedOp[*Op, result]

// A verdictCache holds the verdicts of one script's rounds.
type verdictCache struct {
	// byOrder has every verdict, by a hash of the results and the real-time order.
	byOrder map[uint64]verdict
	// passes has the reusable linearizations, by a hash of the results.
	passes map[uint64][]cachedPass
	// byCaller is the round that was looked up last, sorted by caller. In that order, the same index means the
	// same call in all rounds with the same results.
	byCaller round
	// resultsHash and orderHash are the keys of that round in passes and byOrder. lookup does not compute
	// orderHash if it finds the round in passes.
	resultsHash uint64
	orderHash   uint64
}

// verdict is what is kept of a check.
type verdict struct {
	kind spec.Kind
	// noWrites says that the round passed, but shows little: writes were tried, and none was acknowledged or seen.
	noWrites bool
}

// cachedPass is a verdict with a linearization of each key. The orders hold indexes into verdictCache.byCaller.
type cachedPass struct {
	verdict
	orders [][]int
}

var hashSeed = maphash.MakeSeed()

// lookup returns the verdict of ops, which are in the order of their calls, if it is known.
func (m *verdictCache) lookup(ops round) (verdict, bool) {
	m.byCaller = append(m.byCaller[:0], ops...)
	algo.SortStableFunc(m.byCaller, func(a, b loggedOp[*Op, result]) int { return a.client.id - b.client.id })
	m.resultsHash = hashResults(m.byCaller)
	for _, p := range m.passes[m.resultsHash] {
		if !slices.ContainsFunc(p.orders, m.byCaller.contradicts) {
			return p.verdict, true
		}
	}
	m.orderHash = m.resultsHash
	for _, op := range m.byCaller {
		// For each call, hash how many calls returned before it began, and how many began before it returned.
		// These two counts determine the real-time order.
		returned := algo.Count(ops, func(other loggedOp[*Op, result]) bool { return other.retSeq < op.callSeq })
		m.orderHash = maphash.Comparable(hashSeed, [3]uint64{m.orderHash, uint64(returned), calledBefore(ops, op.retSeq)})
	}
	v, ok := m.byOrder[m.orderHash]
	return v, ok
}

// calledBefore returns how many of ops, which are in call order, were called before the event with this number.
func calledBefore(ops round, event int32) uint64 {
	return uint64(sort.Search(len(ops), func(i int) bool { return ops[i].callSeq >= event }))
}

// contradicts reports whether the real-time order of r rules out a linearization: some operation returned before
// an operation that order puts earlier was called.
func (r round) contradicts(order []int) bool {
	lastCall := int32(-1)
	for _, i := range order {
		if r[i].retSeq < lastCall {
			return true
		}
		lastCall = max(lastCall, r[i].callSeq)
	}
	return false
}

// hashResults hashes the caller, input, output, outcome and hints of each operation, but not the times. The input
// of a custom model is hashed by its address, which is the same in every round.
func hashResults(ops round) (hash uint64) {
	type call struct {
		earlier uint64 // the hash of the preceding operations
		content uint64 // the hash of a custom model's output, and of the hints
		caller  int
		op      Op
		out     history.Value
		outcome history.Outcome
	}
	for _, op := range ops {
		c := call{
			earlier: hash,
			caller:  op.client.id,
			op:      *op.in,
			out:     op.out.value,
			outcome: outcomeOf(op.err),
		}
		if op.out.customOut != nil {
			// The key must be strict, since the model may tell a nil slice from an empty one, for example.
			content, hasKey := govalue.AppendDeepKey(nil, op.out.customOut)
			c.content = maphash.Bytes(hashSeed, content)
			if !hasKey { // the output has a cycle of pointers, or is very large
				c.content = uint64(op.invoke) // the time makes the round look new
			}
		}
		for _, hint := range op.hints {
			c.content += maphash.Comparable(hashSeed, hint)
		}
		hash = maphash.Comparable(hashSeed, c)
	}
	return hash
}

// add stores the verdict v of ops, which must be the round that was looked up last. r is the result of its check.
func (m *verdictCache) add(ops round, v verdict, r *pipeline.Result) {
	if m.byOrder == nil {
		m.byOrder = map[uint64]verdict{}
		m.passes = map[uint64][]cachedPass{}
	}
	m.byOrder[m.orderHash] = v
	if v.kind != spec.Consistent && v.kind != spec.Vacuous || r.Report.Verdict.Level != "linearizable" ||
		r.Report.Subject == nil {
		return
	}
	ops = ops.modeled()
	// The linearization is kept only if it has each successful call exactly once. An operation that is
	// pending, left out or split by key may be constrained differently by another real-time order.
	p := cachedPass{verdict: v}
	view := r.Report.Subject.View
	placed := 0
	// view.Info marks the pending operations, and view.N counts all.
	if view.PartOf != nil || slices.Contains(view.Info, true) || view.N == 0 || int(slices.Max(view.Ops)) >= len(ops) {
		return
	}
	for _, part := range r.Report.Verdict.Parts {
		order := algo.Map(part.Witness, func(x int32) int { return slices.Index(m.byCaller, ops[view.Ops[x]]) })
		p.orders = append(p.orders, order)
		placed += len(order)
	}
	if placed == algo.Count(ops, func(op loggedOp[*Op, result]) bool { return op.err == nil }) {
		m.passes[m.resultsHash] = append(m.passes[m.resultsHash], p)
	}
}
