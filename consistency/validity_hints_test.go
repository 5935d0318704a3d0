package consistency_test

// These tests are about oracles under a custom validity that lets reads see old states.

import (
	"fmt"
	"math/rand/v2"
	"slices"
	"strings"
	"testing"

	"pinyon/consistency"
	"pinyon/engine/history"
	"pinyon/engine/order"
	"pinyon/engine/spec"
	"pinyon/internal/remark"
	"pinyon/internal/testkit/effort"
	"pinyon/internal/testkit/histgen"
	"pinyon/oracles"
)

// recentOrFree is a machine under spec.KStale, except that the reads at one node may return anything.
type recentOrFree struct {
	spec.Machine
	view     *history.View
	freeNode string
}

func (m recentOrFree) Step(state, op int32) (int32, bool) {
	if m.view.Read[op] && m.view.NodeName[m.view.Node[op]] == m.freeNode {
		return state, true
	}
	return m.Machine.Step(state, op)
}

func recentOrFreeLevel(orderOf string, k int, freeNode string) consistency.Level {
	validity := spec.KStale(k)
	validity.Name = "mine"
	validity.Over = func(m spec.Machine, v *history.View) (spec.Machine, error) {
		recent, err := spec.KStale(k).Over(m, v)
		return recentOrFree{recent, v, freeNode}, err
	}
	return consistency.Level{Name: "mine", Order: must(orderOf).Order, Validity: validity, Local: must(orderOf).Local}
}

func TestValidityUsesHintsAsBoundedStalenessDoes(t *testing.T) {
	effort.Slow(t)
	r := rand.New(rand.NewPCG(*fuzzSeed, 43))
	cases := effort.Cases(400, 10_000)
	passes := 0
	leftOpen := 0
	foundOnlyByHints := 0
	for range cases {
		store := replicas{
			ops: 10 + r.IntN(50), keys: 1 + r.IntN(2), clients: 3, values: 2, cas: r.IntN(2) == 0,
			timeouts: r.IntN(3) == 0, hints: true, lies: r.IntN(4) == 0,
		}
		c, _ := store.next(t, r)
		k := 2 + r.IntN(3)
		level := recentOrFreeLevel("linearizable", k, "no node")
		got := c.verdictAt(level)
		want := c.verdictAt(must(fmt.Sprint("bounded-staleness:k=", k)))
		// A read that the validity accepts in every state that was tried may be free to return anything.
		if want.Kind == spec.Violation && slices.ContainsFunc(got.Warnings(), remark.ReadHintsUnchecked.Is) {
			leftOpen++
		} else if got.Kind != want.Kind || len(got.Warnings()) != len(want.Warnings()) {
			t.Fatalf("k=%d: got %v with %v, want %v with %v\n%s", k, got.Kind, got.Warnings(), want.Kind, want.Warnings(), c.text())
		}
		passes += toInt(got.Kind == spec.Consistent)
		c.oracles = nil
		foundOnlyByHints += toInt(got.Kind == spec.Violation && c.verdictAt(level).Kind == spec.Consistent)
	}
	if leftOpen > cases/1000 {
		t.Errorf("%d violations only got a reservation", leftOpen)
	}
	if min(passes, foundOnlyByHints) < cases/20 {
		t.Errorf("only %d passes, and %d violations that need hints", passes, foundOnlyByHints)
	}
}

