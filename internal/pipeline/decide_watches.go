package pipeline

// A report of etcd's robustness tests records two things: the operations of clients, and the events that their
// watches (subscriptions to changes) delivered. They need different models, so one check reads only one of them.
// File calls checkWatches at its end, so that a user who names no model gets both checked.

import (
	"context"

	"pinyon/consistency/report"
	"pinyon/engine/spec"
	"pinyon/internal/pipeline/definitions"
)

// checkWatches follows the check of an etcd report's operations with a check of its watches. A violation there
// replaces r. If the user chose a model, or the operations already fail, it only adds a notice. For a history
// without watches it does nothing.
func (r *Result) checkWatches(ctx context.Context, path string, input *Input, o *Options) error {
	// UnreadWatches counts the files of watches that the importer skipped.
	if input.imported.UnreadWatches == 0 {
		return nil
	}
	notice := "the watches were not checked; use --model watch"
	if !o.Definitions.HasModel() && r.Report.Verdict.Kind != spec.Violation {
		// The definitions, the key and the requirements were meant for the operations.
		watchOptions := *o
		watchOptions.Model = "watch"
		watchOptions.Level = ""
		watchOptions.Oracles = nil
		watchOptions.Definitions = definitions.Set{}
		watchOptions.Key = nil
		watchOptions.Require = nil
		watches, err := File(ctx, path, watchOptions)
		if err != nil {
			return err
		}
		notice = "watches: " + report.Summary(watches.Report.Verdict)
		if watches.Kind == spec.Violation {
			notice = "operations: " + report.Summary(r.Report.Verdict)
			*r = *watches
		}
	}
	r.Report.Notices = append(r.Report.Notices, notice)
	return nil
}
