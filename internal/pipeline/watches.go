package pipeline

// A report of etcd's robustness tests records two things: the operations of clients, and the events that their
// watches (subscriptions to changes) delivered. They need different models, so one check reads only one of them.
// File calls checkWatches at its end, so that a user who names no model gets both checked.

import (
	"context"

	"pinyon/consistency"
	"pinyon/consistency/report"
	"pinyon/engine/spec"
	"pinyon/internal/pipeline/interpret"
	"pinyon/internal/remark"
)

// checkWatches follows the check of an etcd report's operations with a check of its watches. If those fail or stay
// undecided, and the operations did better, their result replaces r. For a history without watches it does nothing.
func checkWatches(ctx context.Context, r *Result, path string, input *interpret.Input, o *Options) error {
	const unchecked = "the watches were not checked"
	operations := r.Report.Verdict
	switch {
	case input.Imported.UnreadWatches == 0: // the files of watches that the importer skipped
		return nil
	case o.Definitions.HasModel(): // that is how a user asks for the operations alone
		remark.OtherCheck.Note(&r.Report, unchecked+"; use --model watch")
		return nil
	case operations.Kind == spec.Violation:
		r.Warn(remark.WatchesUnchecked.Warning(unchecked, unchecked+", since the operations already fail; use --model watch"))
		return nil
	}
	watches, err := File(ctx, path, forWatches(o))
	if err != nil {
		return err
	}
	summary := "watches: " + report.Summary(watches.Report.Verdict)
	switch {
	case watches.Kind == spec.Violation, watches.Kind == spec.Unknown && operations.Kind != spec.Unknown:
		*r = *watches
		remark.OtherCheck.Note(&r.Report, "operations: "+report.Summary(operations))
	case watches.Kind == spec.Consistent:
		remark.OtherCheck.Note(&r.Report, summary)
		r.Warn(watches.Report.Verdict.Warnings()...)
	default:
		r.Warn(remark.WatchesUnchecked.Warning(unchecked, summary))
	}
	return nil
}

// forWatches returns the options for the check of the watches. It keeps the budget and what describes the recording.
// All other options were meant for the operations.
func forWatches(o *Options) Options {
	return Options{
		Model:       "watch",
		Parse:       o.Parse,
		Together:    o.Together,
		InitUnknown: o.InitUnknown,
		Numeric:     o.Numeric,
		Ties:        o.Ties,
		ClockError:  o.ClockError,
		Engine:      consistency.Options{Timeout: o.Engine.Timeout, MaxMemory: o.Engine.MaxMemory},
		NoAdvice:    o.NoAdvice,
		Allow:       o.Allow,
		IsPart:      true,
	}
}
