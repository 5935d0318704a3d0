package page

// This file writes the page of a search for races: a matrix of the pairs, whose cells lead to the findings.

import (
	"fmt"
	"io"
	"slices"

	"pinyon/consistency/report"
	"pinyon/engine/spec"
	"pinyon/internal/phrase"
)

// racesDocument is what races.html prints.
type racesDocument struct {
	Title, Path    string
	Verdict        spec.Kind
	Writes         []string
	Matrix         [][]*raceCell // by the indexes of two Writes; nil if that pair was not tried
	Groups         []raceGroup
	Remarks, Noise []string
}

type raceCell struct {
	Verdict        spec.Kind
	Text, Headline string
	Anchor         string // of the finding, or ""
}

type raceGroup struct {
	Title    string
	Findings []raceFinding
}

type raceFinding struct {
	*raceCell
	Requests, Orders []string
	Rows             []raceRow
	Advice, Repeat   string
	Window           []string
	Calls            [2]string // the headings of the Lanes
	Lanes            []laneRow
}

type raceRow struct {
	Label  string
	Values []string // one for each of the Orders
}

// WriteRaces writes the page of a search for races. It needs no script.
func WriteRaces(w io.Writer, r *report.Races) error {
	const bytesPerPair = 4000 // the matrix and its findings are never shortened, so the limit grows with them
	const bytesPerStatement = 400
	limit := MaxSize + bytesPerPair*len(r.Pairs)
	for _, p := range r.Pairs {
		if p.Window != nil {
			limit += bytesPerStatement * (len(p.Window.Statements[0]) + len(p.Window.Statements[1]))
		}
	}
	return renderWithin(limit, w, "races.html", func(l limits) (any, error) {
		doc := &racesDocument{Title: l.Long(capital(r.Summary())), Path: l.Short(r.Path), Verdict: r.Verdict()}
		cells := doc.addMatrix(r, l)
		for _, group := range r.Groups() {
			shown := raceGroup{Title: l.Short(group.Title)}
			for _, p := range group.Pairs {
				shown.Findings = append(shown.Findings, findingOf(p, cells[p], l))
			}
			doc.Groups = append(doc.Groups, shown)
		}
		remarks := slices.Concat(r.WarningLines(), phrase.Each(r.Notices, func(n spec.Notice) string { return n.Text }))
		if r.Stopped != "" {
			remarks = slices.Insert(remarks, 0, "The search stopped early: "+r.Stopped)
		}
		doc.Remarks = l.Sentences(remarks...)
		doc.Noise = l.Sentences(r.Noise...)
		return doc, nil
	})
}

// addMatrix sets Writes and Matrix, and returns the cell of each pair.
func (doc *racesDocument) addMatrix(r *report.Races, l limits) map[*report.RacePair]*raceCell {
	var writes []string
	for _, p := range r.Pairs {
		for _, name := range p.Operations {
			if !slices.Contains(writes, name) {
				writes = append(writes, name)
			}
		}
	}
	doc.Writes = phrase.Each(writes, l.Short)
	for range writes {
		doc.Matrix = append(doc.Matrix, make([]*raceCell, len(writes)))
	}
	words := map[spec.Kind]string{
		spec.Consistent: "ok", spec.Violation: "race", spec.Unknown: "unknown", spec.Vacuous: "untested",
	}
	cells := map[*report.RacePair]*raceCell{}
	for i := range r.Pairs {
		p := &r.Pairs[i]
		cell := &raceCell{Verdict: p.Verdict, Text: words[p.Verdict], Headline: l.Long(p.Headline())}
		if p.Example != nil {
			cell.Anchor = fmt.Sprint("pair-", i)
			cell.Text += fmt.Sprintf(" %d/%d", p.Races, p.Rounds)
		}
		doc.Matrix[slices.Index(writes, p.Operations[0])][slices.Index(writes, p.Operations[1])] = cell
		cells[p] = cell
	}
	return cells
}

func findingOf(p *report.RacePair, cell *raceCell, l limits) raceFinding {
	e := p.Example
	f := raceFinding{
		raceCell: cell, Requests: l.Sentences(e.RequestLines()...), Orders: e.Orders,
		Advice: l.Long(e.Advice()), Repeat: l.Long(p.Repeat),
	}
	f.Window = l.Sentences(p.WindowLines()...)
	if p.Window != nil {
		f.Calls = [2]string{"A: " + l.Short(p.Operations[0]), "B: " + l.Short(p.Operations[1])}
		f.Lanes = lanesOf(p.Window, l)
	}
	for _, row := range head(e.Table(), l.Rows) {
		f.Rows = append(f.Rows, raceRow{Label: l.Short(row[0]), Values: phrase.Each(row[1:], l.Short)})
	}
	return f
}
