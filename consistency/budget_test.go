package consistency_test

import (
	"cmp"
	"context"
	"fmt"
	"slices"
	"strings"
	"sync/atomic"
	"testing"
	"time"

	"pinyon/bench/gen"
	standby "pinyon/bench/replicas"
	"pinyon/consistency"
	"pinyon/consistency/internal/strategy"
	"pinyon/engine"
	"pinyon/engine/budget"
	"pinyon/engine/history"
	"pinyon/engine/order"
	"pinyon/engine/plan"
	"pinyon/engine/spec"
	"pinyon/internal/testkit/effort"
	"pinyon/models"
	"pinyon/oracles"
)

// tripwire is a context that counts how often a budget is asked, and makes one run out
// at a given poll. So no test here depends on the clock.
type tripwire struct {
	context.Context
	polls   atomic.Int64
	at      int64  // 0: never
	budget  string // that runs out
	outer   budget.Budget
	ballast []byte
}

const tripMemory = 48 << 20

// Err implements context.Context.
func (w *tripwire) Err() error {
	switch n := w.polls.Add(1); {
	case w.at == 0 || n < w.at:
	case w.budget == budget.Time:
		return context.DeadlineExceeded
	case w.budget == budget.Cancelled:
		return context.Canceled
	case n == w.at:
		w.ballast = make([]byte, 2*tripMemory)
		for !w.outer.Stopped() { // until the watcher has seen it
			time.Sleep(time.Millisecond)
		}
	}
	return nil
}

// tripped runs f until a budget runs out at a poll, and returns the number of polls.
func tripped(t *testing.T, ranOut string, at int64, f func(w *tripwire)) int64 {
	memory := int64(0)
	if ranOut == budget.Memory {
		memory = tripMemory
	}
	outer, end := budget.Start(t.Context(), 0, 0, memory)
	defer end()
	outer.Fits(tripMemory / 8) // measures the heap before the ballast is there
	w := &tripwire{Context: outer.Context(), at: at, budget: ranOut, outer: outer}
	f(w)
	return w.polls.Load()
}

// rounds makes a history in which one client repeats some operations, each "[KEY.]F IN OUT" with
// - for no value. # stands for the number of the round, from 1, and @ for the one before.
func rounds(t *testing.T, n int, ops []string) *history.Raw {
	var text strings.Builder
	text.WriteString(`{"pinyon":"history","version":1}` + "\n")
	now := 0
	write := func(op string) {
		words := strings.Fields(op)
		fmt.Fprintf(&text, `{"process":0,"outcome":"ok","invoke":%d,"return":%d`, now, now+1)
		if key, f, keyed := strings.Cut(words[0], "."); keyed {
			words[0] = f
			fmt.Fprintf(&text, `,"key":%q`, key)
		}
		fmt.Fprintf(&text, `,"f":%q`, words[0])
		for i, field := range []string{"in", "out"} {
			if words[i+1] != "-" {
				fmt.Fprintf(&text, ",%q:%s", field, words[i+1])
			}
		}
		text.WriteString("}\n")
		now += 2
	}
	for i := 1; i <= n; i++ {
		for _, op := range ops {
			write(strings.NewReplacer("#", fmt.Sprint(i), "@", fmt.Sprint(i-1)).Replace(op))
		}
	}
	h, err := history.ParseNative(t.Context(), "rounds", text.String())
	if err != nil {
		t.Fatal(err)
	}
	return h
}

