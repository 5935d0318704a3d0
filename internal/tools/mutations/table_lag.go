package main

// This file has the mutations for the rules of the level max-staleness, which bounds how far a read may lag behind
// the writes, and of finding the smallest bound that a history obeys. Code that only proposes an order has no
// rows, because every order is checked. doc.go explains the columns of a row.
//
// In the rules, a tie is a return and a call at the same time. "Ties precede" if the return then counts as earlier.
// The source of a read is the write that it saw, a core is the few operations that prove a violation, and hints are
// numbers from the store that show its order.

const (
	lagGo      = "engine/solver/lag/lag.go"
	lagOrderGo = "engine/solver/lag/arrange.go"
	maxStaleGo = "consistency/internal/levels/max_staleness.go"
)

var lagRules = []mutation{
	bounded("A lag of exactly the bound is allowed where ties precede.", maxStaleGo, `			early++
`, ``),
	bounded("A client's writes keep their order at a tie.", maxStaleGo, `lastWriteEnd[v.Process[x]] >= realTime.In[x]`, `false`),
	bounded("A read of a repeated value has no certain source.", lagGo, `u.allEffectsKnown && candidates == 1 &&`, `u.allEffectsKnown && candidates >= 1 &&`),
	by("consistency", "TestLagsEqualDirectComputation", "The reader that is called last misses the most.", "engine/solver/lag/sources.go", `k.begin[r] > k.begin[s.lastReader[w]]`, `k.begin[r] < k.begin[s.lastReader[w]]`),
	bounded("The limit is raised only as far as needed.", lagOrderGo, `least == nil || lagIsLess(lag, *least, a.limit)`, `least == nil`),
	by("consistency", "TestLagsEqualDirectComputation", "A read misses what follows it by its hints.", lagGo, `[2]int32{k.source[r], r}`, `[2]int32{k.source[r], -1}`),
	by("consistency", "TestLagsEqualDirectComputation", "Fresh reads count in percentiles.", "consistency/internal/measure/lags.go", `quantiles(times, row.Reads)`, `quantiles(times, len(times))`),
	by("consistency", "TestStaleCoresProveNoMore", "A core must miss more writes than the bound.", "engine/verify/stale.go", `s.piece.Missing > 0 && n >= s.piece.Missing`, `s.piece.Missing > 0 && n+1 >= s.piece.Missing`),
	by("consistency", "TestStaleCoresProveNoMore", "A core must miss a write that is older than the bound.", "internal/leveldef/definition.go", `d.Bound) < v.Call[x]`, `d.Bound) <= v.Call[x]`),
}

// bounded makes a row for the test which compares max-staleness with trying every order.
func bounded(name, file, from, to string) mutation {
	return by("consistency", "TestMaxStalenessEqualsBrute", name, file, from, to)
}

func init() { add(lagRules) }
