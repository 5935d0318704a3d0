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
		by("harness/internal/checks", "TestRecoveryDependsOnEveryGroup", "A store need not serve without its services.",
			unavailableGo, `c.soundNodes(other.Nodes) == nil`, `other.Nodes == nil`),
		by("harness/internal/checks", "TestRecoveryDependsOnEveryGroup", "A proxy need not serve without its store.",
			unavailableGo, `c.soundNodes(c.Topology.Nodes) == nil`, `false`),
		by("harness/internal/checks", "TestRecoveryDependsOnEveryGroup", "An allowed crash excuses no other node.",
			unavailableGo, ` && !c.Cluster.MayCrash(id)`, ``),
		by("harness/internal/checks", "TestNodeThatIsDownBehindAProxyMayHaveALostWrite",
			"A node that is down behind a proxy was not read.",
			"harness/internal/checks/lost.go", `!slices.Contains(c.Nodes, id) && c.Cluster.IsDown(id)`, `false`),
	})
}
