package pinyon_test

// These tests use a model with keys on demand in each way in which a Go model can be used.

import (
	"errors"
	"strings"
	"sync"
	"testing"
	"time"

	"pinyon"
	"pinyon/engine/history"
	"pinyon/engine/verify"
)

type walletCall struct {
	Op, From, To string
	Amount       int
}

func onDemandWallet() pinyon.Model[map[string]int, walletCall, int] {
	m := pinyon.ApplyOnDemand(func(balances pinyon.Keys[int], c walletCall) int {
		if c.Op == "transfer" {
			balances.Set(c.From, balances.Get(c.From)-c.Amount)
			balances.Set(c.To, balances.Get(c.To)+c.Amount)
		}
		return balances.Get(c.From)
	})
	m.ReadOnly = func(c walletCall, _ *int) bool { return c.Op == "balance" }
	return m
}

var registerWallet = sync.OnceValue(func() error {
	m := onDemandWallet()
	m.Name = "on-demand-wallet"
	return pinyon.RegisterModel(m)
})

func TestRegisteredModelWithKeysOnDemand(t *testing.T) {
	if err := registerWallet(); err != nil {
		t.Fatal(err)
	}
	const calls = `{"process":0,"f":"transfer","in":{"from":"ann","to":"bob","amount":5},"out":5,` +
		`"invoke":1,"return":2,"outcome":"ok"}
{"process":1,"f":"balance","in":{"from":"bob"},"out":25,"invoke":3,"return":4,"outcome":"ok"KEY}
`
	const rich = `{"ann":10,"bob":20}`
	for name, c := range map[string]struct {
		header, init, key string
		want              pinyon.Kind
		text              string // of the result or the error
	}{
		"header":       {header: `,"initial":` + rich, want: pinyon.Consistent},
		"option":       {header: `,"initial":{}`, init: rich, want: pinyon.Consistent},
		"wrong result": {init: `{"ann":10}`, want: pinyon.Violation, text: "balance{From:bob Amount:0} = 25"},
		"wrong type":   {init: `{"ann":"x"}`, want: pinyon.Unknown, text: "initial value"},
		"recorded key": {init: rich, key: `,"key":"bob"`, want: pinyon.Unknown, text: "h.jsonl:3"},
	} {
		t.Run(name, func(t *testing.T) {
			dir := t.TempDir()
			header := `{"pinyon":"history","version":1` + c.header + "}\n"
			writeFile(t, dir, "h.jsonl", header+strings.Replace(calls, "KEY", c.key, 1))
			o := pinyon.Options{Model: "on-demand-wallet", Debug: true}
			if c.init != "" {
				o.Init, _ = history.ParseValue(c.init)
			}
			r, err := pinyon.CheckFile(t.Context(), dir+"/h.jsonl", o)
			if r.Kind != c.want || (err != nil) != (c.want == pinyon.Unknown) {
				t.Fatalf("got %v, %v", r, err)
			}
			if err != nil {
				isBadInput := errors.Is(err, pinyon.ErrMalformed) || errors.Is(err, pinyon.ErrOptions)
				if !isBadInput || !strings.Contains(err.Error(), c.text) {
					t.Errorf("got the error %v, want %q", err, c.text)
				}
			} else if !strings.Contains(r.String(), c.text) {
				t.Errorf("got %v, want %q", r, c.text)
			}
		})
	}
}

// Labels leave out empty fields, but the digest in a proof is still that of the full text.
func TestLabelsDoNotChangeTheDigest(t *testing.T) {
	if err := registerWallet(); err != nil {
		t.Fatal(err)
	}
	dir := t.TempDir()
	writeFile(t, dir, "h.jsonl", `{"pinyon":"history","version":1}
{"process":0,"f":"balance","in":{"from":"bob"},"out":0,"invoke":3,"return":4,"outcome":"ok"}
`)
	fromFile, err := pinyon.CheckFile(t.Context(), dir+"/h.jsonl", pinyon.Options{Model: "on-demand-wallet"})
	if err != nil {
		t.Fatal(err)
	}
	h := &history.Of[walletCall, int]{Ops: []history.Op[walletCall, int]{
		{F: "balance", In: walletCall{Op: "balance", From: "bob"}, Invoke: 3, Return: 4},
	}}
	fromGo, err := pinyon.Check(t.Context(), h, onDemandWallet(), pinyon.Options{})
	if err != nil {
		t.Fatal(err)
	}
	for text, r := range map[string]*pinyon.Result{
		`balance{From:bob To:"" Amount:0} = 0`: fromFile,
		"balance {balance bob  0} -> 0":        fromGo,
	} {
		s := r.Report.Subject
		if call := "balance{From:bob Amount:0}"; s.CallText(0) != call || s.ShownText(0) != call+" = 0" {
			t.Errorf("the labels are %s and %s", s.CallText(0), s.ShownText(0))
		}
		full := *s
		full.Text = func(int32) string { return text }
		full.Label = nil
		if verify.Digest(s) != verify.Digest(&full) {
			t.Errorf("the digest is not that of %s; the text is %s", text, s.Text(0))
		}
	}
}

func TestKeysOnDemandSeeTheTimes(t *testing.T) {
	type lease struct {
		pinyon.Times
		name string
	}
	// A lease can be taken again 10 ns after the call that took it.
	m := pinyon.StepOnDemand(func(expiry pinyon.Keys[time.Duration], l lease, _ *struct{}) bool {
		isFree := l.Return >= expiry.Get(l.name)
		expiry.Set(l.name, l.Call+10)
		return isFree
	})
	for again, want := range map[int64]pinyon.Kind{5: pinyon.Violation, 15: pinyon.Consistent} {
		h := &history.Of[lease, struct{}]{Ops: []history.Op[lease, struct{}]{
			{F: "take", In: lease{name: "a"}, Invoke: 0, Return: 1},
			{F: "take", In: lease{name: "b"}, Invoke: 2, Return: 3},
			{F: "take", In: lease{name: "a"}, Invoke: again, Return: again + 1},
		}}
		if r, err := pinyon.Check(t.Context(), h, m, pinyon.Options{}); err != nil || r.Kind != want {
			t.Errorf("again at %d: got %v, %v", again, r, err)
		}
	}
}
