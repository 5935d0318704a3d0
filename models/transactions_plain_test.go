package models

// This file compares the shortcuts for plain transactions with the general parser.

import (
	"fmt"
	"math/rand/v2"
	"slices"
	"strings"
	"testing"

	"pinyon/engine/history"
	"pinyon/engine/spec"
)

// nearlyPlainTransaction returns a call and its result. Most are plain and fit each other, and the rest come close.
func nearlyPlainTransaction(rng *rand.Rand) (in, out history.Literal) {
	// mostly returns usual, or now and then one of the others.
	mostly := func(usual string, others ...string) string {
		if rng.IntN(20) > 0 {
			return usual
		}
		return others[rng.IntN(len(others))]
	}
	operand := func() string {
		return mostly(fmt.Sprint(rng.IntN(12)), "null", "null", "-1", "1.5", `"1"`, "[1]", "1,1",
			"999999999999999999", "9223372036854775808", "18446744073709551617")
	}
	var asked, done []string
	for range rng.IntN(5) {
		verb := mostly([]string{"r", "w"}[rng.IntN(2)], "read", "write", "x", "delete")
		key := operand()
		value := operand()
		done = append(done, fmt.Sprintf("[%q,%s,%s]", verb, key, value))
		if verb[0] == 'r' {
			value = "null"
		}
		step := fmt.Sprintf("[%q,%s,%s]", mostly(verb, "r", "w"), mostly(key, "1"), mostly(value, "1", "true"))
		if step = mostly(step, "", step+","+step); step != "" {
			asked = append(asked, step)
		}
	}
	return history.Literal("[" + strings.Join(asked, ",") + "]"), history.Literal("[" + strings.Join(done, ",") + "]")
}

func describeSteps(steps []spec.CellStep) (text string) {
	for _, s := range steps {
		text += fmt.Sprintln(s.Kind, s.Form, s.Key.Text(), s.Value.Text(), len(s.List), len(s.Rows))
	}
	return text
}

// usedBuffer returns one step, and room for more that still holds the steps of an earlier transaction.
func usedBuffer() []spec.CellStep {
	old := spec.CellStep{Kind: spec.CellAppend, Form: spec.DeleteForm, MayMiss: true, HasCount: true}
	old.List = make([]history.Value, 1)
	old.Rows = make([]spec.Row, 1)
	return slices.Repeat([]spec.CellStep{old}, 3)[:1]
}

func TestPlainTransactionsEqualTheParser(t *testing.T) {
	const cases = 20_000
	rng := rand.New(rand.NewPCG(1, 2))
	quick := 0
	parsedQuickly := 0
	for range cases {
		in, out := nearlyPlainTransaction(rng)
		reads, valid := tableFormat.fillsStepByStep(in, out)
		if got, ok := fillsPlainSteps(in, out); ok && (!valid || got != reads) {
			t.Fatalf("%s -> %s: reads %v; want valid %v, reads %v", in, out, got, valid, reads)
		} else if ok {
			quick++
		}
		if !valid {
			continue
		}
		for _, filled := range []bool{false, true} {
			if _, isPlain := appendPlainSteps(nil, out, filled); isPlain && filled {
				parsedQuickly++
			}
			got := describeSteps(tableFormat.parse(usedBuffer(), out, filled))
			if want := describeSteps(tableFormat.parseStepByStep(usedBuffer(), out, filled)); got != want {
				t.Fatalf("%s, filled %v: the steps are\n%swant\n%s", out, filled, got, want)
			}
		}
	}
	if quick < cases/4 || quick > cases*3/4 {
		t.Errorf("%d of %d took the shortcut: one answer is rare", quick, cases)
	}
	if parsedQuickly < quick {
		t.Errorf("%d transactions are plain, but only %d were parsed by the shortcut", quick, parsedQuickly)
	}
}
