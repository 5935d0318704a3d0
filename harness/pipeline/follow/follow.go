// Package follow checks a history while it is being written.
//
// It is not public: use package pinyon.
package follow

import (
	"bytes"
	"context"
	"encoding/json"
	"errors"
	"fmt"
	"time"

	"pinyon/engine/history"
	"pinyon/engine/spec"
	"pinyon/harness/pipeline"
	"pinyon/harness/pipeline/errs"
	"pinyon/harness/pipeline/internal/infer"
)

const (
	pollInterval = 50 * time.Millisecond
	gracePeriod  = 500 * time.Millisecond // how long a violation waits for lines that are late
	// restFactor is the pause after a check, as a multiple of its duration, unless
	// the input doubles first. It keeps the total work linear.
	restFactor = 9
)

// File checks the history at path as it grows; see pinyon.Follow.
func File(ctx context.Context, path string, o pipeline.Options, notice func(string)) (*pipeline.Result, error) {
	t, err := openTail(path, o.Parse.Stdin)
	if err != nil {
		return pipeline.Failed(path, errs.Unreadable(err))
	}
	defer t.close()
	f := follower{tail: t, options: o, notice: notice, said: map[string]bool{}}
	for {
		if err := t.read(); err != nil {
			return pipeline.Failed(path, err)
		}
		if ctx.Err() != nil || t.ended {
			return f.finish(ctx)
		}
		if r := f.step(ctx); r != nil {
			return r, r.Report.Err
		}
	}
}

// follower is one call of File.
type follower struct {
	*tail
	options pipeline.Options
	notice  func(string)
	said    map[string]bool
	checked int              // bytes, at the last check
	due     time.Time        // of the next
	suspect *pipeline.Result // a violation in its grace period
}

func (f *follower) say(text string) {
	if f.notice != nil && !f.said[text] {
		f.said[text] = true
		f.notice(text)
	}
}

func (f *follower) check(ctx context.Context, text []byte) *pipeline.Result {
	o := f.options
	o.Parse.Content = bytes.NewReader(text)
	r, _ := pipeline.File(ctx, f.path, o) // the error is in the report
	return r
}

// step checks the complete lines if that is due, and returns a final result or nil.
func (f *follower) step(ctx context.Context) *pipeline.Result {
	start, text := time.Now(), f.text[:f.complete]
	switch waiting := start.Before(f.due); {
	case f.suspect != nil && waiting, f.suspect == nil && (len(text) == f.checked || waiting && len(text) < 2*f.checked):
		return nil
	case f.suspect != nil && len(text) == f.checked:
		return f.suspect
	}
	r, suspect := f.check(ctx, text), f.suspect
	f.checked, f.due, f.suspect = len(text), time.Now().Add(restFactor*time.Since(start)), nil
	switch {
	case ctx.Err() != nil:
	case errors.Is(r.Report.Err, errs.ErrOptions) && f.options.Key == nil && !errors.Is(r.Report.Err, infer.ErrNoModel), errors.Is(r.Report.Err, errs.ErrUnreadable):
		return r
	case r.Report.Err != nil: // such as a completion whose call is yet to come
		f.say("no verdict so far: " + r.Report.Err.Error())
	case r.Kind != spec.Violation:
	case provisional(r) != "":
		f.say("possible violation, but " + provisional(r) + "; still following")
	case suspect != nil && !overtaken(suspect, r.Report.Raw):
		return r
	default:
		f.suspect, f.due = r, time.Now().Add(gracePeriod)
	}
	return nil
}

// finish gives the verdict at an interrupt or at the end of the input.
func (f *follower) finish(ctx context.Context) (*pipeline.Result, error) {
	text, last := f.text, f.text[f.complete:]
	unfinished := ctx.Err()
	if unfinished != nil {
		ctx = context.WithoutCancel(ctx)
	}
	if len(last) > 0 && !json.Valid(last) && (unfinished != nil || f.complete > 0 && bytes.HasPrefix(last, []byte(`{"`))) {
		f.say("ignored the incomplete last line")
		text = text[:f.complete]
		if unfinished == nil {
			unfinished = errs.ErrMalformed
		}
	}
	r := f.check(ctx, text)
	if r.Kind == spec.Violation && unfinished != nil && provisional(r) != "" {
		return pipeline.Failed(f.path, errs.In(unfinished, fmt.Errorf("%s: undecided: possible violation, but %s; check the finished history without --follow", f.path, provisional(r))))
	}
	return r, r.Report.Err
}

// provisional says why later lines could undo the violation r; "" if they cannot.
func provisional(r *pipeline.Result) string {
	h, d := r.Report.Raw, &r.Definitions
	switch {
	case r.Inferred:
		return "later operations may call for another model than " + d.Model.Name + " (try --model)"
	case r.Report.Format != "native" || h.Header.Completions != "":
		return "this format is interpreted as a whole"
	case d.Model.Traits.NeedsWhole:
		return d.Model.Name + " needs the whole history"
	case r.Report.Subject.Provisional != "":
		return r.Report.Subject.Provisional
	case d.Level.Name != "linearizable" || d.Level.Text() != "":
		return "a later operation may explain it at level " + d.Level.Name
	case len(d.Oracles) > 0:
		return "pending operations have no hints yet (try --oracle none)"
	case h.Header.ClockError.All != 0 || h.Header.ClockError.ByNode != nil:
		return "a later operation may explain it within the clock error"
	}
	for i, at := range h.Origins {
		if at.DoneLine <= at.Line && (at.DoneLine > 0 || h.Outcome(i) != history.Info) {
			return "operations in flight may be missing (record invoke and complete events)"
		}
	}
	if mayReorderWrites(r.Report.Subject) {
		return "the answer of a pending transaction may reorder its writes"
	}
	return ""
}

// mayReorderWrites reports whether a pending transaction of s updates one cell twice.
func mayReorderWrites(s *spec.Subject) bool {
	if !s.Transactional || s.Unanswered == 0 {
		return false
	}
	uses := spec.CellsOf(s.Machine(context.Background(), s.View, false))
	for x := 0; uses != nil && x < len(uses.Steps); x++ {
		updated := map[int32]bool{}
		for _, step := range uses.Steps[x] {
			if uses.Pending[x] && step.Kind.Updates() {
				if updated[step.Cell] {
					return true
				}
				updated[step.Cell] = true
			}
		}
	}
	return false
}

// overtaken reports whether the longer history has a new operation that was
// called before the core of the violation r had returned.
func overtaken(r *pipeline.Result, longer *history.Raw) bool {
	h := r.Report.Raw
	first := int64(history.Never)
	for i := h.Len(); i < longer.Len(); i++ {
		first = min(first, longer.Invoke(i)+longer.Header.TimeOrigin)
	}
	a := r.Report.Anomaly(r.Report.FirstViolation())
	if a == nil {
		return true
	}
	for _, op := range a.Needs {
		if i := int(op); h.Outcome(i) != history.Info && first <= h.Return(i)+h.Header.TimeOrigin {
			return true
		}
	}
	return false
}
