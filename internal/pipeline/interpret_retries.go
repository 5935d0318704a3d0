package pipeline

// This file applies request ids (package retries), and tells the user what that has left unchecked.

import (
	"cmp"
	"context"
	"fmt"

	"pinyon/engine/history"
	"pinyon/engine/spec"
	"pinyon/internal/algo"
	"pinyon/internal/phrase"
	"pinyon/internal/pipeline/internal/retries"
	"pinyon/internal/reading"
	"pinyon/internal/remark"
)

// joinRetries replaces the history with one in which the attempts of each request are one operation.
func (input *Input) joinRetries(o *Options) error {
	if !input.Raw.HasRequests() {
		return nil
	}
	nameProcesses(input.Raw)
	joined, err := retries.Join(input.Raw)
	if err != nil {
		return err
	}
	if joined.DisputedResult != nil && !o.seeksViolation && !o.Verifying {
		return joined.DisputedResult
	}
	input.disputedResult = joined.DisputedResult
	if joined.Retried > 0 {
		input.attempts = input.Raw
		attempts := input.Raw.Len() - joined.Len() + joined.Retried
		input.imported.Warnings = append(input.imported.Warnings, fmt.Sprintf("by their request ids, %d attempts count "+
			"as %s; reports show the line of the first attempt that did not fail", attempts,
			phrase.Count(joined.Retried, "operation")))
	}
	input.retryDoubts = joined.Doubts
	input.repeated = joined.Repeated
	input.Raw = joined.Raw
	if !o.keepsRequests {
		dropRequests(input.Raw)
	} else if joined.SeveralClients != "" { // a check of the converted file can no longer tell
		input.imported.Warnings = append(input.imported.Warnings, sharedIDWarning(joined.SeveralClients))
	}
	return nil
}

// keepDuplicateStatements makes the header of a history that is to be written say which results mean "duplicate". A
// model must not see those statements, because it takes any stated result to need no guess.
func (input *Input) keepDuplicateStatements() {
	answers, _ := reading.ParseAnswers(input.answers) // applyAnswers has reported any mistake
	input.Raw.Header.Answers = answers.RemainingForMerge()
}

// dropRequests removes the request ids from h, where they would count as a hint that no oracle reads.
func dropRequests(h *history.Raw) {
	for i := range h.Len() {
		h.SetRequest(i, history.Absent)
	}
}

// WithSeparateTimeouts returns the history as earlier releases read it, in which an attempt lost its request id if
// --answer made it pending. It returns nil if there is no such attempt.
func (input *Input) WithSeparateTimeouts() *history.Raw {
	timeouts := input.answerRemarks.timeouts
	if input.attempts == nil || len(timeouts) == 0 {
		return nil
	}
	h := input.attempts.Select(algo.Identity(input.attempts.Len()))
	for i := range h.Len() {
		if timeouts[h.ID(i)] {
			h.SetRequest(i, history.Absent)
		}
	}
	joined, err := retries.Join(h)
	if err != nil { // then those releases wrote no proof
		return nil
	}
	dropRequests(joined.Raw)
	return joined.Raw
}

// DisputedResult returns the error that takes the place of any verdict but a violation, or nil; see retries.Joined.
func (input *Input) DisputedResult() error { return input.disputedResult }

// ignoreResults takes the results and the hints from some operations of h, which stay completed. A store that answers
// "duplicate" need not send the hints of the attempt that it applied.
func ignoreResults(h *history.Raw, ops []int) {
	for _, i := range ops {
		id := h.Request(i)
		op := h.Op(i)
		op.NoOut = true
		op.Hints = nil
		h.Set(i, &op)
		h.SetRequest(i, id)
	}
}

// ignoreAnswersToRetries changes the history so that each answer to a retry says no more than "duplicate".
func (input *Input) ignoreAnswersToRetries() {
	input.copyOperations()
	ignoreResults(input.Raw, input.repeated)
}

// separateAttempts changes the history so that each attempt may take effect by itself.
func (input *Input) separateAttempts() {
	header := input.Raw.Header // with what the check has inferred
	input.Raw = input.attempts.Select(algo.Identity(input.attempts.Len()))
	input.Raw.Header = header
	dropRequests(input.Raw)
}

// The notices for a violation that passes after ignoreAnswersToRetries, and after separateAttempts.
const (
	onlyAnswersNotice = "the history passes if the answers to retries are ignored, so each request may have taken " +
		"effect only once. A retry must get the result of the attempt that was applied. If the store may answer " +
		`"duplicate" or "already exists" instead, state that with --answer OP:RESULT=duplicate`
	appliedTwiceNotice = "the history passes if each attempt may take effect by itself, so the store seems to have " +
		"applied a retried request twice"
)

