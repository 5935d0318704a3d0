package table

import (
	"math/rand/v2"
	"reflect"
	"regexp"
	"slices"
	"strings"
	"testing"

	"pinyon/engine/history/importers/internal/ingest"
)

// jumble joins up to eight random pieces.
func jumble(r *rand.Rand, pieces ...string) string {
	var text strings.Builder
	for range r.IntN(9) {
		text.WriteString(pieces[r.IntN(len(pieces))])
	}
	return text.String()
}

func TestISODatesEqualGeneralOnes(t *testing.T) {
	r := rand.New(rand.NewPCG(1, 1))
	parts := [][]string{
		{"2026", "2024", "1699", "1700", "2250", "2251", "+026"},
		{"-02-28", "-02-29", "-13-01", "-12-31", "/01/02", "-1-002"},
		{"T", " ", "t", ","}, {"00", "23", "24", "1", "007"}, {":00", ":59", ":60", ""}, {":00", ":59", ":60", ":5"},
		{"", "", ".", ".5", ",5", ".123456789", ".1234567899", ".1.2", "7", ",12345"},
		{"", "Z", "z", " Z", "+01:30", "-23:59", "+24:00", "+01:60", "+0130", "+01", "+-1:00", " UTC", "Z[UTC]"},
	}
	taken := 0
	for range 200_000 {
		text := ""
		for _, choices := range parts {
			text += choices[r.IntN(len(choices))]
		}
		if ns, way, ok := parseISODate(text); ok {
			taken++
			if wantNs, wantWay, problem := ParseDate(text); ns != wantNs || way != wantWay || problem != "" {
				t.Fatalf("%s: got %d, %s; want %d, %s, %q", text, ns, way, wantNs, wantWay, problem)
			}
		}
	}
	if taken < 100 {
		t.Errorf("the shortcut took only %d dates", taken)
	}
}

func TestLogfmtPiecesEqualThoseOfAPattern(t *testing.T) {
	pattern := regexp.MustCompile(`([\w.@-]+)=("(?:[^"\\]|\\.)*"|\S*)|(\d{4}[-/]\d\d[-/]\d\d[T ]\d\d:\S+)|\S+`)
	r := rand.New(rand.NewPCG(1, 1))
	for range 20_000 {
		line := jumble(r, "a", "Z_.@-7=", "=", `"`, `="`, `\`, " ", "\t", "\v", "é", "\xff",
			"2026-01-02", " 10:", "T10:0") + "\n"
		var want []logfmtPiece
		for _, m := range pattern.FindAllStringSubmatchIndex(line, -1) {
			piece := logfmtPiece{at: m[0], value: line[m[0]:m[1]], isDate: m[6] >= 0}
			if m[2] >= 0 {
				piece.name = line[m[2]:m[3]]
				piece.value = line[m[4]:m[5]]
			}
			want = append(want, piece)
		}
		if got := slices.Collect(logfmtPieces(line)); !slices.Equal(got, want) {
			t.Fatalf("%q: got %v, want %v", line, got, want)
		}
	}
}

func TestParallelCSVEqualsSequential(t *testing.T) {
	r := rand.New(rand.NewPCG(9, 10))
	rows := append(slices.Repeat([]string{"1,a", "\"two\nlines\",\"[1,2]\"", "", "x, y,"}, 20), "1", `a"b,1`, "stop,1")
	for range 300 {
		src := &tableSource{Source: &ingest.Source{Text: "a,b\n"}}
		for range 30 {
			src.Text += rows[r.IntN(len(rows))] + "\n"
		}
		read := func(workers, size int) (cells []cell, err error) {
			table, _, _ := src.tableAt(0, ',', 0)
			err = src.csvBlocks(table, workers, size, func(row *tableRow) error {
				if cells = append(cells, *row.parsed(0), *row.parsed(1)); row.cells[0].text == "stop" {
					return ingest.ErrEnough
				}
				return nil
			})
			return cells, err
		}
		want, wantErr := read(0, 1)
		if got, err := read(1, 1+r.IntN(20)); !slices.Equal(got, want) || !reflect.DeepEqual(err, wantErr) {
			t.Fatalf("%v, want %v\n%s", err, wantErr, src.Text)
		}
	}
}
