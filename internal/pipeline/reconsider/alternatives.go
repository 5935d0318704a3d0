package reconsider

// This file has the table of the questions that a check asks beside the user's own, and the loop that tries them.

import (
	"cmp"
	"context"
	"errors"
	"slices"

	"pinyon/engine/spec"
	"pinyon/internal/allowance"
)

// alternative is a reason to check a history again.
type alternative struct {
	// purpose is shown to a user who has to wait. It completes "checking again, ".
	purpose string
	// after has the verdicts after which the alternative is tried.
	after []spec.Kind
	// mayBeAdopted says that the answer under a change may replace the first.
	// Such rows are tried first, and also under each other reading of the history.
	mayBeAdopted bool
	// changes returns those to try, in order. There are none if the alternative does not apply.
	changes func(context.Context, answer) []change
	// These say what the verdict under one change does to the answer. Nil does nothing. A vacuous verdict counts as a
	// pass. A pass of which trial.onlySkipsGaps is true counts as no verdict.
	ifPass, ifViolation func(context.Context, trial) amendment
	// ifUntried is called last, for the first change that ended in an error, or that was undecided but cannot change the
	// exit status. A row has no say about one that can; see try.
	ifUntried func(context.Context, trial) amendment
}

// trial is a change that has been checked.
type trial struct {
	change
	// first is the answer before this alternative, current has the amendments since, and other is under the change.
	first, current, other answer
	err                   error // why other has no verdict, or nil
}

// amendment is what a trial does to the answer. The zero value does nothing.
type amendment struct {
	adopt    *answer // replaces the answer
	warnings []spec.Remark
	notices  []spec.Remark
	err      error // there is no verdict
	// isFinal says that the other changes of the alternative no longer matter, and isUndecided that this one has no
	// verdict after all.
	isFinal, isUndecided bool
}

// alternatives returns the table. The rows that can change the exit status come first.
func alternatives() []alternative {
	violation := []spec.Kind{spec.Violation}
	decided := []spec.Kind{spec.Violation, spec.Consistent}
	return []alternative{oraclePerKey(), otherDesign(), {
		purpose: "without the oracle that was inferred",
		after:   []spec.Kind{spec.Violation, spec.Vacuous}, mayBeAdopted: true,
		changes: withoutMisleadingGuess,
		ifPass:  dropGuess, ifViolation: dropGuess, ifUntried: failWithError,
	}, {
		purpose: "in case the cache's misses came from a late replica",
		after:   violation, mayBeAdopted: true,
		changes: withoutStaleMisses,
		ifPass:  ignoreMisses, ifViolation: ignoreMisses, ifUntried: failWithError,
	}, requestRanTwice(), {
		purpose: "in case the times have another unit",
		after:   []spec.Kind{spec.Violation, spec.Consistent, spec.Vacuous},
		changes: otherUnits,
		ifPass:  compareUnits, ifViolation: compareUnits, ifUntried: warnOfUntriedReading,
	}, {
		purpose: "in case the recording means something else",
		after:   decided,
		changes: otherReadings,
		ifPass:  compareReadings, ifViolation: compareReadings, ifUntried: warnOfUntriedReading,
	}, {
		purpose:     "in case a session goes on after a timeout",
		after:       []spec.Kind{spec.Consistent},
		changes:     sessionsByClient,
		ifViolation: reportBrokenSession, ifUntried: reportUntriedSessions,
	}, {
		purpose: "with other settings of the oracle",
		after:   violation,
		changes: unlikelyDesigns,
		ifPass:  nameSettings, ifViolation: nameSettings,
	}, {
		purpose: "with a more lenient model",
		after:   violation,
		changes: advisedReadings,
		ifPass:  adviseReading,
	}, {
		purpose: "in case the store does not recognize retries",
		after:   violation,
		changes: otherRetries,
		ifPass:  blameRetries, ifViolation: blameRetries,
	}}
}

// otherDesign is a row that the guess of an oracle also tries by itself.
func otherDesign() alternative {
	return alternative{
		purpose: "in case the store numbers its writes in another way",
		after:   []spec.Kind{spec.Violation}, mayBeAdopted: true,
		changes: likelyDesigns,
		ifPass:  adoptPassingDesign, ifViolation: keepBetterViolation, ifUntried: failWithError,
	}
}

