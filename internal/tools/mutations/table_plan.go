package main

// This file has the mutations for the rules of engine/plan, the loop that tries one strategy after another until
// one has a verdict, and of the checks of a witness: the order that a strategy gives as evidence for a pass.
// doc.go explains the columns of a row.

func init() {
	// loop makes a row about the loop itself.
	loop := func(name, from, to string) mutation {
		return by("engine/plan", "TestLoop", name, "engine/plan/plan.go", from, to)
	}
	// commits makes a row about the check of a commit order of transactions.
	commits := func(name, from, to string) mutation {
		return by("engine/solver/txn", "TestConfirmEqualsReference", name, "engine/solver/txn/confirm.go", from, to)
	}
	add([]mutation{
		loop("A violation counts only if its strategy can prove one.", `&& strategy.Proves&Violation != 0`, ``),
		loop("A pass counts only if its strategy can prove one.", ` || strategy.Proves&Pass == 0`, ``),
		loop("A pass counts only if its witness holds.", `err = l.problem.Confirm(&o)`, `err = nil`),
		by("consistency/internal/strategy", "TestWitnessOfANewStrategyIsChecked", "A history's witness is checked.", "consistency/internal/strategy/check.go", `return c.question.Test(c.budget, o)`, `return nil`),
		by("consistency/internal/strategy", "TestWitnessOfANewStrategyIsChecked", "A witness is replayed on the model.", "consistency/internal/question/clauses.go", `witness.Legal(b, v, m, ops)`, `witness.Legal(b, v, m, nil)`),
		loop("No strategy is asked after a final one.", `if strategy.Final {`, `if false {`),
		loop("The order step runs before any strategy that relies on it.", `if l.applies(orderStep) {`, `if false {`),
		commits("A snapshot holds the earlier writers of what its transaction writes.", `max(oldest, replaced+1)`, `max(oldest, min(replaced, 0))`),
		commits("The reads of a transaction fit one snapshot.", `fits < place && oneSnapshot`, `fits < place && oneSnapshot && false`),
		commits("A snapshot holds what precedes its transaction.", `if c.Precedes(soonest`, `if false && c.Precedes(soonest`),
		commits("A serializable transaction sees every earlier commit.", `oldest = place`, `oldest = 0`),
	})
}