// TestEveryAnalysisStops: an analysis asks its budget at least once a round, and ends at
// the poll at which time, memory or the caller's patience runs out.
func TestEveryAnalysisStops(t *testing.T) {
	effort.Slow(t)
	const n = 500
	queue, ids := []string{"enqueue # -", "dequeue - #"}, []string{"generate - #"}
	inputs := map[string][]string{
		"at-least-once-queue":  queue,
		"client-monotonic-ids": ids,
		"close-to-open":        {"open - -", `write [0,"#"] -`, `read - "#"`, "close - -"},
		"counter-bounds":       {"add 1 -", "read - #"},
		"counter-final":        {"add 1 -", "final-read - #"},
		"long-fork":            {`txn [["r",1,null],["r",2,null]] [["r",1,1],["r",2,1]]`},
		"monotonic-ids":        ids,
		"once-queue":           queue,
		"page-cache":           {"invalidate - -", "yield - -"},
		"set-final":            {"add 1 -", "read - [1]"},
		"set-full":             {"add 1 -", "read - [1]"},
		"stream":               {"send # #", "poll - [[#,#]]"},
		"total-queue":          queue,
		"unique-ids":           ids,
		"watch":                {`put {"key":"k","value":#} #`, `watch # [{"revision":#,"key":"k","value":#}]`},
	}
	for _, a := range models.Analyses() {
		if inputs[a.Name] == nil {
			t.Errorf("analysis %s has no input here", a.Name)
			continue
		}
		h := rounds(t, n, inputs[a.Name])
		var v *models.Result
		run := func(w *tripwire) {
			r, err := a.Run(h, models.Options{Context: w})
			if err != nil {
				t.Fatalf("%s: %v", a.Name, err)
			}
			v = r
		}
		polls := tripped(t, "", 0, run)
		if v.Kind != spec.Consistent || polls < n {
			t.Errorf("%s without a limit: %v after %d polls", a.Name, v.Kind, polls)
		}
		for _, ranOut := range []string{budget.Time, budget.Cancelled, budget.Memory} {
			after := tripped(t, ranOut, polls/2, run) - polls/2
			if p := v.Parts[0]; v.Kind != spec.Unknown || v.Budget != ranOut || !strings.Contains(p.Reason, ranOut) || after > 1 {
				t.Errorf("%s, %s: %v (%s, %q) after %d more polls", a.Name, ranOut, v.Kind, v.Budget, p.Reason, after)
			}
		}
	}
}

// input is a check that keeps some deciders busy.
type input struct {
	name    string
	subject *spec.Subject
	level   string
	options consistency.Options
}

// check runs the check, and returns all its attempts.
func (in input) check(t *testing.T, ctx context.Context, states int64) (*spec.Verdict, []spec.Attempt) {
	level, err := consistency.LookupLevel(in.level)
	if err != nil {
		t.Fatal(err)
	}
	o := in.options
	o.Timeout, o.Workers, o.Mute, o.MaxStates = -1, 1, true, states
	v, err := consistency.CheckSubject(ctx, in.subject, level, o)
	if err != nil {
		t.Fatalf("%s: %v", in.name, err)
	}
	attempts := slices.Clone(v.Plan)
	for _, p := range v.Parts {
		attempts = append(attempts, p.Plan...)
	}
	return v, attempts
}

// pairwise repeats real time as a function of pairs.
var pairwise = order.Oracle{Name: "pairwise", Order: func(v *history.View, r *order.Rules) error {
	r.AddHard("call order", &order.Pair{Before: func(a, b int32) bool { return v.Ret[a] < v.Call[b] }})
	return nil
}}

// busyHistory generates a history, with defaults for what the shape leaves open, and then edits it.
func busyHistory(t *testing.T, s gen.Shape, edits ...func(*history.Raw)) *history.Raw {
	s.Clients, s.Ops, s.Reads = cmp.Or(s.Clients, 4), cmp.Or(s.Ops, 300), cmp.Or(s.Reads, 0.4)
	h, err := s.History()
	if err != nil {
		t.Fatal(err)
	}
	for _, edit := range edits {
		edit(h)
	}
	return h
}

func unknownStart(h *history.Raw) { h.Header.Initial, h.Header.InitialUnknown = history.Absent, true }
func expire(h *history.Raw)       { h.Header.PendingExpires = 8000 }

