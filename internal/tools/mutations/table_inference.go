package main

// This file has the mutations for the rules of reading files that do not describe themselves: inferring the model,
// recognizing the names of hints, and handling clients that have several calls open at once. doc.go explains the
// columns of a row.

var _ = add([]mutation{
	by("models/internal/laws", "TestOwnModelsAreNotWhatTheyAreCalled", "A model's family does not come from its name.", "engine/spec/erase.go",
		`traits.Of{Family: m.family}`, `traits.Of{Family: max(m.family, map[string]traits.Family{"queue": traits.Container}[m.name])}`),
	by("models", "TestOneKeyStaysProvisional", "What is provisional stays so when one key is checked.", "models/mixed.go",
		`all.Provisional = cmp.Or(all.Provisional, s.Provisional)`, ``),
	by("internal/pipeline", "TestInferredModels", "Locks mean the same only if their holders release them.", "models/mutex.go",
		`, If: holdersRelease}`, `}`),
	by("internal/pipeline", "TestInferredModels", "Sets mean the same only if they are read once, at the end.", "models/internal/analysis/set_full.go",
		`, If: readOnceAtTheEnd}`, `}`),
	by("internal/pipeline", "TestInferredModels", "A test called set or queue names a family of models.", "internal/pipeline/internal/infer/evidence.go",
		`return mentions(model, name) })`, `return model == name })`),
	by("internal/pipeline", "TestInferredModels", "Only transactions have Elle's consistency models.", "internal/pipeline/internal/infer/jepsen_store.go",
		`if isTransactional(e) {`, `if true {`),
	by("internal/pipeline", "TestHintSpellings", "A hint that is in two places is not read.", "engine/history/hintnames.go",
		`return normalizedName(p) != normalizedName(from[0]) })`, `return false })`),
	by("internal/pipeline", "TestAsyncReadsOutOfOrder", "Calls that are alike count as made when the first was.", "engine/history/importers/async.go",
		`l.start[c] = min(l.start[c], l.start[calls[0]])`, ``),
})
