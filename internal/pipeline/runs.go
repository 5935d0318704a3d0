package pipeline

import (
	"slices"

	"pinyon/consistency/report"
	"pinyon/engine/history/importers"
	"pinyon/engine/spec"
	"pinyon/internal/pipeline/runfacts"
	"pinyon/internal/remark"
)

// ForRun makes r, the result of checking the history at path, stand for the whole run if path is the directory of one.
// A consistent history then does not pass if a node crashed, for example, or if the run was killed.
func ForRun(r *Result, path string, o Options) (*Result, error) {
	if r.Report.Err != nil || !importers.IsRun(path) {
		return r, r.Report.Err
	}
	run, err := runfacts.ReadSummary(path)
	if err != nil {
		return r, fail(r, err)
	}
	if run == nil {
		return r, nil
	}
	if o.Durable {
		demandDurability(run, r.Report.Run)
	}
	if r.Report.Verdict.Kind != spec.Violation {
		run.Require = o.Require
		run.Allow = o.Allow
		verdict, _ := run.Verdict(r.Report.Verdict)
		r.Kind = verdict.Kind()
	}
	r.Report.Run = run
	return r, nil
}

// demandDurability makes the losses of a run count, although the run itself may have allowed them. The run's own count
// comes first, because it has waited for the writes, and knows which nodes it could not read. derived may be nil.
func demandDurability(run, derived *report.Run) {
	switch {
	case run.Lost == nil && derived != nil:
		run.Lost = derived.Lost
	case run.Lost == nil:
	case run.Lost.Unread == nil:
		run.Lost.Fails = true
	case !slices.ContainsFunc(run.Remarks, func(w spec.Remark) bool { return w.Brief == run.Lost.String() }):
		remark.WritesMissing.Warn(run, run.Lost.String(), "")
	}
}
