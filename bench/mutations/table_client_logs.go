package main

// This file has the mutations for the assignments of a mapping that fit it to the logs of real clients. doc.go explains
// the columns of a row.

func init() {
	const conditions = "engine/history/importers/tableconditions.go"
	const verdicts = "TestProposedFlagsGiveTheRightVerdict"
	add([]mutation{
		by("internal/pipeline", "TestAssignmentsForClientLogs", "If-None-Match: * makes a put conditional.", conditions,
			`needsAbsent = needsAbsent || !isFlag`, `needsAbsent = needsAbsent && isFlag`),
		by("internal/pipeline", verdicts, "A condition on a version expects the value of that version.", conditions,
			`return values[0], nil`, `return condition.v, nil`),
		by("internal/pipeline", "TestNoProposalLeavesOutWhatItCannotCheck",
			"A value that was written twice cannot stand for a version.", conditions,
			`values[0].Text()}] <= 1`, `values[0].Text()}] <= 2`),
		by("internal/pipeline", verdicts, "A status of missing= says that the key was absent.",
			"engine/history/importers/tablederive.go", `status.text = notFoundStatus`, `status.text = "timeout"`),
	})
}