// busyInputs has an input for every decider.
func busyInputs(t *testing.T) []input {
	made := func(s gen.Shape, edits ...func(*history.Raw)) *history.Raw { return busyHistory(t, s, edits...) }
	bind := func(e models.Entry, h *history.Raw) *spec.Subject {
		s, err := e.Bind(h, models.Options{})
		if err != nil {
			t.Fatal(err)
		}
		return s
	}
	entry := func(name string) models.Entry { return lookUpModel(t, name) }
	of := func(s gen.Shape, edits ...func(*history.Raw)) *spec.Subject {
		return bind(entry(s.Model), made(s, edits...))
	}
	versions := rounds(t, 150, []string{"put [#,@] #"})
	versions.Complete(versions.Len()-1, history.Info, history.Never)
	zxid, _ := oracles.Lookup("zookeeper")
	register, keys := gen.Shape{Model: "register"}, gen.Shape{Model: "register", Keys: 3, Ops: 1100}
	return []input{
		{name: "queue", subject: of(gen.Shape{Model: "queue"}), level: "linearizable"},
		{name: "stack", subject: of(gen.Shape{Model: "stack"}), level: "linearizable"},
		{name: "priorities", subject: of(gen.Shape{Model: "priority-queue"}), level: "linearizable"},
		{name: "log", subject: of(gen.Shape{Model: "log"}), level: "linearizable"},
		{name: "sequential log", subject: of(gen.Shape{Model: "log"}, skewed), level: "sequential"},
		{name: "register", subject: of(register), level: "linearizable"},
		{name: "cas", subject: of(gen.Shape{Model: "cas-register", Cas: 0.5}), level: "linearizable"},
		{name: "convergence", subject: of(register), level: "eventual:t=0s"},
		{name: "lock", subject: of(gen.Shape{Model: "owner-mutex"}), level: "linearizable"},
		{name: "set", subject: of(gen.Shape{Model: "set"}), level: "linearizable"},
		{name: "listed set", subject: bind(entry("set"), rounds(t, 100, []string{"add 1 -", "read - [1]"})), level: "linearizable"},
		{name: "counter", subject: of(gen.Shape{Model: "counter", Values: 1}), level: "linearizable"},
		{name: "bank", subject: of(gen.Shape{Model: "bank", Keys: 4}), level: "linearizable"},
		{name: "transactions", subject: of(gen.Shape{Model: "rw-register", Keys: 9}), level: "snapshot-isolation"},
		{name: "cells", subject: of(gen.Shape{Model: "rw-register", Keys: 9}), level: "real-time-writes"},
		{name: "versions", subject: bind(entry("versioned-kv"), versions), level: "linearizable"},
		{name: "few values", subject: of(gen.Shape{Model: "register", Values: 3}), level: "linearizable"},
		{name: "own model", subject: ownRegister(t, made(gen.Shape{Model: "register", Values: 30, Clients: 16}), false), level: "linearizable"},
		{name: "own model, stale", subject: ownRegister(t, made(gen.Shape{Model: "register", Values: 30, Stale: true}), false), level: "linearizable"},
		{name: "three elements", subject: of(gen.Shape{Model: "queue", Values: 3}), level: "linearizable"},
		{name: "repeated elements", subject: of(gen.Shape{Model: "queue", Clients: 12, Values: 100}), level: "linearizable"},
		{name: "forgetting", subject: ownRegister(t, made(gen.Shape{Model: "register", Stale: true}), true), level: "linearizable"},
		{name: "staleness", subject: of(gen.Shape{Model: "register", Clients: 12, Ops: 3000}), level: "bounded-staleness:k=2"},
		{name: "lags", subject: of(register), level: "max-staleness:3"},
		{name: "keys", subject: of(keys), level: "sequential"},
		{name: "skewed keys", subject: of(keys, skewed), level: "sequential"},
		{name: "few keys", subject: of(gen.Shape{Model: "register", Keys: 3}), level: "sequential"},
		{name: "hints", subject: of(gen.Shape{Model: "queue"}), level: "linearizable", options: consistency.Options{Oracles: []order.Oracle{pairwise}}},
		{name: "hints, keys", subject: of(gen.Shape{Model: "register", Keys: 3}), level: "sequential", options: consistency.Options{Oracles: []order.Oracle{pairwise}}},
		{name: "total order, keys", subject: of(gen.Shape{Model: "register", Keys: 3, Crash: 0.1, Hint: "zxid"}), level: "sequential", options: consistency.Options{Oracles: []order.Oracle{zxid}}},
		{name: "total order, queue", subject: of(gen.Shape{Model: "queue", Crash: 0.1, Hint: "zxid"}), level: "linearizable", options: consistency.Options{Oracles: []order.Oracle{zxid}}},
		{name: "total order, repeats", level: "linearizable", options: consistency.Options{Oracles: []order.Oracle{zxid}},
			subject: of(gen.Shape{Model: "stack", Clients: 12, Ops: 1000, Values: 3, Crash: 0.1, Hint: "zxid"})},
		{name: "total order, repeating queue", level: "linearizable", options: consistency.Options{Oracles: []order.Oracle{zxid}},
			subject: of(gen.Shape{Model: "queue", Clients: 12, Ops: 600, Reads: 0.2, Values: 3, Crash: 0.1, Hint: "zxid"})},
		{name: "many copies", subject: of(gen.Shape{Model: "queue", Clients: 24, Ops: 1000, Reads: 0.1, Values: 25}), level: "linearizable"},
		{name: "total order, queues", level: "linearizable", options: consistency.Options{Oracles: []order.Oracle{zxid}},
			subject: of(gen.Shape{Model: "queue", Ops: 3000, Reads: 0.2, Keys: 20, Crash: 0.2, Hint: "zxid"})},
		{name: "hints, forgetting", subject: ownRegister(t, made(gen.Shape{Model: "register", Stale: true}), true),
			level: "linearizable", options: consistency.Options{Oracles: []order.Oracle{pairwise}}},
		{name: "timeouts expire", subject: of(gen.Shape{Model: "register", Crash: 0.1}, expire), level: "linearizable"},
		{name: "own model, timeouts expire", level: "linearizable",
			subject: ownRegister(t, made(gen.Shape{Model: "register", Crash: 0.1, Clients: 2}, expire), true)},
		{name: "own model, timeouts", level: "linearizable",
			subject: ownRegister(t, made(gen.Shape{Model: "register", Crash: 0.1, Stale: true}), true)},
		{name: "unknown start", subject: of(register, unknownStart), level: "linearizable"},
		{name: "causal", subject: of(gen.Shape{Model: "register", Stale: true}, unknownStart), level: "causal"},
		{name: "cosmos", subject: of(register), level: "cosmos-docs:k=2,t=1ms"},
		{name: "two models", level: "snapshot-isolation", subject: bind(models.Mixed(models.Rule{Pattern: "op:txn", Model: entry("rw-register")},
			models.Rule{Pattern: "*", Model: entry("register")}), rounds(t, 50, []string{`txn [["w",1,#]] [["w",1,#]]`, "write # -", "read - #"}))},
		{name: "isolated register", subject: of(register), level: "snapshot-isolation"},
		{name: "isolated keys", subject: bind(entry("cas-register"), rounds(t, 50, []string{"a.write # -", "a.cas [#,0] true", "b.write # -", "b.read - @"})),
			level: "strong-session-transactional-prefix"},
		{name: "few transactions", level: "read-atomic",
			subject: bind(entry("counter"), rounds(t, 1, []string{"add 1 -", "add 2 -", "add 4 -", "add 8 -", "read - 1", "read - 2"}))},
		{name: "late reads", subject: laggingCounter(t), level: "max-staleness:100ms"},
		{name: "last versions", subject: laggingCounter(t), level: "bounded-staleness:k=60"},
		{name: "brute", subject: of(gen.Shape{Model: "register", Ops: 20}), level: "linearizable", options: consistency.Options{Engine: "brute"}},
		{name: "wing-gong", subject: of(register), level: "linearizable", options: consistency.Options{Engine: "wing-gong"}},
	}
}

