package bench

import (
	"context"
	"encoding/csv"
	"encoding/json"
	"encoding/xml"
	"errors"
	"io"
	"os"
	"path/filepath"
	"strings"
	"testing"
	"time"

	"pinyon/bench/gen"
	"pinyon/cmd/internal/cli"
	"pinyon/internal/testkit/effort"
)

func TestCompareQuick(t *testing.T) {
	old := []quickRow{{"a", "consistent", "queue", 100}, {"b", "violation", "search", 0}, {"c", "consistent", "search", 8}}
	for _, c := range []struct {
		name         string
		change       func(rows []quickRow) []quickRow
		worse, notes int
	}{
		{"nothing", func(r []quickRow) []quickRow { return r }, 0, 0},
		{"a quarter more states", func(r []quickRow) []quickRow { r[0].states = 125; return r }, 0, 0},
		{"more than that", func(r []quickRow) []quickRow { r[0].states = 126; return r }, 1, 0},
		{"fewer", func(r []quickRow) []quickRow { r[0].states = 1; return r }, 0, 0},
		{"some where there were none", func(r []quickRow) []quickRow { r[1].states = 1; return r }, 1, 0},
		{"a verdict", func(r []quickRow) []quickRow { r[1].verdict = "unknown"; return r }, 1, 0},
		{"an engine", func(r []quickRow) []quickRow { r[0].engine = "stack"; return r }, 0, 1},
		{"a case less", func(r []quickRow) []quickRow { return r[:2] }, 1, 0},
		{"a case more", func(r []quickRow) []quickRow { return append(r, quickRow{name: "d"}) }, 1, 0},
	} {
		worse, notes := compareQuick(old, c.change(append([]quickRow{}, old...)))
		if len(worse) != c.worse || len(notes) != c.notes {
			t.Errorf("%s: worse %q, notes %q", c.name, worse, notes)
		}
	}
}

// The committed table has a line for each quick case, and reads back.
func TestQuickTable(t *testing.T) {
	rows, err := readQuick(filepath.Join("..", "..", "..", "bench", "testdata", "quick.csv"))
	if err != nil {
		t.Fatal(err)
	}
	cases := quickCases()
	if len(rows) != len(cases) {
		t.Fatalf("%d lines, %d cases; pinyon bench --quick --update writes them", len(rows), len(cases))
	}
	for i, c := range cases {
		implied := impliedVerdict(&c.job)
		if rows[i].name != c.name || rows[i].verdict != "unknown" && implied != "" && rows[i].verdict != implied {
			t.Errorf("line %d: %+v, want the case %q with the verdict %s", i+2, rows[i], c.name, implied)
		}
	}
}

// Names of cases are different within a suite, and every shape can be made.
func TestSuites(t *testing.T) {
	effort.Slow(t)
	for _, s := range append(suites, struct {
		name  string
		cases func() []benchCase
	}{"quick", quickCases}) {
		seen := map[string]bool{}
		for _, c := range s.cases() {
			if seen[c.name] {
				t.Errorf("%s: two cases %q", s.name, c.name)
			}
			seen[c.name] = true
			small := *c.job.Shape // as large as is quickly made
			if small.Ops > 2000 {
				small.Ops = 2000
			}
			for small.Seed = range uint64(effort.Cases(1, 3)) {
				if _, err := small.History(); err != nil {
					t.Errorf("%s: %s, seed %d: %v", s.name, c.name, small.Seed, err)
				}
			}
		}
	}
}

// Small versions of the cases with users' models and whole commands get the verdict that
// their making implies.
func TestOwnModelsAndCliffs(t *testing.T) {
	effort.Slow(t)
	for _, c := range append(ownCases(), cliffCases()...) {
		job, s := c.job, *c.job.Shape
		s.Ops, s.Clients, s.Keys, job.Shape, job.Budget = 40, min(s.Clients, 2), min(s.Keys, 2), &s, 20*time.Second
		if s.Isolation != "" || s.Slip != "" {
			s.Ops, s.Clients = 200, 4 // enough for something to go wrong
		}
		if c.rival {
			if err := (&runner{folder: t.TempDir()}).write(&job); err != nil {
				t.Fatal(err)
			}
		}
		m, err := runOne(t.Context(), os.Args[0], &job)
		if err != nil {
			t.Fatalf("%s: %v", c.name, err)
		}
		if want := impliedVerdict(&job); m.Verdict == "unknown" || want != "" && m.Verdict != want {
			t.Errorf("%s: %s, want %q", c.name, m.Verdict, want)
		}
	}
}

