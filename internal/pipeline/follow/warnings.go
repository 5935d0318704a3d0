package follow

// A pass of a stream rests on everything that the pass of any window has assumed. This file carries the warnings
// and notices of discarded windows to the final result. stream.prune calls keepRemarks before it discards
// anything, and stream.resultForWhole calls addRemarks. Remarks about a guessed oracle are not kept, because the
// stream's evidence (guess.go) gives them again at the end.

import (
	"context"
	"slices"
	"strings"
	"unicode"

	"pinyon/engine/history"
	"pinyon/engine/order"
	"pinyon/engine/spec"
)

// remarks are what earlier windows have said.
type remarks struct {
	warnings []spec.Warning // one of each kind, except those about a guessed oracle
	notices  []string       // of the first window that was cut, except the one about a guessed oracle

	// sawHints is set if some window had hints.
	sawHints bool
	// ambiguous is set if a read matched several writes while the history had no hints yet.
	ambiguous bool
	// gapsAreUnusable is set if some window has shown that the gaps in the log prove nothing, as when two writes share
	// a position.
	gapsAreUnusable bool
}

// warningKind is the same for warnings that differ only in their counts, which are in the first sentence.
func warningKind(w spec.Warning) string {
	if w.Unchecked != "" {
		return w.Brief
	}
	if _, rest, found := strings.Cut(w.Text, ". "); found {
		return rest
	}
	return w.Text
}

// qualifiesViolation reports whether w names an assumption on which a violation rests, or may rest.
func qualifiesViolation(w spec.Warning) bool { return strings.HasPrefix(w.Brief, "the violation ") }

// keepWarnings remembers each warning of c that is of a new kind.
func (s *stream) keepWarnings(c *windowCheck) {
	var aboutGuess []spec.Warning
	if c.Guess != nil {
		aboutGuess = c.Guess.Warnings() // the evidence at the end gives these again
	}
	// That a rule never applies is true of the whole history only if it is true of every window.
	isAboutUnusedRule := func(w spec.Warning) bool { return strings.HasSuffix(w.Brief, order.NeverApplies) }
	s.remarks.warnings = slices.DeleteFunc(s.remarks.warnings, func(old spec.Warning) bool {
		return isAboutUnusedRule(old) &&
			!slices.ContainsFunc(c.Report.Verdict.Warnings, func(w spec.Warning) bool { return w.Brief == old.Brief })
	})
	for _, w := range c.Report.Verdict.Warnings {
		if strings.Contains(w.Text, "the gaps in the log are not used") {
			s.remarks.gapsAreUnusable = true
		}
		if isAboutUnusedRule(w) && s.totals.Partial {
			continue
		}
		known := slices.ContainsFunc(s.remarks.warnings, func(old spec.Warning) bool {
			return warningKind(old) == warningKind(w)
		})
		if known || qualifiesViolation(w) || slices.Contains(aboutGuess, w) {
			continue
		}
		// A count at the start covers only one window, and so is a lower bound for the whole history.
		// Brief is the short form of the warning, for the verdict line.
		if unicode.IsDigit(rune(w.Text[0])) {
			w.Brief = "at least " + w.Brief
			w.Text = "at least " + w.Text
		}
		s.remarks.warnings = append(s.remarks.warnings, w)
	}
}

// keepRemarks remembers what the check c has said, before some of its operations are discarded.
func (s *stream) keepRemarks(ctx context.Context, c *windowCheck) {
	s.keepWarnings(c)
	v := c.plainSubject.View
	if !s.totals.Partial {
		s.remarks.notices = slices.DeleteFunc(slices.Clone(c.Report.Notices), func(notice string) bool {
			return c.Guess != nil && notice == c.Guess.Notice(v.Hints)
		})
	}
	// A check warns of ambiguous reads only if the history has hints, and these may start later.
	if hasHints(v) {
		s.remarks.sawHints = true
	} else if s.level.Bound != nil && !s.remarks.ambiguous && repeatsValues(v) {
		s.remarks.ambiguous = c.CountAmbiguousReads(ctx) > 0
	}
}

// hasHints reports whether v has any hint other than "server", which only names the node that answered.
func hasHints(v *history.View) bool {
	return len(v.Hints) > 1 || len(v.Hints) == 1 && v.Hints["server"] == nil
}

// repeatsValues reports whether two updates of one key have the same input, or one has none. It is a
// quick test that spares histories of unique values the search for ambiguous reads.
func repeatsValues(v *history.View) bool {
	type update struct {
		key int32
		in  history.Value
	}
	seen := map[update]bool{}
	// v.In has the inputs as they were recorded.
	for x := 0; v.Read != nil && v.In != nil && x < v.N; x++ {
		if v.Read[x] || v.Idle != nil && v.Idle[x] {
			continue
		}
		u := update{v.Key[x], v.In.At(x)}
		if seen[u] || u.in == history.Absent {
			return true
		}
		seen[u] = true
	}
	return false
}

// addRemarks replaces what the check c says of its own window with what holds for the whole history.
func (s *stream) addRemarks(c *windowCheck) {
	in := &c.Report // the input of the text that the user sees
	s.keepWarnings(c)
	in.Notices = slices.Clone(s.remarks.notices)
	in.Verdict.Notices = nil
	// What a violation rests on does not depend on the other windows.
	in.Verdict.Warnings = slices.DeleteFunc(slices.Clone(in.Verdict.Warnings), func(w spec.Warning) bool {
		return c.Kind != spec.Violation || !qualifiesViolation(w)
	})
	if c.Guess != nil {
		if notice := s.guess.evidence.Notice(c.plainSubject.View.Hints); notice != "" {
			in.Notices = append(in.Notices, notice)
		}
		in.Verdict.Warnings = append(in.Verdict.Warnings, s.guess.evidence.Warnings()...)
	}
	// The other warnings say why a pass may be wrong.
	if c.Kind == spec.Violation {
		return
	}
	in.Verdict.Warnings = append(in.Verdict.Warnings, s.remarks.warnings...)
	named := s.windowOptions.Definitions.Oracles
	declined := named != nil && len(named) == 0 // by --oracle none
	if s.remarks.ambiguous && !declined && (s.remarks.sawHints || hasHints(c.plainSubject.View)) {
		in.Verdict.Warnings = append(in.Verdict.Warnings, spec.Warning{
			Brief: "only a part of the history has hints",
			Text: "only a part of the history has hints, and some reads in the rest match several writes. " +
				"Pinyon assumed the newest write, so it may have missed stale reads. " +
				"Record hints throughout",
		})
	}
}
