package explain

// This file tells the user what the joining of retries has left unchecked.

import (
	"cmp"

	"pinyon/engine/spec"
	"pinyon/internal/algo"
	"pinyon/internal/pipeline/decide"
	"pinyon/internal/pipeline/internal/retries"
	"pinyon/internal/pipeline/interpret"
	"pinyon/internal/remark"
)

// whyRetriesMayUndo returns one of the reasons, which are by key, or "" if none bears on a violation in r. A request
// cannot undo the violation of another key if the keys were checked separately.
func whyRetriesMayUndo(r *decide.Result, reasons map[string]string) string {
	isUnrelated := map[string]bool{}
	for _, key := range r.Report.Subject.View.KeyName {
		isUnrelated[key] = r.Report.Verdict.Split && key != "" // an operation without a key may touch any
	}
	for _, part := range r.Report.Verdict.Parts {
		if part.Kind == spec.Violation {
			isUnrelated[part.Key] = false
		}
	}
	for _, key := range algo.SortedKeys(reasons) {
		if !isUnrelated[key] {
			return reasons[key]
		}
	}
	return ""
}

// warnOfRetries adds a warning for each doubt about a retried request that bears on the verdict.
func warnOfRetries(r *decide.Result, input *interpret.Input) {
	if input.DisputedResult != nil {
		remark.RetryResultsDiffer.Note(&r.Report, "a request with different answers is shown as pending, because "+
			"a violation then does not depend on which is right", input.DisputedResult.Error())
	}
	if s, reasons := r.Report.Subject, input.RetryDoubts.Provisional; s != nil && len(reasons) > 0 {
		s.Provisional = cmp.Or(whyRetriesMayUndo(r, reasons), s.Provisional)
	}
	doubts := input.RetryDoubts
	if input.Raw.Header.PendingExpires <= 0 {
		doubts.Unlimited = ""
	}
	r.Warn(RetryWarnings(r, doubts)...)
}

// RetryWarnings returns a warning for each of the doubts that bears on the verdict of r.
func RetryWarnings(r *decide.Result, doubts retries.Doubts) []spec.Remark {
	if r.Report.Verdict.Kind != spec.Consistent {
		return warningsOfDoubts(retries.Doubts{SeveralClients: doubts.SeveralClients})
	}
	if r.OrdersSessionsByTime() {
		doubts.LeftSession = ""
	}
	if len(r.Definitions.Oracles) == 0 {
		doubts.DisputedHints = ""
	}
	return warningsOfDoubts(doubts)
}

// warningsOfDoubts returns a warning for each of the doubts.
func warningsOfDoubts(doubts retries.Doubts) (warnings []spec.Remark) {
	if doubts.SeveralClients != "" {
		warnings = append(warnings, remark.SharedRequestID.Warning(
			"different clients share a request id",
			"calls of different clients count as one request, as for "+doubts.SeveralClients+
				". That is right if they share ids on purpose. "+retries.OwnIDsAdvice))
	}
	if doubts.LeftSession != "" {
		warnings = append(warnings, remark.RetryOutsideSession.Warning(
			"some retries lack session order",
			"a request is not in the session that got its answer, because that session made other calls since the "+
				"first attempt, or is another client's, as for "+doubts.LeftSession+
				". The check may have missed that the session's later calls do not see the request"))
	}
	if doubts.Unlimited != "" {
		warnings = append(warnings, remark.RetryNeverExpires.Warning(
			"retried requests do not expire",
			"--pending-expires was not applied to requests with several pending attempts and no answer, such as "+
				doubts.Unlimited+", so the check may have missed that one took effect too late"))
	}
	if doubts.DisputedHints != "" {
		warnings = append(warnings, remark.RetryHintsDiffer.Warning(
			"the hints of some retries were not used",
			"the answers to one request have different hints, as for "+doubts.DisputedHints+
				". Those hints were not used, so the check may have missed that the store applied the request twice"))
	}
	return warnings
}
