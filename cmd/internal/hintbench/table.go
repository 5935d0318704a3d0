package hintbench

// This file defines the table of results, and lays it out as text for a terminal. The exported methods Figures,
// Legend and Spans also serve the template of the HTML report.

import (
	"fmt"
	"slices"
	"strings"
	"unicode/utf8"

	"pinyon/cmd/internal/cli"
	"pinyon/engine/history"
	"pinyon/internal/phrase"
)

// Column is one way to check a history. Its heading has two lines.
type Column struct {
	Checker string // the upper line, which neighboring columns share
	Variant string // the lower line
}

// The columns of every table. A table may have more.
var (
	Porcupine     = Column{Variant: "Porcupine"}
	Baseline      = Column{Checker: "baseline search", Variant: "no hints"}
	BaselineHints = Column{Checker: Baseline.Checker, Variant: "hints"}
	Pinyon        = Column{Checker: "Pinyon", Variant: "no hints"}
	PinyonHints   = Column{Checker: Pinyon.Checker, Variant: "hints"}
)

// The columns that --paper adds.
var (
	BaselineHardHints = Column{Checker: Baseline.Checker, Variant: "hard only"}
	BaselineAsTimes   = Column{Checker: Baseline.Checker, Variant: "as times"}
	Search            = Column{Checker: "--engine search", Variant: "no hints"}
	SearchHints       = Column{Checker: Search.Checker, Variant: "hints"}
)

// explanations has the line of the legend that each of these columns brings into a table.
var explanations = map[Column]string{
	Porcupine: "Porcupine: a widely used linearizability checker, which cannot use hints.",
	Baseline:  "baseline search: the classic search for a valid order (Wing-Gong), without Pinyon's optimizations.",
	BaselineHardHints: "hard only: uses the order that hints require, but not the order that they merely suggest " +
		"trying first.",
	BaselineAsTimes: "as times: uses hints only to narrow the operations' start and end times, " +
		"as one would for a checker that knows nothing of hints.",
	Search: "--engine search: Pinyon's general search, without its fast paths for particular models.",
	Pinyon: "Pinyon: what pinyon check does by default.",
	PinyonHints: "hints: the check orders operations by values that the store returned, such as log indexes, " +
		"instead of having to search for their order.",
}

// The headings of the groups of rows.
const (
	UniqueValues = "Unique values (each read identifies the write it saw)" // so hints add little
	NeedsSearch  = "Reads do not identify their writes"                    // without hints, a checker must search for an order
)

// Table is the result of a benchmark.
type Table struct {
	Method  string // a sentence on how the times were measured
	Columns []Column
	Rows    []Row    // the rows of a group must be adjacent
	Notes   []string // footnotes
}

// Row is one history, or several of one kind. The output calls the benchmark's own rows cases.
type Row struct {
	Group   string // UniqueValues or NeedsSearch; "" for a user's own history
	Name    string
	Ops     int    // the number of operations in the history
	Series  string // a name shared by the rows that differ only in Clients; "": none
	Clients int    // the number of concurrent clients
	Cells   map[Column]Cell
	Recheck string // the command that checks a user's own history with hints
}

// Cell is the result of checking one row in the way of one column.
type Cell struct {
	Seconds float64 // of processor time; only a lower bound if the Verdict is "unknown"
	Verdict string  // "": the check was not run
}

// unfinished reports whether the check reached its time limit.
func (c Cell) unfinished() bool { return c.Verdict == "unknown" }

// String returns the cell's time, with a sign that Table.Legend explains.
func (c Cell) String() string {
	switch c.Verdict {
	case "":
		return "-"
	case "unknown":
		return "> " + formatSeconds(c.Seconds)
	case "violation":
		return "* " + formatSeconds(c.Seconds)
	}
	return formatSeconds(c.Seconds)
}

// formatSeconds writes a time in milliseconds or seconds, with two or three digits. The limits are the values
// that would round up to the next format.
func formatSeconds(seconds float64) string {
	switch ms := 1000 * seconds; {
	case ms < 1:
		return fmt.Sprintf("%.2f ms", ms)
	case ms < 9.95:
		return fmt.Sprintf("%.1f ms", ms)
	case ms < 999.5:
		return fmt.Sprintf("%.0f ms", ms)
	}
	return fmt.Sprintf("%.1f s", seconds)
}

// Figures returns the texts that follow the row's name: the number of operations, the time for each column, and
// how many times faster hints make Pinyon.
func (r Row) Figures(columns []Column) []string {
	texts := []string{phrase.Number(r.Ops)}
	for _, c := range columns {
		texts = append(texts, r.Cells[c].String())
	}
	return append(texts, speedUp(r.Cells[Pinyon], r.Cells[PinyonHints]).String())
}

