package main

// This file has the mutations for the rules of harness/simulate, which explores the runs of a protocol that is
// written as a state machine. doc.go explains the columns of a row.

func init() {
	// sim makes a row whose test and file are in harness/simulate. file lacks the suffix .go.
	sim := func(test, name, file, from, to string) mutation {
		return by("harness/simulate", test, "Simulate: "+name, "harness/simulate/"+file+".go", from, to)
	}
	add([]mutation{
		sim("TestAgainstReference", "runs merge only if their histories are equal.", "breadth", `s.seen[r.runEnd]; ok {`, `s.seen[r.runEnd]; ok || r.state < len(s.states)-1 {`),
		sim("TestAgainstReference", "a walk is cut at its first violation.", "walks", `l.keepIfShortest(w.path[:n])`, ``),
		sim("TestAgainstReference", "cached verdicts depend on values.", "event", `e.key, e.value.Text()}`, `e.key}`),
		sim("TestEvents", "a timeout ends the session.", "event", `s.live = false`, ``),
		sim("TestEvents", "runs that test nothing do not pass.", "tally", `case l.passed == 0:`, `case false:`),
		sim("TestStoppingIsNoPass", "an unfinished search does not pass.", "tally", `stopped != "" || `, ``),
		sim("TestAllLevels", "a level follows only from stronger ones.", "check", `consistency.Implies(c.levels[i].Level.Name, rung.Level)`, `true`),
		sim("TestStepsShareNoArray", "successors are copied.", "steps", `next = Clone(next)`, ``),
		sim("TestBrokenProtocols", "Next must not modify its state.", "steps", `s.stateKey(state) != before`, `before == nil`),
		sim("TestBrokenProtocols", "a violation is replayed.", "result", ` || x.Check.Kind != pinyon.Violation`, ``),
		sim("TestSameSeedSameReport", "the order of a map does not matter.", "steps", `govalue.Content(b))`, `govalue.Content(a))`),
		sim("TestRedisRepaired", "the repaired Redis reads only what a majority has.", "redis", `node.offset <= s.committed(c.node)`, `true`),
	})
}
