package pipeline

// This file adds the draft of a mapping to the error about a table that cannot be read as it is.

import (
	"cmp"
	"context"
	"errors"
	"fmt"

	"pinyon/engine/history"
	"pinyon/engine/history/importers"
	"pinyon/engine/history/importers/table"
	"pinyon/internal/pipeline/definitions"
	"pinyon/internal/pipeline/errs"
	"pinyon/internal/pipeline/internal/draft"
	"pinyon/internal/pipeline/read"
	"pinyon/internal/remark"
)

// convertAdvice leads to the way in that is always open.
const convertAdvice = "Any log can be converted with jq or a short script: see docs/guides/converting-a-log.md."

// withDraft returns the error for the file at path, which could not be read because of cause. If the file is a table
// that the user has not fully described, the error has the draft of a mapping. Otherwise it is cause.
func withDraft(ctx context.Context, path string, o Options, cause error) error {
	mapping, mappingErr := table.MappingOf(o.Parse)
	malformed, isMalformed := errors.AsType[*history.Error](cause)
	switch {
	case errors.Is(mappingErr, table.ErrIncomplete):
		return completeMapping(ctx, path, o, cause)
	case !isMalformed, mappingErr != nil, cmp.Or(o.Parse.Format, "table") != "table":
		return cause
	// With only in= and out=, the rows were read as whole transactions. If the first is none, the mapping is just partial.
	case mapping.HasColumns() && !mapping.HasOperation() && malformed.Line <= 2:
		return completeMapping(ctx, path, o, cause)
	case mapping.HasColumns():
		return withRestOfMapping(ctx, path, o, cause)
	}
	isUnknown := o.Parse.Format == "table" || malformed.NoFormat
	d, err := newDraft(ctx, path, o)
	reworded := *malformed
	switch {
	case isUnknown && errors.Is(err, draft.ErrNoTable):
		reworded.Msg += ". " + convertAdvice
	case isUnknown && err != nil:
		return errs.Classify(errs.Malformedf("%w. %s", err, convertAdvice))
	case isUnknown:
		reworded.Msg = "the file is a table in no known format, so --map must say what its columns mean. " +
			sayDraft(ctx, path, o, d)
	// A format's own error helps more, and a mapping might only hide the mistake. But if the very first row does not
	// fit, the format may have been mistaken, unless the file has Pinyon's header.
	case err != nil, !d.StartsAt(malformed.Path, malformed.Line), d.Has("pinyon"):
		return cause
	case !d.HasOperation():
		reworded.Msg += ". The format was detected from the first rows. If the file is a table of your own, " +
			"add --format table, and Pinyon will draft a mapping."
	default:
		reworded.Msg += "\nThe file can also be read as a table. " + sayDraft(ctx, path, o, d)
	}
	return errs.Classify(&reworded)
}

// withRestOfMapping returns cause, which may be nil. If it is about a table whose mapping leaves questions open, it
// gets a draft that asks them all. The reader would stop at each in turn.
func withRestOfMapping(ctx context.Context, path string, o Options, cause error) error {
	if cause == nil || o.Parse.Map == "" {
		return cause
	}
	if mapping, _ := table.MappingOf(o.Parse); mapping == nil || !mapping.HasColumns() {
		return cause
	}
	return completeMapping(ctx, path, o, cause)
}

// completeMapping adds a draft to an error that a partial mapping has caused.
func completeMapping(ctx context.Context, path string, o Options, cause error) error {
	d, err := newDraft(ctx, path, o)
	_, mappingErr := table.MappingOf(o.Parse)
	isIncomplete := errors.Is(mappingErr, table.ErrIncomplete)
	switch {
	case errors.Is(err, draft.ErrNoTable), err != nil && !isIncomplete:
		return cause
	case err != nil:
		return errs.Classify(err)
	case isIncomplete:
		return errs.Usagef("--map does not yet describe the whole file. %s", sayDraft(ctx, path, o, d))
	case d.AddsNothing(): // it would advise the command that has just failed
		return cause
	}
	return fmt.Errorf("%w\n%s", errs.Classify(cause), sayDraft(ctx, path, o, d))
}

// newDraft reads the files of the history as one table. A pipe counts as none, since it cannot be read again.
func newDraft(ctx context.Context, path string, o Options) (*draft.Draft, error) {
	if !o.CanReadAgain(path) {
		return nil, draft.ErrNoTable
	}
	given := draft.Given{Hints: definitions.HintsOf(o.Definitions.Oracles)}
	mapping, err := table.MappingOf(o.Parse)
	given.HasAllColumns = err == nil && mapping.HasOperation() && mapping.HasValues()
	given.Options = importers.Options{Context: ctx, MaxUnpacked: o.Parse.MaxUnpacked, Map: o.Parse.Map, Order: o.Parse.Order}
	if o.Definitions.HasModel() {
		given.Model = &o.Definitions.Model
		given.Vocabulary = read.VocabularyOf(o.Definitions.Model)
	}
	return draft.New(append([]string{path}, o.Together...), given)
}

// maxRowsToTry limits the tables that are read on trial, so that a draft never takes as long as a check.
const maxRowsToTry = 20_000

// sayDraft returns the text of d. It reads the table on trial, to tell now what the next command would refuse.
func sayDraft(ctx context.Context, path string, o Options, d *draft.Draft) string {
	trial := o
	trial.Parse.Map = d.Trial()
	trial.Allow = remark.AllWarnings()
	described := newDryRun(path, trial)
	var refusal error
	if mapping, err := table.MappingOf(trial.Parse); err == nil && mapping.HasColumns() && d.Rows() <= maxRowsToTry {
		refusal = describe(ctx, described, path, &trial)
	} else if d.Map() == trial.Parse.Map { // no answer will complete the mapping
		refusal = err
	}
	return "Here is a draft:\n" + d.Text(command(ctx, &o, path), described.Model, refusal) +
		"\nIf the objects did not start empty, add --init. `pinyon help formats` describes --map. " + convertAdvice
}
