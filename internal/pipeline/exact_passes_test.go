package pipeline_test

// These tests check that no pass rests on a sample of pairs, or on hints that place nothing.

import (
	"fmt"
	"math/rand/v2"
	"strings"
	"testing"

	"pinyon"
	"pinyon/consistency"
	"pinyon/engine/history"
	"pinyon/engine/order"
	"pinyon/engine/verify"
	"pinyon/internal/testkit/effort"
)

// numberedPairs returns n operations on some keys: puts, each followed by a get that sees it. Each overlaps the next two.
func numberedPairs(n, keys int, seq func(i int) int) string {
	var text strings.Builder
	text.WriteString(`{"pinyon":"history","version":1,"model":"kv"}` + "\n")
	for i := range n {
		call := fmt.Sprintf(`"f":"put","in":%d`, i)
		if i%2 == 1 {
			call = fmt.Sprintf(`"f":"get","out":%d`, i-1)
		}
		fmt.Fprintf(&text, `{"process":%d,%s,"key":"k%d","invoke":%d,"return":%d,"outcome":"ok","hints":{"seq":%d}}`+"\n",
			i%4, call, i/2%keys, 10*i, 10*i+25, seq(i))
	}
	return text.String()
}

func inOrder(i int) int { return i }

// The function orders two shards, and has a few further answers, which may contradict the history. The reference is an
// oracle that the engine can only ask about all pairs.
func TestOracleFunctionWithRareExceptionsEqualsAllPairs(t *testing.T) {
	effort.Slow(t)
	r := rand.New(rand.NewPCG(1, 2))
	levels := []string{"linearizable", "sequential", "max-staleness:30ns", "monotonic-reads", "regular"}
	counts := map[pinyon.Kind]int{}
	cases := effort.Cases(15, 600)
	for i := range cases {
		n := 700 + r.IntN(300) // too many pairs for the sample of a function that is stated to be transitive
		keys := 1 + r.IntN(2)
		text := numberedPairs(n, keys, inOrder)
		exceptions := map[[2]int]bool{}
		for range r.IntN(3) {
			// These are two puts of one key in different shards.
			early := 8 * r.IntN(n/16)
			late := early + 4 + 8*(8+r.IntN(n/32))
			if r.IntN(2) == 0 {
				early, late = late, early
			}
			exceptions[[2]int{early, late}] = !exceptions[[2]int{late, early}]
		}
		before := func(a, b int) bool { return a/4%2 == b/4%2 && a < b || exceptions[[2]int{a, b}] }
		allKeys := r.IntN(2) == 0
		function := withSeqOracle(allKeys, func(a, b seqOperation) bool { return before(a.Hints.Seq, b.Hints.Seq) })
		function.Definitions.Oracles[0].Transitive = len(exceptions) == 0 && r.IntN(2) == 0
		function.Level = levels[i%len(levels)]
		function.NoAdvice = true
		reference := function
		reference.Definitions.Oracles = []order.Oracle{{Name: "pairs", AllKeys: allKeys,
			Order: func(v *history.View, rules *order.Rules) error {
				rules.AddHard("", &order.Pair{Before: func(a, b int32) bool { return before(int(v.Ops[a]), int(v.Ops[b])) }})
				return nil
			}}}
		got, want := checkText(t, function, text).Kind, checkText(t, reference, text).Kind
		if got != want {
			t.Errorf("case %d, at %s with the exceptions %v: got %v, but all pairs give %v", i, function.Level, exceptions, got, want)
		}
		counts[got]++
	}
	if min(counts[pinyon.Consistent], counts[pinyon.Violation]) < cases/6 {
		t.Errorf("one verdict is rare: %v", counts)
	}
}

func TestFunctionWithTooManyPairsMustBeStatedTransitive(t *testing.T) {
	effort.Slow(t)
	path := writeTemp(t, "h.jsonl", numberedPairs(45_000, 1, inOrder))
	for _, isStated := range []bool{false, true} {
		byOracle := withSeqOracle(false, hasLowerSeq)
		oracle := &byOracle.Definitions.Oracles[0]
		oracle.Transitive = isStated
		oracle.Name += fmt.Sprint(len(pinyon.RegisteredOracles())) // a name can be registered only once
		linearizable, _ := consistency.LookupLevel("linearizable")
		level := consistency.Level{Name: "of-" + oracle.Name, Order: func(v *history.View, r *order.Rules) error {
			compare := func(a, b int32) order.Ordering {
				if a < b {
					return order.HardBefore
				}
				return order.HardAfter
			}
			if err := r.AddComparison(order.Comparison{Compare: compare, Transitive: isStated}); err != nil {
				return err
			}
			return linearizable.Order(v, r)
		}}
		if pinyon.RegisterOracle(*oracle) != nil || pinyon.RegisterLevel(level) != nil {
			t.Fatal("a name is taken")
		}
		for _, o := range []pinyon.Options{byOracle, {Level: level.Name}} {
			result, err := pinyon.CheckFile(t.Context(), path, o)
			if err != nil {
				t.Fatal(err)
			}
			if isStated {
				wantWarning(t, result, pinyon.Consistent, "")
			} else {
				wantWarning(t, result, pinyon.Vacuous, "set the field Transitive")
			}
			accepting, err := checkFileAllowing(t.Context(), path, o)
			if err != nil {
				t.Fatal(err)
			}
			answer := verifyProofOf(t, accepting, path)
			if isStated != (answer.Answer == verify.Accepted) || isStated == strings.Contains(answer.Reason, "not asked about all pairs") {
				t.Errorf("stated: %v; the verifier says %+v", isStated, answer)
			}
		}
	}
}