// requestRanTwice is a row that the verifier of a proof also tries by itself. It lacks mayBeAdopted, because it
// does not adopt the pass under its change, but decides the history anew.
func requestRanTwice() alternative {
	return alternative{
		purpose: "in case a request ran twice",
		after:   []spec.Kind{spec.Violation, spec.Consistent, spec.Vacuous, spec.Unknown},
		changes: separateResults,
		ifPass:  reportTwoRuns,
	}
}

// tryAlternatives tries the rows that may be adopted, or else the others.
func (a answer) tryAlternatives(ctx context.Context, mayBeAdopted bool) (_ answer, err error) {
	for _, row := range alternatives() {
		if row.mayBeAdopted == mayBeAdopted && err == nil {
			a, err = row.try(ctx, a)
		}
	}
	return a, err
}

// try checks each change of the alternative, and returns the amended answer.
//
// A smaller budget must never reverse a verdict. So an undecided change that can alter the exit status gets a second
// turn after the others, with all that is left of the user's budget. If it is still undecided, so is the answer.
// If some key fails in any case, the exit status is settled. An undecided key is then unknown without a second turn.
func (row alternative) try(ctx context.Context, first answer) (answer, error) {
	if !slices.Contains(row.after, first.Report.Verdict.Kind) {
		return first, nil
	}
	current := first
	var untried *trial
	var unsettled []trial
	for queue := row.changes(ctx, first); len(queue) > 0; queue = queue[1:] {
		t := trial{change: queue[0], first: first, current: current}
		t.purpose = row.purpose
		t.needsEvidence = row.mayBeAdopted
		t.other, t.err = first.checkAgain(ctx, t.change)
		if errors.Is(t.err, errNotApplicable) {
			continue
		}
		outcome := row.judge(ctx, t)
		current = current.amended(outcome)
		leavesKeysOpen := row.mayBeAdopted && len(t.openKeys(current.Report.Verdict)) > 0
		switch {
		case outcome.isFinal || outcome.err != nil:
			return current, outcome.err
		case !outcome.isUndecided && !leavesKeysOpen:
		case t.err != nil || t.effort.IsMetered():
			untried = cmp.Or(untried, &t)
		case t.isMoot != nil && t.isMoot():
		case outcome.isUndecided && t.effort == allowance.Decisive && !dependsOnMachine(t.other.Report.Verdict):
			t.effort = allowance.Whole
			t.isExhaustive = t.other.Report.Verdict.IgnoresGaps()
			queue = append(queue, t.change)
		default:
			unsettled = append(unsettled, t)
		}
	}
	for _, t := range unsettled {
		current = current.withholdAfter(t)
	}
	if untried == nil || row.ifUntried == nil || current.Report.Verdict.Kind == spec.Unknown && unsettled != nil {
		return current, nil
	}
	untried.current = current
	outcome := row.ifUntried(ctx, *untried)
	return current.amended(outcome), outcome.err
}

func failWithError(_ context.Context, t trial) amendment { return amendment{err: t.err} }

func (row alternative) judge(ctx context.Context, t trial) amendment {
	amend := row.ifPass
	switch t.other.Report.Verdict.Kind {
	case spec.Unknown:
		return amendment{isUndecided: true}
	case spec.Violation:
		amend = row.ifViolation
	case spec.Consistent:
		if t.onlySkipsGaps(ctx) {
			return amendment{isUndecided: true}
		}
	}
	if amend == nil {
		return amendment{}
	}
	return amend(ctx, t)
}

func (a answer) amended(m amendment) answer {
	if m.adopt != nil {
		a = *m.adopt
	}
	a.Report.Verdict = new(*a.Report.Verdict)
	a.Report.Verdict.AddRemarks(m.warnings...)
	a.Report.AddRemarks(m.notices...)
	return a
}

// warning returns the amendment that only adds w.
func warning(w spec.Remark) amendment { return amendment{warnings: []spec.Remark{w}} }
