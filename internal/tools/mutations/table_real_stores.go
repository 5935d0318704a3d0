package main

// This file has the mutations for the rules of what the test harness must do to run real stores: route connections
// through its fault-injecting proxies (package faultnet), start and restart nodes, and find the leader. A link is
// the connection between two nodes, and a sidecar is a process that runs beside a node. doc.go explains the
// columns of a row.

var _ = add([]mutation{
	by("faultnet", "TestSharedAddress", "A shared address obeys the dialer's link.", "faultnet/shared.go", `link.admit(s, target)`, `p.admit(s, target)`),
	by("faultnet", "TestSharedAddress", "An unknown dialer does not cross a fault.", "faultnet/shared.go", `known || n.healthy(node)`, `known || true`),
	by("faultnet", "TestSharedAddress", "A link that refuses also does so at a shared address.", proxyGo, ` || fixed != "" && p.has(Refuse)`, ``),
	lab("TestTwoPortsWithSharedAddresses", "A sidecar dials as its node.", "harness/internal/cluster/proxies.go", `range c.nodesByPID()`, `range map[int]string{}`),
	lab("TestTwoPortsWithSharedAddresses", "A restart does not repeat the setup.", "harness/internal/cluster/launch.go", `err == nil && !spec.Restart`, `err == nil`),
	lab("TestStoreWithoutLinks", "A store without links has no bypasses.", bypassGo, `c.store.Direct`, `false`),
	lab("TestFaultHitsTheLastKnownLeader", "A fault is not lost when the store names no leader.", "harness/internal/cluster/leader.go", `c.lastLeader.Store(id)`, ``),
})
