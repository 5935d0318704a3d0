package importers

import (
	"math/rand/v2"
	"strings"
	"testing"

	"pinyon/engine/history"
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

func TestEDNLiteralsEqualGeneralOnes(t *testing.T) {
	r := rand.New(rand.NewPCG(1, 1))
	for range 50_000 {
		text := jumble(r, "[", "]", "[1 ", "]", " ", ",", ":a", "0", "-7", "nil", `"b"`, "true", ".5",
			";", "{", "}", "#_")
		want, wantErr := ingest.ParseEDN(text)
		if got, err := ingest.ParseEDNLiteral(text); (err == nil) != (wantErr == nil) || got != want.Literal() {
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
