package pipeline_test

// These tests check that each part of an oracle is either applied or reported, whatever the model and the level.

import (
	"fmt"
	"strings"
	"testing"

	"pinyon"
	"pinyon/engine/history"
	"pinyon/engine/order"
	"pinyon/engine/verify"
)

type seqOperation = pinyon.Operation[any, any, struct{ Seq int }]

// withSeqOracle returns the options for an oracle in Go that puts a before b if before says so.
func withSeqOracle(allKeys bool, before func(a, b seqOperation) bool) pinyon.Options {
	oracle := pinyon.NewOracle("by-seq", func(a, b seqOperation) pinyon.Ordering {
		switch {
		case before(a, b):
			return pinyon.HardBefore
		case before(b, a):
			return pinyon.HardAfter
		}
		return pinyon.Unordered
	})
	oracle.AllKeys = allKeys
	return pinyon.Options{Definitions: pinyon.Definitions{Oracles: []order.Oracle{oracle}}}
}

func hasLowerSeq(a, b seqOperation) bool { return a.Hints.Seq < b.Hints.Seq }

// wantWarning requires a verdict whose warnings contain the text, or that has none if the text is "".
func wantWarning(t *testing.T, result *pinyon.Result, kind pinyon.Kind, text string) {
	t.Helper()
	warnings := strings.Join(result.Report.WarningLines(), " ")
	if result.Kind != kind || !strings.Contains(warnings, text) || text == "" && warnings != "" {
		t.Errorf("want %v with the warning %q, got %s", kind, text, result)
	}
}

func seqFile(t *testing.T, keys string) pinyon.Options {
	return withOracle(writeTemp(t, "mine.yaml", "oracle: mine\nversion: 1\nfields: {seq: int}\n"+keys+"\n"))
}

func withoutKey(text, key string) string { return strings.ReplaceAll(text, `"key":"`+key+`",`, "") }

func TestScanDoesNotJoinTheKeysOfAnOracle(t *testing.T) {
	const scan = `20-21 scan none - - "in":{},"out":[["a",1],["b",2]]`
	check := func(o pinyon.Options, hint string, rows ...string) *pinyon.Result {
		return checkText(t, o, strings.ReplaceAll(withoutKey(timedHistory(rows...), "none"), "HINT", hint))
	}
	rows := []string{`1-2 put a 3 "HINT":6`, `3-4 put a 1 "HINT":7`, `5-6 put b 2 "HINT":1`, `7-8 get a 1 "HINT":7`}
	for _, c := range []struct {
		o    pinyon.Options
		hint string
	}{
		{withOracle("key-version"), "version"},
		{withOracle("redis"), `replid":"x","offset`},
		{seqFile(t, "hard: [a.seq < b.seq]"), "seq"},
		{withSeqOracle(false, hasLowerSeq), "seq"},
	} {
		wantWarning(t, check(c.o, c.hint, plus(rows, scan)...), pinyon.Consistent, "")
		wantWarning(t, check(c.o, c.hint, plus(rows, scan, `9-10 get a 1 "HINT":6`)...), pinyon.Violation, "")
		hintedScan := strings.Replace(scan, "- -", `- "HINT":2`, 1)
		wantWarning(t, check(c.o, c.hint, plus(rows, hintedScan)...), pinyon.Consistent, "such as scans")
	}
	mixed := withOracle("key-version")
	mixed.Model = "c=counter,*=kv"
	withCounter := plus(rows, scan, `1-2 add c - "HINT":7 "in":1`, `3-4 read c - "HINT":7 "out":1`)
	wantWarning(t, check(mixed, "version", withCounter...), pinyon.Consistent, "")
	restart := plus(rows[2:3], `1-2 put a 3 "HINT":2`, "3-4 delete a - -", `5-6 put a 1 "HINT":1`, scan)
	wantWarning(t, check(withOracle("key-version"), "version", restart...), pinyon.Consistent, "deletes=restart")
	for named, want := range map[int]pinyon.Kind{2: pinyon.Violation, 3: pinyon.Consistent} {
		wantWarning(t, check(withOracle("etcd"), "revision", `1-2 put a 1 "HINT":2`, `3-4 put a 1 "HINT":3`,
			`5-6 put b 2 "HINT":4`, fmt.Sprintf(`7-8 get a 1 "HINT":4,"mod_revision":%d`, named), scan), want, "")
	}
}

