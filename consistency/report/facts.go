package report

// This file writes the facts of an explanation for a terminal.

import (
	"slices"
	"strings"

	"pinyon/consistency/anomaly"
)

// factLines returns the facts of a as a table with sentences between its rows, or nil if a has none. Notes that would
// make a row wider than width get lines of their own.
func factLines(a *anomaly.Anomaly, width int) (lines []string) {
	f := a.Facts
	if f == nil {
		return nil
	}
	const maxText = 100
	textOf := func(step *anomaly.Step) string {
		if step.Op.Outcome != "ok" {
			return printable(step.Op.Brief(maxText)) + " (" + step.Op.Outcome + ")"
		}
		return printable(step.Op.Brief(maxText))
	}
	var placeWidth, textWidth int
	for _, step := range slices.Concat(f.Steps, f.Refused) {
		placeWidth = max(placeWidth, length(printable(step.Place))+4)
		textWidth = max(textWidth, length(textOf(&step))+2)
	}
	addRows := func(steps []anomaly.Step) {
		for _, step := range steps {
			row := pad("  "+printable(step.Place), placeWidth) + pad(textOf(&step), textWidth)
			if placeWidth+textWidth+length(step.Note) > width && step.Note != "" {
				lines = append(lines, strings.TrimRight(row, " "))
				row = pad("", placeWidth+2)
			}
			lines = append(lines, strings.TrimRight(row+printable(step.Note), " "))
			if step.Omitted > 0 {
				lines = append(lines, pad("", placeWidth)+"("+counted(step.Omitted, "other change", "other changes")+")")
			}
		}
	}
	lines = append(lines, f.StepsSentence())
	addRows(f.Steps)
	lines = append(lines, "In the state "+printable(f.State)+", the model refuses what could come next:")
	addRows(f.Refused)
	return lines
}
