package main

// This file has the mutations for the rule that whatever an oracle states is checked, or gives a pass a warning.
// doc.go explains the columns of a row.

const (
	pipelineTests = "internal/pipeline"
	hintedReadsGo = "engine/solver/views/hinted_reads.go"
	serialOrderGo = "oracles/serial_order.go"
	serialOrder   = "TestSerialOrderMayDifferFromCommitOrder"
)

var _ = add([]mutation{
	by("consistency", "TestSessionsEqualReference", "By read-your-writes, a read comes after the writes of its process.",
		hintedReadsGo, `h.addOwnWrites(t)`, `_ = t`),
	by(pipelineTests, "TestAMissedWriteIsAViolationOnlyIfThatIsStated", "With reads=at-least, a read saw the earlier writes.",
		"engine/order/seen.go", `s.seenBy != nil && (*s.seenBy)(op) ||`, ``),
	by(pipelineTests, "TestAMissedWriteIsFoundThroughOtherOperations", "A read that missed a write gives a pass a warning.",
		hintedReadsGo, `return p.findMissedWrite(saw, arbitration), nil`, `return nil, nil`),
	by(pipelineTests, "TestAMissedWriteIsFoundThroughOtherOperations", "A write without a hint comes before its reads.",
		hintedReadsGo, `t.before(e.Write, e.Op, spec.StepSaw)`, ``),
	by(pipelineTests, "TestPositionsAcrossKeysAgreeWithAllOrders", "A read of an old value comes before the next write.",
		"engine/solver/views/between.go", `t.before(read, op, spec.StepOverwrites)`, `_ = read`),
	by(pipelineTests, "TestPositionsAcrossKeysAgreeWithAllOrders", "A read comes after the write that it saw.",
		"engine/solver/views/between.go", `t.before(write, op, spec.StepSaw)`, `_ = write`),
	by(pipelineTests, "TestAVerdictListsTheStatements", "A statement that was not applied gives a pass a warning.",
		"consistency/internal/question/gate.go", `, g.unappliedStatements())`, `)`),
	by(pipelineTests, "TestTheScopeOfTransactionsIsTheirKeys", "The scope key orders no transactions on different keys.",
		"engine/order/recorded_keys.go", `joined = withCellsAsKeys(v)`, ``),
	by(pipelineTests, "TestAWriteThatKeepsItsValueOccupiesItsNumber", "A write that keeps its value needs a number.",
		"oracles/design.go", `o.Rewrites = d.numberedRewrites`, ``),
	by(pipelineTests, "TestALaterDeleteExplainsNothing", "A delete explains no read that returned before its call.",
		"oracles/read_positions.go", `known && !u.realTime().Precedes(read, write)`, `known && write >= 0`),
	by(pipelineTests, "TestADeleteMakesNoOtherWriteIdle", "Between two deletes, a write of a new value is not idle.",
		"oracles/design_order.go", `restarts = true`, `return`),
	by(pipelineTests, "TestReadsThatNameOneWriteWithoutAHintAgree", "Reads that name one write return one value.",
		"oracles/reads_from_unmatched.go", `differ(first.found, read.found)`, `false`),
	by(pipelineTests, "TestAWriteWithoutAHintHasOnlyOneNumber", "A write without a hint explains only one number.",
		"oracles/reads_from_unmatched.go", `spare[value] = spare[value][1:]`, ``),
	by(pipelineTests, "TestOnlyAWaitingAcquireRepeatsTheRevisionOfARelease", "A late acquire needs a number of its own.",
		"oracles/unnumbered.go", `cameTooLate[v.Ops[waiter]] = true`, ``),
	by(pipelineTests, serialOrder, "A transaction that writes saw no later commit.",
		serialOrderGo, `return cells.Read
	}
	return nil`, `return nil
	}
	return nil`),
	by(pipelineTests, serialOrder, "A reader that ties with a write comes before the next one.",
		serialOrderGo, `firstTied--`, `break`),
	by(pipelineTests, serialOrder, "A snapshot that may have seen a pending write gives a pass a warning.",
		serialOrderGo, `hasSnapshot && n.hasPendingWrite()`, `hasSnapshot && false`),
	by(pipelineTests, "TestHintsOfReadsDoNotStallTheSearchForTheirSources", "A stuck read is decided first.",
		"engine/solver/views/readsfrom.go", `stuck = x`, `_ = x`),
})
