package txn_test

// This file tests how the explanation of a long history limits its effort, and what it then says.

import (
	"fmt"
	"strings"
	"testing"

	"pinyon"
	"pinyon/internal/testkit/effort"
)

// afterWriteSkew returns a history of registers that begins with a write skew, continues with so many harmless
// transactions, and ends with those of last, which all overlap. Each of them is given by its steps with results.
func afterWriteSkew(harmless int, last ...string) string {
	var text strings.Builder
	text.WriteString(`{"pinyon":"history","version":1,"model":"rw-register"}` + "\n")
	add := func(process, at int, steps string) {
		fmt.Fprintf(&text, `{"process":%d,"f":"txn","outcome":"ok","invoke":%d,"return":%d,"in":[%s],"out":[%[4]s]}`+"\n",
			process, 2*at, 2*at+1, steps)
	}
	add(0, 0, `["r","y",null],["w","x",1]`)
	add(1, 0, `["r","x",null],["w","y",1]`)
	for i := range harmless {
		add(0, 1+i, fmt.Sprintf(`["w",%d,%d]`, i%50, i))
	}
	for process, steps := range last {
		add(process, 1+harmless, steps)
	}
	return text.String()
}

func TestSeverityInLongHistories(t *testing.T) {
	effort.Slow(t)
	const (
		short, long = 1000, 55_000
		stopped     = "more severe anomaly stopped early"
	)
	lostUpdate := []string{`["r",7,54957],["w",7,-1]`, `["r",7,54957],["w",7,-2]`}
	fracturedRead := []string{`["w","a",1],["w","b",1]`, `["r","a",null],["r","b",1]`}
	for _, c := range []struct {
		name, history string
		want, wantNot []string
	}{
		{
			name:    "short",
			history: afterWriteSkew(short),
			want:    []string{"write skew", "still holds is strong-snapshot-isolation"},
			wantNot: []string{stopped},
		},
		{name: "long", history: afterWriteSkew(long), want: []string{"write skew", stopped, "--level all"}},
		{name: "lost update", history: afterWriteSkew(long, lostUpdate...), want: []string{"lost update"}},
		{
			name:    "fractured read",
			history: afterWriteSkew(long, fracturedRead...),
			want:    []string{"G-single"},
			wantNot: []string{stopped},
		},
	} {
		text := check(t, c.history, pinyon.Options{Level: "strict-serializable", Budget: -1}).String()
		for _, want := range c.want {
			if !strings.Contains(text, want) {
				t.Errorf("%s: %q is missing from\n%s", c.name, want, text)
			}
		}
		for _, unwanted := range c.wantNot {
			if strings.Contains(text, unwanted) {
				t.Errorf("%s: %q is in\n%s", c.name, unwanted, text)
			}
		}
	}
}