func laggingCounter(t *testing.T) *spec.Subject {
	s, err := spec.Erase(standby.Counter.Simulate(standby.Options{Calls: 500, Clients: 5}), standby.Counter.Spec())
	if err != nil {
		t.Fatal(err)
	}
	return s
}

func lookUpModel(t *testing.T, name string) models.Entry {
	e, err := models.Lookup(name)
	if err != nil {
		t.Fatal(err)
	}
	return e
}

// skewed leaves a history sequential, but not linearizable.
func skewed(h *history.Raw) {
	for i := range h.Len() {
		skew := 50_000 * int64(h.Process(i))
		h.SetTimes(i, h.Invoke(i)+skew, h.Return(i)+skew)
	}
}

// ownRegister binds the history of a register to a model that has only a step function,
// or with forgets one that counts its writes too, and has an unknown state.
func ownRegister(t *testing.T, h *history.Raw, forgets bool) *spec.Subject {
	type state struct {
		value  history.Value
		writes string
	}
	m := spec.Model[state, history.Value, history.Value]{
		Name: "own",
		Init: func() state { return state{value: history.Int(0)} },
		Step: func(s state, in history.Value, out *history.Value) (state, bool) {
			switch {
			case in == history.Absent:
				return s, s.value == history.Absent || out == nil || *out == s.value
			case forgets:
				return state{in, s.writes + in.Text()}, true
			}
			return state{value: in}, true
		},
	}
	if forgets {
		m.Learns, m.Unknown = true, &state{}
	}
	s, err := spec.Erase(h.Records(), m)
	if err != nil {
		t.Fatal(err)
	}
	return s
}

