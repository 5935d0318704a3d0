package follow

// This file gives the final verdict of a stream, at the end of its input or at an interrupt. If the input is complete,
// a violation that was provisional now stands. If lines may be missing, such a violation makes the result undecided.
// And if nothing was ever discarded, the history is simply checked as a whole.

import (
	"cmp"
	"context"
	"slices"
	"strings"

	"pinyon/engine/spec"
	"pinyon/internal/pipeline"
)

// finish takes in the last line of each file, which may lack its line feed, and returns the final verdict.
func (s *stream) finish(ctx context.Context) (*pipeline.Result, error) {
	var unfinished error // why lines may be missing
	for i, f := range s.files {
		// lastLine drops a line that was cut off. why is then set, as it is after an interrupt.
		last, why := s.lastLine(ctx, f.tail, true /* hasLines */)
		unfinished = cmp.Or(unfinished, why)
		if strings.TrimSpace(last) != "" {
			s.addLines(i, last+"\n")
		}
	}
	ctx = context.WithoutCancel(ctx) // a signal is the normal end, so the last check has its usual budget
	s.endedEarly = unfinished != nil && (s.skew > 0 || len(s.files) > 1)
	if s.endedEarly {
		// The latest results may rest on calls that were never written, so only a violation before the horizon is
		// certain. An ordinary round finds that. It must neither wait for late lines nor leave work to a next round.
		s.Punctual = true // no grace period
		s.hurried = false
		if r := s.round(ctx); r != nil {
			return r, r.Report.Err
		}
	}
	return s.finalVerdict(ctx, unfinished)
}

// finalVerdict checks all that was read. That includes the latest results, which a round may hide, by taking their
// operations as pending, until the calls that could explain them have been read. unfinished is why lines may be
// missing, or nil.
func (s *stream) finalVerdict(ctx context.Context, unfinished error) (*pipeline.Result, error) {
	s.inputEnded = true
	s.isComplete = unfinished == nil
	defer s.publishTotals()
	for {
		checks, problems, err := s.checkAndPrune(ctx, true /* final */)
		if err != nil {
			r := s.resultForError(ctx, err)
			return r, r.Report.Err
		}
		r, checkAgain := s.handleFinalProblems(ctx, problems, unfinished)
		if r == nil && !checkAgain {
			// conclude makes the result of the last checks speak for the whole history.
			r = s.conclude(checks)
		}
		if r != nil {
			return r, r.Report.Err
		}
	}
}

// handleFinalProblems deals with the keys that did not pass, when no more lines can come. It returns the result of
// the stream, or else whether the window needs another check. If it does not, each key has its verdict.
func (s *stream) handleFinalProblems(ctx context.Context, problems []problem, unfinished error) (
	r *pipeline.Result, checkAgain bool,
) {
	// Put the keys under suspicion. If no line is missing, their violations are certain.
	s.markSuspects(problems, unfinished == nil)
	for _, p := range problems {
		if why := s.whyProvisional(p); why != "" && unfinished != nil && s.firstViolation == nil {
			// This result is an error that wraps unfinished, which decides the exit status.
			r, _ = undecided(s.title, unfinished, "possible violation, but "+why)
			return r, false
		}
	}
	// stopsAtViolation is true unless --keep-going is in force.
	if !s.totals.Partial && s.stopsAtViolation() {
		return s.checkAsWhole(ctx), false
	}
	for _, p := range problems {
		// The other reading has passed only this window, so the finished history need not be ambiguous.
		if p.Ambiguity != nil && s.totals.Partial && s.firstViolation == nil {
			s.giveUp(p.keys, "without the discarded operations, "+p.ambiguityInOneLine())
			continue
		}
		if p.Ambiguity != nil && s.firstViolation == nil {
			r, _ = pipeline.Failed(s.title, p.Ambiguity)
			return r, false
		}
		if p.part.Kind == spec.Unknown || unfinished != nil && s.whyProvisional(p) != "" {
			s.giveUp(p.keys, cmp.Or(p.part.Reason, s.whyProvisional(p)))
			continue
		}
		// r is nil if a second check does not confirm the violation, and the keys are then given up.
		r = s.reportViolation(ctx, p)
		if r != nil && s.stopsAtViolation() {
			return r, false
		}
	}
	// The result is built from the last check. So that check must not have a violation, even one that has just been
	// given up as undecided. p.Kind is the verdict of the whole check, and not just of p.part.
	return nil, slices.ContainsFunc(problems, func(p problem) bool { return p.Kind == spec.Violation })
}

// ambiguityInOneLine words c.Ambiguity as the reason for an unknown verdict, whose line already names the file.
func (c *windowCheck) ambiguityInOneLine() string {
	text := strings.TrimPrefix(c.Ambiguity.Error(), c.window.Path+": ")
	return strings.NewReplacer(":\n  ", ". ", "\n  ", ". ").Replace(text)
}

// checkAsWhole checks a history of which nothing was discarded, exactly as if it had not been followed.
func (s *stream) checkAsWhole(ctx context.Context) (r *pipeline.Result) {
	// Only discarding needs the name of each process to include that of its file.
	s.namesByFile = false
	w, err := s.parse(s.lines)
	switch {
	case err != nil:
		r, _ = pipeline.Failed(s.title, err)
	case len(s.files) == 1: // parse has left the text of the file in its buffer
		r = s.checkText(ctx, s.files[0].path, s.parseBuffer)
	default:
		o := s.windowOptions
		o.Definitions = s.userOptions.Definitions
		o.Unfinished = !s.isComplete
		r, _ = pipeline.Raw(ctx, w.Raw, o)
		r.Report.Path = s.title
	}
	// The report still shows the totals of the stream.
	r.Report.Stream = s.currentTotals()
	return r
}
