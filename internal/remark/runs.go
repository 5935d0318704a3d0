package remark

// This file is the table of the warnings about what a run has left untested.

import (
	"slices"

	"pinyon/engine/spec"
	"pinyon/internal/phrase"
)

// The warnings of pinyon run and pinyon sweep.
var (
	FailoverUntested = caution("failover-untested", Passes, AnyWindow,
		"In a run, the faults hit a leader that was never seen to change.")
	FaultsWithoutWrites = caution("faults-without-writes", Passes, AnyWindow,
		"In a run, no write succeeded during any fault.")
	FaultOmitted = unchecked("fault-omitted", AnyVerdict, AnyWindow,
		"A run was too short for one of the faults that were asked for.")
	NodeUntested = unchecked("node-untested", Passes, AnyWindow,
		"In a run, an endpoint served nothing, or a replica never showed a write. A node that Pinyon started may do so.")
	WriteUntested = unchecked("write-untested", Passes, AnyWindow,
		"In a run, one kind of write never succeeded. If that may be chance, the run still passes.")
	MovesUntested = unchecked("moves-untested", Passes, AnyWindow,
		"With `--moving-clients`, no client was served by a second node.")
	ReplicasUncompared = unchecked("replicas-uncompared", Passes, AnyWindow,
		"In a run, the state of a sound node could not be compared with that of the others.")
	ConvergenceUnchecked = unchecked("convergence-unchecked", Passes, AnyWindow,
		"A run had to converge, but its nodes' final reads could not be compared.")
	LossesUncounted = unchecked("losses-uncounted", Passes, AnyWindow,
		"The store had to be durable, but its lost writes could not be counted.")
	WritesMissing = unchecked("writes-missing", Passes, AnyWindow,
		"No final read has some acknowledged writes, but Pinyon could not prove that they are lost.")
	Caveat = unchecked("caveat", AnyVerdict, AnyWindow,
		"The adapter says that it could not check something. The caveat of an old run has this code too, and still passes.")
)

// Warn adds a warning of this kind to a run, unless brief is "". Its text is brief, followed by any advice.
func (k Kind) Warn(to interface{ AddRemarks(...spec.Remark) }, brief, advice string) {
	if brief != "" {
		to.AddRemarks(k.Warning(brief, phrase.JoinNonEmpty("; ", brief, advice)))
	}
}

// ExcusedIf returns k.Excused() if the condition holds, and otherwise k.
func (k Kind) ExcusedIf(condition bool) Kind {
	if condition {
		return k.Excused()
	}
	return k
}

// IsQuestion reports whether a remark of this weight asks the user for something that only they know.
func IsQuestion(w spec.Weight) bool { return w == spec.Question || w == spec.Ambiguity }

// AndQuestions returns allow with the codes of all questions. The history of a run is checked with these, because an
// error would hide what else the run has found. report.Run.Verdict then refuses those that the user has not allowed.
func AndQuestions(allow []string) []string {
	return slices.Concat(allow, codesWhere(func(k Kind) bool { return IsQuestion(k.Weight) }))
}
