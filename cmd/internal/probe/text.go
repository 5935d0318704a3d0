package probe

import (
	_ "embed"
	"fmt"
	"html/template"
	"io"
	"strings"
	"unicode/utf8"

	"pinyon/internal/algo"
	"pinyon/internal/phrase"
)

// This file formats a Report for people: as aligned tables for a terminal, and as an HTML page. Text from the server
// passes through printable, which escapes control characters.

// Text returns the report for a terminal, without its summary. A finding that fails the probe is in capitals.
func (r *Report) Text(color bool) string {
	var b strings.Builder
	fmt.Fprintf(&b, "%s at %s\n", printable(r.Store), printable(phrase.Join(r.Endpoints, ", ", r.describe)))
	var rows [][]Cell
	for _, f := range r.Findings {
		state := Cell{Text: f.State.Word(), State: f.State}
		if f.Fails() {
			state = Cell{Text: strings.ToUpper(state.Text), State: Broken}
		} else if f.State == Broken {
			state.State = "" // broken but not promised, so without color
		}
		row := []Cell{{Text: f.Name}, state}
		if f.NeededBy != "" {
			row = append(row, Cell{Text: "for " + f.NeededBy})
		}
		// The evidence is what broke, why nothing is known, or in how many operations the guarantee held.
		rows = append(rows, append(row, Cell{Text: f.Evidence()}))
	}
	writeRows(&b, rows, color)
	for _, t := range r.Tables {
		fmt.Fprintf(&b, "%s:\n", printable(t.Title))
		writeRows(&b, append([][]Cell{plainCells(t.Columns)}, t.Rows...), color)
	}
	for _, note := range r.Notes {
		fmt.Fprintln(&b, printable(note))
	}
	for _, crash := range r.Crashes { // nodes that Pinyon started, and that exited by themselves
		fmt.Fprintf(&b, "crash    %s; see %s\n", printable(crash.String()), crash.Log)
	}
	return b.String()
}

// describe returns the URL of an endpoint, with its node's name if there are several, and whether it is a replica.
func (r *Report) describe(e Endpoint) string {
	switch {
	case e.Replica != "":
		return fmt.Sprintf("%s (%s, a replica)", e.URL, e.Node)
	case len(r.Endpoints) > 1:
		return fmt.Sprintf("%s (%s)", e.URL, e.Node)
	}
	return e.URL
}

// plainCells returns a row of plain cells with these texts.
func plainCells(texts []string) []Cell {
	return algo.Map(texts, func(text string) Cell { return Cell{Text: text} })
}

// colors has the ANSI color code of each state: green, bold red or yellow.
var colors = map[State]string{Held: "32", Broken: "1;31", Unsupported: "33", Untested: "33"}

// writeRows writes a table with aligned columns. If color is set, each cell has the color of its state.
func writeRows(b *strings.Builder, rows [][]Cell, color bool) {
	widths := map[int]int{}
	for _, row := range rows {
		for i, c := range row {
			widths[i] = max(widths[i], utf8.RuneCountInString(printable(c.Text)))
		}
	}
	for _, row := range rows {
		var line string
		for i, c := range row {
			text := printable(c.Text)
			padding := strings.Repeat(" ", widths[i]-utf8.RuneCountInString(text))
			if color && c.State != "" {
				text = "\x1b[" + colors[c.State] + "m" + text + "\x1b[0m"
			}
			line += "  " + text + padding
		}
		fmt.Fprintln(b, strings.TrimRight(line, " "))
	}
}

//go:embed page.html
var pageText string

// writePage writes the report as an HTML page without scripts, which links to the files next to it.
func (r *Report) writePage(w io.Writer) error {
	page, err := template.New("page").Funcs(template.FuncMap{"describe": r.describe}).Parse(pageText)
	if err != nil {
		return err
	}
	var text strings.Builder
	if err := page.Execute(&text, r); err != nil {
		return err
	}
	_, err = io.WriteString(w, phrase.WithoutControls(text.String()))
	return err
}
