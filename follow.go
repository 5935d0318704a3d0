package pinyon

import (
	"bytes"
	"context"
	"encoding/json"
	"errors"
	"fmt"
	"time"

	"pinyon/engine/history"
	"pinyon/engine/spec"
)

const (
	followPoll  = 50 * time.Millisecond
	followGrace = 500 * time.Millisecond // how long a violation waits for lines that are late
	// followRest is the pause after a check, as a multiple of its duration, unless
	// the input doubles first. It keeps the total work linear.
	followRest = 9
)

// Follow is CheckFile for a history that is still being written. It returns at
// the first violation that later lines cannot undo, at the end of a pipe, or, with
// the verdict so far, when ctx is done. A violation that later lines could undo is
// then an error. Remarks for the user go to notice, which may be nil.
//
// A writer of events must write each invoke line before it makes the call.
func Follow(ctx context.Context, path string, o Options, notice func(string)) (*Result, error) {
	t, err := openTail(path, o.Stdin)
	if err != nil {
		return failedCheck(path, unreadable(err))
	}
	defer t.close()
	f := follower{tail: t, options: o, notice: notice, said: map[string]bool{}}
	for {
		if err := t.read(); err != nil {
			return failedCheck(path, err)
		}
		if ctx.Err() != nil || t.ended {
			return f.finish(ctx)
		}
		if r := f.step(ctx); r != nil {
			return r, r.Report.Err
		}
	}
}

func failedCheck(path string, err error) (*Result, error) {
	return check(path, &Options{}, func(*Result) error { return err })
}

// follower is one call of Follow.
type follower struct {
	*tail
	options Options
	notice  func(string)
	said    map[string]bool
	checked int       // bytes, at the last check
	due     time.Time // of the next
	suspect *Result   // a violation in its grace period
}

func (f *follower) say(text string) {
	if f.notice != nil && !f.said[text] {
		f.said[text] = true
		f.notice(text)
	}
}

func (f *follower) check(ctx context.Context, text []byte) *Result {
	o := f.options
	o.content = bytes.NewReader(text)
	r, _ := CheckFile(ctx, f.path, o) // the error is in the report
	return r
}

// step checks the complete lines if that is due, and returns a final result or nil.
func (f *follower) step(ctx context.Context) *Result {
	start, text := time.Now(), f.text[:f.complete]
	switch waiting := start.Before(f.due); {
	case f.suspect != nil && waiting, f.suspect == nil && (len(text) == f.checked || waiting && len(text) < 2*f.checked):
		return nil
	case f.suspect != nil && len(text) == f.checked:
		return f.suspect
	}
	r, suspect := f.check(ctx, text), f.suspect
	f.checked, f.due, f.suspect = len(text), time.Now().Add(followRest*time.Since(start)), nil
	switch {
	case ctx.Err() != nil:
	case errors.Is(r.Report.Err, ErrOptions) && f.options.Key == nil && !errors.Is(r.Report.Err, errNoModel), errors.Is(r.Report.Err, ErrUnreadable):
		return r
	case r.Report.Err != nil: // such as a completion whose call is yet to come
		f.say("no verdict so far: " + r.Report.Err.Error())
	case r.Kind != Violation:
	case r.provisional() != "":
		f.say("possible violation, but " + r.provisional() + "; still following")
	case suspect != nil && !suspect.overtakenBy(r.Report.Raw):
		return r
	default:
		f.suspect, f.due = r, time.Now().Add(followGrace)
	}
	return nil
}

// finish gives the verdict at an interrupt or at the end of the input.
func (f *follower) finish(ctx context.Context) (*Result, error) {
	text, last := f.text, f.text[f.complete:]
	unfinished := ctx.Err()
	if unfinished != nil {
		ctx = context.WithoutCancel(ctx)
	}
	if len(last) > 0 && !json.Valid(last) && (unfinished != nil || f.complete > 0 && bytes.HasPrefix(last, []byte(`{"`))) {
		f.say("ignored the incomplete last line")
		text = text[:f.complete]
		if unfinished == nil {
			unfinished = ErrMalformed
		}
	}
	r := f.check(ctx, text)
	if r.Kind == Violation && unfinished != nil && r.provisional() != "" {
		return failedCheck(f.path, &classed{unfinished, fmt.Errorf("%s: undecided: possible violation, but %s; check the finished history without --follow", f.path, r.provisional())})
	}
	return r, r.Report.Err
}

// provisional says why later lines could undo the violation r; "" if they cannot.
func (r *Result) provisional() string {
	h, d := r.Report.Raw, &r.Definitions
	_, analysis := d.analysis()
	switch {
	case r.inferred:
		return "later operations may call for another model than " + d.Model.Name + " (try --model)"
	case r.Report.Format != "native" || h.Header.Completions != "":
		return "this format is interpreted as a whole"
	case analysis, d.Model.Rules != nil:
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

// overtakenBy reports whether the longer history has a new operation that was
// called before the core of the violation r had returned.
func (r *Result) overtakenBy(longer *history.Raw) bool {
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
