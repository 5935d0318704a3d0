package main

// inferenceRules are those of reading files as they come: the model, the names of
// hints, and asynchronous clients.
var inferenceRules = []mutation{
	by("harness/pipeline", "TestInferredModels", "Locks mean the same only if their holders release them.", "harness/pipeline/internal/infer/rules.go",
		`if g.has("mutex") && holdersRelease(g.raw) {`, `if g.has("mutex") {`),
	by("harness/pipeline", "TestInferredModels", "Sets mean the same only if they are read once, at the end.", "harness/pipeline/internal/infer/rules.go",
		`if g.has("set-final") && readOnceAtTheEnd(g.raw) {`, `if g.has("set-final") {`),
	by("harness/pipeline", "TestInferredModels", "A test called set or queue names a family of models.", "harness/pipeline/internal/infer/rules.go",
		`return mentions(model, name) })`, `return model == name })`),
	by("harness/pipeline", "TestInferredModels", "Only transactions have Elle's consistency models.", "harness/pipeline/internal/infer/store.go",
		`if isTransactional(e) {`, `if true {`),
	by("harness/pipeline", "TestHintSpellings", "A hint that is in two places is not read.", "engine/history/hintnames.go",
		`return bareName(p) != bareName(from[0]) })`, `return false })`),
	by("harness/pipeline", "TestAsyncReadsOutOfOrder", "Calls that are alike count as made when the first was.", "engine/history/importers/async.go",
		`l.start[c] = min(l.start[c], l.start[calls[0]])`, ``),
}

func init() { add(inferenceRules) }
