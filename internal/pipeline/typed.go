package pipeline

// This file checks a typed history: one whose inputs and results are Go values, with a model that the user wrote
// in Go. There is nothing to read, infer or decode, so it takes a shorter path than File. It "erases" the Go
// types, which gives a spec.Subject like any other, and runs the engine on that.

import (
	"context"
	"slices"
	"strings"
	"time"

	"pinyon/consistency/anomaly"
	"pinyon/engine/history"
	"pinyon/engine/history/importers"
	"pinyon/engine/spec"
	"pinyon/internal/gomodel"
	"pinyon/internal/pipeline/decide"
	"pinyon/internal/pipeline/errs"
	"pinyon/internal/pipeline/explain"
	"pinyon/internal/pipeline/internal/inflight"
	"pinyon/internal/pipeline/interpret"
	"pinyon/internal/pipeline/settings"
	"pinyon/internal/redact"
)

// Typed checks a typed history against a Go model, and does not change h. It implements pinyon.Check. S is the
// type of the model's state, and In and Out are those of an operation's input and result.
func Typed[S, In, Out any](
	ctx context.Context, h *history.Of[In, Out], m spec.Model[S, In, Out], o Options,
) (*Result, error) {
	if h == nil {
		return check(ctx, "", &o, nilHistory)
	}
	return check(ctx, h.Path, &o, func(r *Result) (err error) {
		// Refuse the options that apply only to files or to recorded values.
		if err := settings.FromGo.Refuse(&o, &h.Header); err != nil {
			return err
		}
		o.Started = time.Now()
		copied := *h
		// This lets states and results contain slices and maps.
		m := gomodel.ByContent(m)
		if m.Text == nil {
			m = spec.WithLabels(m)
		}
		// m replaces the header's model and initial value.
		copied.Header.Model = ""
		copied.Header.Initial = history.Absent
		r.Report.Rules = interpret.ChooseReadingRules(&o, &copied.About, importers.Defaults{})
		if r.Definitions, err = o.Resolve(&copied.About); err != nil {
			return err
		}
		// Validate the history, and make its View.
		view, err := history.ValidView(&copied)
		if err != nil {
			return err
		}
		if view.Hints[history.RequestHint] != nil {
			return errs.Usagef("a history of Go values cannot have request ids; record all attempts as one operation")
		}
		s, err := spec.EraseView(&copied, view, m)
		if err != nil {
			return err
		}
		r.Report.Recording = typedRecording(&copied, view, m)
		c := &decide.Check{Result: *r, Options: &o, Subject: s}
		c.SettleLevel(&copied.Header)
		err = runSharedStages(ctx, c)
		*r = c.Result
		if err != nil {
			return err
		}
		explain.ReportSettings(r, &o, &h.Header)
		// No initial value is given, so describe the model's own.
		r.Report.Rules.Initial = decide.InitialText(s, history.Absent)
		r.Calls = typedCalls[In, Out]{ops: h.Ops, text: m.Text}
		r.About = &h.About
		return nil
	})
}

// typedRecording returns what an explanation needs beyond the Subject: the notes, the return times, and a function
// (Revive) that makes the failed operations pending, to find a failed write that took effect. v is the View of h.
func typedRecording[S, In, Out any](
	h *history.Of[In, Out], v *history.View, m spec.Model[S, In, Out],
) anomaly.Recording {
	// The View counts time from the first call. So must the notes, which last From one time To another.
	shift := v.TimeOrigin - h.Header.TimeOrigin
	about := h.About
	about.Notes = slices.Clone(about.Notes)
	for i := range about.Notes {
		n := &about.Notes[i]
		n.From -= shift
		if n.To != history.Never {
			n.To -= shift
		}
	}
	revive := func() (*spec.Subject, error) {
		all := history.Of[In, Out]{About: h.About}
		for _, op := range h.Ops {
			all.Ops = append(all.Ops, *inflight.FailedAsPending(op, &h.Header))
		}
		return spec.Erase(&all, m)
	}
	withResults := func(calls, results []int32) (*spec.Subject, error) {
		forged := history.Of[In, Out]{About: h.About, Ops: make([]history.Op[In, Out], 0, len(calls))}
		forged.IDs = nil
		forged.Origins = nil
		forged.Order = history.ByTime
		for i, call := range calls {
			op := h.Ops[call]
			op.Out = h.Ops[results[i]].Out
			forged.Ops = append(forged.Ops, op)
		}
		return spec.Erase(&forged, m)
	}
	returned := func(i int) int64 { return h.Ops[i].Return - shift }
	return anomaly.Recording{About: &about, Returned: returned, Revive: revive, WithResults: withResults}
}

// typedCalls presents a typed history as coverage.Calls, so that its operations can be counted.
type typedCalls[In, Out any] struct {
	ops  []history.Op[In, Out]
	text func(In, *Out) string // the model's; may be nil
}

func (c typedCalls[In, Out]) Len() int { return len(c.ops) }

func (c typedCalls[In, Out]) Outcome(i int) history.Outcome { return c.ops[i].Outcome }

func (c typedCalls[In, Out]) Invoke(i int) int64 { return c.ops[i].Invoke }

func (c typedCalls[In, Out]) Return(i int) int64 { return c.ops[i].Return }

func (c typedCalls[In, Out]) Details(i int) (node, errorText string, hints []history.Hint) {
	return redact.Node(c.ops[i].Node), redact.Recorded(c.ops[i].Error), c.ops[i].Hints
}

// F is the name of operation i. If it has none, the first word of the model's text for it stands in.
func (c typedCalls[In, Out]) F(i int) string {
	if c.ops[i].F == "" && c.text != nil {
		endsWord := func(r rune) bool { return strings.ContainsRune(` ({"`, r) }
		for word := range strings.FieldsFuncSeq(c.text(c.ops[i].In, nil), endsWord) {
			return word
		}
	}
	return c.ops[i].F
}
