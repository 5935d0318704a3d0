package importers

import (
	"flag"
	"math/rand/v2"
	"testing"

	"pinyon/engine/history/importers/internal/ingest"
)

var shortcutCases = flag.Int("shortcuts.n", 50_000, "random events for the EDN shortcut")

func TestPlainEventsEqualGeneralOnes(t *testing.T) {
	rng, plain := rand.New(rand.NewPCG(1, 1)), 0
	pick := func(of ...string) string { return of[rng.IntN(len(of))] }
	for range *shortcutCases {
		fields := [][2]string{{":type", pick(":invoke", ":ok", ":fail", ":info")}, {":f", ":read"}, {":value", pick("nil", "[1 :a]")},
			{":process", "3"}, {":time", "17"}, {":index", "0"}}
		text := "{"
		for _, k := range rng.Perm(len(fields))[rng.IntN(3):] {
			switch rng.IntN(16) {
			case 0:
				fields[k][0] = pick(":type", ":time", ":f", ":key", "#_")
			case 1, 2:
				fields[k][1] = pick("-1", "nil", "", ":", ":okay", "::ok", "1.0", "07", `"3"`, "9999999999999999999", "[", ":a/b", "}", ";")
			}
			text += fields[k][0] + " " + fields[k][1] + pick(", ", ", ", " ", " ", ",", "")
		}
		text += pick("}", "}", "}{", "")
		r, got := ingest.NewEDN(text), ingest.Event{Line: 1}
		if !r.PlainEvent(&got) {
			if r.At != 0 {
				t.Fatalf("%s: gave up, but moved", text)
			}
			continue
		}
		plain++
		f := &ednFile{src: ingest.NewSource("", text, &Options{}), r: ingest.NewEDN(text)}
		if want, err := f.form(); err != nil || got != want || r.At != f.r.At {
			t.Fatalf("%s: got %+v, want %+v, %v", text, got, want, err)
		}
	}
	if plain < *shortcutCases/10 {
		t.Errorf("only %d took the shortcut", plain)
	}
}
