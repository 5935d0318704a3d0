package pipeline

// This file adds a proposal to the error about a table that cannot be read as it is: a whole command line with which
// it can. Package propose drafts the flags, and this file tries them. If there are several drafts, or doubts about
// one, it checks the file with each to see whether that matters.

import (
	"cmp"
	"context"
	"errors"
	"fmt"
	"os"
	"slices"
	"strings"

	"pinyon/engine/history"
	"pinyon/engine/history/importers"
	"pinyon/engine/spec"
	"pinyon/internal/phrase"
	"pinyon/internal/pipeline/errs"
	"pinyon/internal/pipeline/internal/propose"
)

// withProposal returns the error for the file at path, which could not be read because of cause. If the file is a
// table and the user has not described it, the error proposes flags. Otherwise it is cause.
func withProposal(ctx context.Context, path string, o Options, cause error) error {
	malformed, isMalformed := errors.AsType[*history.Error](cause)
	if !isMalformed || o.Parse.Map != "" || cmp.Or(o.Parse.Format, "table") != "table" || len(o.Together) > 0 {
		return cause
	}
	// If the format was recognized, its own error helps more, and a mapping might only hide the mistake. But if the
	// very first row does not fit, the format may have been mistaken.
	isRecognized := !strings.HasPrefix(malformed.Msg, "unknown history format")
	if isRecognized && (malformed.Line < 1 || malformed.Line > 2) {
		return cause
	}
	// A pipe cannot be read a second time.
	if info, err := os.Stat(path); err != nil || !info.Mode().IsRegular() || o.Parse.Content != nil {
		return cause
	}
	sample, err := importers.ReadSample(path, importers.Options{Context: ctx, MaxUnpacked: o.Parse.MaxUnpacked})
	if err != nil || len(sample.Rows) == 0 {
		return cause
	}
	// Many logs have a field type or event, which is enough to suggest a format. Few have the field f of those formats.
	has := func(column string) bool { return slices.Contains(sample.Columns, column) }
	if isRecognized && (has("f") || has("pinyon") || !has("type") && !has("event")) {
		return cause
	}
	draft, err := chooseDraft(ctx, path, o, sample)
	if isRecognized && draft.Map == "" {
		return cause
	}
	message := "the file is a table in no known format, so --map must say what its columns mean. "
	if err == nil {
		message += "Pinyon proposes:\n\n" + draft.Advice(path)
	} else {
		message += phrase.Printable(fmt.Sprintf("They are %s.", strings.Join(sample.Columns, ", "))) +
			"\nPinyon cannot propose a command: " + phrase.Printable(err.Error()) + "."
		if draft.Map != "" {
			message += "\nIf you settle that, this mapping is a start: " + phrase.Printable(phrase.ShellWord(draft.Map))
		}
		message += "\nSee `pinyon help formats`."
	}
	proposal := *malformed
	proposal.Msg = message
	return errs.Classify(&proposal)
}

// Limits on the work of comparing drafts. They count rows and states, so that the advice is the same on every machine.
const (
	maxRowsToCompare   = 2_000_000
	maxStatesToCompare = 1_000_000
)

// chooseDraft returns the likeliest draft with which the file can be read, provided that no doubt about it bears on the
// verdict. Otherwise the error says what the user must settle, and the draft, if any, is the one to start from.
func chooseDraft(ctx context.Context, path string, o Options, sample *importers.Sample) (propose.Draft, error) {
	given := propose.Given{Model: o.Model, Level: cmp.Or(o.Level, o.MaxStaleness)}
	given.HasInit = o.InitUnknown || o.Init != history.Absent
	drafts, err := propose.Drafts(sample, given)
	if err != nil {
		return propose.Draft{}, err
	}
	if len(drafts)*sample.Total > maxRowsToCompare && len(drafts) > 1 {
		return drafts[0], fmt.Errorf("the file is too large to compare its readings. %s",
			drafts[0].Difference(drafts[1]))
	}
	var chosen *propose.Draft
	var verdict spec.Kind
	var firstErr error
	for _, draft := range drafts {
		trial := adoptOptions(&draft, o)
		if _, err := DryRun(ctx, path, trial); err != nil {
			// The advice in such an error is about the draft, and could mislead if the draft is wrong.
			problem, _, _ := strings.Cut(err.Error(), "; ")
			firstErr = cmp.Or(firstErr, fmt.Errorf("its best guess fails, perhaps because it is wrong: %s", problem))
			continue
		}
		if len(drafts) == 1 && draft.MayHide == nil && draft.MayExcuse == nil {
			return draft, nil
		}
		kind, err := verdictOf(ctx, path, trial)
		switch {
		case err != nil:
			return draft, err
		case kind == spec.Violation && draft.MayExcuse != nil:
			return draft, errors.New(draft.MayExcuse[0])
		case kind != spec.Violation && draft.MayHide != nil:
			return draft, errors.New(draft.MayHide[0])
		case chosen == nil:
			chosen = &draft
			verdict = kind
		case kind != verdict:
			return *chosen, fmt.Errorf("the verdict depends on something that the log does not say. %s",
				chosen.Difference(draft))
		}
	}
	if chosen == nil {
		return drafts[0], firstErr
	}
	return *chosen, nil
}

// adoptOptions puts the user's flags into a draft, in place of its own, and returns the options for trying it.
func adoptOptions(draft *propose.Draft, o Options) Options {
	draft.Model = cmp.Or(o.Model, draft.Model)
	draft.Level = cmp.Or(o.Level, draft.Level)
	draft.Ignore = o.Ignore
	draft.Async = o.Parse.Async
	draft.NilRead = o.NilRead
	draft.FailCas = o.FailCas
	draft.Numeric = o.Numeric
	draft.Ties = o.Ties
	if draft.MaxStaleness = o.MaxStaleness; o.MaxStaleness != "" {
		draft.Level = ""
	}
	if o.ClockError != nil {
		draft.ClockError = o.ClockError.String()
	}
	if o.InitUnknown {
		draft.Init = "unknown"
	} else if o.Init != history.Absent {
		draft.Init = o.Init.Text()
	}
	trial := Options{
		Model: draft.Model, Level: draft.Level, MaxStaleness: o.MaxStaleness, Ignore: o.Ignore,
		ClockError: o.ClockError, NilRead: o.NilRead, FailCas: o.FailCas, Numeric: o.Numeric, Ties: o.Ties,
		InitUnknown: draft.Init == "unknown", NoAdvice: true,
		Answers: o.Answers, ExactAnswers: true, // the proposed command will ask about doubtful results
	}
	trial.Init, _ = history.ParseValue(draft.Init) // it stays Absent for "" and "unknown"
	trial.Parse = importers.Options{Map: draft.Map, Async: o.Parse.Async, MaxUnpacked: o.Parse.MaxUnpacked}
	trial.Engine.MaxStates = maxStatesToCompare
	return trial
}

// verdictOf checks the file with the options of a draft. It returns Violation if that finds one, and else Consistent.
func verdictOf(ctx context.Context, path string, trial Options) (spec.Kind, error) {
	result, err := File(ctx, path, trial)
	if err != nil {
		return 0, err
	}
	// An analysis has no budget. Its verdict is unknown if the log ends too early to show a loss.
	if _, isAnalysis := result.Definitions.Model.Analysis(); result.Kind == spec.Unknown && !isAnalysis {
		return 0, errors.New("the log has several readings, and comparing their verdicts takes too long")
	}
	if result.Kind == spec.Violation {
		return spec.Violation, nil
	}
	return spec.Consistent, nil
}
