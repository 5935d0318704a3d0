package main

// This file has the mutations for the rules that keep hints from making a check harder. doc.go explains the columns of
// a row.

func init() {
	implied := func(name, from, to string) mutation {
		return by("engine/solver/sums", "TestImpliedClockFollowsFromHardOrder", name, "engine/solver/sums/hints.go", from, to)
	}
	add([]mutation{
		implied("What follows an operation need not follow another with the same hint.",
			`l.alone[x] = first && last`, `l.alone[x] = first || last`),
		implied("An operation without a hint starts after its predecessors only.",
			`c.Out[byOut[next]] < c.In[x]`, `c.Out[byOut[next]] <= c.In[x]`),
		implied("An operation without a hint ends before its successors only.",
			`c.Out[x] < c.In[byIn[next]]`, `c.Out[x] <= c.In[byIn[next]]`),
		by("oracles", "TestPartsOfOneWriteShareItsHints", "The parts of one write may have the same hint.",
			"oracles/facts.go", `!v.Siblings(j, i)`, `!v.Siblings(j, i) || true`),
	})
}
