package main

func init() {
	const (
		observer = "harness/internal/observer"
		test     = "TestWhoLedAndWhetherAFailoverWasTested"
	)
	add([]mutation{
		by(observer, test, "A run whose leader changed has tested a failover.",
			observer+"/leaders.go", `stats.Leadership.Changes > 0`, `false`),
		by(observer, test, "A leader that only a fault has met counts as a change.",
			observer+"/leaders.go", `!slices.ContainsFunc(stats.Leadership.Periods, hasTarget)`, `hasTarget == nil`),
		by(observer, test, "A leader that is lost and then returns is no failover.",
			"harness/internal/runstats/leaders.go", `!slices.Contains(log.lastLeaders, node)`, `true`),
	})
}