func TestRenameDoesNotJoinTheKeysOfAnOracle(t *testing.T) {
	o := withOracle("key-version")
	o.Model = "namespace"
	text := timedHistory(`1-2 create a - "version":7 "in":"x"`, `3-4 create a - "version":8 "in":"y"`,
		`5-6 create b - "version":1 "in":"z"`, `7-8 rename a - - "in":{"from":"x","to":"x","dir":"b"}`)
	wantWarning(t, checkText(t, o, text), pinyon.Consistent, "")
}

func TestStatedOwnPositionsAreEnforced(t *testing.T) {
	rows := []string{`1-2 put a 1 "index":5`, `3-4 put a 2 "index":5`, `5-6 get a 2 "applied":5`}
	checkBreaches(t, "applied-index:positions=own", []breachCase{
		{"one key", 0, blamed, rows},
		{"two keys", 0, blamed, []string{rows[0], `3-4 put b 2 "index":5`}},
		{"an idle write", 0, excused, []string{rows[0], `3-4 put a 1 "index":5`}},
	})
	batch := timedHistory(plus(rows, "7- put a 3 -")...)
	wantWarning(t, checkText(t, withOracle("applied-index"), batch), pinyon.Consistent, "gaps")
	wantWarning(t, checkText(t, withOracle("applied-index:positions=shared"), batch), pinyon.Consistent, "")
	inFile := seqFile(t, "order_by: seq\npositions: own")
	wantWarning(t, checkText(t, inFile, strings.ReplaceAll(batch, "index", "seq")), pinyon.Violation, "")
}

func TestOrderThroughOtherKeysHoldsOnEachKey(t *testing.T) {
	text := timedHistory(`1-2 put a 1 "seq":5`, `3-4 put b 1 "seq":6`, `3- put a 2 - "hints":{"seq":9}`,
		`5-6 get a 2 "seq":6`, `7-8 put b 1 "seq":7`)
	path := writeTemp(t, "h.jsonl", text)
	ignoresPending := true
	o := withSeqOracle(true, func(a, b seqOperation) bool {
		return hasLowerSeq(a, b) && !(ignoresPending && (a.Pending || b.Pending))
	})
	o.Level = "max-staleness:1s"
	oracle := &o.Definitions.Oracles[0]
	oracle.Name += fmt.Sprint(len(pinyon.RegisteredOracles())) // a name can be registered only once
	if err := pinyon.RegisterOracle(*oracle); err != nil {
		t.Fatal(err)
	}
	pass, err := checkFileAllowing(t.Context(), path, o)
	if err != nil || pass.Kind != pinyon.Consistent {
		t.Fatal(pass, err)
	}
	ignoresPending = false
	wantWarning(t, checkText(t, o, text), pinyon.Violation, "")
	if answer := verifyProofOf(t, pass, path); answer.Answer != verify.Refused {
		t.Errorf("the verifier says %v", answer)
	}
}

func TestOracleThatOrdersNothingIsReported(t *testing.T) {
	constant := timedHistory(`1-2 put a 1 "seq":0`, `3-4 put a 2 "seq":0`, `5-6 get a 2 "seq":0`, `7-8 put b 1 "seq":1`)
	growing := timedHistory(`1-2 put a 1 "seq":1`, `3-4 put a 2 "seq":2`, `5-6 get a 2 "seq":2`)
	for _, o := range []pinyon.Options{
		withSeqOracle(false, hasLowerSeq), seqFile(t, "order_by: seq"),
		seqFile(t, "hard: [a.seq < b.seq && a.seq != b.seq]"),
	} {
		wantWarning(t, checkText(t, o, constant), pinyon.Consistent, "no operation before another")
		wantWarning(t, checkText(t, o, growing), pinyon.Consistent, "")
	}
	wantWarning(t, checkText(t, seqFile(t, "order_by: seq\nonly: [put, cas, delete]"), growing), pinyon.Consistent, "")
	for _, only := range []string{"[putt]", "[putt, get]"} {
		result := checkText(t, seqFile(t, "order_by: seq\nonly: "+only), growing)
		wantWarning(t, result, pinyon.Consistent, "no operation is named putt")
	}
}

func TestOracleThatNeedsReadOnlyIsReported(t *testing.T) {
	counter := pinyon.Model[int, int, int]{Apply: func(s, n int) (int, int, bool) { return s + n, s + n, true }}
	counter.Init = func() int { return 0 }
	h := &history.Of[int, int]{}
	for i, op := range []struct{ in, out, seq int }{{5, 5, 1}, {0, 0, 1}, {1, 6, 2}} {
		h.Ops = append(h.Ops, history.Op[int, int]{
			Process: i, In: op.in, Out: op.out, Invoke: 1, Return: 2, Outcome: history.OK,
			Hints: []history.Hint{{Name: "seq", Value: history.Int(int64(op.seq))}},
		})
	}
	withTies := func(a, b seqOperation) bool {
		return hasLowerSeq(a, b) || a.Hints == b.Hints && !a.ReadOnly && b.ReadOnly
	}
	for warning, before := range map[string]func(a, b seqOperation) bool{"": hasLowerSeq, "ReadOnly": withTies} {
		result, err := checkAllowing(t.Context(), h, counter, withSeqOracle(false, before))
		if err != nil {
			t.Fatal(err)
		}
		wantWarning(t, result, pinyon.Consistent, warning)
	}
}

