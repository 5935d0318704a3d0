package main

// This file has the mutations for the rules of package consistency/anomaly that keep the explanation of a
// violation from misleading. A core is a counterexample: the few operations that an explanation shows. doc.go
// explains the columns of a row.
//
// endToEnd takes (test, name, file, from, to), with a file of that package and a test of package pipeline.
// plantedTest names the test that plants each kind of anomaly in a history, and checks its explanation.

func init() {
	add([]mutation{
		endToEnd(plantedTest, "A trimmed core keeps an operation that would excuse it.", "omitted.go",
			`if passes(union(e.core.ops, []int32{x})) {`, `if false {`),
		endToEnd(plantedTest, "A lost lease is shown with its acquire.", "model_named.go",
			`union([]int32{r.x}, e.ownAcquire(r.x))`, `[]int32{r.x}`),
		endToEnd(plantedTest, "A missed addition is told before a read from the future.", "counters_simplest.go",
			`s.name != FutureRead && s.name != NeverWritten`, `s.name != NeverWritten`),
		endToEnd("TestInitialValueHidesNoBug", "A value that was written is not suggested as the initial one.", "initial.go",
			`passes && c.accountedFor(guesses[i])`, `false`),
		endToEnd(plantedTest, "A core has the operations from which its model read the others.", "limit.go",
			`e.addSupport(s)`, ``),
		endToEnd("TestInitialValueHidesNoBug", "A result that an operation explains suggests no initial value.",
			"explain.go", ` || s.pointsToRecordedOperation()`, ``),
		ofRepairs("A failed write takes effect only after its call.", "kinds.go",
			`return d.Failed[i].Call > now`, `return now < 0`),
		ofRepairs("An expired write is not among the facts.", "tree.go",
			`return n.lastCalled < 0 || `, `return true || `),
		ofRepairs("Only calls that overlap are in a race.", "tree.go",
			`return d.view.Call[x] <= d.view.Ret[y] && `, `return true || `),
	})
}

// ofRepairs returns a mutation of the package that tests causes for custom models.
func ofRepairs(name, file, from, to string) mutation {
	return by("models/internal/laws", "TestExplanationsOfCustomModelsAreTrue", name,
		"consistency/anomaly/internal/repair/"+file, from, to)
}
