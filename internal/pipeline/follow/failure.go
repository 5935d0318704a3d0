package follow

// This file handles an error in a round of a stream: the window cannot be parsed, or is no valid history. Some errors
// go away when more lines come, such as a completion whose call has not been written yet, so the stream waits for a
// while. Other errors end the check, but must not hide a violation in the lines before them.

import (
	"cmp"
	"context"
	"errors"
	"slices"

	"pinyon/engine/spec"
	"pinyon/internal/pipeline"
	"pinyon/internal/pipeline/errs"
)

// badLineError is an error in one line, which no later line can mend.
type badLineError struct {
	error
	at linePos
}

func (b badLineError) Unwrap() error { return b.error }

// resultForError returns the final result for the error of a round, or nil if the stream should wait for more lines.
// It waits for at most s.shortHistory lines after the error first appeared.
func (s *stream) resultForError(ctx context.Context, err error) *pipeline.Result {
	s.uncheckedLines = 0 // the same lines would only give the same error
	s.linesAtError = cmp.Or(s.linesAtError, len(s.lines))
	if bad, ok := errors.AsType[badLineError](err); ok {
		s.reportViolationBefore(ctx, bad.at)
	} else if s.laterLinesMayMend(err) && !s.inputEnded && len(s.lines) < s.linesAtError+s.shortHistory {
		s.notify("no verdict so far: " + err.Error())
		return nil
	}
	r, _ := pipeline.Failed(s.title, err)
	return r
}

// laterLinesMayMend reports whether lines that are still to come could make an error go away.
//
// errReadingChanged says that new operations change how discarded ones are interpreted. It can go away only if
// there are one-line operations, whose lines may come late. For example, a dequeue that returned a list is taken
// for a batch of elements until the enqueue of that list has ended and been written (see queue.go).
func (s *stream) laterLinesMayMend(err error) bool {
	return errors.Is(errs.Classify(err), errs.ErrMalformed) || errors.Is(err, errReadingChanged) && s.hasOneLineOps()
}

// reportViolationBefore checks the window without the bad line and the rest of its file. If that shows a violation,
// it reports the violation as possible.
func (s *stream) reportViolationBefore(ctx context.Context, bad linePos) {
	s.lines = slices.DeleteFunc(s.lines, func(l line) bool { return l.file == bad.file && l.number >= bad.number })
	// Check as if no more lines came. Then put the failing keys under suspicion, without making their violations
	// certain.
	_, problems, _ := s.checkAndPrune(ctx, true /* final */)
	s.markSuspects(problems, false /* inputIsComplete */)
	if i := slices.IndexFunc(problems, func(p problem) bool { return p.part.Kind == spec.Violation }); i >= 0 {
		s.reportPossible(ctx, problems[i])
		s.notify("the lines before the error have a possible violation")
	}
}
