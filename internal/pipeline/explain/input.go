package explain

import (
	"errors"
	"fmt"
	"slices"

	"pinyon/consistency"
	"pinyon/consistency/report"
	"pinyon/engine/history/importers"
	"pinyon/engine/spec"
	"pinyon/internal/algo"
	"pinyon/internal/phrase"
	"pinyon/internal/pipeline/decide"
	"pinyon/internal/pipeline/interpret"
	"pinyon/internal/pipeline/read"
	"pinyon/internal/pipeline/reconsider"
	"pinyon/internal/pipeline/segments"
	"pinyon/internal/pipeline/settings"
	"pinyon/internal/remark"
	"pinyon/models"
)

// Input adds the remarks that follow from the verdict and from how the history was read.
func Input(r *decide.Result, input *interpret.Input, o *settings.Options) {
	warnOfUnusedAnswers(r, input, o)
	noteOriginalChecker(r, input.Imported, o)
	warnOfImport(r, input.Imported)
	warnOfAssumedUnit(r, input, o)
	noteAbortedReads(r, input.Imported)
	warnOfRetries(r, input)
	ReportSettings(r, o, &input.Claim)
}

// noteOriginalChecker adds a notice if the recording comes with the verdict of another checker, such as Jepsen's
// results.edn, and that verdict differs. The argument of Disputes says whether our own verdict is a pass, and
// Results is the other verdict as text.
func noteOriginalChecker(r *decide.Result, imported *importers.Report, o *settings.Options) {
	switch kind := r.Report.Verdict.Kind; {
	case kind == spec.Violation && imported.Disputes(false):
		remark.Dispute.Note(&r.Report, "the test's own checker disagrees, "+
			"perhaps because it checks a weaker property: "+imported.Results)
	case kind == spec.Consistent && imported.Disputes(true) && o.Key == nil:
		remark.Dispute.Note(&r.Report, "the test's own checker disagrees, "+
			"perhaps because it checks a property that Pinyon did not: "+imported.Results)
	}
}

// warnOfImport turns those notices of the import on which this verdict may rest into warnings, which are shown
// even where only the verdict was asked for.
func warnOfImport(r *decide.Result, imported *importers.Report) {
	warnings := importWarningsFor(r.Report.Verdict.Kind, imported)
	// These levels, and all weaker ones, ignore real time.
	level := r.Definitions.Level.Name
	if consistency.Implies("sequential", level) || consistency.Implies("strong-session-serializable", level) {
		warnings = warnings.Without(remark.CoarseTimes.Is)
	}
	r.Warn(warnings...)
	texts := warnings.Texts()
	r.Report.DropRemarks(func(n spec.Remark) bool { return remark.FileReading.Is(n) && slices.Contains(texts, n.Text) })
}

// warnOfAssumedUnit questions a verdict that depends on lengths of time, if their unit was assumed, and no other
// could be tried. That needs the table itself, in a file that can be read again.
func warnOfAssumedUnit(r *decide.Result, input *interpret.Input, o *settings.Options) {
	readsTimes := r.Report.Subject.ReadsTimes
	isViolation := r.Report.Verdict.Kind == spec.Violation
	// For a table in a pipe, the importer has already questioned a pass if an option measures time.
	isInPipe := input.Imported.BareTime.Text != "" && !o.TriesUnits && !o.Verifying
	isUntriedTable := isInPipe && readsTimes && (isViolation || !o.MeasuresTime())
	if !input.Claim.UnitAssumed && !isUntriedTable {
		return
	}
	// The header may ask for a length of time too, with its level, model, oracle or limits.
	h := &input.Raw.Header
	settled := *o
	settled.Definitions = r.Definitions
	settled.Model = h.Model
	hasLimit := o.MeasuresTime() || settled.MeasuresTime() || h.PendingExpires > 0 ||
		r.Report.Subject.View.Clock().MaxSkew() > 0
	// Nanoseconds are the smallest unit, so what exceeds a limit does so in any other. A lease, though, would end sooner.
	isExact := readsTimes || o.MeasuresExactTime() || settled.MeasuresExactTime()
	if isExact || hasLimit && !isViolation {
		r.Warn(remark.UnitUntried.Warning("the unit of the times was assumed",
			"this history comes from a table whose times had no unit, and the verdict may depend on it. "+
				"Pinyon assumed nanoseconds; check or convert the table again with unit= in --map"))
	}
}

