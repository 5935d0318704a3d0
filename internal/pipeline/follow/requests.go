package follow

// This file deals with request ids. A retry may come at any time, and becomes one operation with the earlier attempts
// of its request. So a stream that has seen an id discards nothing, and its window is the whole history.

import (
	"cmp"
	"slices"

	"pinyon/internal/pipeline/errs"
)

// keepRequests ends all discarding if w has request ids. It returns errReadingChanged if lines have left the window.
func (s *stream) keepRequests(w *window) error {
	if !w.HasRequests() {
		return nil
	}
	const why = "request ids need the whole history"
	s.whyKeepAll = cmp.Or(s.whyKeepAll, why)
	s.notifyOfGrowth(s.whyKeepAll)
	if s.totals.Partial {
		return errs.Located(s.title, readingChangedError(why+", but some operations were discarded"))
	}
	return nil
}

// withoutRetries returns c.ops without the attempts that the check has joined to an earlier one.
func (c *windowCheck) withoutRetries() []int32 {
	if c.Report.Raw == nil || !c.window.HasRequests() {
		return c.ops
	}
	joined := c.Report.Raw.Whole()
	isKept := make(map[int64]bool, joined.Len())
	for i := range joined.Len() {
		isKept[joined.ID(i)] = true
	}
	return slices.DeleteFunc(slices.Clone(c.ops), func(i int32) bool { return !isKept[c.window.ID(int(i))] })
}
