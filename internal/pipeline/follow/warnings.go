package follow

// A pass of a stream rests on everything that the pass of any window has assumed. This file carries the warnings
// and notices of discarded windows to the final result. stream.prune calls keepRemarks before it discards
// anything, and stream.resultForWhole calls addRemarks. Each kind of remark says how it is merged (remark.Merge).

import (
	"context"
	"slices"

	"pinyon/engine/history"
	"pinyon/engine/spec"
	"pinyon/internal/algo"
	"pinyon/internal/pipeline/definitions"
	"pinyon/internal/pipeline/explain"
	"pinyon/internal/remark"
)

// remarks are what earlier windows have said.
type remarks struct {
	warnings []spec.Remark // one of each kind, except those about a guessed oracle
	notices  []spec.Remark // of the first window that was cut

	firstCall *int64 // see pipeline.Options.FirstCall
	// sawHints is set if some window had hints.
	sawHints bool
	// hintedNodes has the nodes that gave the hints of an oracle in some window.
	hintedNodes []string
	// ambiguous is set if a read matched several writes while the history had no hints yet.
	ambiguous bool
}

// gapsAreUnusable reports whether some window has shown that the gaps in the log prove nothing, as when two writes
// share a position.
func (r *remarks) gapsAreUnusable() bool { return remark.GapsUnusable.In(r.warnings) }

// ownWarnings returns the warnings of c without those about a guessed oracle, which the evidence of the whole stream
// gives again (guess.go).
func (c *windowCheck) ownWarnings() []spec.Remark {
	return slices.DeleteFunc(slices.Clone(c.Report.Verdict.Warnings()), func(w spec.Remark) bool {
		return c.Guess != nil && slices.ContainsFunc(c.Guess.Warnings(), remark.SameAs(w))
	})
}

// noticesMergedBy returns the notices of c whose kinds are merged in this way.
func (c *windowCheck) noticesMergedBy(merge remark.Merge) []spec.Remark {
	all := slices.Concat(c.Report.Notices(), c.Report.Verdict.Notices())
	return slices.DeleteFunc(all, func(n spec.Remark) bool { return remark.KindOf(n.Code).Merge != merge })
}

// keepWarnings merges the warnings of c with those of earlier windows.
func (s *stream) keepWarnings(c *windowCheck) {
	current := c.ownWarnings()
	kept := slices.DeleteFunc(s.remarks.warnings, func(old spec.Remark) bool {
		return remark.KindOf(old.Code).Merge == remark.EveryWindow && !slices.ContainsFunc(current, remark.SameAs(old))
	})
	for _, w := range current {
		switch merge := remark.KindOf(w.Code).Merge; {
		case slices.ContainsFunc(kept, remark.SameAs(w)):
		case merge == remark.AnyWindow, merge == remark.EveryWindow && !s.totals.Partial:
			kept = append(kept, w)
		case merge == remark.AtLeast:
			w.Brief = "at least " + w.Brief
			w.Text = "at least " + w.Text
			kept = append(kept, w)
		}
	}
	s.noteHintedNodes(c)
	s.remarks.warnings = slices.DeleteFunc(kept, func(w spec.Remark) bool {
		return slices.ContainsFunc(s.remarks.hintedNodes, func(node string) bool {
			return remark.HintsSparse.About("node " + node).Is(w)
		})
	})
}

// noteHintedNodes adds the nodes of c to hintedNodes. In one window, a node may have only its few calls without hints.
func (s *stream) noteHintedNodes(c *windowCheck) {
	v := c.plainSubject.View
	isHinted := make([]bool, len(v.NodeName))
	for _, name := range definitions.HintsOf(c.Report.CheckedOracles) {
		column := v.Hints[name]
		for x := range int32(v.N) {
			isHinted[v.Node[x]] = isHinted[v.Node[x]] || column.Has(x)
		}
	}
	for node, name := range v.NodeName {
		if isHinted[node] {
			s.remarks.hintedNodes = algo.AppendNew(s.remarks.hintedNodes, name)
		}
	}
}

// keepRemarks remembers what the check c has said, before some of its operations are discarded.
func (s *stream) keepRemarks(ctx context.Context, c *windowCheck) {
	s.keepWarnings(c)
	if !s.totals.Partial {
		s.remarks.notices = c.noticesMergedBy(remark.FirstWindow)
		s.remarks.firstCall = new(c.Report.Subject.View.TimeOrigin + c.Report.Clock().First)
	}
	s.lookForAmbiguousReads(ctx, c)
}

// lookForAmbiguousReads updates sawHints and ambiguous. Such reads get a warning in place of a notice if the history
// has hints, and these may start later.
func (s *stream) lookForAmbiguousReads(ctx context.Context, c *windowCheck) {
	if hasHints(c.plainSubject.View) {
		s.remarks.sawHints = true
	} else if s.level.Bound != nil && !s.remarks.ambiguous {
		s.remarks.ambiguous = explain.HasAmbiguousReads(ctx, c.Result)
	}
}

// hasHints reports whether v has any hint other than "server", which only names the node that answered.
func hasHints(v *history.View) bool {
	return len(v.Hints) > 1 || len(v.Hints) == 1 && v.Hints["server"] == nil
}

// addRemarks replaces what the check c says of its own window with what holds for the whole history.
func (s *stream) addRemarks(c *windowCheck) {
	in := &c.Report // the input of the text that the user sees
	s.keepWarnings(c)
	notices := slices.Concat(s.remarks.notices, c.noticesMergedBy(remark.LastWindow))
	warnings := s.remarks.warnings
	if c.Kind == spec.Violation { // its own window says best what it rests on
		own := c.ownWarnings()
		isRepeated := func(w spec.Remark) bool { return slices.ContainsFunc(own, remark.SameAs(w)) }
		warnings = slices.Concat(own, slices.DeleteFunc(slices.Clone(warnings), isRepeated))
	}
	warnings = s.withRetryWarnings(c, warnings)
	notices = append(notices, s.lateRetryNotices(c)...)
	if c.Guess != nil {
		notices = append(notices, remark.InferredOracle.Notices(s.guess.evidence.Notice(c.plainSubject.View.Hints))...)
		warnings = slices.Concat(s.guess.evidence.Warnings(), warnings)
	}
	isIrrelevant := func(r spec.Remark) bool { return !remark.KindOf(r.Code).Verdicts.Include(c.Kind) }
	in.Remarks = spec.Remarks(notices).Without(isIrrelevant)
	in.Verdict.Remarks = spec.Remarks(warnings).Without(isIrrelevant)
	if c.Kind == spec.Violation {
		return
	}
	s.lookForAmbiguousReads(context.Background(), c) // the usual end of a stream is that its context is cancelled
	named := s.windowOptions.Definitions.Oracles
	declined := named != nil && len(named) == 0 // by --oracle none
	switch {
	case !s.remarks.ambiguous || declined:
	case !s.remarks.sawHints:
		explain.NoteRepeatedValues(in)
	default:
		in.Verdict.AddRemarks(remark.HintsStartLate.Warning(
			"only a part of the history has hints",
			"only a part of the history has hints, and some reads in the rest match several writes. "+
				"Pinyon assumed the newest write, so it may have missed stale reads. "+
				"Record hints throughout"))
	}
}