// LostInConversion returns the warnings that a check of the input may give, but a check of its operations, once they
// have been written to another file, no longer could.
func LostInConversion(input *interpret.Input, o *settings.Options) spec.Remarks {
	doubts := input.RetryDoubts
	doubts.Unlimited = "" // a joined request still shows that
	warnings := append(ImportWarnings(input.Imported), warningsOfDoubts(doubts)...)
	if bare := input.Imported.BareTime; bare.IsBesideUnits { // the unit then decides which operations overlap
		warnings = append(warnings, remark.DefaultUnit.Warning("the unit of the times was assumed", fmt.Sprintf(
			"the time %s on line %d has no unit, and counts as nanoseconds; add unit= to --map", bare.Text, bare.Line)))
	}
	if discarded := input.AnswerRemarks.Unchecked; len(discarded) > 0 {
		warnings = append(warnings, reconsider.WarningOfUnchecked(discarded))
	}
	if len(o.Ignore) == 0 {
		return warnings
	}
	named, _ := o.Resolve(&input.Raw.About) // without a model, the built-in ones tell what a write is
	for _, write := range input.IgnoredWrites(named.Model) {
		if !write.IsUnknown && len(write.Keys) > 0 {
			warnings = append(warnings, remark.WriteIgnored.Warning("a write was ignored", "--ignore leaves out "+
				phrase.Printable(write.F)+", which may have changed the data that the other calls saw; give --ignore to "+
				"pinyon check instead"))
		}
	}
	return warnings
}

// ImportWarnings returns the warnings about how a file was read that bear on a pass or on a violation.
func ImportWarnings(imported *importers.Report) spec.Remarks {
	warnings := importWarningsFor(spec.Violation, imported)
	return algo.AppendNew(warnings, importWarningsFor(spec.Consistent, imported)...)
}

// importWarningsFor returns those of ImportWarnings that bear on one verdict.
func importWarningsFor(verdict spec.Kind, imported *importers.Report) spec.Remarks {
	if verdict != spec.Violation && verdict != spec.Consistent {
		return nil
	}
	warnings := imported.Doubts(remark.ColumnGuessed, verdict)
	if coarse := imported.Doubts(remark.CoarseTimes, verdict); len(coarse) > 0 {
		warnings = append(warnings, coarse[0]) // one is enough, even if several merged files have coarse times
	}
	if verdict == spec.Consistent && imported.UnfinishedReads != nil {
		warnings = append(warnings, warningOfUnfinishedReads(imported.UnfinishedReads))
	}
	return slices.Concat(warnings, imported.Doubts(remark.LinesSkipped, verdict), imported.Doubts(remark.TitleSkipped, verdict))
}

// warningOfUnfinishedReads tells of the reads on these lines of a log of SQL statements. Isolation levels constrain
// only transactions that commit, but one without a known end may well have committed.
func warningOfUnfinishedReads(lines []int) spec.Remark {
	ignored := fmt.Sprintf("%d reads of unfinished transactions were ignored", len(lines))
	if len(lines) == 1 {
		ignored = "1 read of an unfinished transaction was ignored"
	}
	return remark.UnfinishedReads.Warning(
		ignored,
		fmt.Sprintf("%s (see line %d). Reads are checked only in transactions that are known to have committed; "+
			"if the log lacks their commits, add those rows", ignored, slices.Min(lines)))
}

// noteAbortedReads tells the user if a pass ignored the reads of transactions that did not commit, which is expected.
func noteAbortedReads(r *decide.Result, imported *importers.Report) {
	if n := imported.AbortedReads; n > 0 && r.Report.Verdict.Kind == spec.Consistent {
		notice := "not checked: " + phrase.Count(n, "read") + " in transactions that were rolled back or failed"
		remark.AbortedReads.Note(&r.Report, notice)
	}
}

// AdaptToTruncation finishes the check of a directory whose beginning was dropped, and does nothing for any other
// history. err is the error of the check. If the model cannot start from an unknown state, that becomes an error
// about the missing beginning. A verdict gets totals that mark it as Partial, so that the report does not speak of
// the whole history.
func AdaptToTruncation(r *decide.Result, path string, input *interpret.Input, err error) error {
	switch {
	// Package read sets InitialUnknown if something was dropped.
	case !input.Claim.InitialUnknown || !segments.In(path):
	case errors.Is(err, models.ErrNeedsInitial):
		return read.NeedsBeginningError(path, "model "+r.Definitions.Model.Name)
	case err == nil:
		c := r.Report.Verdict.Counts
		// These are the totals that a growing history has too. Held is how many operations were checked.
		r.Report.Stream = &report.Stream{
			OK:      int64(c.OK),
			Failed:  int64(c.Fail),
			Pending: int64(c.Info),
			Held:    input.Raw.Len(),
			Partial: true,
		}
		for _, p := range r.Report.Verdict.Parts {
			if p.Kind == spec.Violation {
				r.Report.Stream.FailedKeys++
			} else if p.Kind == spec.Unknown {
				r.Report.Stream.UnknownKeys++
			}
		}
	}
	return err
}
