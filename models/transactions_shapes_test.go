package models

import (
	"math/rand/v2"
	"testing"

	"pinyon/engine/history"
	"pinyon/models/internal/decode"
)

func TestTransactionParserEqualsTheShapes(t *testing.T) {
	rng := rand.New(rand.NewPCG(1, 3))
	for _, d := range []*txnFormat{registerFormat, tableFormat, listFormat, setFormat, counterFormat} {
		takes := decode.Steps(d.stepKinds(false)...)
		returns := decode.Steps(d.stepKinds(true)...)
		refused := 0
		for range 2000 {
			in, out := randomTransaction(rng, d)
			_, parses := d.checkInput(in)
			if _, fits := takes.Read(in.Value()); fits != parses {
				t.Fatalf("%s: the parser says %v, and the shape %v", in, parses, fits)
			}
			_, fills := d.fills(in, out)
			if _, fits := returns.Read(out.Value()); !fits && fills {
				t.Fatalf("%s -> %s: the parser accepts an output that does not fit its shape", in, out)
			} else if !fits {
				refused++
			}
		}
		if refused < 100 {
			t.Errorf("only %d outputs were refused", refused)
		}
	}
}

func TestResultInTheInputIsNotDropped(t *testing.T) {
	const out = `[["r","x",[1,2]]]`
	for in, want := range map[string]bool{
		`[["r","x",null]]`: true, `[["r","x"]]`: true, `[["r","x",[]]]`: true, out: true, `[["r","x",[1]]]`: false,
	} {
		if _, ok := listFormat.fills(history.Literal(in), out); ok != want {
			t.Errorf("%s -> %s: got %v, want %v", in, out, ok, want)
		}
	}
}
