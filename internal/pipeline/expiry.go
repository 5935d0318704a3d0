package pipeline

// This file settles the limit of --pending-expires, and keeps it away from operations that have not timed out. Several
// checks show a completed or failed operation as pending in order to ask less of a history. Under the limit they would
// ask more, if that operation took longer than the limit.

import (
	"cmp"
	"time"

	"pinyon/engine/history"
)

// SettleExpiry writes the limit that is in force into the header.
func (o *Options) SettleExpiry(head *history.Header) {
	head.PendingExpires = max(0, cmp.Or(int64(o.PendingExpires), head.PendingExpires))
}

// expiryText writes a limit as the value of its flag, and no limit as "".
func expiryText(limit time.Duration) string {
	if limit <= 0 {
		return ""
	}
	return limit.String()
}

// showInFlight makes op pending, without subjecting it to the limit in head.
func showInFlight[In, Out any](op *history.Op[In, Out], head *history.Header) {
	op.Outcome = history.Info
	op.Return = history.Never
	op.NoOut = false
	if head.PendingExpires > 0 {
		op.Error = history.StillInFlight
	}
}

// ShowInFlight hides the result of operation i of h, if it has one, and exempts the operation from the limit in h's
// header.
func ShowInFlight(h *history.Raw, i int) {
	if h.Outcome(i) != history.Info {
		makePending(h, i)
	}
	op := h.Op(i)
	showInFlight(&op, &h.Header)
	if h.Request(i) != history.Absent { // even without a limit, package retries must know that an answer may come
		op.Error = history.StillInFlight
	}
	h.Set(i, &op)
}

// exemptOpenCalls applies ShowInFlight to the calls of h that no line has completed.
func exemptOpenCalls(h *history.Raw) {
	for i, origin := range h.Origins {
		if origin.DoneLine == 0 && h.Outcome(i) == history.Info {
			ShowInFlight(h, i)
		}
	}
}
