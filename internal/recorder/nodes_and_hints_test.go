package recorder_test

// These tests follow nodes and hints from a client to the verdict, and into the saved history.

import (
	"os"
	"testing"
	"testing/synctest"
	"time"

	"pinyon"
	"pinyon/consistency"
	"pinyon/engine/order"
)

// savedText returns the history that a failing test has saved.
func savedText(t *testing.T, test func(t pinyon.TB)) string {
	t.Helper()
	text, err := os.ReadFile(printed(t, failureOf(t, test), "history"))
	if err != nil {
		t.Fatal(err)
	}
	return string(text)
}

func TestEachNodeHasARowOfLags(t *testing.T) {
	h := pinyon.RecordKV[string, int](t, pinyon.Options{MaxStaleness: "1", Staleness: true})
	c := h.Client()
	c.SetNode("primary")
	c.Put("k", 1, succeeds)
	c.Put("k", 2, succeeds)
	c.Get("k", finds(2))
	c.Get("k", func() (int, bool, error) {
		c.SetNode("replica")
		return 1, true, nil
	})
	c.Get("k", finds(1))
	wantText(t, h.Result().String(), `(?m)^ *(node )?primary +1 `, `(?m)^ *(node )?replica +2 `)
}

func TestEveryKindOfClientSavesItsNode(t *testing.T) {
	wantText(t, savedText(t, func(t pinyon.TB) {
		c := pinyon.Record(t, adder).Client()
		c.SetNode("n1")
		c.Do(1, returns(2))
	}), `"node":"n1"`)
	wantText(t, savedText(t, func(t pinyon.TB) {
		c := pinyon.RecordStore[string, int](t).Client()
		c.SetNode("n2")
		tx, _ := c.Begin(succeeds)
		tx.Put("a", 1, succeeds)
		tx.Commit(succeeds)
		c.SetNode("n3")
		c.Get("a", finds(absent))
	}), `(?s)"node":"n2".*"node":"n3"`)
}

func TestHintsAreSavedAsOtherProgramsWriteThem(t *testing.T) {
	type revision uint64
	text := savedText(t, func(t pinyon.TB) {
		c := pinyon.RecordCounter(t).Client()
		c.Add(1, succeeds)
		c.Read(returns[int64](2))
		c.Hint("a", 7)
		c.Hint("b", 1e18)
		c.Hint("c", 'a')
		c.Hint("d", int64(-1)<<63)
		c.Hint("e", new(revision(9)))
		c.Hint("f", "0-1-9")
		c.Hint("g", []any{1, 2.0})
		c.Hint("h", map[int]uint64{1: 2})
		c.Hint("i", 1.5)
	})
	wantText(t, text, `"a":7,"b":1000000000000000000,"c":97,"d":-9223372036854775808,"e":9,`,
		`"f":"0-1-9","g":\[1,2\],"h":\{"1":2\},"i":1.5`)
}

func TestAHintThatNoHistoryCanHoldIsMisuse(t *testing.T) {
	wantText(t, failureOf(t, func(t pinyon.TB) {
		c := pinyon.Record(t, adder).Client()
		c.Do(1, returns(1))
		c.Hint("seq", succeeds)
	}), `cannot record the hint "seq": .*func.*; pass a number`)
}

// The two writes overlap, so only their hints say which value the read must return.
func TestVectorClocksAndTextsOrderWrites(t *testing.T) {
	byText := pinyon.NewOracle("by-text", func(a, b pinyon.Operation[any, any, struct{ GTID string }]) pinyon.Ordering {
		if a.Hints.GTID < b.Hints.GTID {
			return pinyon.HardBefore
		}
		return pinyon.HardAfter
	})
	for _, options := range []pinyon.Options{
		{Oracles: []string{"../../testdata/oracles-docs/vector.yaml"}},
		{Definitions: pinyon.Definitions{Oracles: []order.Oracle{byText}}},
	} {
		for read, want := range map[int]pinyon.Kind{2: pinyon.Consistent, 1: pinyon.Violation} {
			h := pinyon.RecordRegister(t, 0, options)
			outer, inner := h.Client(), h.Client()
			clock := map[string]int{"n1": 1}
			outer.Write(1, func() error {
				outer.Hint("clock", clock)
				outer.Hint("gtid", "uuid:1-1")
				clock["n2"] = 1 // the first hint must be a copy
				inner.Write(2, succeeds)
				inner.Hint("clock", clock)
				inner.Hint("gtid", "uuid:1-2")
				return nil
			})
			outer.Read(returns(read))
			outer.Hint("clock", clock)
			outer.Hint("gtid", "uuid:1-3")
			wantVerdict(t, h, want)
		}
	}
}

// withOrder returns options whose level has the order of base, and puts each operation before the later ones for which
// areOrdered is true.
func withOrder[In, Out, Hints any](
	base string, areOrdered func(a, b pinyon.Operation[In, Out, Hints]) bool,
) pinyon.Options {
	inherited, _ := consistency.LookupLevel(base)
	compare := func(a, b pinyon.Operation[In, Out, Hints]) pinyon.Ordering {
		switch {
		case a.Return < b.Call && areOrdered(a, b):
			return pinyon.HardBefore
		case b.Return < a.Call && areOrdered(b, a):
			return pinyon.HardAfter
		}
		return pinyon.Unordered
	}
	level := consistency.Level{Name: "mine", Order: pinyon.NewOrder("my rule", inherited.Order, false, compare)}
	return pinyon.Options{Definitions: pinyon.Definitions{Level: level}}
}

func TestALevelComparesTypedOperationsOfAllKeys(t *testing.T) {
	options := withOrder("sequential", func(a, b pinyon.Operation[int, int, struct{}]) bool {
		return a.Node == b.Node && a.Input > 0
	})
	for node, want := range map[string]pinyon.Kind{"n1": pinyon.Violation, "n2": pinyon.Consistent} {
		synctest.Test(t, func(t *testing.T) {
			h := pinyon.Record(t, adder, options)
			first, second := h.Client(), h.Client()
			first.SetNode("n1")
			first.Key("a").Do(1, returns(1))
			time.Sleep(time.Second)
			second.SetNode(node)
			second.Key("b").Do(1, returns(1)) // only this operation may have to follow that of the first client
			second.SetNode("n3")
			second.Key("a").Do(0, returns(0))
			wantVerdict(t, h, want)
		})
	}
}

func TestALevelIsExplainedByItsRuleAndNeedsItsHints(t *testing.T) {
	options := withOrder("sequential", func(a, b pinyon.Operation[any, any, struct{ Term int }]) bool {
		return a.Hints.Term < b.Hints.Term
	})
	for term, want := range map[any]string{
		2:   `The level puts .*\(my rule: term=1 comes before term=2\)`,
		nil: `level mine was not applied in full(?s:.*)its hints \(term\) are missing on 1 of`,
	} {
		synctest.Test(t, func(t *testing.T) {
			wantText(t, failureOf(t, func(t pinyon.TB) {
				h := pinyon.RecordRegister(t, 0, options)
				writer, reader := h.Client(), h.Client()
				writer.Write(1, succeeds)
				writer.Hint("term", 1)
				time.Sleep(time.Second)
				reader.Read(returns(0))
				reader.Hint("term", term)
			}), want)
		})
	}
}
