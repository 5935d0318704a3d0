package yamlmodel

import (
	flags "flag"
	"fmt"
	"math/rand/v2"
	"slices"
	"strings"
	"testing"

	"pinyon/consistency"
	"pinyon/engine/history"
	"pinyon/engine/spec"
	"pinyon/internal/testkit/effort"
	"pinyon/internal/testkit/histgen"
)

var countersN = flags.Int("counters.n", effort.Cases(2000, 5000), "histories in TestCountersFromFiles")

// nearCounter writes a model that is a counter, or differs from one in a detail.
func nearCounter(r *rand.Rand) string {
	one := func(usual []string, others ...string) string {
		if r.IntN(12) == 0 {
			usual = others
		}
		return usual[r.IntN(len(usual))]
	}
	var text strings.Builder
	fmt.Fprintf(&text, "model: m\nversion: 1\ninitial: %s\noperations:\n", one([]string{"0", "1"}, "0.5"))
	for i := range 3 {
		fmt.Fprintf(&text, "  - f: f%d\n    input: [a, b]\n", i)
		if i > 0 {
			next := one([]string{"state + a", "1 + state", "state - b", "a + (state - 1)"}, "a - state", "state + state", "a", "state + 0.5")
			fmt.Fprintf(&text, "    next: %s\n", next)
		}
		if output := one([]string{"state", "state + 1", "state - a", []string{"state", "any", "2"}[i]}, "state == 1", "-state", "2 - state"); i != 1 || r.IntN(3) == 0 {
			fmt.Fprintf(&text, "    output: %s\n", output)
		}
		text.WriteString(one([]string{""}, "    when: state < 2\n", "    when: state < 1\n    else: {next: state + 3, output: state}\n"))
	}
	return text.String()
}

func TestCountersFromFiles(t *testing.T) { recognized(t, *countersN, "sums", nearCounter) }

// recognized checks n histories of random models against the reference implementation.
// The decider must give both verdicts often.
func recognized(t *testing.T, n int, decider string, model func(*rand.Rand) string) {
	r, fast := rand.New(rand.NewPCG(25, 6)), map[spec.Kind]int{}
	level, _ := consistency.LookupLevel("linearizable")
	var text string
	var l *modelLoader
	var e File
	for i := range n {
		if i%5 == 0 {
			text = model(r)
			l, e = loaderOf(t, text), loadModel(t, text)
		}
		h := recordedRun(r, l)
		mixResults(r, l, h)
		s, err := bind(e, h)
		if err != nil {
			continue // a result that the operation cannot have
		}
		want, ok := tried(s, level.Name)
		if !ok {
			continue
		}
		v, err := consistency.CheckSubject(t.Context(), s, level, consistency.Options{Timeout: -1, MaxMemory: 1 << 30, Workers: 1, Mute: true})
		if err != nil && strings.Contains(err.Error(), ErrKind.Error()) {
			continue // in an order that the reference did not come to
		}
		if err != nil || v.Kind == spec.Unknown || (v.Kind != spec.Violation) != want {
			t.Fatalf("got %+v, %v; the reference says %v\n%s", v, err, want, describe(&histgen.Case{Raw: h, Model: text}, level.Name))
		}
		if len(v.Parts) > 0 && slices.ContainsFunc(v.Parts[0].Plan, func(a spec.Attempt) bool { return a.Decider == decider && a.Kind == v.Kind }) {
			fast[v.Kind]++
		}
	}
	if t.Log(fast); min(fast[spec.Consistent], fast[spec.Violation]) < n/50 {
		t.Errorf("%s decided too few: %v", decider, fast)
	}
}

// mixResults makes some results wrong, and gives those of a list's reads the right kind.
func mixResults(r *rand.Rand, l *modelLoader, h *history.Records) {
	for k := range h.Ops {
		op, other := &h.Ops[k], h.Ops[r.IntN(len(h.Ops))]
		switch o := l.ops[slices.IndexFunc(l.ops, func(o *fileOp) bool { return o.F == op.F })]; {
		case op.Out == history.Absent || o.silent():
			op.Out = history.Absent
		case o.readsAll() && l.initial.Kind() == history.KindArray && op.Out.Kind() != history.KindArray:
			op.Out = history.Array(op.Out)
		case op.F == other.F && other.Out.Kind() == op.Out.Kind():
			op.Out = other.Out
		}
	}
}
