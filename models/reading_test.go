package models_test

import (
	"bytes"
	"context"
	"fmt"
	"io"
	"math/rand/v2"
	"strings"
	"testing"

	"pinyon/consistency"
	"pinyon/engine/history"
	"pinyon/engine/history/importers"
	"pinyon/engine/spec"
	"pinyon/internal/testkit/effort"
	"pinyon/models"
)

const swapYAML = `model: swap
version: 1
initial: null
operations:
  - {f: put, input: v, next: v, output: state}
  - {f: store, input: v, next: v}
  - {f: claim, input: v, when: state == null, next: v, why: "{v} is too late for {state}"}
  - {f: free, when: state != null, next: null}
  - {f: get, output: state}
`

// edn writes a sequential history. An operation is "process f value", then
// "> value" for a completion with another one, or "> :info" or "> :fail".
func edn(script string) string {
	var b strings.Builder
	for op := range strings.SplitSeq(script, "; ") {
		call, done, differs := strings.Cut(op, " > ")
		w, kind := strings.SplitN(call, " ", 3), ":ok"
		if done == ":info" || done == ":fail" {
			kind, differs = done, false
		}
		if !differs {
			done = w[2]
		}
		const line = "{:process %s, :type %s, :f :%s, :value %s}\n"
		fmt.Fprintf(&b, line+line, w[0], ":invoke", w[1], w[2], w[0], kind, w[1], done)
	}
	return b.String()
}

func loadText(t *testing.T, text string) *history.Raw {
	t.Helper()
	h, _, err := importers.Load("-", importers.Options{Stdin: strings.NewReader(text)})
	if err != nil {
		t.Fatal(err)
	}
	h.Header.NilRead = "unknown"
	return h
}

func bindNamed(model string, h *history.Raw) (*spec.Subject, error) {
	e, err := models.Lookup(model)
	if model == "swap" {
		e, err = models.Load("swap.yaml", []byte(swapYAML))
	}
	if err != nil {
		return nil, err
	}
	return e.Bind(h, models.Options{})
}

// outcome is the verdict with its notices, or the error.
func outcome(model string, h *history.Raw, engine string) string {
	if a, err := models.LookupAnalysis(model); err == nil {
		r, err := a.Run(h, models.Options{})
		if err != nil {
			return err.Error()
		}
		return r.Kind.String()
	}
	s, err := bindNamed(model, h)
	if err != nil {
		return err.Error()
	}
	level, _ := consistency.LookupLevel("linearizable")
	v, err := consistency.CheckSubject(context.Background(), s, level, consistency.Options{Engine: engine, Mute: true, MaxMemory: 1 << 30})
	if err != nil {
		return err.Error()
	}
	return fmt.Sprint(v.Kind, v.Notices().Texts())
}

// expect checks rows of model, script and outcome, also after converting each
// history to the native format and back.
func expect(t *testing.T, rows [][3]string) {
	t.Helper()
	for _, r := range rows {
		h := loadText(t, edn(r[1]))
		for step, write := range []func(io.Writer, *history.Raw) error{history.WriteNative, importers.WriteEDN, history.WriteNative} {
			var before, after bytes.Buffer
			if err := write(&before, h); err != nil {
				t.Fatal(err)
			}
			if got := outcome(r[0], h, ""); !strings.Contains(got, r[2]) {
				t.Errorf("%s: %s, after %d conversions: %s; want %s", r[0], r[1], step, got, r[2])
				break
			}
			if err := write(&after, h); err != nil || before.String() != after.String() {
				t.Errorf("%s: %s: checking changed the history (%v)", r[0], r[1], err)
			}
			h = loadText(t, before.String())
		}
	}
}

func TestCompletions(t *testing.T) {
	expect(t, [][3]string{
		{"register", "0 write nil > 12; 1 read nil > 12", "consistent"},
		{"register", "0 write 1 > 2; 1 read nil > 1", "violation"},
		{"register", "0 write 1 > nil; 0 write 2 > true; 0 write 3 > :ok; 1 read nil > 3", "consistent []"},
		{"register", "0 write 1; 0 set nil; 1 read nil > 1", "violation"},
		{"register", "0 write [7 nil] > [7 12]; 1 read [7 nil] > [7 12]", "consistent"},
		{"cas-register", "0 write 3; 0 cas [nil 8] > [3 8]; 1 read nil > 8", "consistent"},
		{"cas-register", "0 write 1; 0 compareAndSet [1 9] > [1 4]; 1 read nil > 9", "violation"},
		{"cas-register", "0 write 1; 0 cas [1 2] > nil; 0 cas [1 3] > false; 0 cas nil > :fail; 1 read nil > 2", "consistent"},
		{"bank", "0 read nil > {1 9}; 0 transfer nil > {:from 1 :to 3 :amount 6 :ts 5}; 0 read nil > {1 3, 3 6}", "consistent"},
		{"queue", "0 offer 1 > false", "got false"},
		{"set", "0 add nil > 4; 0 add 4 > false; 0 add 5; 0 remove 5; 0 read nil > #{4}", "consistent"},
		{"log", "0 append 5 > 0; 0 append 0", "violation"},
		{"set-full", "0 add nil > 4; 0 read nil > #{4}", "consistent"},
		{"total-queue", "0 enqueue nil > 4; 0 dequeue nil > 4; 0 drain nil", "consistent"},
		{"total-queue", "0 enqueue 4; 0 drain nil", "violation"},
		{"swap", "0 put 1 > nil; 0 put 1; 0 put 2 > 1; 0 store nil > 5; 0 get nil > 5", "consistent"},
		{"swap", "0 put 1 > nil; 0 put 2 > nil", "violation"},
		{"swap", "0 put 1 > nil; 0 put 2", "violation"},
		{"multi-register", "0 write [[:w 1 nil]] > [[:w 1 5]]; 1 read nil > :info; 0 read nil > [[:r 1 5]]", "consistent"},
	})
}

