package interpret

// This file has the result of this stage, and gets it from a file.

import (
	"context"
	"fmt"

	"pinyon/consistency/anomaly"
	"pinyon/consistency/report"
	"pinyon/engine/history"
	"pinyon/engine/history/importers"
	"pinyon/engine/history/importers/table"
	"pinyon/engine/spec"
	"pinyon/internal/algo"
	"pinyon/internal/phrase"
	"pinyon/internal/pipeline/errs"
	"pinyon/internal/pipeline/internal/retries"
	"pinyon/internal/pipeline/read"
	"pinyon/internal/pipeline/settings"
	"pinyon/internal/reading"
	"pinyon/internal/remark"
)

// Input is a valid history with the reading rules applied.
type Input struct {
	Raw      *history.Raw
	Imported *importers.Report // how the file was read
	Rules    report.Rules      // the reading rules, as the report shows them
	// The header as the file has it, before options and defaults were written into Raw.Header.
	Claim      history.Header
	unfiltered *history.Raw // with the ignored operations; nil: there are none
	Answers    string       // the statements of --answer and of the header, which have been applied
	// ignored has the indexes in unfiltered of the ignored calls, by their name.
	ignored map[string][]int32
	// AnswerRemarks says what those statements did.
	AnswerRemarks answerRemarks
	RetryDoubts   retries.Doubts
	Attempts      *history.Raw // the history before its retries were joined; nil if it has none
	Repeated      []int        // see retries.Joined
	// DisputedResult is the error that takes the place of any verdict but a violation, or nil; see retries.Joined.
	DisputedResult error
	TwoRuns        []retries.TwoRuns // Bind makes each of these a violation

	// WithDecimalHints is the history before --numeric equal changed its hints. It is nil unless some hint changed, and
	// a proof is being verified.
	WithDecimalHints *history.Raw
}

// Load reads the history at path. It returns as soon as ctx is done, even if
// reading is blocked on a pipe.
func Load(ctx context.Context, path string, o *settings.Options) (*Input, error) {
	if _, err := table.MappingOf(o.Parse); err != nil {
		return nil, errs.Usagef("--map: %w", err)
	}
	var input *Input
	done := make(chan error, 1)
	go func() {
		done <- spec.Guarded(func() error {
			h, imported, err := read.History(ctx, path, o)
			if err != nil {
				return errs.Unreadable(err)
			}
			// Without recorded times, the positions of the events in the file serve as times. An empty history
			// has no event that lacks a time.
			h.Untimed = !imported.Timed && h.Len() > 0
			input, err = Prepare(h, imported, o)
			return err
		})
	}()
	select {
	case err := <-done:
		if ctx.Err() == nil && len(o.Together) > 0 { // an error names its own file
			return input, err
		}
		if ctx.Err() == nil {
			return input, errs.Located(path, err)
		}
	case <-ctx.Done():
	}
	return nil, errs.In(ctx.Err(), fmt.Errorf("%s: interrupted while reading", path))
}

// Note adds a notice about how the file was read for each text that is not empty.
func (input *Input) Note(texts ...string) { remark.FileReading.Note(&input.Imported.Remarks, texts...) }

// Notices are what the import did that a reader would not expect.
func (input *Input) Notices() spec.Remarks {
	list := input.Imported.Notices()
	if n := input.Imported.Skipped; n > 0 {
		remark.FileReading.Note(&list, fmt.Sprintf("lines that were not read as operations: %d (-v shows the first)", n))
	}
	if dropped := input.Imported.Dropped; len(dropped) > 0 {
		remark.FileReading.Note(&list, "not used in the check: "+SomeCounts(dropped))
	}
	return list
}

// RecordAssumptions completes the header of a history that is to be converted. It marks the rules that Pinyon only
// assumed, so that a check of the new file has the same doubts as a check of the original.
func (input *Input) RecordAssumptions(o *settings.Options) {
	header := &input.Raw.Header
	header.ConvertedFrom = input.Raw.Format
	header.NilReadAssumed = !input.StatesNilRead(o)
	header.OrderAssumed = o.Parse.Order == ""
	answers, _ := reading.ParseAnswers(input.Answers) // applyAnswers has reported any mistake
	header.Answers = answers.RemainingForMerge()
	header.AppliedAnswers = phrase.Join(input.StatedAnswers(o), ",", reading.Statement.String)
}

// StatedAnswers returns the statements about results that somebody has made, also for the original of a converted file.
// The history has been rewritten by all of them.
func (input *Input) StatedAnswers(o *settings.Options) reading.Answers {
	ofFlag, _ := reading.ParseAnswers(o.Answers) // Prepare has reported any mistake in these
	ofHeader, _ := reading.ParseAnswers(input.Claim.Answers)
	applied, _ := reading.ParseAnswers(input.Claim.AppliedAnswers)
	stated := ofFlag
	if input.Claim.ConvertedFrom == "" { // otherwise the conversion has derived them from the applied ones
		stated = algo.AppendNew(stated, algo.Filter(ofHeader, func(s reading.Statement) bool {
			return !ofHeader.IsLeftByConversion(s)
		})...)
	}
	return algo.AppendNew(stated, applied...)
}

// StatesNilRead reports whether the user or the file has said what a read of null means.
func (input *Input) StatesNilRead(o *settings.Options) bool {
	return o.NilRead != "" || input.Claim.NilRead != "" && !input.Claim.NilReadAssumed
}

// copyOperations lets an edit change the operations of the input.
func (input *Input) copyOperations() { input.Raw = input.Raw.Select(algo.Identity(input.Raw.Len())) }

// SomeCounts is like SomeNames, and says how often each name occurred.
func SomeCounts(counts map[string]int) string {
	return SomeNames(phrase.Each(algo.SortedKeys(counts), func(name string) string {
		return name + " (" + phrase.Count(counts[name], "time") + ")"
	}))
}

// SomeNames lists names, but not too many.
func SomeNames(names []string) string {
	const most = 12
	shown := phrase.Join(names[:min(len(names), most)], ", ", func(name string) string { return anomaly.Clip(name, 60) })
	if len(names) > most {
		return fmt.Sprintf("%s and %d more", shown, len(names)-most)
	}
	return shown
}
