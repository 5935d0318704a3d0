package pipeline_test

// These tests are about the second checks after a violation: which are made, and what happens if one is cut short.

import (
	"fmt"
	"math/rand/v2"
	"slices"
	"strings"
	"testing"

	"pinyon"
	"pinyon/consistency/report"
	"pinyon/engine/order"
	"pinyon/engine/spec"
	"pinyon/internal/algo"
	"pinyon/internal/remark"
	"pinyon/internal/testkit/effort"
	"pinyon/oracles"
)

func TestFewerStatesGiveTheSameVerdictOrUnknown(t *testing.T) {
	withheld := 0
	forEachStore(t, effort.Cases(6, 100), func(t *testing.T, store hintedStore, random *rand.Rand) {
		calls := randomCalls(random, 10+random.IntN(50), 0.1)
		if random.IntN(3) == 0 {
			calls = withStaleReads(random, calls, 500)
		}
		text := recorded(store.run(calls), asItIs)
		o := withOracle(store.oracle)
		o.Level = []string{"linearizable", "linearizable", "sequential", "session"}[random.IntN(4)]
		o.Require = [][]string{nil, nil, {"complete"}}[random.IntN(3)]
		if o.Require != nil { // some of the stores have another design than their oracle assumes
			o.Allow = []string{"other-design"}
		}
		o.MaxStates = 100_000
		want := checkText(t, o, text).Kind
		for o.MaxStates = 1; o.MaxStates < 1000; o.MaxStates *= 3 {
			got := checkText(t, o, text)
			if got.Kind != want && got.Kind != pinyon.Unknown && want != pinyon.Unknown {
				t.Fatalf("want %s at %s, but %d states give %s\n%s", want, o.Level, o.MaxStates, got, text)
			}
			if got.Report.Suspected != nil {
				withheld++
			}
		}
	})
	if withheld == 0 {
		t.Error("no limit ended the check of another design")
	}
}

// The read needs a timed-out put for which no index is free, unless the last put of b changed nothing and repeated the
// index of that put.
func TestIdleWritesWithNewIndexesRuleOutThatDesign(t *testing.T) {
	for idleWrites, want := range map[int]spec.Kind{1: pinyon.Consistent, 20: pinyon.Violation} {
		var l loggedCalls
		for range idleWrites {
			l.write("put", 1, "in", 1)
		}
		l.timeOut("put", 0, 5)
		l.write("put", 1, "in", 1)
		l.record("get", 0, `"out":5`, "applied")
		if got := l.check(t, "kv", 0); got.Kind != want {
			t.Errorf("with %d idle writes, want %s, got %s", idleWrites, want, got)
		}
	}
}

func TestRestartsAreNotTriedBeforeTheFirstDelete(t *testing.T) {
	const first, second = `3-4 put a 1 "version":1`, `7-8 put a 2 "version":1`
	for deleteRow, want := range map[string]bool{"5-6 delete a - -": true, "9-10 delete a - -": false} {
		oracle, _ := oracles.Lookup("key-version:idle-writes=new")
		isTried := false
		withSettings := oracle.WithSettings
		oracle.WithSettings = func(settings []string) (order.Oracle, error) {
			isTried = true
			return withSettings(settings)
		}
		o := pinyon.Options{Definitions: pinyon.Definitions{Oracles: []order.Oracle{oracle}}}
		got := checkText(t, o, timedHistory(first, second, deleteRow))
		if isTried != want || (got.Kind == pinyon.Consistent) != want {
			t.Errorf("%s: another design was tried: %v; got %s", deleteRow, isTried, got)
		}
	}
}

