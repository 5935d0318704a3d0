package pipeline

// This file adds a proposal to the error about a table that cannot be read as it is: a whole command line with which
// it can. Package propose drafts the flags, and this file tries them. If there are several drafts, or doubts about
// one, it checks the file with each to see whether that matters.

import (
	"cmp"
	"context"
	"errors"
	"fmt"
	"slices"
	"strings"

	"pinyon/consistency"
	"pinyon/engine/history"
	"pinyon/engine/history/importers"
	"pinyon/engine/spec"
	"pinyon/internal/algo"
	"pinyon/internal/phrase"
	"pinyon/internal/pipeline/definitions"
	"pinyon/internal/pipeline/errs"
	"pinyon/internal/pipeline/internal/propose"
	"pinyon/internal/remark"
)

// convertAdvice leads to the way in that is always open.
const convertAdvice = "Any log can be converted with jq or a short script: see docs/guides/converting-a-log.md."

// withProposal returns the error for the file at path, which could not be read because of cause. If the file is a
// table that the user has not fully described, the error proposes flags or asks a question. Otherwise it is cause.
func withProposal(ctx context.Context, path string, o Options, cause error) error {
	mapping, mappingErr := o.Parse.Mapping()
	malformed, isMalformed := errors.AsType[*history.Error](cause)
	switch {
	case errors.Is(mappingErr, importers.ErrIncomplete):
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
	log := readLog(ctx, path, o)
	reworded := *malformed
	switch {
	case log == nil && isUnknown:
		reworded.Msg += ". " + convertAdvice
	case isUnknown:
		advice, _ := advise(ctx, path, o, log)
		reworded.Msg = "the file is a table in no known format, so --map must say what its columns mean. " + advice
	// A format's own error helps more, and a mapping might only hide the mistake. But if the very first row does not
	// fit, the format may have been mistaken, unless the file has Pinyon's header.
	case log == nil, !log.StartsAt(malformed.Path, malformed.Line), log.Has("pinyon"), log.Columns() == nil:
		return cause
	default:
		reworded.Msg += ". The format was detected from the first rows. If the file is a table of your own, " +
			"add --format table, and Pinyon will help with a mapping."
		if advice, proposed := advise(ctx, path, o, log); proposed != nil {
			reworded.Msg = malformed.Msg + "\nThe file can also be read as a table. " + advice
		}
	}
	return errs.Classify(&reworded)
}

// withRestOfMapping returns cause, which may be nil. If it is about a history whose mapping has no inputs or no
// outputs, it gets a proposal for the rest.
func withRestOfMapping(ctx context.Context, path string, o Options, cause error) error {
	if cause == nil || o.Parse.Map == "" {
		return cause
	}
	if mapping, _ := o.Parse.Mapping(); mapping == nil || !mapping.HasColumns() || mapping.HasValues() {
		return cause
	}
	return completeMapping(ctx, path, o, cause)
}

// completeMapping returns a proposal or a question for an error that a partial mapping has caused.
func completeMapping(ctx context.Context, path string, o Options, cause error) error {
	log := readLog(ctx, path, o)
	if log == nil {
		return cause
	}
	advice, proposed := advise(ctx, path, o, log)
	// Pinyon's own questions ask for one part of a mapping at a time, so it is no mistake that the rest is missing.
	if _, err := o.Parse.Mapping(); errors.Is(err, importers.ErrIncomplete) {
		return errs.Usagef("--map does not yet describe the whole file. %s", advice)
	}
	if proposed != nil && addsNothing(proposed.Map, o.Parse.Map) { // it would advise the command that has just failed
		return cause
	}
	return fmt.Errorf("%w\n%s", errs.Classify(cause), advice)
}

// addsNothing reports whether the mapping given has every part of the mapping proposed.
func addsNothing(proposed, given string) bool {
	parts := strings.Split(given, ",")
	return algo.All(strings.Split(proposed, ","), func(part string) bool { return slices.Contains(parts, part) })
}

// readLog reads the files of the history as one table. It returns nil if they are none, or cannot be read again.
func readLog(ctx context.Context, path string, o Options) *propose.Log {
	if !o.CanReadAgain(path) || o.IsDraft {
		return nil
	}
	how := importers.Options{Context: ctx, MaxUnpacked: o.Parse.MaxUnpacked, Map: o.Parse.Map}
	return propose.Read(append([]string{path}, o.Together...), how)
}

// maxColumnsToList keeps a question short if the fields of some object are data, such as keys.
const maxColumnsToList = 40

// advise returns a proposal for a log, and its draft. Without a draft, the text says what the user must settle first.
func advise(ctx context.Context, path string, o Options, log *propose.Log) (text string, proposed *propose.Draft) {
	draft, err := chooseDraft(ctx, path, o, log)
	if err == nil {
		return "Pinyon proposes:\n\n" + draft.Advice(command(ctx, &o, path)), &draft
	}
	var lines []string
	if columns := log.Columns(); columns != nil {
		if len(columns) > maxColumnsToList {
			columns = append(columns[:maxColumnsToList], "and others")
		}
		lines = append(lines, "The columns are "+strings.Join(columns, ", ")+".")
	}
	lines = append(lines, "Pinyon cannot propose a command: "+err.Error()+".")
	switch {
	case draft.Map != "":
		flags := draft.Command(command(ctx, &o, path)).Flags()
		lines = append(lines, "Once you have settled that, these flags are a start: "+flags)
	case propose.IsDeadEnd(err):
	case o.Parse.Map != "":
		lines = append(lines, "Run the command again with your answer, and Pinyon will propose the rest. Keep --map "+
			phrase.ShellWord(o.Parse.Map)+", and add to it after a comma.")
	default:
		lines = append(lines, "Run the command again with your answer, and Pinyon will propose the rest.")
	}
	lines = append(lines, "`pinyon help formats` describes --map. "+convertAdvice)
	return phrase.Join(lines, "\n", phrase.Printable), nil
}

// Limits on the work of comparing drafts. They count rows and states, so that the advice is the same on every machine.
const (
	maxRowsToCompare   = 2_000_000
	maxStatesToCompare = 1_000_000
)

// chooseDraft returns the likeliest draft with which the file can be read, provided that no doubt about it bears on the
// verdict. Otherwise the error says what the user must settle. If no flag can settle it, there is also a draft to
// start from.
func chooseDraft(ctx context.Context, path string, o Options, log *propose.Log) (propose.Draft, error) {
	given := propose.Given{Model: o.Model, Level: cmp.Or(o.Level, o.MaxStaleness), InOrder: o.Parse.Order == "file"}
	given.HasInit = o.InitUnknown || o.Init != history.Absent
	given.MeasuresTime = o.MeasuresTime()
	model := o.Definitions.Model
	if _, isRegistered := definitions.Models.Registered()[model.Name]; isRegistered || model.Text != "" {
		given.Custom = &model
	}
	given.Hints = definitions.HintsOf(o.Definitions.Oracles)
	drafts, err := log.Drafts(given)
	if err != nil {
		return propose.Draft{}, err
	}
	if len(drafts)*log.Rows() > maxRowsToCompare && len(drafts) > 1 {
		return propose.Draft{}, fmt.Errorf("the file is too large to compare its readings. %s",
			drafts[0].Difference(drafts[1]))
	}
	var chosen *propose.Draft
	var chosenFails bool
	var firstErr, doubt error
	for i := range drafts {
		draft := &drafts[i]
		trial := AdoptOptions(draft, o)
		if chosen != nil && !chosenFails && draft.OnlyRelaxes(*chosen) {
			continue // it would pass too, and a check reads the whole file
		}
		needsVerdict := len(drafts) > 1 || draft.MayHide != nil || draft.MayExcuse != nil
		var fails bool
		var err, unreadable error
		if needsVerdict {
			fails, err = findsViolation(ctx, path, trial)
		}
		if !needsVerdict || err != nil { // a verdict shows that the file can be read
			_, unreadable = DryRun(ctx, path, trial)
		}
		switch {
		case unreadable != nil:
			// The advice in such an error is about the draft, and could mislead if the draft is wrong.
			problem, _, _ := strings.Cut(unreadable.Error(), "; ")
			firstErr = cmp.Or(firstErr, fmt.Errorf("its best guess fails, perhaps because it is wrong: %s. If it is "+
				"right, run the flags below to see what to do", problem))
			continue
		case !needsVerdict:
			return *draft, nil
		case err != nil && len(drafts) > 1:
			return *draft, fmt.Errorf("%w. %s", err, drafts[0].Difference(drafts[1]))
		case err != nil:
			return *draft, err
		case chosen == nil:
			chosen = draft
			chosenFails = fails
		case fails != chosenFails:
			return propose.Draft{}, fmt.Errorf("the verdict depends on something that the log does not say. %s",
				chosen.Difference(*draft))
		}
		switch {
		case fails && draft.MayExcuse != nil:
			doubt = cmp.Or(doubt, errors.New(draft.MayExcuse[0]))
		case !fails && draft.MayHide != nil:
			doubt = cmp.Or(doubt, errors.New(draft.MayHide[0]))
		}
	}
	if chosen == nil {
		return drafts[0], firstErr
	}
	return *chosen, doubt
}

// AdoptOptions removes from a draft what the user has settled, and returns the options for trying it. Like the proposed
// command, they are the user's own, with the rest from the draft.
func AdoptOptions(draft *propose.Draft, o Options) Options {
	if o.Definitions.HasModel() {
		draft.Model = ""
	}
	if o.Level != "" || o.Definitions.Level.Name != "" {
		draft.Level = ""
	}
	o.Model = cmp.Or(o.Model, draft.Model)
	o.Level = cmp.Or(o.Level, draft.Level)
	o.Answers = cmp.Or(o.Answers, draft.Answers)
	if !o.InitUnknown && o.Init == history.Absent {
		o.InitUnknown = draft.Init == "unknown"
		o.Init, _ = history.ParseValue(draft.Init) // it stays Absent for "" and "unknown"
	}
	o.Parse.Map = draft.Map
	o.Parse.Transcript = nil
	o.ExactAnswers = true // the proposed command will ask about doubtful results
	o.IsDraft = true
	o.TriesUnits = false
	// Only the verdict is needed, and the same on every machine.
	o.Engine = consistency.Options{MaxStates: maxStatesToCompare, MaxMemory: o.Engine.MaxMemory}
	o.Allow = remark.AllWarnings()
	o.NoAdvice = true
	o.Anomalies = false
	o.Staleness = false
	o.ViolationFound = nil
	return o
}

// findsViolation checks the file with the options of a draft.
func findsViolation(ctx context.Context, path string, trial Options) (bool, error) {
	result, err := File(ctx, path, trial)
	if err != nil {
		return false, err
	}
	// An analysis has no budget. Its verdict is unknown if the log ends too early to show a loss.
	if _, isAnalysis := result.Definitions.Model.Analysis(); result.Kind == spec.Unknown && !isAnalysis {
		return false, errors.New("the log has several readings, and comparing their verdicts takes too long")
	}
	return result.Kind == spec.Violation, nil
}