// span is the stretch of polls during one attempt of a row.
type span struct {
	from, to int64
	states   int64
}

// observe wraps an order step and a table until the test ends, and returns their names. saw is
// told of every attempt that ends by itself.
func observe[P plan.Problem](t *testing.T, of string, orderStep *plan.Strategy[P], table []plan.Strategy[P], polls func() int64, saw func(row string, s span)) (names []string) {
	rows := []*plan.Strategy[P]{orderStep}
	for i := range table {
		rows = append(rows, &table[i])
	}
	for i := range rows {
		row := *rows[i]
		names = append(names, row.Name+of)
		rows[i].Run = func(p P) (plan.Outcome, error) {
			from := polls()
			o, err := row.Run(p)
			saw(row.Name+of, span{from, polls(), o.States})
			return o, err
		}
		t.Cleanup(func() { *rows[i] = row })
	}
	return names
}

// TestEveryStrategyStops: each row of both tables asks its budget. If time, memory or the
// caller's patience runs out in the middle of it, it ends within a few polls, and the
// plan says why. The same goes for states, if it counts any.
func TestEveryStrategyStops(t *testing.T) {
	effort.Slow(t)
	type busiest struct {
		input
		span
		kind spec.Kind
	}
	var w *tripwire
	longest := map[string]span{}
	polls := func() int64 { return w.polls.Load() }
	saw := func(row string, s span) {
		if old := longest[row]; s.to-s.from > old.to-old.from {
			longest[row] = s
		}
	}
	rows := append(observe(t, " of a history", strategy.OrderStep, strategy.Strategies, polls, saw), observe(t, " of a part", engine.OrderStep, engine.Strategies, polls, saw)...)
	const manyStates = 10_000
	inputOf := map[string]busiest{}
	for _, in := range busyInputs(t) {
		clear(longest)
		tripped(t, "", 0, func(own *tripwire) {
			w = own
			v, _ := in.check(t, w, manyStates)
			for row, s := range longest {
				if _, has := inputOf[row]; !has && s.to-s.from >= 10 {
					inputOf[row] = busiest{in, s, v.Kind}
				}
			}
		})
	}
	for _, row := range rows {
		in, has := inputOf[row]
		if !has {
			t.Errorf("%s: no input here makes it ask its budget", row)
			continue
		}
		for _, ranOut := range []string{budget.Time, budget.Cancelled, budget.Memory, budget.States} {
			at, states := (in.from+in.to)/2, int64(manyStates)
			if ranOut == budget.States {
				if at, states = 0, 1; in.states < 10 {
					continue
				}
			}
			tripped(t, ranOut, at, func(own *tripwire) {
				w = own
				v, attempts := in.check(t, w, states)
				if !slices.ContainsFunc(attempts, func(a spec.Attempt) bool { return a.Budget == ranOut }) {
					t.Errorf("%s, on %q: no attempt ran out of %s: %+v", row, in.name, ranOut, attempts)
				}
				late := ranOut == budget.Time || ranOut == budget.Cancelled // otherwise a later row may decide
				if v.Kind != spec.Unknown && (late || v.Kind != in.kind) || late && polls()-at > 100 {
					t.Errorf("%s, on %q, %s: %v after %d more polls", row, in.name, ranOut, v.Kind, polls()-at)
				}
			})
		}
	}
}
