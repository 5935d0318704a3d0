package pipeline

// This file applies request ids (package retries), and tells the user what that has left unchecked.

import (
	"fmt"

	"pinyon/engine/history"
	"pinyon/engine/spec"
	"pinyon/internal/phrase"
	"pinyon/internal/pipeline/errs"
	"pinyon/internal/pipeline/internal/retries"
)

// joinRetries replaces the history with one in which the attempts of each request are one operation.
func (input *Input) joinRetries(o *Options) error {
	if !input.Raw.HasRequests() {
		return nil
	}
	if o.IsFollowed {
		return errs.Usagef("--follow cannot check a history with request ids, because a later retry would change an " +
			"operation that has been checked already; check the finished history without --follow")
	}
	joined, err := retries.Join(input.Raw)
	if err != nil {
		return err
	}
	if joined.Retried > 0 {
		attempts := input.Raw.Len() - joined.Len() + joined.Retried
		input.imported.Warnings = append(input.imported.Warnings, fmt.Sprintf("by their request ids, %d attempts count "+
			"as %s; reports show the line of the first attempt that did not fail", attempts,
			phrase.Count(joined.Retried, "operation")))
	}
	input.unlimitedRetry = joined.Unlimited()
	input.disputedRetry = joined.DisputedHints
	input.Raw = joined.Raw
	for i := 0; !o.keepsRequests && i < joined.Len(); i++ {
		joined.SetRequest(i, history.Absent) // or the id would count as a hint that no oracle reads
	}
	return nil
}

// warnOfRetries adds a warning to a pass for each setting that did not apply to some retried request.
func (r *Result) warnOfRetries(input *Input) {
	if r.Report.Verdict.Kind != spec.Consistent {
		return
	}
	if input.unlimitedRetry != "" && input.Raw.Header.PendingExpires > 0 {
		r.warn(spec.Warning{
			Brief: "retried requests do not expire",
			Text: "--pending-expires was not applied to requests with several pending attempts and no answer, such as " +
				input.unlimitedRetry + ", so the check may have missed that one took effect too late",
		})
	}
	if input.disputedRetry != "" && len(r.Definitions.Oracles) > 0 {
		r.warn(spec.Warning{
			Brief: "the hints of some retries were not used",
			Text: "the answers to one request have different hints, as for " + input.disputedRetry +
				". Those hints were not used, so the check may have missed that the store applied the request twice",
		})
	}
}
