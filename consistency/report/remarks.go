package report

// This file collects the notices and the warnings of a report, with their codes.

import (
	"slices"

	"pinyon/engine/history"
	"pinyon/engine/spec"
	"pinyon/internal/algo"
	"pinyon/internal/remark"
)

// CodedNotices returns in.Notices with their codes.
func (in *Input) CodedNotices() []spec.Notice {
	return in.NoticeCodes.Current(in.Notices, in.addedNotices)
}

// AddNotices adds to in.Notices and in.NoticeCodes.
func (in *Input) AddNotices(notices ...spec.Notice) {
	in.addedNotices = append(in.CodedNotices(), notices...)
	in.Notices = in.NoticeCodes.Append(in.Notices, notices...)
}

// DropNotices removes those of in.Notices for which drop is true.
func (in *Input) DropNotices(drop func(spec.Notice) bool) {
	kept := slices.DeleteFunc(in.CodedNotices(), drop)
	in.Notices = nil
	in.AddNotices(kept...)
}

// notices returns all notices as they are shown.
func (in *Input) notices() (shown []spec.Notice) {
	all := in.CodedNotices()
	if v := in.Verdict; v != nil {
		all = slices.Concat(all, v.CodedNotices(),
			remark.LevelIncomplete.Notices(in.ladderReservations()...), remark.LateWrite.Notices(in.suspectNotices()...))
		if advice := in.undecidedAdvice(); advice != "" {
			all = append(all, remark.UndecidedAdvice.Notices(advice)...)
		}
	}
	for _, n := range all {
		for _, text := range in.reworded([]string{history.Readable(n.Text)}) {
			shown = append(shown, spec.Notice{Code: remark.KindOf(n.Code).Code, Text: text})
		}
	}
	return shown
}

// addRemarks sets the notices and the warnings of the JSON.
func (f *fileReport) addRemarks(in *Input) {
	for _, n := range in.notices() {
		f.Notices = append(f.Notices, n.Text)
		f.NoticeCodes = append(f.NoticeCodes, n.Code)
	}
	f.Warnings = algo.Map(in.Verdict.Warnings, func(w spec.Warning) string { return history.Readable(w.Text) })
	f.WarningCodes = algo.Map(in.Verdict.Warnings, func(w spec.Warning) string { return remark.KindOf(w.Code).Code })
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
	for _, w := range in.Verdict.Warnings {
		lines = append(lines, printable(prefix+history.Readable(w.Text)+" ["+remark.KindOf(w.Code).Code+"]"))
	}
	return lines
}
