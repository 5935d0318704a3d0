package report

// This file says what to do about a vacuous verdict.

import (
	"slices"
	"strings"

	"pinyon/engine/history"
	"pinyon/engine/spec"
	"pinyon/internal/phrase"
	"pinyon/internal/remark"
)

// VacuousAdvice says how to get a history that tests more. It returns "" unless the verdict is vacuous, and also if the
// summary of the verdict has the advice already.
func (in *Input) VacuousAdvice() string {
	if in.Verdict.Kind != spec.Vacuous || remark.Unmet(in.Verdict.Remarks) != nil {
		return ""
	}
	return strings.Join(in.reworded([]string{in.vacuousAdvice()}), "")
}

func (in *Input) vacuousAdvice() string {
	v := in.Subject.View
	counts := in.CheckedCounts()
	switch {
	case counts.OK+counts.Fail+counts.Info == 0:
		return "Check that this is the right file, and that your test records its operations in it."
	case counts.OK == 0:
		return "Every call failed or timed out. Look at the errors of the calls and at the store's logs, " +
			"remove the cause, and record the history again."
	}
	for _, oracle := range in.CheckedOracles {
		isRecorded := func(hint string) bool { return slices.Contains(v.Hints.Names(), hint) }
		if len(oracle.Hints) > 0 && !slices.ContainsFunc(oracle.Hints, isRecorded) {
			return "Record the hints that oracle " + oracle.Name + " reads (" + phrase.And(oracle.Hints) + "), " +
				"or check without hints by using --oracle none."
		}
	}
	switch {
	case in.Verdict.Counts.Constrained == 0 && hasOnlyWrites(v) && counts.Fail+counts.Info > 0:
		return "No read returned a result. If the reads failed, look at their errors, and remove the cause. " +
			"Otherwise add reads of the keys that your test writes."
	case in.Verdict.Counts.Constrained == 0 && hasOnlyWrites(v):
		return "Add reads of the keys that your test writes, and record what they return."
	case v.NoRealTime():
		return "Record the time of each call and return, or check a level that ignores real time, such as sequential."
	}
	return "This is not a pass. Change your test so that the reason above no longer applies, " +
		"and record the history again."
}

// hasOnlyWrites reports whether the model tells reads from writes, and no read has completed.
func hasOnlyWrites(v *history.View) bool {
	for x, isRead := range v.Read {
		if isRead && !v.Info[x] {
			return false
		}
	}
	return v.Read != nil
}
