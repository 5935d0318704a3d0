package exhaustive_test

import (
	"fmt"
	"slices"
	"strings"
	"testing"

	"pinyon"
	"pinyon/consistency/anomaly"
	"pinyon/engine/solver/txn"
	"pinyon/engine/spec"
	"pinyon/internal/testkit/effort"
	"pinyon/internal/testkit/isolation"
)

// script writes a history in which one operation follows another. Each line is "PROCESS F INPUT OUTPUT",
// with - for no value.
func script(lines ...string) string {
	text := `{"pinyon":"history","version":1}` + "\n"
	for i, line := range lines {
		words := strings.Fields(line)
		text += fmt.Sprintf(`{"process":%s,"f":%q,"invoke":%d,"return":%d,"outcome":"ok"`, words[0], words[1], 2*i, 2*i+1)
		for k, field := range []string{"in", "out"} {
			if words[2+k] != "-" {
				text += fmt.Sprintf(",%q:%s", field, words[2+k])
			}
		}
		text += "}\n"
	}
	return text
}

// txnLine is a line of a script for a transaction with these steps.
func txnLine(process int, steps string) string {
	return fmt.Sprintf("%d txn [%s] [%s]", process, steps, steps)
}

func TestExamples(t *testing.T) {
	const transfer = `0 transfer {"from":0,"to":1,"amount":3} true`
	const addToBoth = `["add","x",1],["add","y",1]`
	for _, c := range []struct {
		model, initial string
		lines          []string
		holds, fails   string // levels; holds may be ""
		name           anomaly.Name
		size           int // of the counterexample
	}{
		{"bank", "[10,10]", []string{transfer, "1 read - [10,13]"}, "monotonic-atomic-view", "read-atomic",
			"fractured read", 2},
		{"bank", "[10,10]", []string{transfer, "1 read - [7,10]"}, "strong-session-read-committed",
			"transactional-causal", "fractured read", 2},
		{"bank", "[10,10]", []string{transfer, "1 read - [8,12]"}, "", "read-uncommitted", anomaly.Impossible, 2},
		{"bank", "[10,10]", []string{transfer, "0 read - [10,10]"}, "read-atomic", "strong-session-read-atomic",
			anomaly.SessionBroken, 2},
		{"bank:nonnegative", "[0,10]", []string{transfer, "1 read - [-3,13]"}, "", "read-committed", anomaly.Impossible, 2},
		{"counter", "0", []string{"0 add 1 -", "1 add 2 -", "2 read - 1", "3 read - 2"}, "read-uncommitted",
			"read-committed", anomaly.Impossible, 4},
		{"register", "0", []string{"0 write 1 -", "1 read - 2"}, "", "read-committed", anomaly.NeverWritten, 1},
		{"queue", "[]", []string{"0 enqueue 1 -", "1 dequeue - 1", "2 dequeue - 1"}, "read-atomic",
			"consistent-view", anomaly.LostUpdate, 3},
		{"txn-counter", "0", []string{txnLine(0, addToBoth), txnLine(2, `["add","z",1]`),
			txnLine(1, `["r","x",0],["r","y",1]`)},
			"monotonic-atomic-view", "read-atomic", "fractured read", 2},
		{"txn-counter", "0", []string{txnLine(0, addToBoth), txnLine(1, `["r","x",1],["r","y",0]`)},
			"read-committed", "monotonic-atomic-view", "non-monotonic read", 2},
		{"txn-counter", "0", []string{txnLine(0, addToBoth), txnLine(1, `["r","x",0],["r","x",1]`)},
			"monotonic-atomic-view", "read-atomic", "non-repeatable read", 2},
		{"txn-counter", "0", []string{txnLine(0, `["add","x",1]`), txnLine(0, `["add","y",1]`),
			txnLine(1, `["r","y",1],["r","x",0]`)},
			"strong-session-read-atomic", "transactional-causal", anomaly.CausalityBroken, 3},
		{"txn-counter", "0", []string{txnLine(0, `["add","x",5],["r","x",7]`)}, "", "read-uncommitted",
			anomaly.Impossible, 1},
	} {
		h := sample{text: script(c.lines...), options: pinyon.Options{Model: c.model, Init: parseJSON(c.initial)}}
		if c.holds != "" && h.check(t, c.holds).Kind != spec.Consistent {
			t.Errorf("%s does not hold\n%v", c.holds, h)
		}
		r := h.check(t, c.fails)
		if r.Kind != spec.Violation {
			t.Errorf("%s: %v\n%v", c.fails, r.Kind, h)
			continue
		}
		if a := r.Report.Anomaly(r.Report.FirstViolation()); a.Name != c.name || a.Size != c.size {
			t.Errorf("want %s with %d operations, got %d:\n%v", c.name, c.size, a.Size, r)
		}
	}
}

