package pinyon

import (
	"context"

	"pinyon/consistency/report"
	"pinyon/engine/spec"
	"pinyon/engine/verify"
	"pinyon/harness/pipeline"
	"pinyon/harness/pipeline/proof"
)

// Kind is a verdict. Only Consistent is a pass.
type Kind = spec.Kind

// The verdicts.
const (
	Consistent = spec.Consistent // the level allows the history
	Violation  = spec.Violation  // it does not
	Unknown    = spec.Unknown    // undecided, e.g. because a budget ran out
	Vacuous    = spec.Vacuous    // nothing was checked
)

// Result is the outcome of a check.
type Result struct {
	Kind Kind
	// Report has the full verdict and the history as it was checked. Pass it to
	// package report for other output formats.
	Report report.Input
	// Definitions are the model, level and oracles that were used.
	Definitions Definitions

	details pipeline.Details
}

// String explains the verdict as pinyon check does.
func (r *Result) String() string { return pipeline.Explain(&r.Report) }

// Proof returns the evidence for the verdict, with all that VerifyFile needs to
// read the history the same way. Write it with verify.WriteFile.
func (r *Result) Proof() (*verify.File, error) {
	return proof.Of(&pipeline.Result{Report: r.Report, Definitions: r.Definitions.internal(), Details: r.details})
}

// WriteCounterexample writes the core of the first violation to path, as a native
// history that is a violation without any options, and returns its number of
// operations. YAML definitions are copied next to it. It fails for a result that
// is no violation, and for a typed history.
func (r *Result) WriteCounterexample(ctx context.Context, path string) (int, error) {
	return pipeline.WriteCounterexample(ctx, &r.Report, r.Definitions.internal(), path)
}

func publicResult(r *pipeline.Result) *Result {
	return &Result{r.Kind, r.Report, publicDefinitions(r.Definitions), r.Details}
}

func outcome(r *pipeline.Result, err error) (*Result, error) { return publicResult(r), err }
