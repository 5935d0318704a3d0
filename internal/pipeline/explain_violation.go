package pipeline

// This file prepares the explanation of a violation. Package anomaly writes that explanation, but sees only the
// Subject, from which failed operations and raw values are gone. So it gets an anomaly.Recording: functions that
// go back to the recorded history, to try a failed write as pending, a few operations alone, or another initial
// value. None of them costs anything until a violation is explained.
//
// The file also adds the explained anomaly to the census.

import (
	"cmp"
	"context"
	"slices"
	"strings"
	"sync"
	"time"

	"pinyon/consistency"
	"pinyon/consistency/anomaly"
	"pinyon/consistency/report"
	"pinyon/engine/history"
	"pinyon/engine/spec"
	"pinyon/models"
)

// rawRecording returns the Recording for a history of recorded values and its model.
func rawRecording(h *history.Raw, model models.Entry) anomaly.Recording {
	// failure returns the error text that was recorded for operation i.
	failure := func(i int) string {
		_, text, _ := h.Details(i)
		return text
	}
	// revive binds the history with its failed operations pending, to find a failed write that took effect.
	revive := func() (*spec.Subject, error) {
		all := history.NewRaw(h.Len())
		all.About = h.About
		for i := range h.Len() {
			all.Add(failedAsPending(h.Op(i), &h.Header))
		}
		// modelOptions are the reading rules of h that a model needs, such as the initial value.
		return model.Bind(all, modelOptions(h))
	}
	// bindExcerpt binds only the operations ops, and makes those in inFlight pending.
	bindExcerpt := func(ops, inFlight []int32) (*spec.Subject, error) {
		return model.Bind(excerpt(h, ops, inFlight), modelOptions(h))
	}
	return anomaly.Recording{About: &h.About, Returned: h.Return, Failure: failure, Revive: revive, Excerpt: bindExcerpt}
}

// recheckFromInitial returns the function anomaly.Recording.Restart. That
// function checks the history briefly from another initial value, or from an unknown one if initial is Absent. It
// returns the flag that would choose this value, whether the history then passes, and whether the check could be
// made at all.
//
// recheckFromInitial returns nil if the user has said what the store started with. To suggest another value would
// then only be a way to make the violation pass. It also returns nil if no advice is wanted.
func (a answer) recheckFromInitial() func(context.Context, history.Value) (string, bool, bool) {
	o := *a.options
	if o.Init != history.Absent || a.input.Claim.Initial != history.Absent || o.NoAdvice {
		return nil
	}
	if a.Definitions.Model.Traits.IsProgram() {
		return nil
	}
	// An explanation may come long after the check, and has its own deadline.
	o.started = time.Time{}
	o.Engine.Progress = nil
	a.options = &o
	var charging sync.Mutex // copies of a Result may be explained at the same time
	return func(ctx context.Context, initial history.Value) (flag string, passes, checked bool) {
		if strings.Contains(initial.Text(), `{"$sym"`) { // the JSON of an EDN symbol, which --init does not take
			return "", false, false
		}
		if initial == history.Absent && !a.mayShowOldData() {
			return "", false, false
		}
		// Decoding cannot be interrupted, so do not begin if there is no time for it.
		if end, ok := ctx.Deadline(); ok && time.Until(end) < a.decodingTime {
			return "", false, false
		}
		charging.Lock()
		defer charging.Unlock()
		other, err := a.checkAgain(ctx, change{edit: func(input *Input, _ *Options) error {
			input.Raw.Header.Initial = initial
			input.Raw.Header.InitialUnknown = initial == history.Absent
			return nil
		}})
		if err != nil {
			return "", false, false
		}
		flag = "--init " + report.ShellWord(cmp.Or(history.Readable(initial.Text()), "unknown"))
		return flag, other.Report.Verdict.Kind == spec.Consistent, true
	}
}