// Hints are no part of a proof's digest, so the verifier must test them all.
func TestVerifierTestsEveryHintOfALongHistory(t *testing.T) {
	effort.Slow(t)
	const n = 3200
	swapped := map[int]int{1600: 1608, 1608: 1600}
	withSwap := func(i int) int {
		if other, isSwapped := swapped[i]; isSwapped {
			return other
		}
		return i
	}
	for _, keys := range []int{1, 2} {
		good := writeTemp(t, "good.jsonl", numberedPairs(n, keys, inOrder))
		bad := writeTemp(t, "bad.jsonl", numberedPairs(n, keys, withSwap))
		for _, rule := range []string{
			"order_by: seq", "order_by: seq\nscope: all", "hard: [a.seq < b.seq]", "hard: [a.seq + 8 == b.seq]",
			"hard: [a.seq < b.seq && a.seq != b.seq]",
		} {
			pass, err := pinyon.CheckFile(t.Context(), good, seqFile(t, rule))
			if err != nil || pass.Kind != pinyon.Consistent {
				t.Fatal(rule, pass, err)
			}
			for path, want := range map[string]verify.Answer{good: verify.Accepted, bad: verify.Refused} {
				if answer := verifyProofOf(t, pass, path); answer.Answer != want {
					t.Errorf("%q on %d keys: got %+v, want %v", rule, keys, answer, want)
				}
			}
		}
	}
}

func TestVerifierRefusesTooManyPairs(t *testing.T) {
	effort.Slow(t)
	path := writeTemp(t, "h.jsonl", numberedPairs(45_000, 1, inOrder))
	pass, err := pinyon.CheckFile(t.Context(), path, seqFile(t, "hard: [a.seq < b.seq && a.invoke < b.invoke]"))
	if err != nil || pass.Kind != pinyon.Consistent {
		t.Fatal(pass, err)
	}
	answer := verifyProofOf(t, pass, path)
	if answer.Answer != verify.NotCheckable || !strings.Contains(answer.Reason, "more than a billion pairs") {
		t.Errorf("got %+v", answer)
	}
}

// The get returns 1, which the first and the last put wrote. With the hint of the first, it is stale.
func TestALowerBoundPlacesNoStaleRead(t *testing.T) {
	const lower = `a.kind == "write" && b.kind == "read" && a.clock <= b.clock`
	const upper = `a.kind == "read" && b.kind == "write" && a.clock < b.clock`
	inYAML := func(rules ...string) pinyon.Options {
		text := "oracle: mine\nversion: 1\nfields: {clock: {string: int}}\nhard:\n  - " + strings.Join(rules, "\n  - ")
		return withOracle(writeTemp(t, "mine.yaml", text))
	}
	isLower := func(a, b seqOperation) bool { return !a.ReadOnly && b.ReadOnly && a.Hints.Seq <= b.Hints.Seq }
	for i, c := range []struct {
		o            pinyon.Options
		stale, fresh pinyon.Kind
	}{
		{inYAML(lower), pinyon.Vacuous, pinyon.Consistent},
		{inYAML(lower, upper), pinyon.Violation, pinyon.Consistent},
		{withSeqOracle(false, isLower), pinyon.Vacuous, pinyon.Consistent},
		{withSeqOracle(false, func(a, b seqOperation) bool { return isLower(a, b) || hasLowerSeq(a, b) }),
			pinyon.Violation, pinyon.Consistent},
		{seqFile(t, `hard: ['a.kind == "read" && b.kind == "read" && a.seq < b.seq']`), pinyon.Vacuous, pinyon.Vacuous},
	} {
		for seen, want := range map[int]pinyon.Kind{1: c.stale, 3: c.fresh} {
			hints := func(n int) string { return fmt.Sprintf(`"seq":%d,"clock":{"r1":%[1]d}`, n) }
			text := timedHistory("1-2 put a 1 "+hints(1), "10-11 put a 2 "+hints(2), "30-31 put a 1 "+hints(3),
				"40-41 get a 1 "+hints(seen))
			c.o.Level = "max-staleness:20ms"
			result, err := pinyon.CheckFile(t.Context(), writeTemp(t, "h.jsonl", text), c.o)
			if err != nil || result.Kind != want || (want == pinyon.Vacuous) != strings.Contains(result.String(), "[ambiguous-reads]") {
				t.Errorf("case %d, with the hint %d: want %v, got %v, %v", i, seen, want, result, err)
			}
		}
	}
}

