package page

// This file writes the page of a search for races: a matrix of the pairs, whose cells lead to the findings.

import (
	"fmt"
	"io"
	"slices"
	"strings"

	"pinyon/consistency/report"
	"pinyon/engine/spec"
	"pinyon/internal/algo"
	"pinyon/internal/phrase"
)

// racesDocument is what races.html prints.
type racesDocument struct {
	Title, Path string
	Verdict     spec.Kind
	Writes      []string
	Matrix      [][]*raceCell // by the indexes of two Writes; nil if that pair was not tried
	Groups      []raceGroup
	Remarks     []raceRemark
	Noise       []string
	// Others are the pairs without a finding.
	Others []*raceCell
}

// raceRemark is a warning or a notice. Details are the lines of its requests and replies.
type raceRemark struct {
	Text    string
	Details []string
}

type raceCell struct {
	Verdict        spec.Kind
	Text, Headline string
	Anchor         string // of its finding, or of its line among the Others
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
	Values []raceValue // one for each of the Orders
}

type raceValue struct {
	Text    string
	Differs bool // in the concurrent round: from some serial one; in a serial round: from the concurrent one
}

// WriteRaces writes the page of a search for races. It needs no script.
func WriteRaces(w io.Writer, r *report.Races) error {
	const bytesPerPair = 4000 // the matrix and its findings are never shortened, so the limit grows with them
	const bytesPerStatement = 400
	limit := MaxSize + bytesPerPair*len(r.Pairs)
	for _, p := range r.Pairs {
		if p.Window != nil {
			limit += bytesPerStatement * len(p.Window.Round)
		}
	}
	return renderWithin(limit, w, "races.html", func(l limits) (any, error) {
		doc := &racesDocument{Title: l.Long(capital(r.Summary())), Path: l.Short(r.Path), Verdict: r.Verdict()}
		cells := doc.addMatrix(r, l)
		for _, group := range violationsFirst(r.Groups()) {
			shown := raceGroup{Title: l.Short(group.Title)}
			for _, p := range group.Pairs {
				shown.Findings = append(shown.Findings, findingOf(p, cells[p], l))
			}
			doc.Groups = append(doc.Groups, shown)
		}
		var remarks []string
		if r.Stopped != "" {
			remarks = append(remarks, "The search stopped early: "+r.Stopped)
		}
		for _, w := range r.Warnings() {
			alone := report.Races{Path: r.Path, Remarks: spec.Remarks{w}}
			remarks = append(remarks, strings.Join(alone.WarningLines(), "\n"))
		}
		remarks = append(remarks, r.Notices().Texts()...)
		for _, text := range head(remarks, l.Rows) {
			lines := l.Sentences(strings.Split(text, "\n")...)
			doc.Remarks = append(doc.Remarks, raceRemark{Text: lines[0], Details: lines[1:]})
		}
		doc.Noise = l.Sentences(r.Noise...)
		return doc, nil
	})
}

// violationsFirst puts the confirmed races before the undecided ones, among the groups and within each.
func violationsFirst(groups []report.RaceGroup) []report.RaceGroup {
	rank := func(p *report.RacePair) int { return algo.OneIf(p.Verdict != spec.Violation) }
	for _, group := range groups {
		algo.SortStableFunc(group.Pairs, func(a, b *report.RacePair) int { return rank(a) - rank(b) })
	}
	algo.SortStableFunc(groups, func(a, b report.RaceGroup) int { return rank(a.Pairs[0]) - rank(b.Pairs[0]) })
	return groups
}

// addMatrix sets Writes, Matrix and Others, and returns the cell of each pair.
func (doc *racesDocument) addMatrix(r *report.Races, l limits) map[*report.RacePair]*raceCell {
	var writes []string
	for _, p := range r.Pairs {
		writes = algo.AppendNew(writes, p.Operations[:]...)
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
		cell.Anchor = fmt.Sprint("pair-", i)
		if p.Verdict != spec.Vacuous {
			cell.Text += fmt.Sprintf(" %d/%d", p.Races, p.Rounds)
		}
		if p.Example == nil {
			cell.Headline = l.Long(fmt.Sprintf("%s; compared with %s", p.Headline(), phrase.Count(p.SerialRounds, "serial round")))
			doc.Others = append(doc.Others, cell)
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
		values := algo.Map(row[1:], func(text string) raceValue { return raceValue{Text: l.Long(text), Differs: text != row[1]} })
		values[0].Differs = slices.ContainsFunc(values, func(v raceValue) bool { return v.Differs })
		f.Rows = append(f.Rows, raceRow{Label: l.Short(row[0]), Values: values})
	}
	return f
}
