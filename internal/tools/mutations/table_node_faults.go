package main

// This file has the mutations for the rules of actions, triggers, replacements, upgrades and excused nodes. doc.go
// explains the columns of a row.

func init() {
	add([]mutation{
		by(nemesisPackage, "TestActionIsVerifiedByItsEffect", "An action without an effect is not verified.",
			"harness/internal/nemesis/actions.go", `e.Verified = e.Effect != ""`, `e.Verified = true`),
		by(nemesisPackage, "TestTriggerOnLog", "A line from before the step fires no trigger.",
			"harness/internal/nemesis/trigger.go", `io.SeekEnd`, `io.SeekStart`),
		by(nemesisPackage, "TestReplaceIsCompleted", "A node that exits because it was removed has not crashed.",
			"harness/internal/nemesis/replace.go", `c.AllowExit(h.node)`, `_ = c`),
		by(nemesisPackage, "TestReplaceKeepsDataThatIsNeeded", "No node is replaced if the others are no undamaged majority.",
			"harness/internal/nemesis/replace.go", `2*sound <= len(c.Topology.Nodes)`, `sound < 0`),
		by(nemesisPackage, "TestReplaceIsAlone", "No other fault is in place during a replacement.",
			nemesisGo, `gate = &n.gate`, `_ = gate`),
		by(nemesisPackage, "TestUpgradeIsVerifiedByTheProgram", "An upgrade that the adapter ignored is not verified.",
			"harness/internal/nemesis/upgrade.go", `os.SameFile(program, server)`, `program != server`),
		by(nemesisPackage, "TestExcusedNodeMayStayDown", "A damaged node that refuses to start has not crashed.",
			"harness/internal/cluster/launch.go", `record.excused = n.excuse != ""`, `record.excused = false`),
		by(nemesisPackage, "TestExcusedNodeMayStayDown", "An excuse does not undo an earlier crash.",
			"harness/internal/cluster/excuse.go", ` && n.incarnations[last].Alive()`, ``),
		by("harness/internal/faultsupport", "TestCommandsMayNotUseVariablesThatAreAlwaysEmpty",
			"No command gets an empty path for a running store.",
			"harness/internal/faultsupport/refusals.go", `a.Foreign && suffix != "ADDRESS"`, `a.Foreign && suffix == ""`),
		lab("TestSettingsTakeOnlyListedValuesAndPlainWords", "An option cannot add arguments to a cluster's commands.",
			"harness/internal/clusterfile/promises.go", `!plainWord.MatchString(value)`, `false`),
	})
}
