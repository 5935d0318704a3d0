package report

import (
	"bufio"
	"cmp"
	"fmt"
	"io"
	"slices"
	"strings"

	"pinyon/engine/budget"
	"pinyon/engine/spec"
	"pinyon/internal/commandline"
)

// verboseExplained is how many violations Text explains with Verbose; else one.
const verboseExplained = 3

// Text writes in for people: one line, and for a violation the drawing of its
// core, the reason, and the commands that lead on.
func Text(w io.Writer, in *Input, o Options) error {
	t := &text{Writer: bufio.NewWriter(w), in: in, o: o}
	if o.Verbose {
		t.details()
	}
	noticeLabel := pad("notice  ", o.NoticeColumn)
	for _, n := range in.notices() {
		t.wrapped(noticeLabel, n.Text)
	}
	if advice := in.budgetAdvice(); advice != "" {
		t.wrapped(noticeLabel, advice)
	}
	t.ladder()
	t.census()
	t.lags()
	t.painted(Line(in, o))
	t.violations()
	t.suspectedViolation()
	for _, line := range in.diskLines() {
		t.painted(line)
	}
	if in.Run != nil {
		for _, diverged := range in.Run.Replicas.divergenceFailures() {
			if _, why := in.Run.Verdict(in.Verdict); why != diverged.Text { // otherwise the verdict's line has it
				t.wrapped("also: ", diverged.Text)
			}
		}
	}
	lostWrites := in.Run != nil && in.Run.Lost != nil // the headline of a violation lacks their count
	if (in.runOverridesVerdict() || lostWrites) && in.FirstViolation() != nil {
		t.painted(in.coloredOutcome(o.Color))
	}
	return t.Flush()
}

// budgetAdvice says which flag to raise if the verdict is unknown because a budget ran out. It is "" otherwise, and
// where there is no command line that could take the flag.
func (in *Input) budgetAdvice() string {
	if in.Verdict == nil || in.Verdict.Kind != spec.Unknown || in.Repeat == "" {
		return ""
	}
	for i := range in.Verdict.Parts {
		switch ranOut := in.Verdict.Parts[i].Budget; {
		case ranOut == budget.Time:
			return "to give the check more time, raise --budget"
		case ranOut == budget.Memory:
			return "to give the check more memory, use pinyon check --max-memory"
		case ranOut == budget.States && in.Budget.States > 0:
			return "to let the check search further, raise --max-states"
		}
	}
	return ""
}

// text is one text on its way. Errors of the writer surface at Flush.
type text struct {
	*bufio.Writer
	in *Input
	o  Options
}

func (t *text) line(format string, args ...any) { t.painted(printable(fmt.Sprintf(format, args...))) }

// painted writes a line that is printable but for its colors.
func (t *text) painted(s string) { fmt.Fprintln(t, s) }

// wrapped writes a sentence after a prefix, broken at the width of the terminal.
func (t *text) wrapped(prefix, sentence string) {
	line := prefix
	for i, word := range strings.Split(printable(sentence), " ") {
		switch {
		case i == 0:
		case t.o.Width > 0 && length(line)+1+length(word) > t.o.Width:
			t.painted(line)
			line = pad("", length(prefix))
		default:
			line += " "
		}
		line += word
	}
	t.painted(line)
}

// violations explains the first, whose title is written already.
func (t *text) violations() {
	parts := t.in.violations(verboseExplained)
	if len(parts) == 0 {
		return
	}
	if !t.o.Verbose {
		parts = parts[:1]
	}
	for i, p := range parts {
		if i > 0 {
			t.painted(paint(printable(t.in.title(p)), spec.Violation, t.o.Color))
		}
		if i > 0 || !t.o.Told {
			t.violation(p)
		}
		// What follows takes further checks, for which the reader should not wait. The last Flush returns any error.
		_ = t.Flush()
		if i == 0 {
			t.extent()
		}
	}
	otherKeys := t.otherKeys(parts)
	var stillHolds string
	if otherKeys == "" {
		stillHolds = t.in.StillHolds()
	} else {
		stillHolds = t.holdsBesideOtherKeys()
	}
	if rest := strings.TrimSpace(otherKeys + " " + stillHolds); rest != "" {
		t.wrapped("", rest)
	}
	if rules := t.in.unusualRules(); rules != nil && !t.o.Verbose {
		t.wrapped("assumptions  ", strings.Join(rules, ", "))
	}
	if t.in.Repeat != "" {
		pipe := commandline.PipeInto(t.in.Path)
		t.line("recheck  %s%s", pipe, t.in.repeat())
		if !t.o.HasPage {
			t.line("report   %s%s", pipe, t.in.pageCommand(parts[0]))
		}
	}
}

