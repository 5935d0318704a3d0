package importers

import (
	"flag"
	"math/rand/v2"
	"testing"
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
		r, got := newEDN(text), event{line: 1}
		if !r.plainEvent(&got) {
			if r.at != 0 {
				t.Fatalf("%s: gave up, but moved", text)
			}
			continue
		}
		plain++
		f := &ednFile{src: newSource("", text, &Options{}), r: newEDN(text)}
		if want, err := f.form(); err != nil || got != want || r.at != f.r.at {
			t.Fatalf("%s: got %+v, want %+v, %v", text, got, want, err)
		}
	}
	if plain < *shortcutCases/10 {
		t.Errorf("only %d took the shortcut", plain)
	}
}
