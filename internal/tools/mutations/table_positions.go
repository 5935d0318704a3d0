package main

// This file has the mutations for the rule that a read returns the state after exactly the writes up to its position.
// doc.go explains the columns of a row.

const (
	positionTests = "internal/pipeline/positions"
	comparisonsGo = "consistency/internal/question/positions_compare.go"
)

var _ = add([]mutation{
	by(positionTests, "TestCases", "A session may go back in the log if its key did not change.",
		comparisonsGo, `c.ahead[v.Ops[back.earlier]] = v.Ops[back.read]`, ``),
	by(positionTests, "TestCases", "A session may not go back across a write that changed its key.",
		comparisonsGo, `c.join(rest[0], back.read)`, `_ = rest`),
	by(positionTests, "TestCases", "The reads of one position see the same state.",
		comparisonsGo, `c.join(op, leader)`, `_ = leader`),
	by(positionTests, "TestAgainstReference", "With exact positions, no read sees a later write of its own process.",
		"consistency/internal/question/positions.go",
		`l.Guarantees != nil && !l.Guarantees.WritesFollowReads`, `false`),
	by(positionTests, "TestCases", "A snapshot holds every commit up to its exact position.",
		"engine/solver/txn/order.go", `!source.Hint || s >= Prefix && source.IsSeenBy(x)`, `!source.Hint`),
	by(positionTests, "TestFalseProofsAreRefused", "The verifier compares the reads of one position.",
		"engine/verify/positions.go", `case !r.agree(other, x, isStrict):`, `case other < 0:`),
})
