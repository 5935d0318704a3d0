package main

// This file has the mutations for the assignments of a mapping that fit it to the logs of real clients. doc.go explains
// the columns of a row.

func init() {
	const conditions = "engine/history/importers/tableconditions.go"
	const verdicts = "TestProposedFlagsGiveTheRightVerdict"
	const refusals = "TestNoProposalLeavesOutWhatItCannotCheck"
	const answers = "TestTrueAnswersLeadToTheRightVerdict"
	const proposeDir = "internal/pipeline/internal/propose"
	const proposal = "internal/pipeline/propose_flags.go"
	add([]mutation{
		by("internal/pipeline", refusals, "No command is proposed if two readings give different verdicts.", proposal,
			`case kind != verdict:`, `case kind != verdict && false:`),
		by("internal/pipeline", refusals, "No command is proposed that passes by leaving something unchecked.",
			proposal,
			`kind != spec.Violation && draft.MayHide != nil`, `false && draft.MayHide != nil`),
		by("internal/pipeline", refusals, "No command is proposed that leaves a cell unexplained.",
			"internal/pipeline/internal/propose/leftovers.go", `return errors.New(t.askAbout(op, column))`,
			`_ = errors.New(t.askAbout(op, column))`),
		by(proposeDir, answers, "A column that may be a part of the key is a question.", proposeDir+"/keys.go",
			`isPart = t.isInKey(column, "Is %s a part of the key?", isLikely, whole)`,
			`isPart = isLikely || len(whole) > 0`),
		by(proposeDir, answers, "A column that may name a server is not simply the key.", proposeDir+"/keys.go",
			`(isCertain || t.isInKey(`, `(isCertain || true || t.isInKey(`),
		by(proposeDir, answers, "JSON with other fields than Jepsen's does not get its defaults.", detectGo,
			`return isTyped && (!hasOthers || hasProcess && hasOperation)`,
			`return isTyped || !hasOthers || hasProcess && hasOperation`),
		by(proposeDir, answers, "A refusal of one operation makes its answer false.",
			"engine/history/importers/tableanswers.go", `out = status.holding(history.False)`,
			`out = status.holding(history.True)`),
		by(proposeDir, answers, "A get-and-add returns the count before its addition.", conditions,
			`history.Int(old + amount)`, `history.Int(old)`),
		by("internal/pipeline", "TestIncrementsWithOneColumn", "Only a read of their sum shows that cells are amounts.",
			"engine/history/importers/tableoperations.go", `sum > limit && slices.Contains(read, history.Int(sum))`,
			`sum > limit || slices.Contains(read, history.Int(sum))`),
		by("internal/pipeline", "TestMappedTablesAreNotMisread", "A paired response of type fail is a failure.",
			"engine/history/importers/tablepairs.go", `case word == "fail", word == "info":`, `case word == "info":`),
		by("internal/pipeline", "TestMappedTablesAreNotMisread", "Counts that go back in time may be wrong replies.",
			"engine/history/importers/tableoperations.go", `h.Return(i) <= latestCall`, `false`),
		by("internal/pipeline", "TestAssignmentsForAllOperations", "If-None-Match: * makes a put conditional.",
			conditions,
			`needsAbsent = needsAbsent || !isFlag`, `needsAbsent = needsAbsent && isFlag`),
		by("internal/pipeline", verdicts, "A condition on a version expects the value of that version.", conditions,
			`return values[0], nil`, `return condition.v, nil`),
		by("internal/pipeline", "TestNoProposalLeavesOutWhatItCannotCheck",
			"A value that was written twice cannot stand for a version.", conditions,
			`values[0].Text()}] <= 1`, `values[0].Text()}] <= 2`),
		by("internal/pipeline", "TestAssignmentsForAllOperations", "A status of missing= says that the key was absent.",
			"engine/history/importers/tablederive.go", `status.text = notFoundStatus`, `status.text = "timeout"`),
	})
}
