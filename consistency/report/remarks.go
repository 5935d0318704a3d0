package report

// This file collects the notices and the warnings of a report, with their codes.

import (
	"slices"

	"pinyon/engine/history"
	"pinyon/engine/spec"
	"pinyon/internal/algo"
	"pinyon/internal/remark"
)

// notices returns all notices as they are shown.
func (in *Input) notices() (shown []spec.Remark) {
	all := in.Notices()
	if v := in.Verdict; v != nil {
		all = slices.Concat(all, v.Notices().Without(isInSummary(v)),
			remark.LevelIncomplete.Notices(in.ladderReservations()...), remark.LateWrite.Notices(in.suspectNotice()),
			remark.UndecidedAdvice.Notices(in.undecidedAdvice()))
	}
	for _, n := range all {
		for _, text := range in.reworded([]string{history.Readable(n.Text)}) {
			shown = append(shown, spec.Remark{Code: remark.KindOf(n.Code).Code, Weight: spec.Notice, Text: text})
		}
	}
	return shown
}

// AllWarnings returns those of the history, and those of the run that matter to its verdict. in.Verdict must be set.
func (in *Input) AllWarnings() spec.Remarks {
	if in.Run == nil {
		return in.Verdict.Warnings()
	}
	isMoot := func(w spec.Remark) bool { return !remark.KindOf(w.Code).Verdicts.Include(in.verdict().Kind()) }
	return slices.Concat(in.Verdict.Warnings(), in.Run.Warnings().Without(isMoot))
}

// isInSummary returns a test for the notices that the line with the verdict v already has.
func isInSummary(v *spec.Verdict) func(spec.Remark) bool {
	return func(n spec.Remark) bool { return v.Kind == spec.Vacuous && remark.RequirementUnmet.Is(n) }
}

// NoticeTexts returns the texts of the notices of in and of its verdict, which must not be nil.
func (in *Input) NoticeTexts() []string {
	return append(in.Notices(), in.Verdict.Notices().Without(isInSummary(in.Verdict))...).Texts()
}

// addRemarks sets the notices and the warnings of the JSON.
func (f *fileReport) addRemarks(in *Input) {
	for _, n := range in.notices() {
		f.Notices = append(f.Notices, n.Text)
		f.NoticeCodes = append(f.NoticeCodes, n.Code)
	}
	f.Warnings = algo.Map(in.AllWarnings(), func(w spec.Remark) string { return history.Readable(w.Text) })
	f.WarningCodes = algo.Map(in.AllWarnings(), func(w spec.Remark) string { return remark.KindOf(w.Code).Code })
}

// WarningLines returns a line that begins with "warning:" for each assumption on which the verdict rests. The line ends
// with the warning's code in brackets. Text does not write these lines, since they belong on standard error.
func (in *Input) WarningLines() (lines []string) {
	if in.Verdict == nil {
		return nil
	}
	prefix := "warning: "
	if in.Path != "" {
		prefix += in.Path + ": "
	}
	for _, w := range in.AllWarnings() {
		lines = append(lines, printable(prefix+history.Readable(remark.WithCode(w))))
	}
	return lines
}
