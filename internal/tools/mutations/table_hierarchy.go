package main

const (
	implicationsGo = "consistency/internal/levels/implications.go"
	chartGo        = "consistency/internal/levels/chart.go"
)

// These rules are what is said of the levels: which implies which, and which
// is local. A wrong row is no error of the checker, but the ladder concludes
// from it, and a wrong flag splits what must not be split.
var _ = add([]mutation{
	onLitmus("Causal does not imply PRAM.", implicationsGo, `{"causal-convergence", sessionName},`, `{"causal-convergence", sessionName}, {"causal", "pram"},`),
	onLitmus("PRAM does not imply causal.", implicationsGo, `{"causal-convergence", sessionName},`, `{"causal-convergence", sessionName}, {"pram", "causal"},`),
	onRandom("Ordered-sequential does not imply regular-sequential.", implicationsGo, `{"ordered-sequential", "timeline"},`, `{"ordered-sequential", "timeline"}, {"ordered-sequential", "regular-sequential"},`),
	onRandom("Regular does not imply sequential.", implicationsGo, `{"regular", "safe"},`, `{"regular", "safe"}, {"regular", "sequential"},`),
	onLitmus("Causal memory implies PRAM only without compare-and-sets.", chartGo, `{"causal-memory", "pram", BlindOnly},`, `{"causal-memory", "pram", Stronger},`),
	onRandom("Prefix-linearizable is prefix-sequential only without compare-and-sets.", chartGo, `{"prefix-sequential", "prefix-linearizable", BlindSame},`, `{"prefix-sequential", "prefix-linearizable", Same},`),
	onRandom("A greater bound in time allows more, not less.", chartGo, `{"bounded-staleness:t=T", "bounded-staleness:t=T+", Stronger},`, `{"bounded-staleness:t=T+", "bounded-staleness:t=T", Stronger},`),
	onRandom("Sequential is all four guarantees under one order, not three.", chartGo, `{"sequential", allGuaranteesName, Same},`, `{"sequential", guaranteesName + "read-your-writes+monotonic-reads+monotonic-writes", Same},`),
	by("consistency", "TestHierarchyIsNeighbours", "The chart leaves out what follows from other rows.", chartGo, `if algo.ShortestPath(`, `if e.Blind && algo.ShortestPath(`),
	by("consistency", "TestEveryLevelHasAPlace", "Every level has a place in the chart.", implicationsGo, `	{"regular", "safe"},
`, ``),
	onKeys("TestLocality", "Sequential allows keys apart that it does not allow together.", levelsGo,
		`How to Make a Multiprocessor Computer That Correctly Executes Multiprocess Programs\", 1979",`, `How to Make a Multiprocessor Computer That Correctly Executes Multiprocess Programs\", 1979", local: true,`),
	onKeys("TestLocality", "PRAM allows keys apart that it does not allow together.", levelsGo,
		`(the Pine paper counts three session guarantees)",`, `(the Pine paper counts three session guarantees)", local: true,`),
	onKeys("TestLocalityFiles", "Real-time-writes allows keys apart that it does not allow together.", levelsGo,
		`"Pine, arXiv 2608.17388, 2026",`, `"Pine, arXiv 2608.17388, 2026", local: true,`),
	onKeys("TestLocalityFiles", "No history of timeline tells the whole from its keys.", levelsGo,
		`VLDB 2008", local: true,`, `VLDB 2008",`),
	onKeys("TestLocalityFiles", "Monotonic writes cross keys.", chartGo,
		`neverCrosses = []string{`, `neverCrosses = []string{"monotonic-writes", `),
})

// onLitmus is a row of the hierarchy that a kept history refutes.
var onLitmus = killedBy("consistency", "TestHierarchyOnLitmus")

// onRandom is a row of the hierarchy that random histories refute.
var onRandom = killedBy("consistency", "TestHierarchy", "-hierarchy.n=3000", "-hierarchy.engine=0")

// onKeys is a flag of locality.
func onKeys(test, name, file, from, to string) mutation {
	m := by("consistency", test, name, file, from, to)
	m.Args = []string{"-locality.n=1000", "-locality.engine=0"}
	return m
}
