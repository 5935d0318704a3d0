package check

import (
	"fmt"
	"strings"

	"pinyon/consistency/report"
	"pinyon/internal/phrase"
)

// tally counts the verdicts of several files.
type tally struct {
	files  int
	of     map[report.Outcome]int
	failed []string // the files that did not pass
}

func (t *tally) add(in *report.Input, passed bool) {
	t.files++
	if !passed {
		t.failed = append(t.failed, phrase.Printable(phrase.ShellWord(in.Path)))
	}
	if in.Err != nil {
		t.of[report.Failed]++
		return
	}
	verdict, _ := in.Run.Verdict(in.Verdict)
	t.of[verdict]++
}

// String is the summary of several files. It ends with those that failed.
func (t *tally) String() string {
	var words []string
	add := func(n int, one, many string) {
		switch n {
		case 0:
		case 1:
			words = append(words, "1 "+one)
		default:
			words = append(words, fmt.Sprintf("%d %s", n, many))
		}
	}
	add(t.of[report.Violation], "violation", "violations")
	add(t.of[report.Crashed], "crash", "crashes")
	add(t.of[report.Unavailable], "unavailable", "unavailable")
	add(t.of[report.Unknown], "unknown", "unknown")
	add(t.of[report.Vacuous], "vacuous", "vacuous")
	add(t.of[report.Consistent], "consistent", "consistent")
	add(t.of[report.Failed], "without a verdict", "without a verdict")
	text := fmt.Sprintf("%d files: %s", t.files, strings.Join(words, ", "))
	if t.failed != nil {
		text += "\nfailed: " + strings.Join(t.failed, " ")
	}
	return text
}
