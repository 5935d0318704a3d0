package main

const (
	comparisonGo       = "engine/order/comparison.go"
	comparisonChainsGo = "engine/order/comparison_chains.go"
	comparisonClockGo  = "engine/order/comparison_clock.go"
	dropInOrderGo      = "consistency/porcupine/order.go"
)

// These rules turn an oracle or a validity that is a Go function into what the engine checks.
var _ = add([]mutation{
	by("engine/order", "TestComparisonLeadsThroughNoPendingOperation", "A pending operation is in no chain.",
		comparisonChainsGo, `!d.view.Info[op] && !c.insertIntoChain(op)`, `!c.insertIntoChain(op)`),
	by("engine/order", "TestComparisonEqualsAllPairs", "An operation joins only a chain that has a place for it.",
		comparisonChainsGo, `fits = answer.isHard()`, `fits = true`),
	by("engine/order", "TestComparisonEqualsAllPairs", "A clock must have no pair beyond the function's.",
		comparisonClockGo, `return outsBelow[in[op]] != in[op]`, `return false`),
	by("engine/order", "TestComparisonEqualsAllPairs", "A sample tests transitivity.",
		comparisonGo, `!cover.agreesWithSample(random) ||`, `random == nil ||`),
	by("engine/order", "TestComparisonRefusesAFaultyFunction", "The answers for a pair must be opposite.",
		comparisonGo, ` && reverse == answer.reversed()`, ``),
	by("consistency/porcupine", "TestOrderAgainstEveryOrder", "A timeout that Order orders is not pending.",
		dropInOrderGo, ` && !compared.Orders(op)`, ``),
	by(".", "TestValidityFunctionEqualsBoundedStaleness", "The function of a validity judges each read.",
		"engine/spec/validity_function.go", `return state, j.judge(states, op)`, `return state, true`),
})
