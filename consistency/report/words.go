package report

import (
	"pinyon/engine/history"
	"pinyon/engine/spec"
	"pinyon/internal/phrase"
)

// number writes n with a comma between thousands.
func number[T ~int | ~int32 | ~int64](n T) string { return phrase.Number(n) }

func counted[T ~int | ~int32 | ~int64](n T, one, many string) string {
	return phrase.Counted(n, one, many)
}

// countedIfAny is counted, or "" if there are none.
func countedIfAny(n int, one, many string) string {
	if n == 0 {
		return ""
	}
	return counted(n, one, many)
}

// printable makes s readable, and escapes what would act on a terminal: recorded text
// stays text.
func printable(s string) string { return phrase.Printable(history.Readable(s)) }

// Colours of a terminal, by what they stand for.
const (
	plain  = "\x1b[0m"
	bold   = "\x1b[1m"
	red    = "\x1b[31m"
	green  = "\x1b[32m"
	yellow = "\x1b[33m"
)

// paint wraps text in the colour of a verdict.
func paint(text string, k spec.Kind, on bool) string {
	if !on {
		return text
	}
	color := yellow
	switch k {
	case spec.Consistent:
		color = green
	case spec.Violation:
		color = red
	}
	return bold + color + text + plain
}

// kindWord is the verdict of one part; what must not be overlooked is in
// capitals.
func kindWord(p spec.Part) string {
	switch {
	case p.Skipped:
		return "not checked"
	case p.Kind == spec.Violation:
		return "VIOLATION"
	case p.Kind == spec.Unknown:
		return "UNKNOWN"
	}
	return p.Kind.String()
}