func (t *text) violation(p *spec.Part) {
	a := t.in.Anomaly(p)
	for _, s := range answer(a) {
		t.wrapped("  ", s)
	}
	for _, l := range draw(a, cmp.Or(t.o.Width, defaultWidth+2)-2, t.o.Color) {
		t.painted("  " + l)
	}
	for _, l := range factLines(a, cmp.Or(t.o.Width, maxWidth+2)-2) {
		if strings.HasPrefix(l, " ") { // a row of the table
			t.painted("  " + l)
		} else {
			t.wrapped("  ", l)
		}
	}
	for _, s := range sentences(a) {
		t.wrapped("  ", s)
	}
	if t.o.Verbose && a.Tried != "" {
		t.wrapped("  ", a.Tried)
	}
	if t.o.Verbose || t.o.Explain {
		t.line("  How it was found:")
		for _, l := range t.in.reworded(t.in.searchView(p, t.o.Explain)) {
			t.line("    %s", l)
		}
	}
}

// extent says when the first violation began, and whether it ended.
func (t *text) extent() {
	label := "extent   "
	for _, sentence := range t.in.ExtentSentences() {
		t.wrapped(label, sentence)
		label = pad("", len(label))
	}
	_ = t.Flush()
}

// otherKeys is a sentence about the parts that were not explained, or "".
func (t *text) otherKeys(told []*spec.Part) string {
	verbs := [...][2]string{
		spec.Violation: {"fails as well", "fail as well"}, spec.Consistent: {"passes", "pass"},
		spec.Unknown: {"is undecided", "are undecided"}, spec.Vacuous: {"is vacuous", "are vacuous"},
		spec.Vacuous + 1: {"was not checked", "were not checked"},
	}
	if s := t.in.Stream; s != nil && s.KeptGoing {
		return s.violationsSentence()
	}
	var of [len(verbs)]int
	for i := range t.in.Verdict.Parts {
		if p := &t.in.Verdict.Parts[i]; p.Skipped {
			of[spec.Vacuous+1]++
		} else if !slices.Contains(told, p) {
			of[p.Kind]++
		}
	}
	others := len(t.in.Verdict.Parts) - len(told)
	var clauses []string
	for _, k := range []spec.Kind{spec.Violation, spec.Unknown, spec.Vacuous, spec.Consistent, spec.Vacuous + 1} {
		switch n := of[k]; {
		case n == 0:
		case others == 1:
			return "The other key " + verbs[k][0] + "."
		case n == others:
			return fmt.Sprintf("The %s other keys %s.", number(n), verbs[k][1])
		default:
			clauses = append(clauses, counted(n, verbs[k][0], verbs[k][1]))
		}
	}
	if clauses == nil {
		return ""
	}
	return fmt.Sprintf("Of the %s other keys, %s (-v lists them).", number(others), strings.Join(clauses, ", "))
}

// holdsBesideOtherKeys returns what to print of the sentence from StillHolds, after a sentence on the other keys.
//
// If other keys fail too, the news that a weaker level holds would read as a contradiction, so only -v prints it.
// Otherwise the sentence must make clear that it is about all keys, and not about the one that was explained.
func (t *text) holdsBesideOtherKeys() string {
	namesLevel := t.o.Verbose || len(t.in.violations(2)) < 2
	holds := t.in.stillHolds(namesLevel)
	if holds.ofWholeHistory != "" && !namesLevel {
		return ""
	}
	return cmp.Or(holds.ofWholeHistory, holds.sentence)
}
