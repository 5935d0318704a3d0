package importers

import (
	"math/rand/v2"
	"regexp"
	"slices"
	"strings"
	"testing"

	"pinyon/engine/history"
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
			if wantNs, wantWay, problem := parseDate(text); ns != wantNs || way != wantWay || problem != "" {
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

func TestEDNLiteralsEqualGeneralOnes(t *testing.T) {
	r := rand.New(rand.NewPCG(1, 1))
	for range 50_000 {
		text := jumble(r, "[", "]", "[1 ", "]", " ", ",", ":a", "0", "-7", "nil", `"b"`, "true", ".5",
			";", "{", "}", "#_")
		want, wantErr := ParseEDN(text)
		if got, err := parseEDNLiteral(text); (err == nil) != (wantErr == nil) || got != want.Literal() {
			t.Fatalf("%q: got %s, %v; want %s, %v", text, got, err, want.Text(), wantErr)
		}
	}
}

func TestObjectLiteralsEqualGeneralOnes(t *testing.T) {
	r := rand.New(rand.NewPCG(1, 1))
	var object func(depth int) string
	object = func(depth int) string {
		var members []string
		for range r.IntN(4) {
			values := []string{"1", "-0", "1.50", "null", `"x"`, `"\u0078"`, "[2]", `{"$kw":"k"}`, "", "}"}
			value := values[r.IntN(len(values))]
			if depth < 3 && r.IntN(3) == 0 {
				value = object(depth + 1)
			}
			members = append(members, []string{`"a":`, `"a b": `, `"b":`, `"":`, `"$kw":`}[r.IntN(5)]+value)
		}
		return "{" + strings.Join(members, ", ") + "}"
	}
	for range 20_000 {
		text := object(0)
		want, wantErr := history.ParseValue(text)
		got, err := history.ParseLiteral(text)
		if (err == nil) != (wantErr == nil) || got != want.Literal() {
			t.Fatalf("%s: got %s, %v; want %s, %v", text, got, err, want.Text(), wantErr)
		}
		members, _ := want.Members()
		for _, m := range members {
			if name, _ := m.Key.Str(); got.Get(name) != m.Value.Literal() || got.Get(name+"?") != "" {
				t.Fatalf("%s: the member %q is %s", text, name, got.Get(name))
			}
		}
	}
}
