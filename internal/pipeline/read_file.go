package pipeline

import (
	"context"
	"errors"
	"fmt"

	"pinyon/consistency/report"
	"pinyon/engine/history"
	"pinyon/engine/history/importers"
	"pinyon/engine/spec"
	"pinyon/internal/pipeline/definitions"
	"pinyon/internal/pipeline/dryrun"
	"pinyon/internal/pipeline/errs"
	"pinyon/internal/pipeline/explain"
	"pinyon/internal/pipeline/internal/infer"
	"pinyon/internal/pipeline/interpret"
	"pinyon/internal/pipeline/read"
	"pinyon/internal/remark"
	"pinyon/models"
)

// ReadFile reads a history without checking it, as for converting it to another format. It implements
// pinyon.ReadFile.
func ReadFile(ctx context.Context, path string, o Options) (*history.Raw, *importers.Report, error) {
	var err error
	if o.Definitions, err = o.Resolve(nil); err != nil {
		return nil, nil, err
	}
	o.Converting = true
	input, err := interpret.Load(ctx, path, &o)
	if malformed, ok := errors.AsType[*history.Error](err); ok && malformed.NoFormat {
		err = fmt.Errorf("%w. pinyon check can draft such a mapping", err)
	}
	if err != nil {
		return nil, nil, errs.Classify(err)
	}
	doubts := explain.LostInConversion(input, &o)
	if failure := read.RefuseFailedRuns(o.Allow, path); failure != nil {
		doubts = append(doubts, remark.RunFailed.Warning("the run did not pass", failure.Error()))
	}
	if question := o.Policy().Ask(doubts); question != nil {
		return nil, nil, errs.Classify(errs.Malformedf(
			"%s: a check of the converted history would not know of these doubts:\n  %w",
			o.Title(path), question))
	}
	input.RecordAssumptions(&o)
	// Reject a header that names an unknown model, or a model file in another directory. The header may list
	// several models, for different keys, and EachModel visits each.
	_, err = definitions.EachModel(input.Raw.Header.Model, func(r definitions.ModelRule) (e models.Entry, err error) {
		switch name := r.Model; {
		case name == "" || o.Model != "":
		case definitions.IsFile(name): // it need not exist yet
			_, err = definitions.PathBeside(&input.Raw.About, "model", name)
		default:
			_, err = definitions.Models.Resolve(name, &input.Raw.About, nil /* loaded files */)
		}
		return e, err
	})
	if err != nil {
		return nil, nil, err
	}
	// Inference can wait for the check, unless the history is in the output directory ("store") of a Jepsen run.
	// It then needs the other files there, which a converted history would no longer have beside it.
	if !infer.InStore(input.Imported.Path) {
		return input.Raw, input.Imported, nil
	}
	if notices, _, err := input.InferHeader(&o); err == nil { // else a check will ask for the model or the level
		input.Imported.Remarks.AddRemarks(notices...)
	}
	return input.Raw, input.Imported, nil
}

// DryRun reports how the history at path is understood. It implements pinyon.DryRun. The report is never nil, and
// also has the error.
func DryRun(ctx context.Context, path string, o Options) (*report.DryRun, error) {
	out := newDryRun(path, o)
	run := func() error {
		err := describe(ctx, out, path, &o)
		if err != nil && out.Format == "" { // the file could not be read
			return withDraft(ctx, path, o, err)
		}
		return withRestOfMapping(ctx, path, o, err)
	}
	var err error
	if o.Definitions, err = o.Resolve(nil); err == nil {
		err = spec.Guarded(run)
	}
	out.Err = errs.Classify(err)
	return out, out.Err
}

func newDryRun(path string, o Options) *report.DryRun {
	return &report.DryRun{
		Path:    o.Title(path),
		Oracles: []report.DryRunOracle{}, Kinds: []report.OperationKind{}, Unused: []report.Unused{},
		Assumptions: []string{}, Notices: []string{}, Warnings: []string{},
	}
}

// describe reads and decodes the history at path, and fills in out. The definitions of o must be resolved.
func describe(ctx context.Context, out *report.DryRun, path string, o *Options) error {
	o.Parse.Transcript = &importers.Transcript{}
	input, err := interpret.Load(ctx, path, o)
	if err != nil {
		return err
	}
	return dryrun.Describe(ctx, out, input, o)
}
