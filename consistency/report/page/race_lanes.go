package page

// This file draws the statements of two racing calls in two lanes, in the order that the pause gave them.

import (
	"pinyon/consistency/report"
	"pinyon/internal/phrase"
)

// laneRow is one row of the drawing. It has a statement, some that are folded, or a mark of the pause.
type laneRow struct {
	Call   int // whose lane it is in: 0 for A, and 1 for B
	Text   string
	Folded []string // statements that do not conflict; Text then counts them
	Class  string   // "pause" for a mark, "end" for a statement at an end of the window, or ""
}

// lanesOf returns the rows for a window.
func lanesOf(w *report.RaceWindow, l limits) (rows []laneRow) {
	add := func(call, from, to int) {
		for i := from; i < to; i++ {
			s := w.Statements[call][i]
			last := len(rows) - 1
			switch {
			case s.Conflicts && call == w.Call && (i == w.AfterIndex || i == w.BeforeIndex):
				rows = append(rows, laneRow{Call: call, Text: l.Long(s.Text), Class: "end"})
			case s.Conflicts:
				rows = append(rows, laneRow{Call: call, Text: l.Long(s.Text)})
			case i > from && rows[last].Folded != nil:
				rows[last].Folded = append(rows[last].Folded, l.Long(s.Text))
			default:
				rows = append(rows, laneRow{Call: call, Folded: []string{l.Long(s.Text)}})
			}
		}
	}
	other := 1 - w.Call
	add(w.Call, 0, w.PauseIndex+1)
	rows = append(rows, laneRow{Call: w.Call, Text: "paused here", Class: "pause"})
	if !w.HarmsAlone {
		add(other, 0, len(w.Statements[other]))
	}
	end := laneRow{Call: w.Call, Text: "goes on", Class: "pause"}
	if w.OtherWaits {
		end.Text = "goes on once the other call has to wait, which then makes its remaining statements"
	}
	rows = append(rows, end)
	add(w.Call, w.PauseIndex+1, len(w.Statements[w.Call]))
	for i, row := range rows {
		if row.Folded != nil {
			rows[i].Text = phrase.Count(len(row.Folded), "other statement")
			rows[i].Folded = head(row.Folded, l.Rows)
		}
	}
	return rows
}