func TestSynonyms(t *testing.T) {
	expect(t, [][3]string{
		{"counter", "0 incr nil; 0 increment 5; 0 increment 5; 0 DECR nil; 0 decrement 2; 0 get nil > 8", "consistent"},
		{"counter", "0 incr 1; 0 incr 1; 0 incr 1 > 3", "violation"},
		{"counter", "0 getAndIncrement nil > 0; 0 getAndAdd 1; 0 incrementAndGet nil > 3; 0 getAndDecrement nil > 3", "consistent"},
		{"counter-bounds", "0 inc nil; 0 dec 3; 0 read nil > -2", "consistent"},
		{"kv", "0 SET 1; 0 INCR nil > 2; 0 DEL nil; 0 decr nil; 0 GET nil > -1", "consistent"},
		{"deque", "0 offerFirst 1; 0 addLast 2; 0 pollLast nil > 2; 0 pollFirst nil > 1; 0 pollFirst nil", "consistent"},
		{"set", "0 insert 1; 0 contains? 1 > false", "violation"},
		{"list-append", "0 write [[:append 1 2]]; 0 read [[:r 1 nil]] > [[:r 1 [2]]]", "consistent"},
		{"bank", "0 deposit 5; 0 read nil > {1 5}", `"deposit"`},
	})
	for _, e := range models.All() {
		seen := map[string]bool{}
		for _, op := range e.Ops {
			for _, name := range append([]string{op.F}, op.Aliases...) {
				if seen[name] {
					t.Errorf("%s: duplicate name %s", e.Name, name)
				}
				seen[name] = true
			}
		}
	}
}

func TestVacuousModels(t *testing.T) {
	rows := [][3]string{
		{"mutex", "0 acquire nil", "consistent"},
		{"swap", "0 claim 1", "consistent"},
		{"cas-register", "0 cas [nil 1]", "consistent"},
		{"set", "0 add 1 > true", "consistent"},
	}
	for model, script := range map[string]string{
		"register": "0 write 1; 0 read nil", "kv": `0 put "a"; 0 append "b"; 0 delete nil`, "counter": "0 add 1; 0 incr nil",
		"queue": "0 enqueue 1; 0 dequeue nil > :info", "unordered-queue": "0 enqueue 1", "stack": "0 push 1", "deque": "0 push-back 1",
		"priority-queue": "0 insert 1", "set": "0 add 1; 0 read nil", "log": "0 append 1; 0 trim 1", "swap": "0 store 1; 0 get nil",
		"bank": "0 read nil > {1 5}; 0 transfer {:from 1 :to 2 :amount 1}", "rw-register": "0 txn [[:w 1 2]]", "list-append": "0 txn [[:append 1 2]]",
		"mutex": "0 acquire nil > :info", "set-final": "0 add 1", "unique-ids": "0 generate nil > 1", "long-fork": "0 txn [[:r 1 nil] [:r 2 nil]]",
		"etcd": `0 put {"key" "a" "value" "b"}`,
	} {
		rows = append(rows, [3]string{model, script, "vacuous"})
	}
	expect(t, rows)
}

