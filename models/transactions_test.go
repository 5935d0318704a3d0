package models

import (
	flags "flag"
	"math/rand/v2"
	"strings"
	"testing"

	"pinyon/engine/history"
	"pinyon/engine/spec"
)

var shortcutCases = flags.Int("shortcuts.n", 50_000, "random transactions for the parser's shortcuts")

// randomTransaction returns a call and a result that usually fits it.
func randomTransaction(rng *rand.Rand, d *txnFormat) (in, out history.Literal) {
	pick := func(of ...string) string { return of[min(rng.IntN(len(of)), rng.IntN(len(of)))] }
	value := func() string { return pick("1", "[1]", "11", "null", `",1,1]"`, "1.5", `[["w",1,1]]`) }
	var asked, done []string
	for range rng.IntN(5) {
		verb := pick(`"r"`, `"`+d.updateVerbs[0]+`"`, `{"$kw":"r"}`, `"read"`, `{"$kw":"write"}`)
		head := "[" + verb + "," + value()
		step := [2]string{head + ",null]", head + "," + value() + "]"}
		if !strings.Contains(verb, `"r`) {
			step[0] = step[1]
		}
		if d.hasTableSteps && rng.IntN(2) == 0 {
			head = pick(`["delete",`, `["insert",`) + value()
			step = [2]string{head + ",null]", head + pick(",null]", ",false]", ",true]")}
		} else if d.hasTableSteps && rng.IntN(4) == 0 {
			step = [2]string{`["scan",{},null]`, `["scan",{},[[1,` + value() + `]]]`}
		}
		if odd, k := pick(head+"]", head+",2]", head+",null,1]", "[]", "1", `["r"]`, "[1,1,1]"), rng.IntN(24); k < 2 {
			step[k] = odd
		} else if k == 2 {
			step = [2]string{odd, odd}
		}
		asked, done = append(asked, step[0]), append(done, step[1])
	}
	return history.Literal("[" + strings.Join(asked, ",") + "]"), history.Literal("[" + strings.Join(done, ",") + "]")
}

func TestTransactionShortcutsEqualTheParser(t *testing.T) {
	rng, quick, restoring := rand.New(rand.NewPCG(1, 1)), 0, 0
	for i := range *shortcutCases {
		d := []*txnFormat{registerFormat, tableFormat, listFormat, setFormat, counterFormat}[i%5]
		in, out := randomTransaction(rng, d)
		reads, valid := d.fillsStepByStep(in, out)
		if got, ok := d.fillsNulls(in, out); ok && (!valid || got != reads) {
			t.Fatalf("%s -> %s: reads %v; want valid %v, reads %v", in, out, got, valid, reads)
		} else if ok && reads {
			quick++
		}
		if !valid || d.update != spec.CellWrite {
			continue
		}
		if want := restores(d.parse(nil, out, true)); d.readOnly(in, &out) != want {
			t.Fatalf("%s: want read-only %v", out, want)
		} else if want && !d.readOnly(in, nil) {
			restoring++
		}
	}
	if quick < *shortcutCases/10 || restoring == 0 {
		t.Errorf("only %d took the shortcut, and %d restored a value", quick, restoring)
	}
}