// mayShowOldData reports whether an unknown start is worth suggesting. For a model, which has no findings, it
// always is. An unknown start makes the analysis of a message stream or of a watch more lenient in many ways, but
// truly explains only some kinds of finding, such as entries that nobody wrote. Traits.OldData names those kinds.
// A finding is Bad if it makes the history a violation, and is otherwise only worth knowing.
func (r *Result) mayShowOldData() bool {
	return r.findings == nil || slices.ContainsFunc(r.findings, func(f models.Finding) bool {
		return f.Bad && slices.Contains(r.Definitions.Model.Traits.OldData, f.Name)
	})
}

// failedAsPending returns a copy of op, which is pending if op has failed.
func failedAsPending[In, Out any](op history.Op[In, Out], head *history.Header) *history.Op[In, Out] {
	if op.Outcome == history.Fail {
		showInFlight(&op, head)
	}
	return &op
}

// analysisRecording returns the Recording for a history that the analysis a has judged, with the result whole. It
// lets an explanation run the analysis on a few operations, in search of a small counterexample.
func analysisRecording(h *history.Raw, a models.Analysis, whole *models.Result) anomaly.Recording {
	// first has the first bad finding of each key, and known has the texts of all bad findings.
	first := map[string]models.Finding{}
	known := map[string]bool{}
	for _, f := range slices.Backward(whole.Findings) {
		if f.Bad {
			first[f.Key] = f
			known[f.Text] = true
		}
	}
	// Variants of the history are bound only to name and print their operations, so the analysis need not run.
	idle := a
	idle.Run = func(*history.Raw, models.Options) (*models.Result, error) {
		return &models.Result{Kind: spec.Vacuous}, nil
	}
	bind := func(variant *history.Raw, o models.Options) (*spec.Subject, error) {
		s, _, err := idle.Bind(variant, o)
		return s, err
	}
	recording := rawRecording(h, models.Entry{Bind: bind})
	// The operations that the first finding of a key names, and others that it needs in order to stand alone.
	recording.Involved = func(key string) (named, support []int) {
		named = first[key].Ops
		if whole.Support != nil {
			support = whole.Support(named)
		}
		return named, support
	}
	// Some operations are a counterexample if they show that finding, and none that the whole history lacks.
	recording.Finds = func(key string, ops []int32) bool {
		part, err := a.Run(excerpt(h, ops, nil), modelOptions(h))
		isFirst := func(f models.Finding) bool { return f.Text == first[key].Text }
		isNew := func(f models.Finding) bool { return f.Bad && !known[f.Text] }
		return err == nil && slices.ContainsFunc(part.Findings, isFirst) && !slices.ContainsFunc(part.Findings, isNew)
	}
	return recording
}

// addExplainedToCensus adds the anomaly that the report explains to the census of --anomalies, if its kind is
// missing there. That can happen because the same transactions can form cycles of several kinds.
func addExplainedToCensus(ctx context.Context, rep *report.Input) {
	rep.Context = ctx
	a := rep.Anomaly(rep.FirstViolation())
	rep.Context = nil // later explanations may be asked for after ctx is released
	// A kind has a name, such as "write skew", and a code, such as "G2-item".
	isSameKind := func(k consistency.AnomalyClass) bool { return k.Name == string(a.Name) && k.Code == a.Code }
	if a == nil || slices.ContainsFunc(rep.Census.Classes, isSameKind) {
		return
	}
	v := rep.Subject.View
	// List the transactions of the anomaly as indexes into the View. op.At is an index into the history.
	txns := slices.DeleteFunc(slices.Clone(v.Positions()), func(x int32) bool {
		return !slices.ContainsFunc(a.Ops, func(op anomaly.Op) bool { return op.At == v.Ops[x] })
	})
	class := consistency.AnomalyClass{Name: string(a.Name), Code: a.Code, Cases: [][]int32{txns}}
	rep.Census.Classes = append(rep.Census.Classes, class)
}
