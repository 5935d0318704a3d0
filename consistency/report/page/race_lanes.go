package page

// This file draws the statements of two racing calls in two lanes, as they were sent in a round that raced.

import (
	"fmt"

	"pinyon/consistency/report"
	"pinyon/internal/phrase"
)

// laneRow is one row of the drawing. It has a statement, some that are folded, or a mark of the pause.
type laneRow struct {
	Call   int // whose lane it is in: 0 for A, and 1 for B
	Text   string
	Result string
	Folded []string // statements that do not conflict; Text then counts them
	Class  string   // "pause" for a mark, "end" for a statement at an end of the window, or ""
}

// lanesOf returns the rows for a window.
func lanesOf(w *report.RaceWindow, l limits) (rows []laneRow) {
	mark := func(text string) { rows = append(rows, laneRow{Call: w.Call, Text: text, Class: "pause"}) }
	phase := report.BeforePause
	advance := func(to report.RacePhase) {
		if phase == report.BeforePause && to != phase {
			mark("paused here")
		}
		if phase != report.AfterPause && to == report.AfterPause && w.OtherWaits {
			mark("goes on, since the other call has to wait")
		} else if phase != report.AfterPause && to == report.AfterPause {
			mark("goes on")
		}
		phase = to
	}
	for _, s := range w.Round {
		advance(s.Phase)
		row := laneRow{Call: s.Call, Text: l.Long(fmt.Sprintf("%d. %s", s.Number, s.Text)), Result: s.Result()}
		last := len(rows) - 1
		switch {
		case s.Call == w.Call && (s.Number == w.AfterNumber || s.Number == w.BeforeNumber):
			row.Class = "end"
			rows = append(rows, row)
		case s.Conflicts || s.HasFailed || s.IsExtra:
			rows = append(rows, row)
		case last >= 0 && rows[last].Call == s.Call && rows[last].Folded != nil:
			rows[last].Folded = append(rows[last].Folded, phrase.JoinNonEmpty(": ", row.Text, row.Result))
		default:
			rows = append(rows, laneRow{Call: s.Call, Folded: []string{phrase.JoinNonEmpty(": ", row.Text, row.Result)}})
		}
	}
	if rows != nil {
		advance(report.AfterPause)
	}
	for i, row := range rows {
		if row.Folded != nil {
			rows[i].Text = phrase.Count(len(row.Folded), "other statement")
			rows[i].Folded = head(row.Folded, l.Rows)
		}
	}
	return rows
}