func TestTransactionThatRewritesItsValuesMayBeIdle(t *testing.T) {
	for _, c := range []struct {
		oracle string
		value  int
		want   pinyon.Kind
	}{
		{"applied-index:idle-writes=same", 1, pinyon.Consistent},
		{"applied-index:idle-writes=same", 2, pinyon.Violation},
		{"applied-index:idle-writes=new", 1, pinyon.Violation},
	} {
		text := timedHistory(`1-2 txn none - "index":5 "in":[["w","x",1]]`,
			`3-4 txn none - "applied":5 "in":[["r","x",null]],"out":[["r","x",1]]`,
			fmt.Sprintf(`5-6 txn none - "index":5 "in":[["w","x",%d]]`, c.value))
		o := withOracle(c.oracle)
		o.Model = "multi-register"
		o.Level = "strict-serializable"
		if result := checkText(t, o, withoutKey(text, "none")); result.Kind != c.want {
			t.Errorf("%+v: got %s", c, result)
		}
	}
}

func TestScanKeepsTheConditionsOfEachKey(t *testing.T) {
	for _, c := range []struct {
		want pinyon.Kind
		rows []string
	}{
		{pinyon.Violation, []string{"5- delete a - -", `7-8 put a 3 "version":33`}},
		{pinyon.Consistent, []string{"5- delete a - -", `7-8 put a 3 "version":1`}},
		{pinyon.Violation, []string{"5- put a 9 -", "5-6 get a 9 -", `7-8 put a 3 "version":35`}},
		{pinyon.Consistent, []string{"5- put a 9 -", "5-6 get a 9 -", `7-8 put a 3 "version":36`}},
	} {
		text := timedHistory(plus(c.rows, `1-2 put a 1 "version":1`, `3-4 put a 2 "version":34`,
			`3-4 put b 1 "version":35`, "1- put b 2 -", `20-21 scan none - - "in":{},"out":[["a",3],["b",1]]`)...)
		result := checkText(t, withOracle("key-version"), withoutKey(text, "none"))
		if result.Kind != c.want || strings.Contains(result.String(), "in full") {
			t.Errorf("%v: got %s", c, result)
		}
	}
}

func TestUntestedGuessExcusesNoTransaction(t *testing.T) {
	text := timedHistory(`1-2 txn none - "version":1 "in":[["w","x",1]]`,
		`3-4 txn none - "version":2 "in":[["w","x",2]]`, `5-6 txn none - "version":2 "in":[["w","x",1]]`,
		`7-8 txn none - "version":2 "in":[["r","x",null]],"out":[["r","x",1]]`)
	o := withOracle("key-version")
	o.Model = "rw-register"
	o.Level = "snapshot-isolation"
	wantWarning(t, checkText(t, o, withoutKey(text, "none")), pinyon.Violation, "idle-writes=same")
}

func TestModelWithoutEffectsRestartsOnlyAtTheLowestNumber(t *testing.T) {
	// The input 0 is a delete, and any other is a put.
	store := pinyon.Model[int, int, int]{
		Init:     func() int { return 0 },
		Apply:    func(_, in int) (int, int, bool) { return in, 0, true },
		ReadOnly: func(int, *int) bool { return false },
	}
	for last, want := range map[int64]pinyon.Kind{1: pinyon.Consistent, 503: pinyon.Violation} {
		h := &history.Of[int, int]{}
		for i, version := range []int64{1, 503, 504, last} {
			h.Ops = append(h.Ops, history.Op[int, int]{
				F: "put", In: i + 1, Invoke: int64(2 * i), Return: int64(2*i + 1), Outcome: history.OK,
				Hints: []history.Hint{{Name: "version", Value: history.Int(version)}},
			})
		}
		h.Ops[2].F = "delete"
		h.Ops[2].In = 0
		result, err := checkAllowing(t.Context(), h, store, withOracle("key-version"))
		if err != nil || result.Kind != want {
			t.Errorf("version %d: %v, %v", last, result, err)
		}
	}
}