// otherRetries returns the first change that tests whether the store's treatment of retries explains a violation.
//
// Separate attempts also pass if the store has refused a retry, which then had no effect. So they show a second effect
// only if the history fails whatever the retries were told. They also lack session order, since a timeout ends a
// session, and so show nothing at a level that depends on that order.
func otherRetries(_ context.Context, a answer) []change {
	switch {
	case a.input == nil || a.input.attempts == nil || a.options.NoAdvice:
		return nil
	case len(a.input.repeated) > 0:
		return []change{a.changeOfRetries((*Input).ignoreAnswersToRetries)}
	case !a.ordersSessionsByTime():
		return nil
	}
	return []change{a.changeOfRetries((*Input).separateAttempts)}
}

func (a answer) changeOfRetries(edit func(*Input)) change {
	return change{edit: func(input *Input, o *Options) error {
		edit(input)
		o.Definitions = a.Definitions
		return nil
	}}
}

// blameRetries adds the notice that the trial of otherRetries supports, if any.
func blameRetries(ctx context.Context, t trial) amendment {
	separate := t.other
	if len(t.first.input.repeated) > 0 {
		if t.disagrees() {
			return amendment{notices: remark.RetriesExplain.Notices(onlyAnswersNotice)}
		}
		if !t.first.ordersSessionsByTime() {
			return amendment{}
		}
		separate, _ = t.first.checkAgain(ctx, t.first.changeOfRetries((*Input).separateAttempts))
	}
	if separate.Report.Verdict.Kind != spec.Consistent {
		return amendment{}
	}
	return amendment{notices: remark.RetriesExplain.Notices(appliedTwiceNotice)}
}

// whyRetriesMayUndo returns one of the reasons, which are by key, or "" if none bears on a violation in r. A request
// cannot undo the violation of another key if the keys were checked separately.
func (r *Result) whyRetriesMayUndo(reasons map[string]string) string {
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

// ordersSessionsByTime reports whether the level has real-time order, which implies session order.
func (r *Result) ordersSessionsByTime() bool {
	level := r.Definitions.Level.Name
	return level == "linearizable" || level == "strict-serializable"
}

func sharedIDWarning(where string) string {
	return "calls of different clients count as one request, as for " + where +
		". That is right if they share ids on purpose. " + retries.OwnIDsAdvice
}

// warnOfRetries adds a warning for each doubt about a retried request that bears on the verdict.
func (r *Result) warnOfRetries(input *Input) {
	if input.disputedResult != nil {
		remark.RetryResultsDiffer.Note(&r.Report, "a request with different answers is shown as pending, because "+
			"a violation then does not depend on which is right", input.disputedResult.Error())
	}
	doubts := input.retryDoubts
	if s := r.Report.Subject; s != nil && len(doubts.Provisional) > 0 {
		s.Provisional = cmp.Or(r.whyRetriesMayUndo(doubts.Provisional), s.Provisional)
	}
	if doubts.SeveralClients != "" {
		r.warn(remark.SharedRequestID.Warning(
			"different clients share a request id",
			sharedIDWarning(doubts.SeveralClients)))
	}
	if r.Report.Verdict.Kind != spec.Consistent {
		return
	}
	if doubts.LeftSession != "" && !r.ordersSessionsByTime() {
		r.warn(remark.RetryOutsideSession.Warning(
			"some retries lack session order",
			"a request is not in the session that got its answer, because that session made other calls since the "+
				"first attempt, or is another client's, as for "+doubts.LeftSession+
				". The check may have missed that the session's later calls do not see the request"))
	}
	if doubts.Unlimited != "" && input.Raw.Header.PendingExpires > 0 {
		r.warn(remark.RetryNeverExpires.Warning(
			"retried requests do not expire",
			"--pending-expires was not applied to requests with several pending attempts and no answer, such as "+
				doubts.Unlimited+", so the check may have missed that one took effect too late"))
	}
	if doubts.DisputedHints != "" && len(r.Definitions.Oracles) > 0 {
		r.warn(remark.RetryHintsDiffer.Warning(
			"the hints of some retries were not used",
			"the answers to one request have different hints, as for "+doubts.DisputedHints+
				". Those hints were not used, so the check may have missed that the store applied the request twice"))
	}
}
