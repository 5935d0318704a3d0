package pipeline

import (
	"pinyon/engine/history/importers"
	"pinyon/engine/spec"
	"pinyon/internal/pipeline/runfacts"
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
	if run != nil && r.Kind != spec.Violation {
		run.Require = o.Require
		run.Allow = o.Allow
		verdict, _ := run.Verdict(r.Report.Verdict)
		r.Kind = verdict.Kind()
	}
	r.Report.Run = run
	return r, nil
}
