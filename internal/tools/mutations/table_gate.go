package main

// This file has the mutations for the gate, which makes every pass.

func init() {
	gate := func(name, file, from, to string) mutation {
		return by("consistency", "TestWrongOrderIsNoPass", "Gate: "+name, "consistency/internal/question/"+file, from, to)
	}
	add([]mutation{
		gate("a condition is tested.", "trial.go", `if !all.Admit(op) {`, `if !all.Admit(op) && false {`),
		gate("only a strategy that vouches needs no evidence.", "trial.go", ` && t.decider != ""`, ``),
		gate("the rules of a model hold.", "clauses.go", `return q.BrokenRule()`, `return nil`),
		gate("an undecided analysis is no pass.", "analyses.go", `case answer.Kind == spec.Unknown && !isUndecided:`, `case false:`),
	})
}
