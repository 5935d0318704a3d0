package decide

// This file prepares the explanation of a violation. Package anomaly writes that explanation, but sees only the
// Subject, from which failed operations and raw values are gone. So it gets an anomaly.Recording: functions that go
// back to the recorded history, to try a failed write as pending, or a few operations alone. None of them costs
// anything until a violation is explained.

import (
	"slices"

	"pinyon/consistency/anomaly"
	"pinyon/engine/history"
	"pinyon/engine/spec"
	"pinyon/internal/pipeline/internal/inflight"
	"pinyon/internal/pipeline/interpret"
	"pinyon/models"
)

// RawRecording returns the Recording for a history of recorded values and its model.
func RawRecording(h *history.Raw, model models.Entry) anomaly.Recording {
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
			all.Add(inflight.FailedAsPending(h.Op(i), &h.Header))
		}
		// ModelOptions are the reading rules of h that a model needs, such as the initial value.
		return model.Bind(all, interpret.ModelOptions(h))
	}
	// bindExcerpt binds only the operations ops, and makes those in inFlight pending.
	bindExcerpt := func(ops, inFlight []int32) (*spec.Subject, error) {
		return model.Bind(inflight.Excerpt(h, ops, inFlight), interpret.ModelOptions(h))
	}
	withResults := func(calls, results []int32) (*spec.Subject, error) {
		forged := h.Select(calls)
		for i, result := range results {
			if result != calls[i] {
				forged.SetOut(i, h.OutLiteral(int(result)))
			}
		}
		return model.Bind(forged, interpret.ModelOptions(h))
	}
	return anomaly.Recording{
		About: &h.About, Returned: h.Return, Failure: failure, Revive: revive, Excerpt: bindExcerpt, WithResults: withResults,
	}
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
	recording := RawRecording(h, models.Entry{Bind: bind})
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
		part, err := a.Run(inflight.Excerpt(h, ops, nil), interpret.ModelOptions(h))
		isFirst := func(f models.Finding) bool { return f.Text == first[key].Text }
		isNew := func(f models.Finding) bool { return f.Bad && !known[f.Text] }
		return err == nil && slices.ContainsFunc(part.Findings, isFirst) && !slices.ContainsFunc(part.Findings, isNew)
	}
	return recording
}
