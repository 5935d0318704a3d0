package report

// This file reports what a check without a violation had to work with.

import (
	"cmp"
	"context"
	"strings"

	"pinyon/internal/phrase"
)

// OperationCounts counts the calls that have one name.
type OperationCounts struct {
	F       string `json:"f"`
	Calls   int    `json:"calls"`
	Failed  int    `json:"fail"`
	Pending int    `json:"info"`
	// Overlapping counts the calls that overlapped another on a key that one of the two changed. It is nil if that is not
	// known, as in a history without times.
	Overlapping *int `json:"overlapping"`
	// CommonestError is the text that most of the failed and pending calls have, or "" if none has one.
	CommonestError string `json:"commonest_error,omitempty"`
}

// CountTested returns the result of Tested, or nil if there is nothing to report. Input.Context can cut it short.
func (in *Input) CountTested() []OperationCounts {
	if in.Tested == nil {
		return nil
	}
	return in.Tested(cmp.Or(in.Context, context.Background()))
}

// tested writes the section "tested" of the verbose text.
func (t *text) tested() {
	const mostRows, widestName = 50, 30
	rows := t.in.CountTested()
	if len(rows) == 0 {
		return
	}
	names := phrase.Each(rows[:min(len(rows), mostRows)], func(row OperationCounts) string {
		return phrase.Clip(printable(cmp.Or(row.F, "(no name)")), widestName)
	})
	width := length("operation")
	for _, name := range names {
		width = max(width, length(name))
	}
	const format = "  %-11s  %s  %9s  %9s  %11s%s"
	t.line(format, "tested", pad("operation", width), "calls", "errors", "overlapping", "")
	for i, name := range names {
		row := rows[i]
		overlapping := "unknown"
		if row.Overlapping != nil {
			overlapping = number(*row.Overlapping)
		}
		commonest := strings.TrimRight("  "+phrase.Clip(row.CommonestError, 60), " ")
		t.line(format, "", pad(name, width), number(row.Calls), number(row.Failed+row.Pending), overlapping, commonest)
	}
	if more := len(rows) - len(names); more > 0 {
		t.line("               and %s more, which --json lists", number(more))
	}
}
