package follow

// This file follows a history of which nothing can be discarded, because of its format, its model or its level. It
// keeps all the text, and checks it again from the first line as it grows. File uses it where a stream will not do.
//
// A violation ends the check if no later line can undo it (whyProvisionalInWhole), and if it is still there after a
// grace period in which no late operation has turned up among those of its counterexample.

import (
	"bytes"
	"context"
	"errors"
	"slices"
	"time"

	"pinyon/engine/history"
	"pinyon/engine/spec"
	"pinyon/internal/pipeline"
	"pinyon/internal/pipeline/errs"
	"pinyon/internal/pipeline/internal/infer"
)

// wholePauseFactor is the pause after a check, as a multiple of the time that the check took. The pause ends early if
// the input doubles. That keeps the total work linear.
const wholePauseFactor = 9

// wholeFile is the state of following one file that is kept whole.
type wholeFile struct {
	*follower
	*tail
	whyWhole    string           // why nothing can be discarded
	text        []byte           // all complete lines so far
	checkedSize int              // len(text) at the last check
	nextCheckAt time.Time        // the end of the pause, or of the grace period
	suspected   *pipeline.Result // a violation in its grace period, or nil
}

// run follows the file until there is a verdict.
func (f *wholeFile) run(ctx context.Context) (*pipeline.Result, error) {
	f.bufferWithoutLimit() // everything is kept anyway, so a long check need not block the writer
	for {
		if ctx.Err() != nil {
			f.stop()
		}
		lines, err := f.next()
		if len(f.text)+len(lines) > cap(f.text) {
			f.text = slices.Grow(f.text, len(f.text)) // append would grow it by a quarter, and so copy it often
		}
		f.text = append(f.text, lines...)
		if err != nil {
			return pipeline.Failed(f.path, err)
		}
		if f.ended && !f.hasMore() {
			return f.finish(ctx)
		}
		// Catch up with the input before checking. But a piece much smaller than the most that next returns
		// (defaultPieceSize) means that the end was reached, and that what is waiting has only just been written.
		// Reading on then could put off the check forever.
		if f.hasMore() && (len(lines) > defaultPieceSize/2 || lines == "" || ctx.Err() != nil) {
			continue
		}
		if r := f.checkIfDue(ctx); r != nil {
			return r, r.Report.Err
		}
		time.Sleep(pollInterval)
	}
}

// checkIfDue checks the complete lines if it is time to. It returns the final result, or nil to go on.
func (f *wholeFile) checkIfDue(ctx context.Context) *pipeline.Result {
	start := time.Now()
	waiting := start.Before(f.nextCheckAt)
	unchanged := len(f.text) == f.checkedSize
	suspected := f.suspected
	switch {
	case suspected != nil && waiting:
		return nil
	case suspected != nil && unchanged:
		return suspected
	case suspected == nil && (unchanged || waiting && len(f.text) < 2*f.checkedSize):
		return nil
	}
	r := f.checkText(ctx, f.path, f.text)
	f.checkedSize = len(f.text)
	f.nextCheckAt = time.Now().Add(wholePauseFactor * time.Since(start))
	f.suspected = nil
	if r.Report.Err == nil {
		f.notifyOfGrowth(f.whyWhole)
	}
	switch {
	case ctx.Err() != nil: // the check was interrupted, and finish repeats it
	case f.optionsAreWrong(r), errors.Is(r.Report.Err, errs.ErrUnreadable):
		return r
	case r.Report.Err != nil: // such as a completion whose call is yet to come
		f.notify("no verdict so far: " + r.Report.Err.Error())
	case r.Kind != spec.Violation:
	case whyProvisionalInWhole(r) != "":
		f.notifyOfPossibleViolation(whyProvisionalInWhole(r))
	case suspected != nil && !hasLateOp(suspected, r.Report.Raw):
		return r
	default:
		f.suspected = r
		f.nextCheckAt = time.Now().Add(gracePeriod)
	}
	return nil
}

// optionsAreWrong reports whether r is an error about the options that later lines cannot mend. Later lines may bring
// the key that --key names, show which model is meant, or settle the doubt about a guessed oracle.
func (f *wholeFile) optionsAreWrong(r *pipeline.Result) bool {
	err := r.Report.Err
	mayBeMended := f.userOptions.Key != nil || errors.Is(err, infer.ErrNoModel) || r.Guess != nil
	return errors.Is(err, errs.ErrOptions) && !mayBeMended
}

// finish gives the verdict at an interrupt or at the end of the input.
func (f *wholeFile) finish(ctx context.Context) (*pipeline.Result, error) {
	// last is the text after the last line feed, unless that was cut off. unfinished says why lines may be
	// missing: an interrupt, or that cut.
	last, unfinished := f.lastLine(ctx, f.tail, len(f.text) > 0)
	f.isComplete = unfinished == nil
	ctx = context.WithoutCancel(ctx) // a signal is the normal end, so the last check has its usual budget
	r := f.checkText(ctx, f.path, append(f.text, last...))
	if r.Kind == spec.Violation && unfinished != nil && whyProvisionalInWhole(r) != "" {
		// The result is an error that asks for a check of the finished history.
		return undecided(f.path, unfinished, "possible violation, but "+whyProvisionalInWhole(r))
	}
	return r, r.Report.Err
}

// checkText checks text, in any format, as if it were the content of the file at path.
func (f *follower) checkText(ctx context.Context, path string, text []byte) *pipeline.Result {
	o := f.userOptions
	o.Unfinished = !f.isComplete
	o.IsPart = true // later lines may remove a warning
	o.Parse.Content = bytes.NewReader(text)
	r, _ := pipeline.File(ctx, path, o) // the error is in the report
	return r
}

// whyProvisionalInWhole says why later lines could undo the violation r. It returns "" if they cannot.
func whyProvisionalInWhole(r *pipeline.Result) string {
	h := r.Report.Raw
	d := &r.Definitions
	switch {
	// Later lines may change how these are interpreted, for example which model is inferred.
	case whyReadingMayChange(r) != "":
		return whyReadingMayChange(r)
	case !isLinearizability(&d.Level):
		return laterOpMayExplain(d.Level.Name)
	// An operation in flight has no hints yet, and they may undo the violation.
	case len(d.Oracles) > 0:
		return pendingOpsLackHints
	case h.Clock().OutsideSkew() > 0:
		return "a later operation may explain it within the clock error"
	}
	// If a line is written only when its operation has ended, the operations in flight have no line yet.
	for i := range h.Origins {
		if isOneLineOp(h, i) {
			return inFlightOpsMissing
		}
	}
	return ""
}

// hasLateOp reports whether longer, a later state of the history of the violation r, has a new operation that was
// called before the counterexample of r had returned. More such lines may then be on their way.
func hasLateOp(r *pipeline.Result, longer *history.Raw) bool {
	h := r.Report.Raw
	firstNewCall := int64(history.Never)
	for i := h.Len(); i < longer.Len(); i++ {
		firstNewCall = min(firstNewCall, longer.Invoke(i)+longer.Header.TimeOrigin)
	}
	explanation := r.Report.Anomaly(r.Report.FirstViolation())
	if explanation == nil {
		return true
	}
	return slices.ContainsFunc(explanation.Needs, func(op int32) bool {
		return h.Outcome(int(op)) != history.Info && firstNewCall <= h.Return(int(op))+h.Header.TimeOrigin
	})
}
