package main

const bypassGo = "harness/internal/cluster/bypass.go"

// These rules cover bypass detection, process cleanup and what a run records.
var _ = add([]mutation{
	lab("TestBypassStopsTheRun", "A bypass stops the run at once.", bypassGo, `err != nil && fatal {`, `false {`),
	lab("TestBypassStopsTheRun", "A short connection between nodes is a bypass.", bypassGo, `b.from != "" || `, ``),
	lab("TestBypassStopsTheRun", "A bypass may use any port.", bypassGo, `, owners[table[sockets.Connection{Local: e.Remote, Remote: e.Local}]]`, ``),
	lab("TestBypassStopsTheRun", "A bypass may use an IPv6 socket.", "harness/internal/sockets/table.go", `{"tcp", "tcp6"}`, `{"tcp"}`),
	lab("TestBypassWithoutLinkFaultsIsANotice", "A bypass without link faults is a notice.", bypassGo, `case fatal:`, `case true:`),
	lab("TestNodeMayConnectToItself", "A self-connection is not a bypass.", bypassGo, ` || from == to`, ``),
	by("harness/internal/cluster", "TestBypassWatchEnds", "The bypass watch ends with the run.", bypassGo, `!final || seen[b] > 0`, `true`),
	lab("TestKill9LeavesNoDescendant", "A supervisor adopts orphans.", "harness/internal/process/supervisor_linux.go", `setChildSubreaper, 1, 0`, `setChildSubreaper, 0, 0`),
	lab("TestKill9LeavesNoDescendant", "A supervisor survives a kill of the harness's group.", "harness/internal/process/placement_linux.go", `Setpgid: true`, `Setpgid: false`),
	by("harness/internal/process", "TestFaultsReachDetachedChildren", "A pause reaches detached children.", processGo, `group != p.id`, `group < 0`),
	by("harness/internal/adapterproc", "TestProgramKeepsItsReason", "The harness waits longer than the adapter.", "harness/internal/adapterproc/process.go", `time.After(replyGrace)`, `time.After(0)`),
	lab("TestOnlyCommandsTouchARunningStore", "An unsupported fault is rejected before the run.",
		"harness/internal/faultsupport/refusals.go", `if slices.ContainsFunc(s.Steps, g.Covers) {`, `if false {`),
	by("harness/internal/clients", "TestClientOutlivesItsProcesses", "The harness records each process's client.", sessionGo, `Client: s.owner, `, ``),
	by(nemesisPackage, "TestNotesNameWhatWasHit", "A note omits the nodes a fault missed.", nemesisGo, `case missed[id] != nil:`, `case false:`),
	by(nemesisPackage, "TestNotesNameWhatWasHit", "A note on a node that stays down has no end.", nemesisGo, `in.effect(down.Nodes), history.Never)`, `in.effect(down.Nodes), e.To)`),
	by("faultnet", "TestPortClosesDespiteACopy", "A fork does not keep a proxy's port open.", "faultnet/port_linux.go", `listener{ln.(*net.TCPListener)}`, `ln`),
})
