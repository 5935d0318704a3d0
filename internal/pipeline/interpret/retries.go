package interpret

// This file applies request ids (package retries).

import (
	"fmt"

	"pinyon/engine/history"
	"pinyon/internal/algo"
	"pinyon/internal/phrase"
	"pinyon/internal/pipeline/internal/retries"
	"pinyon/internal/pipeline/settings"
)

// joinRetries replaces the history with one in which the attempts of each request are one operation.
func (input *Input) joinRetries(o *settings.Options) error {
	if !input.Raw.HasRequests() {
		return nil
	}
	nameProcesses(input.Raw)
	joined, err := retries.Join(input.Raw)
	if err != nil {
		return err
	}
	if joined.DisputedResult != nil && !o.SeeksViolation && !o.Verifying {
		return joined.DisputedResult
	}
	input.DisputedResult = joined.DisputedResult
	if joined.Retried > 0 {
		input.Attempts = input.Raw
		attempts := input.Raw.Len() - joined.Len() + joined.Retried
		input.Note(fmt.Sprintf("by their request ids, %d attempts count "+
			"as %s; reports show the line of the first attempt that did not fail", attempts,
			phrase.Count(joined.Retried, "operation")))
	}
	input.RetryDoubts = joined.Doubts
	input.Repeated = joined.Repeated
	input.Raw = joined.Raw
	if !o.Converting {
		dropRequests(input.Raw)
	}
	return nil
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
	timeouts := input.AnswerRemarks.timeouts
	if input.Attempts == nil || len(timeouts) == 0 {
		return nil
	}
	h := input.Attempts.Select(algo.Identity(input.Attempts.Len()))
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

// IgnoreAnswersToRetries changes the history so that each answer to a retry says no more than "duplicate".
func (input *Input) IgnoreAnswersToRetries() {
	input.copyOperations()
	ignoreResults(input.Raw, input.Repeated)
}

// SeparateAttempts changes the history so that each attempt may take effect by itself.
func (input *Input) SeparateAttempts() {
	header := input.Raw.Header // with what the check has inferred
	input.Raw = input.Attempts.Select(algo.Identity(input.Attempts.Len()))
	input.Raw.Header = header
	dropRequests(input.Raw)
}
