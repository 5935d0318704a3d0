package main

// This file has the rules of the level eventual. Its reference implementation guards most of them.
//
// A read is settled if the replicas must have converged by then: it is a final read, or it comes at least the level's
// time t after the writes. A write is open if it may still be on its way through the replicas during the settled
// reads. A source of a result is the initial value or a write from which it can have come. Package converge has the
// exact definitions.

// convergenceRule is a rule in a file of package converge that the named test guards.
func convergenceRule(test, name, file, from, to string) mutation {
	const pkg = "engine/solver/converge"
	return by(pkg, test, name, pkg+"/"+file, from, to)
}

const convergenceReference = "TestAgreesWithReference"

var _ = add([]mutation{
	convergenceRule(convergenceReference, "Convergence allows for the clock error.", "converge.go",
		`k.view.Clock()`, `k.view.Clock().Exact()`),
	convergenceRule(convergenceReference, "A read is settled from exactly t after the last write.", "converge.go",
		`< int64(k.settling.After)`, `<= int64(k.settling.After)`),
	convergenceRule(convergenceReference, "Without t, only final reads are settled.", "converge.go",
		`k.settling.Timed && isLate(x)`, `isLate(x)`),
	convergenceRule(convergenceReference, "A write that overlaps a settled read is open.", "converge.go",
		`return !k.precedes(news, read)`, `return false`),
	convergenceRule(convergenceReference, "An update that changed nothing allows the initial value.", "registers.go",
		`isPromised: !isOptional`, `isPromised: true`),
	convergenceRule(convergenceReference, "A result shows a pending write only if that is its sole source.",
		"registers.go", `len(sources) == 1 && k.view.Info`, `k.view.Info`),
	convergenceRule(convergenceReference, "A result has no source in its future.", "registers.go",
		` && !k.returnedBefore(seen.op, w.from)`, ``),
	convergenceRule(convergenceReference, "An acknowledged write rules out the initial value.", "registers.go",
		`if missed < 0 {`, `if true {`),
	convergenceRule(convergenceReference, "An open write explains a settled read.", "registers.go",
		`len(k.sources(open, seen)) > 0`, `len(open) < 0`),
	convergenceRule(convergenceReference, "Negative adds lower the least count.", "counters.go",
		`least[i]+min(t.Uses[x].By, 0)`, `least[i]`),
	convergenceRule(convergenceReference, "A settled count includes no add from its future.", "counters.go",
		` || k.precedesFrom(x, open[included])`, ``),
	convergenceRule(convergenceReference, "A count that is not settled is a sum of adds too.", "counters.go",
		`return x, isExact`, `return -1, isExact`),
	convergenceRule(convergenceReference, "An early count includes no add from its future.", "counters.go",
		` || k.precedesFrom(x, adds[included])`, ``),
	convergenceRule(convergenceReference, "A conditional write waits for the value that it needs.", "conditional.go",
		`w.from = now`, `w.from = min(now, k.view.Call[w.op])`),
	convergenceRule(convergenceReference, "A conditional write whose value never comes is no source.", "conditional.go",
		`w.from = history.Never`, `_ = history.Never`),
	convergenceRule("TestLitmus", "A set keeps the initial elements that nobody mentions.", "describe.go",
		`if !isLegal {`, `if !isLegal && false {`),
})
