package main

// This file has the mutations for the services of cluster files. doc.go explains the columns of a row.

func init() {
	add([]mutation{
		by("faultnet", "TestFaultsReachServicesUnlessTheyAreSpared", "No fault is planned for a spared service.",
			"faultnet/services.go", `s.Spared || len(s.Nodes) < minNodes`, `len(s.Nodes) < minNodes`),
		by("faultnet", "TestAnIsolatedNodeLosesSparedServicesToo", "An isolated node loses the services too.",
			scheduleGo, `return t.AllNodes()`, `return t.Nodes`),
		lab("TestCrashOfAServiceIsReported", "A service's crash is allowed only if that service allows it.",
			"harness/internal/cluster/crash.go", `= service.AllowCrashes`, `= service.AllowCrashes || true`),
		lab("TestCrashOfAServiceIsReported", "The nodes of services are watched for crashes.",
			clusterGo, `return c.Topology.AllNodes()`, `return c.Topology.Nodes`),
		lab("TestServicesStartInOrderWithTheirVariables", "A service may start after the store's nodes.",
			"harness/internal/cluster/services.go", `c.store.Services[service.Name].AfterNodes`, `false`),
	})
}
