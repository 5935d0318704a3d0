package pipeline

// This file is the last stage of a check, which adds what the user must know beside the verdict. It has the remarks
// about the file. explain_hints.go has those about hints and oracles, and explain_violation.go prepares the explanation
// of a violation.

import (
	"fmt"
	"slices"
	"strings"

	"pinyon/consistency/report"
	"pinyon/engine/history/importers"
	"pinyon/engine/spec"
	"pinyon/internal/algo"
	"pinyon/internal/phrase"
	"pinyon/internal/remark"
)

// Explain returns the text that pinyon check prints for a result: its warnings, the verdict and the explanation.
func Explain(rep *report.Input) string {
	if rep.Err != nil {
		return "no verdict: " + rep.Err.Error()
	}
	if rep.Verdict == nil {
		return "no verdict"
	}
	var b strings.Builder
	for _, line := range rep.WarningLines() {
		b.WriteString(line + "\n")
	}
	if err := report.Text(&b, rep, report.Options{}); err != nil {
		return rep.Verdict.Kind.String() + ": " + err.Error()
	}
	return strings.TrimSuffix(b.String(), "\n")
}

// explainInput adds the remarks that follow from the verdict and from how the history was read.
func (r *Result) explainInput(input *Input, o *Options) {
	r.warnOfUnusedAnswers(input, o)
	r.noteOriginalChecker(input.imported, o)
	r.warnOfImport(input.imported)
	r.noteUncheckedReads(input.imported)
	r.warnOfRetries(input)
	r.reportSettings(o, &input.Claim)
}

// warn adds warnings to the verdict.
func (r *Result) warn(warnings ...spec.Warning) {
	r.Report.Verdict.Warnings = append(r.Report.Verdict.Warnings, warnings...)
}

// noteOriginalChecker adds a notice if the recording comes with the verdict of another checker, such as Jepsen's
// results.edn, and that verdict differs. The argument of Disputes says whether our own verdict is a pass, and
// Results is the other verdict as text.
func (r *Result) noteOriginalChecker(imported *importers.Report, o *Options) {
	switch kind := r.Report.Verdict.Kind; {
	case kind == spec.Violation && imported.Disputes(false):
		r.Report.Dispute = "the test's own checker disagrees, " +
			"perhaps because it checks a weaker property: " + imported.Results
	case kind == spec.Consistent && imported.Disputes(true) && o.Key == nil:
		r.Report.Dispute = "the test's own checker disagrees, " +
			"perhaps because it checks a property that Pinyon did not: " +
			imported.Results
	default:
		return
	}
	remark.OtherCheck.Note(&r.Report, r.Report.Dispute)
}

// warnOfImport turns those notices of the import on which this verdict may rest into warnings, which are shown
// even where only the verdict was asked for. A choice about a column may make a correct store fail (MayAccuse), or hide
// a violation (MayHide).
func (r *Result) warnOfImport(imported *importers.Report) {
	var texts []string
	switch r.Report.Verdict.Kind {
	case spec.Violation:
		texts = imported.MayAccuse
	case spec.Consistent:
		texts = imported.MayHide
	}
	r.warn(algo.Map(texts, warningOfColumn)...)
	r.dropNoticesOfReading(texts)
}

// warningOfColumn returns the warning for one of the importer's guesses.
func warningOfColumn(text string) spec.Warning {
	// Brief is for the verdict line, which mentions warnings only after a pass.
	return remark.ColumnGuessed.Warning("the way the table was read can hide a violation", text)
}

// dropNoticesOfReading takes back some of the importer's notices, which the user gets in another form.
func (r *Result) dropNoticesOfReading(texts []string) {
	dropped := remark.FileReading.Notices(texts...)
	r.Report.DropNotices(func(n spec.Notice) bool { return slices.Contains(dropped, n) })
}

// noteUncheckedReads tells the user if a pass ignored results that a log of SQL statements records. Isolation
// levels constrain only transactions that commit. That is expected of a rollback, whose reads AbortedReads counts.
// But a transaction without a known end may well have committed, so its reads, whose lines are UnfinishedReads,
// deserve a warning.
func (r *Result) noteUncheckedReads(imported *importers.Report) {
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
	r.warn(remark.UnfinishedReads.Warning(
		ignored,
		fmt.Sprintf("%s (see line %d). Reads are checked only in transactions that are known to have committed; "+
			"if the log lacks their commits, add those rows", ignored, slices.Min(lines))))
}
