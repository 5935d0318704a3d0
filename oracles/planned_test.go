package oracles

import (
	"context"
	"errors"
	"fmt"
	"slices"
	"strings"
	"testing"

	"pinyon/consistency"
	"pinyon/engine/brute"
	"pinyon/engine/history"
	"pinyon/engine/order"
	"pinyon/engine/spec"
	"pinyon/internal/testkit/effort"
)

// clocked is a history whose operations have a noisy timestamp with its error, and a
// vector clock that leaves out zeros.
func clocked(t *testing.T, g *run) *spec.Subject {
	h := g.history([]string{"instance"})
	for i := range h.Ops {
		if o := &h.Ops[i]; o.Hints != nil {
			at, _ := o.Hints[0].Value.Int64()
			var entries []history.Member
			for k, name := range []string{"n1", "n2", "n3"} {
				if n := (at + int64(g.IntN(3)-k)) / 2; n > 0 {
					entries = append(entries, history.Member{Key: history.String(name), Value: history.Int(n)})
				}
			}
			clock, _ := history.Object(entries...)
			o.Hints = []history.Hint{{Name: "ts", Value: history.Int(4*at + int64(g.IntN(9)))}, {Name: "err", Value: history.Int(int64(g.IntN(4)))}, {Name: "vc", Value: clock}}
		}
	}
	return subject(t, h)
}

// A rule with arithmetic or vector clocks, once planned, orders the same pairs as it does
// pair by pair. Its verdict is that of trying every order, and the verifier accepts it.
func TestPlannedEqualsPairs(t *testing.T) {
	effort.Slow(t)
	quantified := []string{"a.vc[s] < b.vc[s]", "a.vc[s] + 1 <= b.vc[s] && a.ts < b.ts", "a.vc[s] <= b.vc[s] && a.ts + a.err < b.ts"}
	plain := []string{"a.ts + a.err < b.ts - b.err", "b.ts - 2 > a.ts", "a.ts / 8 == b.ts / 8 && a.ts % 8 < b.ts % 8", "2 * a.ts - a.err < 2 * b.ts - 3",
		"a.vc < b.vc", "b.vc > a.vc", `a.vc <= b.vc && a.f == "put" && b.f == "get"`, "a.vc == b.vc && a.ts < b.ts", `a.vc["n3"] < b.vc["n3"]`}
	rng, loads, kinds := twinRand(5), onceEach(), map[spec.Kind]int{}
	for range 6 * *verdictRuns {
		quantifier, condition := "", plain[rng.IntN(len(plain))]
		if rng.IntN(3) == 0 {
			quantifier, condition = []string{"all", "some", "at least 2 of"}[rng.IntN(3)]+" s in a.vc: ", quantified[rng.IntN(len(quantified))]
		}
		file := "oracle: x\nversion: 1\nfields: {ts: int, err: int, vc: {string: int}}\nscope: " + []string{"key", "all"}[rng.IntN(2)] + "\nhard: ['" + quantifier + "%s']"
		planned, err := loads(fmt.Sprintf(file, condition))
		byPairs, other := loads(fmt.Sprintf(file, "!(!("+condition+"))"))
		if err != nil || other != nil {
			t.Fatal(err, other)
		}
		s := clocked(t, newRun(rng))
		got, err := apply(planned, s.View)
		want, other := apply(byPairs, s.View)
		if errors.Is(err, ErrOwn) && errors.Is(other, ErrOwn) {
			continue
		} else if err != nil || other != nil {
			t.Fatalf("%s\nplanned: %v\nby pairs: %v", planned.Text, err, other)
		}
		hard := func(a, b int32) bool { return precedes(want.Hard, a, b) }
		for k := range int32(s.View.N * s.View.N) {
			if a, b := k/int32(s.View.N), k%int32(s.View.N); precedes(got.Hard, a, b) != hard(a, b) {
				t.Fatalf("%s\nthe forms differ on %d and %d\n%s", planned.Text, a, b, described(s.View))
			}
		}
		if lines, _, _ := Plan("o.yaml", []byte(planned.Text)); lines[0].Pairs {
			t.Fatalf("%s\nis not planned", planned.Text)
		}
		kinds[verdictByBrute(t, s, planned, hard)]++
	}
	if t.Log(kinds); min(kinds[spec.Consistent], kinds[spec.Violation]) < *verdictRuns {
		t.Error("one verdict is rare")
	}
}

func verdictByBrute(t *testing.T, s *spec.Subject, o order.Oracle, hard func(a, b int32) bool) spec.Kind {
	level, _ := consistency.LookupLevel("linearizable")
	v, err := consistency.CheckSubject(context.Background(), s, level, consistency.Options{Oracles: []order.Oracle{o}, Timeout: -1, MaxMemory: 1 << 30, Workers: 1})
	passes, _, other := brute.Decide(s, level.Name, hard)
	if err != nil || other != nil {
		t.Fatal(err, other)
	}
	if v.Kind != spec.Vacuous {
		err = evidence(s, level.Name, v, o, hard)
	}
	if err != nil || passes == (v.Kind == spec.Violation) {
		t.Fatalf("%s\ngot %v, want a pass: %v; %v\n%s", o.Text, v.Kind, passes, err, described(s.View))
	}
	return v.Kind
}

// OrderBy is order_by, also on numbers that no packing would hold.
func TestOrderByInGo(t *testing.T) {
	r, count := twinRand(6), map[bool]int{}
	for range 2000 {
		p, text := randomPreorder(r)
		if p.only = false; r.IntN(4) == 0 {
			p.read = nil
		}
		ties := Ties(slices.Index([]string{"concurrent", "write_before_read", "read_before_write"}, p.tie))
		s := randomView(r, 4)
		rules, err := apply(OrderBy("x", Tuple{Writes: p.write, Reads: p.read, Ties: ties, AllKeys: p.all}), s.View)
		if err != nil {
			t.Fatal(err)
		}
		compareAll(t, text, s, rules.Hard, p.before, count)
	}
	if count[true] < 1000 {
		t.Errorf("ordered and not: %v: the twin hardly tested anything", count)
	}
	for _, bad := range []Tuple{{}, {Writes: []string{"rev"}, Reads: []string{"rev", "idx"}}} {
		if _, err := apply(OrderBy("x", bad), randomView(r, 4).View); err == nil || !strings.Contains(err.Error(), "as many in Reads") {
			t.Errorf("%v: got %v", bad, err)
		}
	}
}
