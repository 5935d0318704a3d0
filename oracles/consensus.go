package oracles

// holiPaxos: one log of consensus instances decides all.
func holiPaxos() builtin {
	const doc = `Orders HoliPaxos operations by their consensus instance.
The hint instance names the instance that decided the operation. An operation decided
in two instances was applied twice, and its response names one of them. The ballot
identifies the proposing leader; it appears in reports, but no rule uses it.`
	return numberedBy("holipaxos", doc, []string{"instance"}, document{
		orderBy: tupleLine(Concurrent, "instance"),
		design:  oneLogDesign,
	})
}

// raft: the log, by term and index.
func raft() builtin {
	const doc = `Orders operations by their term and index in a Raft log.
A write reports its own log entry. A read reports the last entry that its server had
applied (with that entry's term, not the server's current term), and comes after the
write in that entry. Two acknowledged writes with the same index are a violation.`
	return numberedBy("raft", doc, []string{"term", "index"}, document{
		allKeys: true,
		orderBy: tupleLine(WriteBeforeRead, "term", "index"),
		unique:  anyParts([]string{"index"}),
		design:  logDesign.withOwnPositions(),

		servesAnyLog: true,
	})
}

// gryff: carstamps, which totally order what happened to a register.
func gryff() builtin {
	const doc = `Orders Gryff-RSC operations by their carstamp.
A carstamp is [ts, id, rmw], and is compared from left to right. On a tie, the write
comes before the read. Two acknowledged writes with the same carstamp are a
violation. Use with the level regular-sequential, which Gryff-RSC guarantees.`
	return numberedBy("gryff", doc, []string{"carstamp"}, document{
		orderBy: tupleLine(WriteBeforeRead, "carstamp"),
		unique:  anyParts([]string{"carstamp"}),
		design:  logDesign,
	})
}
