package main

// faultNote is a rule about how notes become faults.
func faultNote(test, name, file, from, to string) mutation {
	return by("internal/pipeline", test, name, "consistency/anomaly/"+file, from, to)
}

var _ = add([]mutation{
	faultNote("TestFaultsEndWithHeal", "A heal of everything ends every fault.", "faults.go", `n.kind == noFault || o.kind == n.kind`, `o.kind == n.kind`),
	faultNote("TestFaultsOfJepsen", "The end of one kind of fault leaves the others in force.", "faults.go", `n.kind == noFault || o.kind == n.kind`, `true`),
	faultNote("TestFaultsWithDuration", "A change of leader is not a fault.", "faults.go", `!n.has(routineWords...)`, `true`),
	faultNote("TestFaultsOfJepsen", "A fault starts when the nemesis is called.", "faults_notes.go", `n.From, n.paired = call.From, true`, `n.paired = true`),
})

// onPage is a rule of the HTML page.
func onPage(test, name, file, from, to string) mutation {
	return by("consistency/report/page", test, name, "consistency/report/page/"+file, from, to)
}

var _ = add([]mutation{
	onPage("TestPointsLieOnTheBars", "A linearization point precedes the returns of all later operations.", "points.go", `min(spanOf(x).to, deadline[i+1])`, `spanOf(x).to`),
	onPage("TestNoPointsWithoutLinearization", "Only a linearization has points.", "points.go", `r.witnessIsLinearization() && len(events) > 0`, `len(events) > 0`),
	by("cmd", "TestScripts/sweep-report", "An interrupted sweep is no pass.", "cmd/internal/sweep/results.go", `len(s.results) == s.expectedRuns()`, `true`),
	onPage("TestSizeIsBounded", "The page never exceeds its size.", "page.go", `b.Len() <= size`, `true`),
	onPage("TestStepsKnowNoLaterResult", "The page's steps show no result that came later.", "steps.go", `add(x, view.Info[j], false)`, `add(x, b.v.Info[x], false)`),
	onPage("TestLitmusPages", "The page replays an order under the level checked.", "steps.go", `over != nil {`, `false {`),
	onPage("TestEdges", "The page names no source for a value written twice.", "edges.go", `by[makes(x)] = several`, `by[makes(x)] = x`),
	onPage("TestEdges", "The page names no source for the initial value.", "edges.go", `by[t.Held(m.Init(int32(key)))] = several`, `_, _ = t, key`),
	onPage("TestOpensOnTheTerminalsKey", "The page opens on the violation that the terminal shows.", "scene.go", `FirstViolation()); i > 0`, `FirstViolation()); false`),
})
