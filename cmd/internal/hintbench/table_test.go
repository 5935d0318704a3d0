package hintbench

import (
	"strings"
	"testing"
)

var columns = []Column{Porcupine, Baseline, BaselineHints, Pinyon, PinyonHints}

// row has a time in seconds for each column. 0 was not run, and a negative one did not finish.
func row(group, name string, seconds ...float64) Row {
	r := Row{Group: group, Name: name, Ops: 2000, Cells: map[Column]Cell{}}
	for i, s := range seconds {
		if s > 0 {
			r.Cells[columns[i]] = Cell{s, "consistent"}
		} else if s < 0 {
			r.Cells[columns[i]] = Cell{-s, "unknown"}
		}
	}
	return r
}

func TestText(t *testing.T) {
	table := Table{Method: "Times.", Columns: columns, Notes: []string{"A note."}, Rows: []Row{
		row(UniqueValues, "kva", .25, .12, .004, .002, .001), row(UniqueValues, "kvb", 0, -2, .005, .002, .003), row(NeedsSearch, "5 values", -2, -2, .01, -2, .0008)}}
	const want = `Times.

                                      baseline search  ---------- Pinyon ----------
            operations  Porcupine  no hints     hints  no hints     hints  speed-up
Unique values (each read identifies the write it saw)
  kva            2,000     250 ms    120 ms    4.0 ms    2.0 ms    1.0 ms      2.0x
  kvb            2,000          -   > 2.0 s    5.0 ms    2.0 ms    3.0 ms     0.67x
Reads do not identify their writes
  5 values       2,000    > 2.0 s   > 2.0 s     10 ms   > 2.0 s   0.80 ms  > 2,500x

Porcupine: a widely used linearizability checker, which cannot use hints.
baseline search: the classic search for a valid order (Wing-Gong), without Pinyon's optimizations.
Pinyon: what pinyon check does by default.
hints: the check orders operations by values that the store returned, such as log indexes, instead
of having to search for their order.
speed-up: Pinyon's time without hints, divided by its time with hints.
A time with ">" means that the check gave up before it reached a verdict.
A "-" in place of a time means that the check was not run.
A note.

If values are unique, there is little to search for: with hints, Pinyon is between 1.5 times slower
and 2.0 times faster.
If reads do not identify their writes, Pinyon must search: with hints, it is over 2,500 times
faster.
With hints, the baseline search (Wing-Gong) is 30 to over 400 times faster, and finishes 3 of 3
cases instead of 1.
`
	if got := table.Text(); got != want {
		t.Errorf("got\n%s", got)
	}
}

func TestMeaningFollowsTheFigures(t *testing.T) {
	const (
		baseline   = "With hints, the baseline search (Wing-Gong) is "
		unmeasured = "not measurably faster within the time limit. "
	)
	convicted := row("", "h.jsonl", 0, .1, .1, .002, .002)
	convicted.Cells[PinyonHints] = Cell{.002, "violation"}
	for _, c := range []struct {
		rows []Row
		want string
	}{
		{[]Row{convicted}, "With hints, Pinyon is about as fast as without them. " + baseline +
			"about as fast as without them. Hints change the verdict on h.jsonl from consistent to violation, " +
			"so either the store or the oracle is wrong."},
		{[]Row{row("", "h", 0, -2, -2, -2, -2)}, "With hints, Pinyon is " + unmeasured + baseline + unmeasured +
			"Pinyon reached no verdict in time; raise --budget."},
		{[]Row{row("", "h", 0, -2, -2, .002, .005)}, "With hints, Pinyon is 2.5 times slower. " + baseline + unmeasured +
			"The verdict is the same with and without hints: consistent."},
		{[]Row{row("", "a", 0, 0, 0, .002, .002), row("", "b", 0, 0, 0, .004, .002)},
			"With hints, Pinyon is between unchanged and 2.0 times faster. Hints change no verdict."},
		{[]Row{row(NeedsSearch, "a", 0, 1, .5, .001, .002), row(NeedsSearch, "b", 0, 1, .01, .001, -2)},
			"If reads do not identify their writes, Pinyon must search: with hints, it is 2.0 to over 2,000 times " +
				"slower. " + baseline + "2.0 to 100 times faster."},
	} {
		if got := strings.Join(Table{Rows: c.rows}.Summary(), " "); got != c.want {
			t.Errorf("got  %s\nwant %s", got, c.want)
		}
	}
}

// A check that merely finishes has not changed its verdict.
func TestFinishingIsNoChangeOfVerdict(t *testing.T) {
	table := Table{Rows: []Row{row("", "a", 0, 0, 0, -2, .002), row("", "b", 0, 0, 0, .002, -2)}}
	const want = "Pinyon reached a verdict on a (consistent) only with hints. " +
		"Pinyon reached a verdict on b (consistent) only without hints."
	if got := table.describeVerdicts(); got != want {
		t.Errorf("got  %s\nwant %s", got, want)
	}
}

// The page has a mark for each check in each plot, and a name stays text.
func TestPage(t *testing.T) {
	rows := []Row{row(UniqueValues, "<b>4</b>", .25, .12, .004, .002, .001), row(UniqueValues, "8", 0, -2, .005, .002, .003)}
	rows[0].Series, rows[0].Clients, rows[1].Series, rows[1].Clients = "s", 4, "s", 8
	rows = append(rows, row(UniqueValues, "12", 1, 1, 1, 1, 1))
	rows[2].Series = "s"
	rows[2].Clients = 12
	for _, c := range []struct{ rows, circles, crosses int }{
		{rows: 3, circles: 2 * 13, crosses: 2 * 1},
		{rows: 2, circles: 8, crosses: 1}, // too few rows for a chart by clients
	} {
		var b strings.Builder
		if err := (Table{Columns: columns, Rows: rows[:c.rows]}).WriteHTML(&b); err != nil {
			t.Fatal(err)
		}
		for text, want := range map[string]int{
			"<circle": c.circles, "<path": c.crosses, `data-label="Pinyon, hints"`: c.rows,
			"<b>": 0, "NaN": 0, "ZgotmplZ": 0,
		} {
			if got := strings.Count(b.String(), text); got != want {
				t.Errorf("%d rows: %s stands %d times, want %d", c.rows, text, got, want)
			}
		}
	}
}
