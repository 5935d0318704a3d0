package pinyon

// This file has the functions that check a history which was recorded earlier, in a file or in memory, and
// the Result that they return. They are thin wrappers of package pipeline, which reads the history, finds
// the model and the level, and runs the check. The pinyon command calls these same functions.

import (
	"context"

	"pinyon/consistency/report"
	"pinyon/engine/history"
	"pinyon/engine/history/importers"
	"pinyon/engine/spec"
	"pinyon/engine/verify"
	"pinyon/internal/pipeline"
	"pinyon/internal/pipeline/errs"
	"pinyon/internal/pipeline/follow"
	"pinyon/internal/pipeline/proof"
	"pinyon/internal/pipeline/read"
)

// CheckFile checks the history at path: a file in any supported format, the
// directory that "pinyon run" wrote, or "-" for standard input. A directory
// gets the verdict of the whole run, in which a crash counts as a violation.
func CheckFile(ctx context.Context, path string, o Options) (*Result, error) {
	options := o.internal()
	r, _ := pipeline.File(ctx, path, options) // the error is in the report
	return withPublicResult(pipeline.ForRun(r, path, options))
}

// DryRun reads and decodes the history at path as CheckFile does, but does not check it. It reports how the history was
// understood, as "pinyon check --dry-run" does. The report is never nil: after an error, it has what was understood
// until then.
func DryRun(ctx context.Context, path string, o Options) (*report.DryRun, error) {
	return pipeline.DryRun(ctx, path, o.internal())
}

// CheckRaw is CheckFile for a history of recorded values that is already in memory. It applies the
// options to h in place. Options for parsing a file are an error.
func CheckRaw(ctx context.Context, h *history.Raw, o Options) (*Result, error) {
	return withPublicResult(pipeline.Raw(ctx, h, o.internal()))
}

// Check checks a history of Go values against a Go model, which replaces the
// header's model and initial value. It does not modify h. Options for parsing a file or
// for decoding its values are an error.
func Check[S, In, Out any](ctx context.Context, h *history.Of[In, Out], m spec.Model[S, In, Out],
	o Options) (*Result, error) {
	return withPublicResult(pipeline.Typed(ctx, h, m, o.internal()))
}

// Follow is CheckFile for a history that is still being written. It returns at the first certain violation, or at
// the end of a pipe. When ctx is done, it returns the verdict so far. A violation is not certain while lines that
// are still to come could explain it, such as the write of a value that was read. If ctx ends in that state,
// Follow returns an error. Remarks for the user go to notice, which may be nil.
//
// A program that logs calls and returns on separate lines must write the line of a call (its "invoke") before it
// makes the call. For a history in Pinyon's own file format, the native format, linearizability and bounded
// staleness are checked in bounded memory; see [Following].
func Follow(ctx context.Context, path string, o Options, notice func(string)) (*Result, error) {
	options := o.internal()
	r, _ := follow.File(ctx, path, options, o.Following.internal(notice)) // the error is in the report
	return withPublicResult(pipeline.ForRun(r, path, options))
}

// ReadFile reads a history as CheckFile does, without checking it. The model and the reading rules, such as what a
// read of null means, go into its header, so that it keeps its verdict when it is written in another format. If
// the model is defined by a YAML file, the header gets only the file's name, so a written history needs a copy of
// that file beside it. If path is a directory of Jepsen's results, the header also gets the model and the level
// that CheckFile would infer. The report says which format was read, and what was skipped. A warning about how the
// file was read is an error, unless Options.Allow accepts it, since a check of the result could not repeat it.
func ReadFile(ctx context.Context, path string, o Options) (*history.Raw, *importers.Report, error) {
	return pipeline.ReadFile(ctx, path, o.internal())
}

// VerifyFile checks the proof at proofPath against the history at path, and returns the outcome and the
// proof. It does not use the search that found the verdict, so it can expose a bug there. A proof
// comes from [Result.Proof].
//
// The options override the proof's model and reading rules; its level and oracles cannot be changed. If Budget or
// MaxMemory runs out, or ctx ends, the proof is not checkable. VerifyFile does not wait for a step of the model then.
func VerifyFile(ctx context.Context, path, proofPath string, o Options) (verify.Result, *verify.File, error) {
	result, file, err := proof.Verify(ctx, path, proofPath, o.internal())
	if err == nil && result.Answer == verify.Accepted && file.Verdict == spec.Consistent.String() {
		if failure := read.RefuseFailedRuns(o.Allow, path); failure != nil { // a proof is only about the history
			result = verify.Result{Answer: verify.NotCheckable, Reason: failure.Error()}
		}
	}
	return result, file, err
}

// The classes of errors, for [errors.Is], each with the exit status that the pinyon command gives it.
// An error in none of them is an interrupt, or a failure of a Go model, level or oracle, or of Pinyon
// itself.
var (
	ErrOptions    = errs.ErrOptions    // the options are invalid; status 64
	ErrMalformed  = errs.ErrMalformed  // an input is malformed, or leaves the verdict open; status 65
	ErrUnreadable = errs.ErrUnreadable // an input cannot be read; status 66
)

// Kind is a verdict. Only Consistent is a pass.
type Kind = spec.Kind

// The verdicts.
const (
	Consistent = spec.Consistent // all that was asked was checked, and the level allows the history
	Violation  = spec.Violation  // the level does not allow it
	Unknown    = spec.Unknown    // undecided, e.g. because a budget ran out
	Vacuous    = spec.Vacuous    // no violation was found, but some or all of the question was not tested
)

// Result is the outcome of a check.
type Result struct {
	// Kind is Consistent only if Options.Allow has each warning that leaves something unchecked.
	Kind Kind
	// Report has the full verdict with its warnings, and the history as it was checked. Pass it to
	// package report for other output formats.
	Report report.Input
	// Definitions are the model, level and oracles that were used.
	Definitions Definitions

	details pipeline.Details // how the history was read, which Proof needs
}

// String explains the verdict as pinyon check does.
func (r *Result) String() string { return pipeline.Explain(&r.Report) }

// Proof returns the evidence for the verdict, with all that VerifyFile needs to
// read the history the same way. Write it with verify.WriteFile.
func (r *Result) Proof() (*verify.File, error) {
	return proof.Of(&pipeline.Result{Report: r.Report, Definitions: r.Definitions.internal(), Details: r.details})
}

// WriteCounterexample writes to path a few operations that by themselves show the first violation,
// and returns their number. The file is a history in the native format that is a violation even when it
// is checked without options. The YAML files of the model, level and oracles are copied next to it. It
// fails if the result is not a violation, and for the result of [Check], whose values are Go types.
// The only file that it replaces is an empty one or an earlier counterexample, and never the checked history.
func (r *Result) WriteCounterexample(ctx context.Context, path string) (int, error) {
	return pipeline.WriteCounterexample(ctx, &r.Report, r.Definitions.internal(), path)
}

// publicResult converts a result of package pipeline to the public type.
func publicResult(r *pipeline.Result) *Result {
	return &Result{Kind: r.Kind, Report: r.Report, Definitions: publicDefinitions(r.Definitions), details: r.Details}
}

// withPublicResult converts the result of a function of package pipeline, and passes on its error. Such
// a function returns a result even with an error, so r is never nil.
func withPublicResult(r *pipeline.Result, err error) (*Result, error) { return publicResult(r), err }