// A model without transactions that passes without a serial order gets a notice. For a lock or a
// queue, nobody expects such a pass, so it gets a warning.
func TestWeakPassIsExplained(t *testing.T) {
	const mixed = "op:txn=txn-counter,op:acquire=mutex"
	const twoHolders = "lets two clients hold the same lock"
	acquires := []string{"1 acquire - -", "2 acquire - -"}
	// These transactions have no serial order either, which is not the fault of the lock.
	fractured := []string{txnLine(3, `["add","x",1],["add","y",1]`), txnLine(4, `["r","x",1],["r","y",0]`)}
	for _, c := range []struct {
		model, level    string
		lines           []string
		warning, notice string
	}{
		{"mutex", "read-committed", acquires, twoHolders, ""},
		{"mutex", "transactional-causal", acquires, twoHolders, ""},
		{"mutex", "read-committed", acquires[:1], "", ""},
		{"queue", "read-atomic", []string{"0 enqueue 1 -", "1 dequeue - 1", "2 dequeue - 1"}, "delivered twice", ""},
		{mixed, "read-committed", slices.Concat(fractured, acquires), twoHolders, ""},
		{mixed, "read-committed", slices.Concat(fractured, acquires[:1]), "", ""},
		{"counter", "read-uncommitted", []string{"0 add 1 -", "1 add 2 -", "2 read - 1", "3 read - 2"}, "", "No serial order"},
	} {
		h := sample{options: pinyon.Options{Model: c.model}, text: script(c.lines...)}
		r := h.check(t, c.level)
		says := func(texts []string, want string) bool {
			return (len(texts) == 0) == (want == "") && strings.Contains(strings.Join(texts, "\n"), want)
		}
		verdict := r.Report.Verdict
		if r.Kind != spec.Consistent || !says(r.Report.WarningLines(), c.warning) || !says(verdict.Notices().Texts(), c.notice) {
			t.Errorf("%s at %s, %q: want a pass with the warning %q and the notice %q, got\n%v",
				c.model, c.level, c.lines, c.warning, c.notice, r)
		}
	}
}

// An explanation must rest on transactions that are a violation by themselves. Its name must be that
// of an anomaly which they have: they break the level that forbids it, and keep a weaker one.
func TestExplanationsAreTrue(t *testing.T) {
	effort.Slow(t)
	levels := map[anomaly.Name]struct{ breaks, keeps string }{
		"fractured read":        {"read-atomic", "read-committed"},
		"non-repeatable read":   {"read-atomic", "read-committed"},
		"non-monotonic read":    {"monotonic-atomic-view", "read-committed"},
		anomaly.SessionBroken:   {"strong-session-read-atomic", "read-atomic"},
		anomaly.CausalityBroken: {"transactional-causal", "strong-session-read-atomic"},
	}
	named := 0
	for seed := range uint64(4 * *histories) {
		txns := isolation.Bank(seed, 6)
		h := sample{text: isolation.BankEDN(txns, 10), options: pinyon.Options{Model: "bank", Init: parseJSON("[10,10,10]")}}
		if seed%2 == 0 {
			var kind isolation.Kind
			txns, kind = isolation.Varied(seed, 6)
			h = sample{text: isolation.EDN(txns), options: pinyon.Options{Model: modelOf[kind]}}
		}
		weak := txn.Levels[slices.IndexFunc(txn.Levels, func(l txn.Level) bool { return l.Strength == txn.Causal }):]
		level := weak[int(seed/2)%len(weak)].Name
		r := h.check(t, level)
		if r.Kind != spec.Violation || r.Report.FirstViolation().Engine != "commit-orders" {
			continue
		}
		a := r.Report.Anomaly(r.Report.FirstViolation())
		var needed []isolation.Txn
		for i, x := range txns { // both are in the order of the calls
			if slices.Contains(a.Needs, int32(i)) || x.Status == isolation.Fail {
				needed = append(needed, x)
			}
		}
		if isolation.Allows(needed, level) {
			t.Fatalf("seed %d: %s allows the counterexample\n%v\n%v", seed, level, r, h)
		}
		if l, ok := levels[a.Name]; ok {
			named++
			if isolation.Allows(needed, l.breaks) || !isolation.Allows(txns, l.keeps) {
				t.Fatalf("seed %d: the name is wrong\n%v\n%v", seed, r, h)
			}
		}
	}
	if named < *histories/20 {
		t.Errorf("only %d violations have a name", named)
	}
}

// In these histories of eight transactions, every order looks good until the last transaction.
func TestHardHistoriesTakeFewStates(t *testing.T) {
	counters := slices.Repeat([]string{`["r","x",1],["add","x",0],["add","z",1]`}, 6)
	counters = append(counters, `["add","x",1]`, `["r","z",8],["add","x",0]`)
	var counterLines, bankLines []string
	for i, steps := range counters {
		counterLines = append(counterLines, txnLine(i, steps))
	}
	for i := range 6 {
		bankLines = append(bankLines, fmt.Sprintf(`%d transfer {"from":%d,"to":%d,"amount":%d} true`, i, i%3, (i+1)%3, 1<<i))
	}
	bankLines = append(bankLines, "6 read - [10,10,10]", "7 read - [10,10,1000]")
	for _, h := range []sample{
		{text: script(counterLines...), options: pinyon.Options{Model: "txn-counter"}},
		{text: script(bankLines...), options: pinyon.Options{Model: "bank", InitUnknown: true}},
	} {
		s := h.subject(t)
		for _, l := range txn.Levels {
			if l.Binding != txn.Unbound && l.Strength != txn.Causal { // hard order only leaves fewer orders
				continue
			}
			p := search(t, s, l)
			if p.Kind != spec.Violation || p.States > 50_000 {
				t.Errorf("%s, %s: %v after %d states", s.Model, l.Name, p.Kind, p.States)
			}
		}
	}
}
