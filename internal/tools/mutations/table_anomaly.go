package main

// explained is a rule of explanations.
func explained(test, name, file, from, to string) mutation {
	return mutation{Name: name, File: "consistency/anomaly/" + file, Old: from, New: to, Package: "./consistency/anomaly", Test: test}
}

// endToEnd is a rule of explanations whose test checks a whole history, and so is in package pipeline.
func endToEnd(test, name, file, from, to string) mutation {
	return by("internal/pipeline", test, name, "consistency/anomaly/"+file, from, to)
}

const (
	coresTest   = "TestCoresAgainstBruteForce"
	plantedTest = "TestPlantedAnomalies"
)

func init() {
	add([]mutation{
		explained(coresTest, "A core holds the sources of its sources.", "registers.go", `i < len(ops); i++`, `i < len(seeds); i++`),
		explained("TestOverwrittenSourceStays", "Under staleness a core keeps overwritten sources.", "registers.go", `if e.plain {`, `if true {`),
		explained(coresTest, "A core holds the pending takes that may explain it.", "elements.go", `if n > 0 {`, `if n > 99 {`),
		explained(coresTest, "A core with a read of a whole set holds every update.", "elements.go", `kind == spec.MemberOther`, `kind == 99`),
		explained(coresTest, "What is in flight at the end of a core is pending.", "closure.go", `return e.completed(x) && (e.byReturn`, `return false && (e.byReturn`),
		endToEnd(plantedTest, "A later addition is the source only of the value that it leaves.", "unwritten.go", `ok && r.Held(next) == r.finds[x]`, `ok || r.Held(next) == r.finds[x]`),
		endToEnd(plantedTest, "Under session guarantees, hints do not bind reads.", "scope.go", `!sc.arbitrated || `, `true || `),
		explained("TestStepsCloseACycle", "The last step of a cycle closes it.", "views.go", `closes.closes = true`, `closes.closes = false`),
		endToEnd(plantedTest, "A stale value is shown with the write that it came from.", "registers.go", `ops = e.lastVersion(last(e.returns(earlier), 1), x)`, `ops = nil`),
		endToEnd("TestCoresOfLongHistories", "A trimmed core is the same violation.", "replay.go", `repaired(missed) && `, ``),
		endToEnd("TestNearMisses", "A failed write of another key explains nothing.", "failed.go", `v.Key[f] == v.Key[at] && `, ``),
		endToEnd("TestTypedHistory", "A fault after the core is not shown.", "story.go", `f.From <= to && from <= f.To`, `from <= f.To && from <= to`),
		endToEnd(plantedTest, "A write that a later result shows is not lost.", "lost.go", `if added && l.lastSeenBy[shown] == nil {`, `if false {`),
		endToEnd(plantedTest, "A piece inside another piece was not seen.", "strings.go", `if !reached[i] && !anywhere || i+n > len(text) {`, `if i+n > len(text) {`),
		explained("TestCoresAgainstBruteForce", "A string needs the write that it began with.", "strings.go", `append(values, history.String(""))`, `values`),
		explained("TestExplanationsStop", "A long pass obeys the budget.", "reduce.go", `n <= briefPass`, `true`),
		endToEnd("TestInitialValueIsNamed", "An initial value is named only if it passes.", "initial.go", `case passes:`, `case checked:`),
		{Name: "A drawing keeps the order of close instants.", File: "consistency/report/draw.go", Old: `x.column[i-1]+1)`, New: `x.column[i-1])`,
			Package: "./consistency/report", Test: "TestAxisKeepsOrder"},
	})
}
