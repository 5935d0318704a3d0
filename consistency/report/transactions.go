package report

// This file has the parts of a report that apply only to histories of transactions:
//
//   - the sentence that says which weaker isolation levels a violating history still satisfies;
//   - the result of --anomalies, a census that counts all anomalies by kind.

import (
	"context"
	"fmt"
	"slices"
	"strings"

	"pinyon/consistency"
	"pinyon/consistency/anomaly"
	"pinyon/engine/spec"
	"pinyon/internal/algo"
	"pinyon/internal/phrase"
)

func (in *Input) transactional() bool { return in.Subject != nil && in.Subject.Transactional }

// levelSynonym returns "strict serializable", which is what linearizability is called for transactions, if
// that is what was checked. Otherwise it returns "".
func (in *Input) levelSynonym() string {
	if in.transactional() && in.Level == "linearizable" {
		return "strict serializable"
	}
	return ""
}

// maxTransactionsForOtherLevels is the size of the largest history that a report checks at other isolation
// levels without being asked. Beyond that, the checks would delay the report too much.
const maxTransactionsForOtherLevels = 30_000

// The checks of the other isolation levels share otherLevelsStates states, plus otherLevelsStatesEach for each
// transaction.
const otherLevelsStates, otherLevelsStatesEach = 100_000, 4

// rowsPerTransaction is how many rows returned by scans count as one more transaction toward that size.
const rowsPerTransaction = 4

// countScannedRows counts the rows that the scans of s returned.
func countScannedRows(ctx context.Context, s *spec.Subject) (n int) {
	if !s.Transactional {
		return 0
	}
	// Transactions returns the steps of all transactions. Its last argument, a proposed order, is not needed here.
	if steps := s.Transactions(ctx, s.View, nil); steps != nil {
		for i := range steps.Scans {
			n += len(steps.Scans[i].Found)
		}
	}
	return n
}

// strongestIsolationNote checks a violating history at the other isolation levels, and returns a sentence
// that names the strongest ones that hold. If those short checks cannot tell, the sentence says so, or is "".
func (in *Input) strongestIsolationNote(ctx context.Context) holdsNote {
	n := in.Subject.View.N // the number of transactions
	if n > maxTransactionsForOtherLevels ||
		n+countScannedRows(ctx, in.Subject)/rowsPerTransaction > maxTransactionsForOtherLevels {
		return holdsNote{sentence: "Weaker levels were not tried, because the history is long; " +
			"use --level all to see which hold."}
	}
	// The checks get a number of states that grows with the history, and no time limit of their own (-1), so
	// that the sentence does not depend on the speed of the machine.
	o := consistency.Options{Oracles: in.CheckedOracles, MaxStates: 2000 + 40*int64(n), Timeout: -1}
	// The verdict at the checked level is passed in, so that it is not computed again.
	known := consistency.Rung{Level: in.Level, Kind: spec.Violation}
	allowance := otherLevelsStates + otherLevelsStatesEach*int64(n)
	ladder, err := consistency.ClimbIsolationBriefly(ctx, in.Subject, o, allowance, known)
	switch {
	case err != nil:
		return holdsNote{}
	case ladder.Strongest == nil && ladder.Rungs[len(ladder.Rungs)-1].Kind != spec.Violation:
		// No level is known to hold, but not even the weakest, which is the last, is known to fail.
		return holdsNote{}
	case ladder.Strongest == nil:
		return holdsNote{sentence: "No isolation level holds."}
	}
	// glossed adds a short explanation to a level's name, and undecided a remark on levels without a verdict.
	levels := phrase.And(phrase.Each(ladder.Strongest, glossed)) + undecided(ladder)
	// A check at such a level would be vacuous, so the sentence must not promise a plain pass.
	isIncomplete := func(r consistency.Rung) bool {
		return r.Unchecked != "" && slices.Contains(ladder.Strongest, r.Level)
	}
	if i := slices.IndexFunc(ladder.Rungs, isIncomplete); i >= 0 {
		levels += ", but there " + ladder.Rungs[i].Unchecked
	}
	return strongestNote(levels, len(ladder.Strongest))
}

// isolationOnly returns a copy of a ladder without the levels that are not isolation levels.
func isolationOnly(l consistency.Ladder) *consistency.Ladder {
	isOther := func(level string) bool { return !consistency.IsIsolation(level) }
	l.Rungs = slices.DeleteFunc(slices.Clone(l.Rungs), func(r consistency.Rung) bool { return isOther(r.Level) })
	l.Strongest = slices.DeleteFunc(slices.Clone(l.Strongest), isOther)
	return &l
}

// census writes a line for each kind of anomaly that --anomalies found, with its count and the place of its
// first case. With Verbose it lists all cases. A case is the transactions that make up one anomaly.
func (t *text) census() {
	c := t.in.Census
	if c == nil || c.Complete && c.Classes == nil {
		return
	}
	switch {
	case c.Complete:
		t.line("anomalies:")
	case c.Reason != "" && c.Classes == nil:
		t.line("no anomalies were counted, because %s", c.Reason)
	case c.Reason != "":
		t.line("anomalies (there may be more, because %s):", c.Reason)
	default:
		t.line("anomalies (there may be more):")
	}
	for _, class := range c.Classes {
		title := anomaly.Titled(anomaly.Name(class.Name), class.Code) // the name with a code such as G1c
		if anomaly.Name(class.Name) == anomaly.Impossible {           // the name of a violation that fits no pattern
			title += " (no order fits these transactions, but no short cycle shows why)"
		}
		t.line("  %6s  %s, first at %s", number(len(class.Cases)), title, t.in.Places(class.Cases[0]))
		for i := 1; i < len(class.Cases) && t.o.Verbose; i++ {
			t.line("          %s", t.in.Places(class.Cases[i]))
		}
	}
}

// Places says where to find some operations in the history's file, by their lines or ids. positions are
// indexes into in.Subject.View. Of a long list it names only the first few.
func (in *Input) Places(positions []int32) string {
	ops := algo.Map(positions[:min(len(positions), anomaly.MaxOps)], in.placeOf)
	text := strings.Join(anomaly.Places(ops), ", ")
	if more := len(positions) - len(ops); more > 0 {
		text += fmt.Sprintf(" and %d more", more)
	}
	return text
}
