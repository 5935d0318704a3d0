package main

// This file has the mutations for the test that tells a store which ignores repeated values from one with stale reads.

func init() {
	narrowed := func(name, from, to string) mutation {
		const test = "TestIgnoredRepeatsAreNotBlamedOnTheStore"
		return by("internal/pipeline", test, name, "oracles/breaches_repeats.go", from, to)
	}
	add([]mutation{
		narrowed("Two ignored repeats may be stale reads.", `minIgnoredRepeats = 3`, `minIgnoredRepeats = 2`),
		narrowed("A store that reports a repeat is not excused by a later delete.",
			"return nil\n\t\t}\n\t}\n\tnewest", "continue\n\t\t}\n\t}\n\tnewest"),
		narrowed("One delete explains only one reported repeat.", `slices.Min(allowed) >= 0`, `slices.Min(allowed) >= -1`),
		narrowed("A read may miss a concurrent repeat.", ` || !times.before(write, op)`, ``),
	})
}