// The last get is stale, and no rule can put it before a write, although one does that for an earlier get.
func TestAnUpperBoundOfOtherReadsPlacesNoRead(t *testing.T) {
	text := timedHistory(`1-2 put a 1 "seq":1 "process":1`, `3-4 get a 1 "seq":1,"exact":1 "process":1`,
		`10-11 put a 2 "seq":2 "process":1`, `30-31 put a 1 "seq":3 "process":1`, `40-41 get a 1 "seq":1,"exact":0`)
	for _, rules := range []string{
		`['a.process == b.process && a.seq < b.seq']`,
		`['a.kind == "write" && b.kind == "read" && a.seq <= b.seq || a.exact == 1 && b.kind == "write" && a.seq < b.seq']`,
	} {
		o := withOracle(writeTemp(t, "mine.yaml", "oracle: mine\nversion: 1\nfields: {seq: int, exact: int}\nhard: "+rules))
		o.Level = "max-staleness:20ms"
		wantWarning(t, checkText(t, o, text), pinyon.Consistent, "1 read matches several writes")
	}
}

// The get is stale by its hint, if the two writes that returned long before came after the write that it saw.
func TestAReadBehindWritesWithoutHintsIsNotPlaced(t *testing.T) {
	for _, c := range []struct {
		rows    []string
		warning string
	}{
		{[]string{`40-41 get a 1 "applied":1`}, "1 read matches several writes"},
		{[]string{`7-8 put a 1 "index":4`, `40-41 get a 1 "applied":4`}, ""},
	} {
		o := withOracle("applied-index")
		o.Level = "max-staleness:20ms"
		text := timedHistory(plus(c.rows, `1-2 put a 1 "index":1`, "3-4 put a 2 -", "5-6 put a 1 -")...)
		wantWarning(t, checkText(t, o, text), pinyon.Consistent, c.warning)
	}
}

func TestARewriteWithTheHintsOfAReadIsNoPass(t *testing.T) {
	for hint, warning := range map[string]string{"applied": "have only the hints of a read; record their positions as index", "index": ""} {
		text := callHistory(`0 put a 1 - "index":1; 1 cas a [1,1] true "` + hint + `":2; 0 get a - 1 "applied":2`)
		wantWarning(t, checkText(t, modelAndOracle("kv", "applied-index"), text), pinyon.Consistent, warning)
	}
}

// Such a function does not say whether a read saw the write with its own number.
func TestAFunctionWithoutARuleForTiesPlacesTheLastRead(t *testing.T) {
	o := withSeqOracle(false, hasLowerSeq)
	o.Level = "max-staleness:20ms"
	text := timedHistory(`1-2 put a 1 "seq":1`, `3-4 get a 1 "seq":1`, `10-11 put a 2 "seq":2`, `30-31 put a 1 "seq":3`,
		`40-41 get a 1 "seq":3`)
	wantWarning(t, checkText(t, o, text), pinyon.Consistent, "")
}

func TestAPartWithoutHintsIsNoPass(t *testing.T) {
	for want, isBare := range map[string]func(i int) bool{
		"2 calls at node n9 completed without its hints, and none with them": func(i int) bool { return i < 2 },
		"calls of get at node n1 completed without its hints, and none with": func(i int) bool { return i%6 == 1 },
		"calls of process 4 completed without its hints, and none with them": func(i int) bool { return i%5 == 4 },
		"calls on key k3 completed without its hints, and none with them":    func(i int) bool { return i/2%7 == 3 },
		"calls of get completed without its hints, and only 1 with them":     func(i int) bool { return i%2 == 1 && i > 1 },
		"": func(i int) bool { return i%11 == 10 },
	} {
		text := `{"pinyon":"history","version":1,"model":"kv"}` + "\n"
		for i := range 210 {
			call := fmt.Sprintf(`"f":"put","in":%d`, i)
			if i%2 == 1 {
				call = fmt.Sprintf(`"f":"get","out":%d`, i-1)
			}
			if !isBare(i) {
				call += fmt.Sprintf(`,"hints":{"seq":%d}`, i)
			}
			node := i % 3
			if i < 2 {
				node = 9
			}
			text += fmt.Sprintf(`{"process":%d,"node":"n%d",%s,"key":"k%d","invoke":%d,"return":%d,"outcome":"ok"}`+"\n",
				i%5, node, call, i/2%7, 10*i, 10*i+15)
		}
		result, err := pinyon.CheckFile(t.Context(), writeTemp(t, "h.jsonl", text), seqFile(t, "order_by: seq"))
		if err != nil {
			t.Fatal(err)
		}
		kind := pinyon.Vacuous
		if want == "" {
			kind = pinyon.Consistent
		}
		wantWarning(t, result, kind, want)
	}
}
