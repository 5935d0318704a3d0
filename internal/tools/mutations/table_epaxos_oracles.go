package main

const (
	epaxosReferenceTest = "TestEPaxosOrdersEqualTheReference"
	batchesGo           = "engine/order/dependencies_batches.go"
	epaxosGraphsGo      = "oracles/dependencies.go"
)

// The rules by which the real EPaxos and EPaxos Revisited execute their dependency graphs.
var _ = add([]mutation{
	by("oracles", epaxosReferenceTest, "EPaxos has one graph for all keys.", epaxosGraphsGo,
		`withGaps.Gaps = true`, `withGaps.Gaps, withGaps.Within = true, v.Key`),
	by("oracles", epaxosReferenceTest, "A skipped instance may close a cycle.", epaxosGraphsGo,
		`withGaps.Gaps = true`, `withGaps.Gaps = false`),
	by("oracles", epaxosReferenceTest, "Without pos, a store may execute each key by itself.", epaxosGraphsGo,
		`	return both`, `	return allKeys`),
	by("oracles", epaxosReferenceTest, "A store that names reads as dependencies waits for them.", epaxosGraphsGo,
		`!graph.DependsOnReads()`, `true`),
	by("oracles", epaxosReferenceTest, "A failed compare-and-set is ordered like a write.", epaxosGraphsGo,
		` && !mayWrite[v.CanonicalName(i)] && !v.Effect(i).Refused`, ``),
	by("oracles", epaxosReferenceTest, "A batch runs in the order of pos.", dependenciesGo,
		`d.h.Pos[a] < d.h.Pos[b]`, `d.h.Pos[a] > d.h.Pos[b]`),
	by("oracles", epaxosReferenceTest, "A batch is one node of the graph.", batchesGo,
		`batch[(k+1)%len(batch)]`, `batch[k]`),
	by("oracles", epaxosReferenceTest, "An instance that a dependency names holds a write.", batchesGo,
		`b.reads[op] = !named`, `b.reads[op] = true`),
	by("internal/pipeline", "TestRecordingsOfRealSystems", "EPaxos Revisited does not order two reads.", dependenciesGo,
		`d.h.Reads[a] && d.h.Reads[b]`, `false`),
})
