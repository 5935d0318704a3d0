package main

// This file has the mutations for the rules of the private network and of cluster files on which verdicts rest.
// The private network joins the nodes of a store under test through a switch that injects faults into packets. A
// cluster file is a YAML document that says how to start those nodes. doc.go explains the columns of a row.

func init() {
	const (
		network   = "harness/internal/privatenet"
		switchGo  = network + "/switch.go"
		channelGo = network + "/channel.go"
	)
	add([]mutation{
		by(network, "TestEveryRuleInEachDirection", "A fault on either link between two nodes hits their datagrams.",
			switchGo, `request.forward.healthy() && !reply.backward.healthy()`, `false`),
		by(network, "TestEveryRuleInEachDirection", "A packet that a fault spares is no evidence of that fault.",
			channelGo, `if c.spares(t, header, isTCP) {`, `if c.spares(t, header, isTCP) { c.counter.AffectedPackets++;`),
		by(network, "TestClientsStayOnTheirNodesSide", "A client stays on its node's side of a partition.",
			switchGo, `name.From = s.topology.Clients[client-1].Node`, `return nil`),
		by(network, "TestFaultsBetweenNodesDoNotRepeatAClientsRequest",
			"A fault between nodes does not duplicate a client's request.",
			switchGo, `request != nil && request.wouldRepeatRequest(t)`, `false`),
		by(network, "TestResetsHaveTheAddressesThatEachEndKnows",
			"A reset reaches a client from the address that it dialed.",
			channelGo, `reset.exchangeClients()`, `_ = reset`),
		by("harness", "TestFaultWithoutPacketsIsNotVerified", "A link fault that affected no packet is not verified.",
			"harness/internal/nemesis/evidence.go", `e.Packets > 0`, `true`),
		by(nemesisPackage, "TestRecoveryAndFaultsExcludeEachOther", "The recovery step waits for the last fault to end.",
			"harness/internal/nemesis/recovery.go", `n.recovery.faultsInUse > 0`, `false`),
		by("harness", "TestFaultsReachAForkedServer", "A start command may exit and leave its server running.",
			"harness/internal/process/supervisor_linux.go", `command.MayFork && status == 0`, `false`),
		by("harness/internal/clusterfile", "TestClusterFileErrors", "A cluster file's URL leads to a different address for each node.",
			"harness/internal/clusterfile/file.go", `nodes[0].Hostname() != trialIP`, `false`),
	})
}
