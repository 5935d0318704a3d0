package hintbench

// This file writes the HTML report: the summary, two kinds of plots, and the table. It computes the positions
// in the plots, and the template page.html draws them.
//
// The overview has one horizontal strip for each row of the table, with time on the horizontal axis. In a strip
// each checker has a lane, in which a line leads from its time without hints to its time with hints. A chart
// plots time against the number of clients, for the rows of one series.
//
// The report has no script. The plots are SVG with positions in percent, so they fit any width while their text
// keeps its size.

import (
	_ "embed"
	"fmt"
	"html/template"
	"io"
	"math"
	"strings"

	"pinyon/internal/algo"
)

// pageTemplate is the html/template of the report.
//
//go:embed page.html
var pageTemplate string

// WriteHTML writes the report as one self-contained HTML document.
func (t Table) WriteHTML(w io.Writer) error {
	page, err := template.New("page").Parse(pageTemplate)
	if err != nil {
		return err
	}
	axis := t.axis()
	data := struct {
		Table
		Ticks  []tick
		Strips []strip
		Charts []chart
		Labels []string
	}{Table: t, Ticks: axis.ticks(), Charts: t.charts(axis), Labels: t.figureLabels()}
	for i, r := range t.Rows {
		data.Strips = append(data.Strips, strip{
			Row:         r,
			StartsGroup: i == 0 || r.Group != t.Rows[i-1].Group,
			Traces:      axis.lanes(r),
		})
	}
	return page.Execute(w, data)
}

// figureLabels names each of a row's Figures. On a narrow screen, the cells show these instead of the table's heading.
func (t Table) figureLabels() []string {
	labels := []string{"operations"}
	for _, c := range t.Columns {
		labels = append(labels, strings.TrimPrefix(c.Checker+", "+c.Variant, ", ")) // Porcupine has no Checker
	}
	return append(labels, "speed-up")
}

// plottedCheckers are the checkers that the plots show.
var plottedCheckers = []struct {
	class         string // the CSS class, which gives the checker its color
	without, with Column // its columns without and with hints; the zero Column if it has no such column
}{
	{class: "porcupine", without: Porcupine},
	{class: "paper", without: Baseline, with: BaselineHints},
	{class: "pinyon", without: Pinyon, with: PinyonHints},
}

// axis is a logarithmic scale of time, from 10^low to 10^high seconds.
type axis struct{ low, high float64 }

// minSeconds is the shortest time that the plots tell apart.
const minSeconds = 1e-5

// axis returns the smallest axis that covers all times in the table.
func (t Table) axis() axis {
	a := axis{low: math.Inf(1), high: math.Inf(-1)}
	for _, r := range t.Rows {
		for _, c := range r.Cells {
			power := math.Log10(max(c.Seconds, minSeconds))
			a.low = min(a.low, math.Floor(power))
			a.high = max(a.high, math.Floor(power)+1)
		}
	}
	return a
}

// position returns where a time stands on the axis, in percent, rounded to one decimal.
func (a axis) position(seconds float64) float64 {
	return math.Round(1000*(math.Log10(max(seconds, minSeconds))-a.low)/(a.high-a.low)) / 10
}

// tick is a label on an axis.
type tick struct {
	At      float64 // the position along the axis, in percent
	FromTop float64 // 100 - At: the y coordinate if the axis runs upwards, since SVG counts from the top
	Text    string
}

// ticks returns a labeled tick for each power of ten.
func (a axis) ticks() (ticks []tick) {
	for power := a.low; power <= a.high; power++ {
		at := a.position(math.Pow(10, power))
		text := fmt.Sprintf("%g s", math.Pow(10, power))
		if power < 0 {
			text = fmt.Sprintf("%.3g ms", math.Pow(10, power+3))
		}
		ticks = append(ticks, tick{At: at, FromTop: 100 - at, Text: text})
	}
	return ticks
}

// mark is the point that stands for one cell of the table in a plot.
type mark struct {
	X, Y       float64 // in percent of the plot, from its top left corner
	Hints      bool    // the check used hints; drawn as a filled circle
	Unfinished bool    // the check reached its time limit; drawn as a cross
	Title      string  // the tooltip
}

// markOf returns the mark for the cell of row r and column c, at the position x, y.
func markOf(r Row, c Column, x, y float64) mark {
	cell := r.Cells[c]
	return mark{
		X:          x,
		Y:          y,
		Hints:      c.Variant == PinyonHints.Variant,
		Unfinished: cell.unfinished(),
		Title:      fmt.Sprintf("%s, %s %s: %v", r.Name, c.Checker, c.Variant, cell),
	}
}

// trace is a sequence of marks of one checker, joined by lines.
type trace struct {
	Class string // the checker's CSS class
	Marks []mark
}

// Lines returns the pairs of consecutive marks, for the template to join.
func (t trace) Lines() (pairs [][2]mark) {
	for i := 1; i < len(t.Marks); i++ {
		pairs = append(pairs, [2]mark{t.Marks[i-1], t.Marks[i]})
	}
	return pairs
}

// strip is one row of the table in the overview.
type strip struct {
	Row
	StartsGroup bool // it is the first row of its group, and so gets a heading
	Traces      []trace
}

// lanes returns the traces of a row's strip, one for each checker.
func (a axis) lanes(r Row) (traces []trace) {
	for lane, c := range plottedCheckers {
		t := trace{Class: c.class}
		for _, column := range []Column{c.without, c.with} {
			if cell := r.Cells[column]; cell.Verdict != "" {
				y := float64(22 + 28*lane) // the three lanes are at 22, 50 and 78 percent of the strip's height
				t.Marks = append(t.Marks, markOf(r, column, a.position(cell.Seconds), y))
			}
		}
		traces = append(traces, t)
	}
	return traces
}

// chart plots time against the number of clients, for the rows of one series.
type chart struct {
	Series  string
	Clients []tick // the horizontal axis, with one tick for each row
	Traces  []trace
}

// minChartRows is the fewest rows of a series that get a chart. Two points show no trend that the table does not.
const minChartRows = 3

// charts returns a chart for each series that has enough rows.
func (t Table) charts(a axis) (charts []chart) {
	for _, rows := range algo.GroupBy(t.Rows, func(r Row) string { return r.Series }) {
		if rows[0].Series != "" && len(rows) >= minChartRows {
			charts = append(charts, a.chart(rows))
		}
	}
	return charts
}

// chart returns the chart of a series, with one trace for each column. The rows must have ascending, different
// numbers of clients.
func (a axis) chart(rows []Row) chart {
	c := chart{Series: rows[0].Series}
	least := rows[0].Clients
	most := rows[len(rows)-1].Clients
	for _, r := range rows {
		x := float64(4 + 92*(r.Clients-least)/(most-least)) // leaves a margin of 4 percent on each side
		c.Clients = append(c.Clients, tick{At: x, Text: fmt.Sprint(r.Clients)})
	}
	for _, checker := range plottedCheckers {
		for _, column := range []Column{checker.without, checker.with} {
			t := trace{Class: checker.class}
			for i, r := range rows {
				if cell := r.Cells[column]; cell.Verdict != "" {
					t.Marks = append(t.Marks, markOf(r, column, c.Clients[i].At, 100-a.position(cell.Seconds)))
				}
			}
			c.Traces = append(c.Traces, t)
		}
	}
	return c
}