func TestLockValues(t *testing.T) {
	const a, b = `"0b9c6a1e-58f1-4c1b-9d55-7a2f0c3e9b11"`, `#uuid "1c9c6a1e-58f1-4c1b-9d55-7a2f0c3e9b22"`
	expect(t, [][3]string{
		{"owner-mutex", "0 lock nil; 0 unlock nil > :info; 0 unlock nil", "consistent"},
		{"rw-mutex", "0 rlock nil > :info; 0 unlock nil", "consistent"},
		{"owner-mutex", "0 lock nil > :info; 5 unlock nil", "violation"},
		{"mutex", "0 lock nil > 1; 1 lock nil > 2", "violation [lock results such as 1 are ignored"},
		{"owner-mutex", "0 lock nil > 1; 0 unlock 1; 1 lock nil > 2; 1 unlock 2", "consistent"},
		{"mutex", "0 lock nil; 1 lock nil > :busy", "did not succeed"},
		{"mutex", "0 lock nil > 1; 1 lock nil > 0", "consistent"},
		{"mutex", "0 lock nil > 0; 1 lock nil > 0", "did not succeed"},
		{"owner-mutex", "0 lock :n; 1 lock :s; 0 unlock :n; 2 lock :s > :fail; 1 lock :n", "consistent [lock arguments such as"},
		{"mutex", "0 lock :n; 1 lock :s; 1 lock :n", "violation"},
		{"mutex", "0 lock :n; 1 lock :n", "violation"},
		{"mutex", "0 lock :n; 1 lock :s", "cannot tell"},
		{"mutex", "0 lock :n > :info; 5 lock :n; 1 lock :s", "cannot tell"},
		{"mutex", "0 lock {:lock :n}; 1 lock {:lock :s}", "consistent"},
		{"mutex", "0 lock {:lock :n}; 0 unlock nil", "names no lock"},
		{"owner-mutex", "0 lock {:owner :n}; 1 unlock {:owner :n}", "consistent"},
		{"mutex", "0 lock " + a + "; 1 lock " + b, "violation"},
		{"owner-mutex", "0 lock " + a + "; 1 unlock " + a, "consistent"},
		{"owner-mutex", "0 lock " + a + "; 0 unlock " + a + "; 0 lock " + b + "; 0 unlock " + a, "violation"},
		{"semaphore", "0 acquire " + a + "; 1 acquire " + b, "violation"},
		// As Jepsen's test of Hazelcast records them.
		{"fenced-mutex", `0 acquire "p" > {:client "c" :fence 2 :uid "p"}; 0 release "q" > :info; 1 acquire "r" > {:client "d" :fence 3 :uid "r"}`, "consistent"},
		{"fenced-mutex", `0 acquire "p" > {:client "c" :fence 2 :uid "p"}; 0 release "q" > {:client "c" :fence 0 :uid "q"}; 0 acquire "p" > {:client "c" :fence 2 :uid "p"}`, "violation"},
	})
}

// TestOwnersAfterTimeouts: a client's pending call overlaps its later ones, which
// the fast paths must allow for.
func TestOwnersAfterTimeouts(t *testing.T) {
	effort.Slow(t)
	r := rand.New(rand.NewPCG(1, 2))
	for n := range 3000 {
		model := []string{"owner-mutex", "reentrant-mutex", "fenced-mutex"}[n%3]
		var ops []string
		for i := range 2 + r.IntN(6) {
			op := fmt.Sprint(r.IntN(2), []string{" acquire nil", " release nil"}[(i+r.IntN(4)/3)%2])
			if r.IntN(2) == 0 {
				op += " > :info"
			} else if model == "fenced-mutex" && strings.Contains(op, "acquire") {
				op += fmt.Sprint(" > ", i)
			}
			ops = append(ops, op)
		}
		h := loadText(t, edn(strings.Join(ops, "; ")))
		if got, want := outcome(model, h, ""), outcome(model, h, "brute"); got != want {
			t.Fatalf("%s %q: %s, want %s", model, ops, got, want)
		}
	}
}

func TestWhy(t *testing.T) {
	for _, r := range [][3]string{
		{"swap", "0 claim 1; 0 claim 2", "2 is too late for 1"},
		{"swap", "0 free nil", "it requires state != null, but the state is null"},
		{"swap", "0 store 1; 0 get nil > 2", "it should have returned 1"},
		{"bank", "0 read nil > {1 5}; 0 read nil > {1 4}", "the balances add up to 4, not 5"},
		{"bank", "0 read nil > {1 5}; 0 read nil > {2 5}", "account 1 holds 5, not 0"},
		{"fenced-mutex", "0 lock nil > 4; 0 unlock nil; 1 lock nil > 4", "its token must be greater than 4"},
		{"rw-mutex", "0 rlock nil; 1 lock nil", "the lock is held for reading by 0"},
		{"semaphore", "0 acquire 2", "1 of 1 permits are free"},
		{"set", "0 add 1; 0 read nil > []", "1 is in the set"},
		{"unordered-queue", "0 dequeue nil > 3", "3 is not in the queue"},
		{"rw-register", "0 txn [[:w 1 2] [:r 1 3]]", "its read of 1 should have returned 2"},
		{"list-append", "0 txn [[:append 1 2] [:r 1 nil]]", "its read of 1 should have returned [2]"},
	} {
		s, err := bindNamed(r[0], loadText(t, edn(r[1])))
		if err != nil {
			t.Fatal(err)
		}
		m := spec.Deterministic(s.Machine(context.Background(), s.View, true))
		state, last := m.Init(0), int32(s.View.N-1)
		for op := range last {
			state, _ = m.Step(state, op)
		}
		if got := spec.WhyRefused(m, state, last); got != r[2] {
			t.Errorf("%s: %s: %q, want %q", r[0], r[1], got, r[2])
		}
	}
}
