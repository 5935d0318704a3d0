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
	warnOfCoarseTimes(r, input.Imported)
	noteUncheckedReads(r, input.Imported)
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
// even where only the verdict was asked for. A choice about a column may make a correct store fail (MayAccuse), or hide
// a violation (MayHide).
func warnOfImport(r *decide.Result, imported *importers.Report) {
	var texts []string
	switch r.Report.Verdict.Kind {
	case spec.Violation:
		texts = imported.MayAccuse
	case spec.Consistent:
		texts = imported.MayHide
	}
	r.Warn(algo.Map(texts, WarningOfColumn)...)
	dropNoticesOfReading(r, texts)
}

// WarningOfColumn returns the warning for one of the importer's guesses.
func WarningOfColumn(text string) spec.Remark {
	// Brief is for the verdict line, which mentions warnings only after a pass.
	return remark.ColumnGuessed.Warning("the way the table was read can hide a violation", text)
}

// warnOfCoarseTimes qualifies a pass if the times of a table could not order nearby calls.
func warnOfCoarseTimes(r *decide.Result, imported *importers.Report) {
	if imported.CoarseTimes == "" || r.Report.Verdict.Kind != spec.Consistent {
		return
	}
	// These levels, and all weaker ones, ignore real time.
	level := r.Definitions.Level.Name
	if consistency.Implies("sequential", level) || consistency.Implies("strong-session-serializable", level) {
		return
	}
	r.Warn(remark.CoarseTimes.Warning("the times are too coarse to order nearby calls", imported.CoarseTimes))
	dropNoticesOfReading(r, []string{imported.CoarseTimes})
}

// dropNoticesOfReading takes back some of the importer's notices, which the user gets in another form.
func dropNoticesOfReading(r *decide.Result, texts []string) {
	dropped := remark.FileReading.Notices(texts...)
	r.Report.DropRemarks(func(n spec.Remark) bool { return slices.Contains(dropped, n) })
}

// noteUncheckedReads tells the user if a pass ignored results that a log of SQL statements records. Isolation
// levels constrain only transactions that commit. That is expected of a rollback, whose reads AbortedReads counts.
// But a transaction without a known end may well have committed, so its reads, whose lines are UnfinishedReads,
// deserve a warning.
func noteUncheckedReads(r *decide.Result, imported *importers.Report) {
	if r.Report.Verdict.Kind != spec.Consistent {
		return
	}
	if n := imported.AbortedReads; n > 0 {
		notice := "not checked: " + phrase.Count(n, "read") + " in transactions that were rolled back or failed"
		remark.AbortedReads.Note(&r.Report, notice)
	}
	lines := imported.UnfinishedReads
	if len(lines) == 0 {
		return
	}
	ignored := fmt.Sprintf("%d reads of unfinished transactions were ignored", len(lines))
	if len(lines) == 1 {
		ignored = "1 read of an unfinished transaction was ignored"
	}
	r.Warn(remark.UnfinishedReads.Warning(
		ignored,
		fmt.Sprintf("%s (see line %d). Reads are checked only in transactions that are known to have committed; "+
			"if the log lacks their commits, add those rows", ignored, slices.Min(lines))))
}

// AdaptToTruncation finishes the check of a directory whose beginning was dropped, and does nothing for any other
// history. err is the error of the check. If the model cannot start from an unknown state, that becomes an error
// about the missing beginning. A verdict gets totals that mark it as Partial, so that the report does not speak of
// the whole history.
func AdaptToTruncation(r *decide.Result, path string, input *interpret.Input, err error) error {
	switch {
	// Package read sets InitialUnknown if something was dropped. Find is "" unless path has segments.
	case !input.Claim.InitialUnknown || segments.Find(path) == "":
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