// The law of the same name in package cmd has few histories with hints.
func TestNoStatusOrCodeDependsOnWording(t *testing.T) {
	forEachStore(t, effort.Cases(6, 100), func(t *testing.T, store hintedStore, random *rand.Rand) {
		text := recorded(store.run(withStaleReads(random, randomCalls(random, 25, 0.1), 1+random.IntN(200))), asItIs)
		o := []pinyon.Options{withOracle(store.oracle), {MaxStaleness: "1"}, {Staleness: true}}[random.IntN(3)]
		wantIndependenceOfWording(t, o, text)
	})
	// The text says what the hints contradict, and rewords the news of a weaker level beside another key.
	wantIndependenceOfWording(t, withOracle("etcd"),
		timedHistory(`1-2 put a 1 "revision":3`, `3-4 put a 2 "revision":2`, `5-6 get a 1 "revision":3`))
	wantIndependenceOfWording(t, pinyon.Options{}, `{"pinyon":"history","version":1,"model":"kv"}
{"process":0,"f":"put","key":"a","in":1,"invoke":1,"return":2,"outcome":"ok"}
{"process":1,"f":"get","key":"a","out":null,"invoke":3,"return":4,"outcome":"ok"}
{"process":2,"f":"get","key":"b","out":null,"invoke":5,"return":6,"outcome":"ok"}
`)
}

func wantIndependenceOfWording(t *testing.T, o pinyon.Options, text string) {
	t.Helper()
	plain := remark.Reword
	defer func() { remark.Reword = plain }()
	outcome := func(reword func(string) string) (codes, explanation string) {
		remark.Reword = reword
		result := checkText(t, o, text)
		v := result.Report.Verdict
		notices := slices.Concat(result.Report.Notices(), v.Notices())
		codes = fmt.Sprint(v.Kind, algo.Map(v.Warnings(), func(w spec.Remark) string { return w.Code }),
			algo.Map(notices, func(n spec.Remark) string { return n.Code }))
		v.Elapsed = 0
		return codes, result.String()
	}
	wantCodes, wantExplanation := outcome(plain)
	// If all sentences are the same, no code can be found by its text either.
	if got, _ := outcome(func(string) string { return "scrambled" }); got != wantCodes {
		t.Fatalf("got %s with scrambled sentences, and otherwise %s\n%s", got, wantCodes, text)
	}
	// Code that looks for a phrase does not find it in capitals, and then prints something else.
	if _, got := outcome(strings.ToUpper); !strings.EqualFold(got, wantExplanation) {
		t.Fatalf("with sentences in capitals, got\n%s\nand otherwise\n%s", got, wantExplanation)
	}
}

func TestNoticesWithOneTextKeepTheirCodes(t *testing.T) {
	for _, list := range []interface {
		AddRemarks(...spec.Remark)
		DropRemarks(func(spec.Remark) bool)
		Notices() spec.Remarks
	}{&spec.Verdict{}, &report.Input{}} {
		remark.Ordering.Note(list, "the same")
		remark.HintsUsed.Note(list, "the same")
		list.DropRemarks(remark.HintsUsed.Is)
		if got := list.Notices(); !slices.Equal(got, remark.Ordering.Notices("the same")) {
			t.Errorf("%T has the notices %v", list, got)
		}
	}
}

func TestADesignForDeletesJoinsOneThatExplainsAnEarlierViolation(t *testing.T) {
	text := timedHistory(`1-2 put a 1 "version":1`, `3-4 put a 1 "version":1`, "5-6 delete a - -", `7-8 put a 2 "version":1`)
	wantWarning(t, checkText(t, withOracle("key-version"), text), pinyon.Consistent, "idle-writes=same,deletes=restart")
}

// Like etcd, this store numbers every put, but not the delete of an absent key.
func TestNumberedPutsSayNothingAboutIdleDeletes(t *testing.T) {
	var l loggedCalls
	for range 20 {
		l.write("put", 1, "in", 1)
	}
	l.timeOut("put", 0, 5)
	l.index++
	l.record("delete", 2, `"in":null`, "index")
	l.record("get", 0, `"out":5`, "applied")
	wantWarning(t, l.check(t, "kv", 0), pinyon.Consistent, "idle-writes=same")
}