func TestHintsOfReadsThatAValidityMayAllow(t *testing.T) {
	const writes = "0 write 1 index~1; 0 write 2 index~2; 0 write 3 index~3; 0 write 1 index~4; "
	copied := must("bounded-staleness:k=2")
	copied.Validity = recentOrFreeLevel("linearizable", 2, "").Validity
	for _, c := range []struct {
		name, ops      string
		level          consistency.Level
		want           spec.Kind
		hasReservation bool
	}{
		{"too old", writes + "1 read =1 applied~1", recentOrFreeLevel("linearizable", 2, "none"), spec.Violation, false},
		{"free", writes + "1 read =1 applied~1", recentOrFreeLevel("linearizable", 2, ""), spec.Consistent, true},
		{"free, and always fitting", "0 write null index~1; 0 write null index~2; 1 read =null applied~0",
			recentOrFreeLevel("linearizable", 2, ""), spec.Consistent, true},
		{"free and fresh", writes + "1 read =1 applied~4", recentOrFreeLevel("linearizable", 2, ""), spec.Consistent, false},
		{"free in a copy of a level", writes + "1 read =7 applied~4", copied, spec.Consistent, true},
		{"no real time", writes + "1 read =1 applied~1", recentOrFreeLevel("sequential", 2, "none"), spec.Consistent, false},
		{"writes out of order", "0 write 1 index~2; 0 write 2 index~1; 1 read =1 applied~2",
			recentOrFreeLevel("linearizable", 2, ""), spec.Violation, false},
	} {
		oracle, _ := oracles.Lookup("applied-index")
		options := consistency.Options{Oracles: []order.Oracle{oracle}}
		v, err := consistency.CheckSubject(t.Context(), registerFromShorthand(t, c.ops), c.level, options)
		if err != nil || v.Kind != c.want || slices.ContainsFunc(v.Warnings(), remark.ReadHintsUnchecked.Is) != c.hasReservation {
			t.Errorf("%s: got %+v, %v", c.name, v, err)
		}
	}
}

// The first key is too old only for the built-in level, so a check that fails fast must go on to the second.
func TestFailingFastSkipsAReadThatTheValidityFrees(t *testing.T) {
	text := `{"pinyon":"history","version":1}` + "\n"
	index := 0
	add := func(key, fields string) {
		index++
		text += fmt.Sprintf(`{"process":0,"key":%q,"invoke":%d,"return":%d,"outcome":"ok",%s}`+"\n",
			key, 2*index, 2*index+1, fields)
	}
	for _, store := range []struct {
		key    string
		values []string
	}{{"free", []string{"null", "null", "null"}}, {"strict", []string{"1", "2", "3", "1"}}} {
		first := index + 1
		for _, value := range store.values {
			add(store.key, fmt.Sprintf(`"f":"put","in":%s,"hints":{"index":%d}`, value, index+1))
		}
		add(store.key, fmt.Sprintf(`"f":"get","node":%q,"out":%s,"hints":{"index":%d}`, store.key, store.values[0], first))
	}
	raw, err := history.ReadNative("h.jsonl", strings.NewReader(text))
	if err != nil {
		t.Fatal(err)
	}
	const byKey = "oracle: index\nversion: 1\nfields: {index: int}\norder_by: index\nties: write_before_read\n"
	oracle, _ := oracles.Load("index.yaml", []byte(byKey))
	options := consistency.Options{Oracles: []order.Oracle{oracle}, FailFast: true, Workers: 1}
	level := recentOrFreeLevel("linearizable", 2, "free")
	v, err := consistency.CheckSubject(t.Context(), boundTo(t, raw, "kv"), level, options)
	if err != nil || v.Kind != spec.Violation || v.Parts[0].Kind == spec.Violation {
		t.Fatalf("got %+v, %v", v, err)
	}
	if !strings.Contains(strings.Join(v.Notices().Texts(), " "), "wherever it was asked") {
		t.Errorf("the notices do not say what the verdict rests on: %q", v.Notices().Texts())
	}
}

func registerFromShorthand(t *testing.T, ops string) *spec.Subject {
	text := `{"pinyon":"history","version":1}` + "\n"
	for n, op := range strings.Split(ops, ";") {
		text += histgen.Shorthand(n, op)
	}
	raw, err := history.ReadNative("h.jsonl", strings.NewReader(text))
	if err != nil {
		t.Fatal(err)
	}
	return boundTo(t, raw, "register")
}
