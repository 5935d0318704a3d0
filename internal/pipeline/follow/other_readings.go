package follow

// A finished history gets a question in place of a violation if it passes under another reading of its results, such
// as "0 means success". The check of a window tries those readings too, but it cannot do them justice once operations
// have been discarded: the window may lack the results that suggest a reading, and its keys start in the states that
// the chosen reading left.
//
// So before a violation is reported, this file tries each reading of the answers that the stream has seen. The
// violation stands only if the whole history certainly fails under that reading too. Any of three checks can show that:
// one of the failing keys, one of the beginning of the history, and one of all the operations in memory.

import (
	"context"
	"slices"

	"pinyon/engine/history"
	"pinyon/engine/spec"
	"pinyon/internal/algo"
	"pinyon/internal/phrase"
	"pinyon/internal/pipeline"
	"pinyon/internal/pipeline/internal/inflight"
	"pinyon/internal/pipeline/interpret"
	"pinyon/internal/pipeline/reconsider"
	"pinyon/internal/reading"
	"pinyon/models"
)

const (
	// beginningOps is how many of the first operations a stream keeps. A wrong reading usually fails within a few.
	beginningOps = 2000
	// maxSampleCopies is how often a sample is repeated at most. Some readings are offered only after several calls.
	maxSampleCopies = 8
)

// restsOn reports whether the reading r is about operations of the key that were discarded.
func (c *cutState) restsOn(r reconsider.AnswerReading) bool {
	return slices.ContainsFunc(r.Operations, func(f string) bool { return slices.Contains(c.discardedNames, f) })
}

// keepBeginning saves the first operations of the history, if w is the first window to be pruned. They are the only
// ones whose start is known under every reading, which matters for models that cannot start from an unknown state.
func (s *stream) keepBeginning(w *window) {
	if s.beginning != nil || s.totals.Partial {
		return
	}
	kept := min(w.Len(), beginningOps)
	firstOmittedCall := int64(history.Never)
	for i := kept; i < w.Len(); i++ {
		firstOmittedCall = min(firstOmittedCall, w.call(i))
	}
	s.beginning = w.Select(algo.Identity(kept))
	for i := range kept {
		// A result may depend on a call that is left out, unless it came before all of them.
		if w.Outcome(i) != history.Info && !s.isIgnoredFailure(w, i) && w.end(i)+s.skew >= firstOmittedCall {
			inflight.Show(s.beginning, i)
		}
	}
}

// whyAmbiguous says which other reading of the results might explain the violation p, or returns "" if none can.
func (s *stream) whyAmbiguous(ctx context.Context, p problem) string {
	if !s.totals.Partial { // the check of the window has tried all readings on the whole history
		return ""
	}
	for _, r := range s.answerReadings(p.windowCheck) {
		if slices.Contains(s.refutedReadings, r.Flags) {
			continue
		}
		needsUnknownStart := anyGuessed(p.keys) || slices.ContainsFunc(p.keys, func(k *keyState) bool { return k.restsOn(r) })
		if !s.keysFailUnder(ctx, p.keys, r, needsUnknownStart) && !s.isRefuted(ctx, p.windowCheck, r) {
			return phrase.Printable("without the discarded operations, the verdict depends on what the results of " +
				phrase.And(slices.Compact(slices.Clone(r.Operations))) + " mean. " + r.Advice)
		}
	}
	return ""
}

// answerReadings returns the other readings that the check of the finished history would try. The samples stand in for
// the operations that are not in the check c.
func (s *stream) answerReadings(c *windowCheck) []reconsider.AnswerReading {
	if c.shared.answerReadings != nil {
		return *c.shared.answerReadings
	}
	c.shared.answerReadings = new([]reconsider.AnswerReading)
	if reconsider.AnswersAreDefined(c.window.Raw, &s.windowOptions) {
		return nil
	}
	var ops []rawOp
	firstFreeProcess := 0
	for _, i := range c.ops {
		ops = append(ops, c.window.Op(int(i)))
		firstFreeProcess = max(firstFreeProcess, c.window.Process(int(i))+1)
	}
	for index, sample := range s.samples.ops {
		for range min(s.samples.calls[index], maxSampleCopies) {
			sample.Process = firstFreeProcess
			firstFreeProcess++
			ops = append(ops, sample)
		}
	}
	// The header of the check has what the user has stated about results, which leaves nothing to guess about those.
	subject, err := s.model.Bind(historyOf(c.Report.Raw.Header, ops), models.Options{})
	if err == nil && subject.Guesses != nil {
		*c.shared.answerReadings = reconsider.AnswerReadings(subject.Guesses(true /* violated */))
	}
	return *c.shared.answerReadings
}

// isRefuted reports whether the history fails under the reading r, at its beginning or on any key in memory. c is the
// check of the latest window.
func (s *stream) isRefuted(ctx context.Context, c *windowCheck, r reconsider.AnswerReading) bool {
	if slices.Contains(c.shared.unrefuted, r.Flags) {
		return false
	}
	isRefuted := s.beginningFailsUnder(ctx, r)
	if !isRefuted {
		keys := s.allKeys()
		s.restoreKeys(keys) // the next round discards their lines again
		isRefuted = s.keysFailUnder(ctx, keys, r, true /* lenient */)
	}
	if isRefuted {
		s.refutedReadings = append(s.refutedReadings, r.Flags)
	} else {
		c.shared.unrefuted = append(c.shared.unrefuted, r.Flags)
	}
	return isRefuted
}

// keysFailUnder reports whether some keys certainly fail under the reading r. A lenient check assumes nothing about
// their discarded operations; see confirm.go.
func (s *stream) keysFailUnder(ctx context.Context, keys []*keyState, r reconsider.AnswerReading, lenient bool) bool {
	c := s.newCheckOfKeys(keys, lenient, s.inputEnded)
	if c == nil {
		return false
	}
	if lenient {
		s.makeDependentsPending(c.window, keys)
	}
	reread, err := s.reread(c.window.Raw, r)
	if err != nil {
		return true // the history cannot be read in that way
	}
	c.window.Raw = reread
	s.runCheck(ctx, c.window, c, true /* quiet */)
	return c.Kind == spec.Violation
}

// beginningFailsUnder reports whether the first operations of the history fail under the reading r.
func (s *stream) beginningFailsUnder(ctx context.Context, r reconsider.AnswerReading) bool {
	if s.beginning == nil {
		return false
	}
	reread, err := s.reread(s.beginning, r)
	if err != nil {
		return true // the history cannot be read in that way
	}
	o := s.windowOptions
	o.Engine.Mute = true
	// With Resume set, a violation that yet another reading would explain is still a violation, and not an error.
	o.Resume = func(plain *spec.Subject) *spec.Subject { return plain }
	result, _ := pipeline.Raw(ctx, reread, o)
	return result.Kind == spec.Violation
}

// reread returns a copy of h with its results read as r says. What the user has stated comes first.
func (s *stream) reread(h *history.Raw, r reconsider.AnswerReading) (*history.Raw, error) {
	shallow := *h
	shallow.Header.Answers = reading.Join(s.windowOptions.Answers, h.Header.Answers)
	input := interpret.Input{Raw: &shallow}
	options := s.windowOptions
	err := input.Choose(r.Choices, &options)
	return input.Raw, err
}