// Legend returns the lines below the table. They explain its columns, then the signs that occur in its cells, and
// end with the notes.
func (t Table) Legend() []string {
	var lines []string
	for _, c := range t.Columns {
		if text := explanations[c]; text != "" {
			lines = append(lines, text)
		}
	}
	lines = append(lines, "speed-up: Pinyon's time without hints, divided by its time with hints.")
	for _, sign := range []struct{ verdict, meaning string }{
		{verdict: "unknown", meaning: `A time with ">" means that the check gave up before it reached a verdict.`},
		{verdict: "violation", meaning: `A time with "*" means that the check found a violation.`},
		{verdict: "", meaning: `A "-" in place of a time means that the check was not run.`},
	} {
		hasVerdict := func(r Row) bool {
			return slices.ContainsFunc(t.Columns, func(c Column) bool { return r.Cells[c].Verdict == sign.verdict })
		}
		if slices.ContainsFunc(t.Rows, hasVerdict) {
			lines = append(lines, sign.meaning)
		}
	}
	return append(lines, t.Notes...)
}

// Text returns the table for a terminal, followed by its legend and its summary.
func (t Table) Text() string {
	head := []string{"", "operations"}
	for _, c := range t.Columns {
		head = append(head, c.Variant)
	}
	lines := [][]string{append(head, "speed-up")} // the texts of the table, by line and column
	group := ""
	for _, r := range t.Rows {
		if r.Group != group {
			lines = append(lines, []string{r.Group})
			group = r.Group
		}
		// history.Readable turns any tagged JSON in a text back into EDN, the notation of Jepsen's histories.
		lines = append(lines, append([]string{"  " + history.Readable(r.Name)}, r.Figures(t.Columns)...))
	}
	widths := make([]int, len(lines[0]))
	for _, line := range lines {
		if len(line) == 1 { // the heading of a group may run across the columns
			continue
		}
		for i, text := range line {
			width := utf8.RuneCountInString(text)
			if i >= 1 {
				width += 2 // the gap to the previous column
			}
			if i >= 2 {
				width = max(width, 10) // the columns of times must leave room for the checker's name above them
			}
			widths[i] = max(widths[i], width)
		}
	}
	var b strings.Builder
	b.WriteString(t.Method + "\n\n" + t.checkerHeading(widths) + "\n")
	for _, line := range lines {
		text := fmt.Sprintf("%-*s", widths[0], line[0])
		for i, figure := range line[1:] {
			text += fmt.Sprintf("%*s", widths[i+1], figure)
		}
		b.WriteString(strings.TrimRight(text, " ") + "\n")
	}
	for _, paragraph := range [][]string{t.Legend(), t.Summary()} {
		b.WriteString("\n")
		for _, sentence := range paragraph {
			b.WriteString(strings.Join(cli.Wrap(history.Readable(sentence), 100), "\n") + "\n")
		}
	}
	for _, command := range t.Rechecks() { // not wrapped, so that it can be pasted
		b.WriteString("recheck  " + command + "\n")
	}
	return b.String()
}

// Span is a checker's name in the upper line of the heading, with the number of columns under it.
type Span struct {
	Checker string
	Columns int
}

// Spans groups adjacent columns by their checker. The column of speed-ups, which follows t.Columns, counts as
// Pinyon's.
func (t Table) Spans() (spans []Span) {
	for _, c := range append(slices.Clip(t.Columns), Pinyon) {
		if len(spans) == 0 || spans[len(spans)-1].Checker != c.Checker {
			spans = append(spans, Span{Checker: c.Checker})
		}
		spans[len(spans)-1].Columns++
	}
	return spans
}

// checkerHeading returns the upper line of the heading, with each checker's name centered in dashes above its
// columns. widths has the width of each column of the text, starting with the names and the operations.
func (t Table) checkerHeading(widths []int) string {
	line := strings.Repeat(" ", widths[0]+widths[1])
	widths = widths[2:]
	for _, s := range t.Spans() {
		room := 0
		for _, w := range widths[:s.Columns] {
			room += w
		}
		name := s.Checker
		dashes := room - 4 - len(name) // 4 is for the gap to the previous column, and a space on each side of the name
		if name != "" && dashes >= 2 {
			name = strings.Repeat("-", dashes/2) + " " + name + " " + strings.Repeat("-", dashes-dashes/2)
		}
		line += fmt.Sprintf("%*s", room, name)
		widths = widths[s.Columns:]
	}
	return line
}