// A process measures one case, a history in memory or a file, and an opaque
// model like the real one.
func TestBenchOne(t *testing.T) {
	for _, c := range []struct {
		stale, opaque bool
		want          string
	}{{false, false, "consistent"}, {true, false, "violation"}, {false, true, "consistent"}, {true, true, "violation"}} {
		job := benchJob{Shape: &gen.Shape{Model: "register", Clients: 4, Ops: 200, Reads: .5, Stale: c.stale, Seed: 3}, Opaque: c.opaque}
		text, err := json.Marshal(&job)
		if err != nil {
			t.Fatal(err)
		}
		var out strings.Builder
		a := &cli.Console{Context: context.Background(), Stdout: &out, Stderr: io.Discard}
		if err := One(a.Context, a, string(text), nil); err != nil {
			t.Fatal(err)
		}
		var m measure
		if err := json.Unmarshal([]byte(out.String()), &m); err != nil {
			t.Fatal(err)
		}
		if m.Verdict != c.want || m.Ops != 200 || m.CPU <= 0 || m.Engine == "" {
			t.Errorf("%+v: %s", c, out.String())
		}
	}
}

// rowsForTables are rows with and without a rival.
func rowsForTables() []benchRow {
	row := func(clients int, ours, theirs float64, verdict string) benchRow {
		c := shaped("s", "case \"of\" <clients>", gen.Shape{Model: "register", Clients: clients, Ops: 10 * clients})
		c.line = "a <line>"
		return benchRow{benchCase: c,
			ours:   []measure{{Verdict: "consistent", Engine: "search", CPU: ours, PeakMB: 12, BaseMB: 10}},
			theirs: []measure{{Verdict: verdict, CPU: theirs, Wall: 20, PeakMB: 310, BaseMB: 10}}}
	}
	last := row(16, .004, 0, "")
	last.theirs, last.missed = nil, true
	return []benchRow{row(4, .002, .004, "consistent"), row(8, .001, .1, "consistent"), row(12, .003, 19, "unknown"), last}
}

func TestBenchTables(t *testing.T) {
	rows := rowsForTables()
	text := benchMarkdown("s", rows)
	for _, want := range []string{"| 2.00 | 2.0 | 0 | 4.00 | 300.0 | 2.0 |", "| 1.00 | 2.0 | 0 | 100 | 300.0 | 100.0 |", "> 19000 | 300.0 | - |", " ... | - | - |",
		"4 cases, 0 undecided; the slowest takes 4.00 ms", "finished 2 cases and timed out on 2", "(1 case): Pinyon is 100 times faster", "at worst 2.00 times", "at most 0.007 times its memory"} {
		if !strings.Contains(text, want) {
			t.Errorf("%q is not in\n%s", want, text)
		}
	}
	if again := benchMarkdown("s", rowsForTables()); again != text {
		t.Error("the same rows give another text")
	}
	if _, err := csv.NewReader(strings.NewReader(benchCSV(rows))).ReadAll(); err != nil {
		t.Error(err)
	}
}

// A plot is well-formed and has the lines of both; the same each time.
func TestPlot(t *testing.T) {
	for _, axis := range []string{"clients", "operations"} {
		text := plotOf(axis, "a title & more", rowsForTables())
		if text != plotOf(axis, "a title & more", rowsForTables()) {
			t.Error("the same rows give another plot")
		}
		d := xml.NewDecoder(strings.NewReader(text))
		for {
			if _, err := d.Token(); errors.Is(err, io.EOF) {
				break
			} else if err != nil {
				t.Fatalf("%v\n%s", err, text)
			}
		}
		if got := strings.Count(text, "<circle"); got != 4+2 {
			t.Errorf("%d points, want 6", got)
		}
	}
	if plotOf("clients", "", nil) != "" {
		t.Error("a plot of nothing")
	}
}

func TestPlantedPhantomIsNotExpectedToPass(t *testing.T) {
	for _, c := range scanCases() {
		if passes := impliedVerdict(&c.job) == "consistent"; passes == c.job.Shape.Phantom {
			t.Errorf("%s: expected to pass: %v", c.name, passes)
		}
	}
}
