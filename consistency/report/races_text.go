package report

// This file words the result of a search for races.

import (
	"bufio"
	"fmt"
	"io"
	"slices"
	"strings"
	"time"

	"pinyon/consistency/anomaly"
	"pinyon/engine/spec"
	"pinyon/internal/phrase"
)

// WriteText writes r for people, apart from its warnings.
func (r *Races) WriteText(w io.Writer, o Options) error {
	t := &text{Writer: bufio.NewWriter(w), o: o}
	if o.Verbose {
		t.line("Ignored as noise:")
		t.line("  the order of lists, and timestamps near the present")
		for _, field := range r.Noise {
			t.line("  %s", field)
		}
		t.line("")
	}
	for _, group := range r.Groups() {
		t.line("== %s", group.Title)
		for _, p := range group.Pairs {
			t.painted(paint(printable(p.Headline()), p.Verdict, o.Color))
			for _, line := range p.lines(o.Verbose) {
				t.line("  %s", line)
			}
			t.line("")
		}
	}
	for _, p := range r.Pairs {
		if p.Example == nil && (o.Verbose || p.Verdict == spec.Vacuous) {
			t.line("%s", p.Headline())
		}
	}
	for _, n := range r.Notices() {
		t.wrapped("notice  ", n.Text)
	}
	if r.Stopped != "" {
		t.painted(phrase.PrintableLines("The search stopped early: " + r.Stopped))
	}
	t.painted(printable(r.Path) + ": " + paint(printable(r.Summary()), r.Verdict(), o.Color))
	return t.Flush()
}

// WarningLines is like Input.WarningLines. A warning may be followed by the lines of a request and its reply.
func (r *Races) WarningLines() (lines []string) {
	for _, w := range r.Warnings() {
		own := strings.Split(w.Text, "\n")
		own[0] = fmt.Sprintf("warning: %s: %s [%s]", r.Path, own[0], w.Code)
		lines = append(lines, phrase.Each(own, printable)...)
	}
	return lines
}

// Headline returns the verdict on p in one line.
func (p *RacePair) Headline() string {
	what := ""
	if p.Example != nil {
		what = fmt.Sprintf("%s in %d of %s", raceKinds[p.Example.Kind].what, p.Races, counted(p.Rounds, "round", "rounds"))
	} else if p.Verdict == spec.Consistent {
		what = fmt.Sprintf("the calls overlapped in %d of %s", p.Overlapped, counted(p.Rounds, "round", "rounds"))
		what = phrase.JoinNonEmpty("; ", what, p.describePauses())
	}
	return fmt.Sprintf("%s: %v: %s", p.Name(), p.Verdict, phrase.JoinNonEmpty("; ", what, p.Reason))
}

// RequestLines returns the requests of the two calls, with their timing and their errors.
func (e *RaceExample) RequestLines() (lines []string) {
	for i, call := range e.Calls {
		for _, request := range call.Requests {
			lines = append(lines, fmt.Sprintf("%c: %s", 'A'+i, request))
		}
		if call.Error != "" {
			lines = append(lines, "   failed: "+call.Error)
		}
	}
	switch delay := anomaly.Duration(int64(e.Offset.Abs().Round(time.Microsecond))); {
	case e.Offset > 0:
		lines = append(lines, "B was sent about "+delay+" after A.")
	case e.Offset < 0:
		lines = append(lines, "A was sent about "+delay+" after B.")
	}
	return lines
}

// WindowLines says where the race of p lies, or that the pauses have not found it.
func (p *RacePair) WindowLines() []string {
	if p.Window != nil {
		return p.Window.Lines()
	}
	if p.Pauses > 0 && p.Verdict == spec.Violation {
		return []string{"Timing showed this race, but no pause did. It may lie within one statement, in memory, in a file, " +
			"or on a connection that both calls share."}
	}
	return nil
}

// Table returns rows with a label and a cell for each of the Orders: the statuses of the calls, the fields of the
// reads, and those of the replies.
func (e *RaceExample) Table() (rows [][]string) {
	for i, call := range e.Calls {
		rows = append(rows, append([]string{fmt.Sprintf("status of %c", 'A'+i)}, call.Outcomes...))
	}
	for _, f := range e.Fields {
		rows = append(rows, append([]string{f.Read + f.Place}, f.Values...))
	}
	for i, call := range e.Calls {
		for _, f := range call.Fields {
			rows = append(rows, append([]string{phrase.JoinNonEmpty(" ", fmt.Sprintf("reply to %c", 'A'+i), f.Place)}, f.Values...))
		}
	}
	return rows
}

// Advice says how to accept the finding if it is harmless, or is "".
func (e *RaceExample) Advice() string {
	switch {
	case e.Kind == "error":
		return "The service's log should say why, as with a deadlock. If it is meant to fail so, give that request a rule " +
			"for the status, as in responses: {503: pending}"
	case e.Kind == "repeated":
		return "If that is harmless, add --ignore-table " + phrase.ShellWord(e.Fields[0].Table)
	case len(e.Fields) == 0 || e.Fields[0].Out == "":
		return ""
	}
	f := e.Fields[0]
	out := "out: '" + strings.ReplaceAll(f.Out, "'", "''") + "'"
	return fmt.Sprintf("If %s is harmless, give that read: responses: {%d: {%s}}", f.Read+f.Path, f.Status, out)
}

// lines returns what follows the headline of p. isComplete says that no field is to be left out or shortened.
func (p *RacePair) lines(isComplete bool) (lines []string) {
	const mostRows, widestValue = 10, 60
	e := p.Example
	if e == nil {
		return nil
	}
	all := slices.Insert(e.Table(), 0, append([]string{""}, e.Orders...))
	rows := all
	if !isComplete {
		// The replies keep their rows, which come last.
		replies := len(all) - len(e.Calls[0].Fields) - len(e.Calls[1].Fields)
		rows = slices.Concat(all[:min(replies, mostRows)], all[replies:])
	}
	widths := make([]int, len(rows[0]))
	for _, row := range rows {
		shortened := phrase.ClipApart(row[1:], widestValue, phrase.Clip, "...")
		for i, cell := range row {
			if i > 0 && !isComplete {
				cell = shortened[cell]
			}
			row[i] = printable(cell)
			widths[i] = max(widths[i], length(row[i]))
		}
	}
	lines = append(e.RequestLines(), p.WindowLines()...)
	for _, row := range rows {
		for i, cell := range row[:len(row)-1] {
			row[i] = pad(cell, widths[i])
		}
		lines = append(lines, strings.Join(row, "   "))
	}
	if more := len(all) - len(rows); more > 0 {
		lines = append(lines, "and "+counted(more, "more field", "more fields")+", which -v lists")
	}
	if advice := e.Advice(); advice != "" {
		lines = append(lines, advice)
	}
	if p.Repeat != "" {
		lines = append(lines, "rerun  "+p.Repeat)
	}
	return lines
}
