package read

// This file chooses the reader for a history, and tells it what it must know of the model and the level.

import (
	"cmp"
	"context"
	"os"
	"slices"

	"pinyon/consistency/report"
	"pinyon/engine/history"
	"pinyon/engine/history/importers"
	"pinyon/internal/algo"
	"pinyon/internal/opname"
	"pinyon/internal/pipeline/definitions"
	"pinyon/internal/pipeline/errs"
	"pinyon/internal/pipeline/internal/merge"
	"pinyon/internal/pipeline/runfacts"
	"pinyon/internal/pipeline/segments"
	"pinyon/internal/pipeline/settings"
	"pinyon/models"
)

// takesOnlyTransactions reports whether the model's one operation is a transaction over several keys.
func takesOnlyTransactions(model models.Entry) bool {
	return model.NeverSplit && len(model.Ops) == 1 && model.Ops[0].F == "txn"
}

// History reads the segments of an endless run, one file, or the merged files of Options.Together. Parse.Content, if
// set, is a reader that takes the place of the file at path.
func History(ctx context.Context, path string, o *settings.Options) (*history.Raw, *importers.Report, error) {
	how := importerOptions(ctx, o)
	how.KeepsTable = o.SeeksViolation && how.Map != "" && !o.CanReadAgain(path) // its unused columns may matter
	if len(o.Together) == 0 && how.Content == nil && segments.In(path) {
		return readSegments(o, path, how)
	}
	if len(o.Together) > 0 {
		paths := append([]string{path}, o.Together...)
		if err := RefuseFailedRuns(o.Allow, paths...); err != nil {
			return nil, nil, err
		}
		return merge.Files(paths, how, o.OverriddenFields())
	}
	h, imported, err := importers.Load(path, how)
	if err != nil || !h.Header.LacksVersions || h.Header.Initial == history.Absent {
		return h, imported, err
	}
	if stated := h.Header.Initial; o.InitUnknown || cmp.Or(o.Init, stated) != stated {
		return nil, nil, errs.Usagef("--init: the conditions in %s were converted for the initial value %s; "+
			"check the original log instead", path, stated.Text())
	}
	return h, imported, nil
}

// RefuseFailedRuns returns an error if one of the paths is a run that cannot pass, whatever its history says. It serves
// the uses of a history that would lose the facts about the run, such as converting or merging it. allow has the
// codes of the warnings that such a run may have.
func RefuseFailedRuns(allow []string, paths ...string) error {
	for _, dir := range algo.Filter(paths, importers.IsRun) {
		run, err := runfacts.ReadSummary(dir)
		if err != nil {
			return err
		}
		if run == nil { // it is of an early release, and complete
			continue
		}
		run.Allow = allow
		if verdict, why := run.BestVerdict(); verdict != report.Consistent {
			return errs.Malformedf("%s: the run did not pass, whatever its history says (%s); "+
				"to use only the history, name its file", dir, why)
		}
	}
	return nil
}

// vocabulary is the operations of a model, as the reader of tables asks for them.
type vocabulary []models.OpDoc

// Operation implements importers.Vocabulary.
func (ops vocabulary) Operation(f string) (importers.Operation, bool) {
	at := opname.Find(f, len(ops), func(i int) (string, []string) { return ops[i].F, ops[i].Aliases })
	if at < 0 {
		return importers.Operation{}, false
	}
	return importers.Operation{Name: ops[at].F, HasInput: ops[at].In != "", HasOutput: ops[at].Out != ""}, true
}

// importerOptions adds to o.Parse what the importer must know of the model and the level.
func importerOptions(ctx context.Context, o *settings.Options) importers.Options {
	how := o.Parse
	how.Context = ctx
	model := o.Definitions.Model
	if len(model.Rules) == 1 { // a list of one model
		model = model.Rules[0].Model
	}
	// The importer needs some facts about the model. The output of etcd's robustness tests has both operations and
	// watches (subscriptions to changes), and the watches are read only for their own model.
	how.Watches = model.Traits.Watches
	// A table, such as a CSV file, may be read as SQL statements that form transactions, unless the model takes
	// only operations on one key. NeverSplit says that an operation may touch several.
	how.Statements = how.Statements || !o.Definitions.HasModel() || model.NeverSplit
	how.Transactional = takesOnlyTransactions(model)
	// The importer knows some built-in models by name. A model from a YAML file, whose source is Text, may have
	// any name, so that name is not passed on.
	if model.Text == "" {
		how.Model = model.Name
	}
	how.Vocabulary = vocabulary(model.Ops)
	if len(o.Ignore) > 0 {
		how.IsIgnored = func(f string) bool {
			return slices.ContainsFunc(o.Ignore, func(pattern string) bool { return models.MatchesOperation(pattern, f) })
		}
	}
	how.StrictKeys = !o.Verifying
	how.IgnoresNamedUnits = o.Verifying
	how.MeasuresTime = o.MeasuresTime() && !o.TriesUnits
	how.Keyed = settings.ParseKeyed(how.Keyed).Pairs // package interpret takes any fields
	how.Initial = o.Init
	how.InitialIsUnknown = o.InitUnknown || o.Converting && o.Init == history.Absent // a later check may state any
	how.ReadsAreFresh = !o.Converting && cmp.Or(o.Definitions.Level.Name, "linearizable") == "linearizable" &&
		o.Level != definitions.AllLevels
	how.EqualNumbers = o.Numeric == "equal"
	if how.Stdin == nil {
		how.Stdin = os.Stdin
	}
	if o.ClockError != nil {
		how.ClockError = int64(*o.ClockError)
		how.ExactTimes = how.ExactTimes || how.ClockError == 0
	}
	return how
}
