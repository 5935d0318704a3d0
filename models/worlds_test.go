package models_test

import (
	"bytes"
	"cmp"
	"flag"
	"fmt"
	"math/rand/v2"
	"slices"
	"strings"
	"testing"

	"pinyon/consistency"
	"pinyon/engine/history"
	"pinyon/engine/spec"
	"pinyon/internal/testkit/effort"
	"pinyon/models"
)

// The references in this file and in worlds_objects_test.go share no code with the
// models. They know concrete states only, and try every initial state, every order
// and, for leases, every instant.

var worldRuns = flag.Int("worlds.n", effort.Cases(300, 1000), "random histories per object in TestWorlds")

// worldOp is an operation on a concrete state W.
type worldOp[W comparable] struct {
	node, process, call, ret int
	pending                  bool
	key, f, in, out          string
	// run passes each possible next state and result at time t to may.
	run func(w W, t int, may func(W, string))
}

// worldRun is one random history. Node 0 crashes at the time crash, if positive.
type worldRun[W comparable] struct {
	*rand.Rand
	ops   []*worldOp[W]
	crash int
}

type worlds[W comparable] struct {
	model          models.Entry
	starts         []W // more than one: the initial state is unknown
	rare           []W // further initial states, which no history is generated from
	timed, crashes bool
	choose         func(r *worldRun[W], op *worldOp[W])
}

func anyOf[T any](r *rand.Rand, list ...T) T { return list[r.IntN(len(list))] }

// schedule makes operations without content; number i spans the instant 3i+5.
func (r *worldRun[W]) schedule() {
	var last [3]*worldOp[W]
	for i := range 3 + r.IntN(5) {
		t, node := 3*i+5, r.IntN(3)
		op := &worldOp[W]{node: node, process: i, call: t - r.IntN(5), ret: t + r.IntN(5), pending: r.IntN(6) == 0}
		if before := last[node]; before != nil && !before.pending {
			before.ret = min(before.ret, t-1)
			op.process, op.call = before.process, max(op.call, before.ret+1)
		} else if before != nil {
			op.call = max(op.call, before.call)
		}
		last[node], r.ops = op, append(r.ops, op)
	}
}

// lastEvent is the last call or return on a node; without pending, its last answer.
func (r *worldRun[W]) lastEvent(node int, pending bool) (t int) {
	for _, op := range r.ops {
		if op.node == node && !op.pending {
			t = max(t, op.ret)
		} else if op.node == node && pending {
			t = max(t, op.call)
		}
	}
	return t
}

// random simulates an object that sometimes jumps to another state.
func (o worlds[W]) random(seed int) *worldRun[W] {
	r := &worldRun[W]{Rand: rand.New(rand.NewPCG(uint64(seed), 1))}
	if r.schedule(); o.crashes && r.IntN(3) > 0 {
		if r.crash = 5 + r.IntN(15); o.timed {
			r.crash = r.lastEvent(0, true) + r.IntN(3)
		}
	}
	w := anyOf(r.Rand, o.starts...)
	past := []W{w, anyOf(r.Rand, o.starts...)}
	for i, op := range r.ops {
		for found := 0; found == 0; {
			if o.choose(r, op); r.IntN(3) == 0 {
				w = anyOf(r.Rand, past...)
			}
			op.run(w, 3*i+5, func(next W, out string) {
				if found++; r.IntN(found) == 0 {
					w, op.out = next, out
				}
			})
		}
		past = append(past, w)
	}
	return r
}

func (o worlds[W]) allows(ops []*worldOp[W], realTime bool) (ok bool) {
	type config struct {
		w         W
		done, now int
	}
	seen := map[config]bool{}
	var visit func(c config)
	visit = func(c config) {
		if ok || seen[c] {
			return
		}
		complete := true
		seen[c] = true
		for i, op := range ops {
			ready := c.done>>i&1 == 0
			complete = complete && (!ready || op.pending)
			for j, other := range ops {
				ready = ready && (c.done>>j&1 == 1 || other.pending || other.ret >= op.call || !realTime && other.process != op.process)
			}
			from, to := 0, 0
			if o.timed {
				if from, to = max(c.now, op.call), op.ret; op.pending {
					to = 28
				}
			}
			for t := from; ready && t <= to; t++ {
				op.run(c.w, t, func(w W, out string) {
					if op.pending || out == op.out {
						visit(config{w, c.done | 1<<i, t})
					}
				})
			}
		}
		ok = ok || complete
	}
	for _, w := range slices.Concat(o.starts, o.rare) {
		visit(config{w: w})
	}
	return ok
}

func jsonValue(text string) history.Value {
	v, err := history.ParseValue(text)
	if text == "" {
		return history.Absent
	} else if err != nil {
		panic(fmt.Sprint(text, ": ", err))
	}
	return v
}

func (r *worldRun[W]) history() *history.Raw {
	h := &history.Raw{}
	for _, op := range r.ops {
		add := history.Op[history.Value, history.Value]{Process: op.process, Node: fmt.Sprint("n", op.node), Key: op.key, F: op.f,
			In: jsonValue(op.in), Out: jsonValue(op.out), Invoke: int64(op.call), Return: int64(op.ret)}
		if op.pending {
			add.Outcome, add.Return = history.Info, history.Never
		}
		h.Add(&add)
		h.Clients = append(h.Clients, history.String(add.Node))
	}
	if at := int64(r.crash); at > 0 {
		h.Notes = []history.Note{{Name: "crash", From: at, To: at, Detail: history.String("n0")}}
	}
	return h
}

func (o worlds[W]) test(t *testing.T) {
	violations := 0
	for seed := range *worldRuns {
		r, name := o.random(seed), "linearizable"
		if !o.timed && seed%4 == 0 {
			name = "sequential"
		}
		h := r.history()
		h.Header.InitialUnknown = len(o.starts) > 1
		s, level, v := checkObject(t, o.model, h, name)
		want := o.allows(r.ops, name == "linearizable")
		if want && seed%2 == 1 { // a search that runs out of states looks at windows
			hasty, err := consistency.CheckSubject(t.Context(), s, level, consistency.Options{Workers: 1, MaxMemory: 1 << 30, MaxStates: int64(1 + seed%3), Mute: true})
			if err != nil || hasty.Kind == spec.Violation {
				t.Fatalf("seed %d: a window is a violation, or %v", seed, err)
			}
		}
		if v.Kind == spec.Unknown || want == (v.Kind == spec.Violation) {
			var text bytes.Buffer
			err := history.WriteNative(&text, h)
			t.Fatalf("seed %d, %s: got %v, but the reference allows it: %v (%v)\n%s", seed, name, v.Kind, want, err, &text)
		}
		if !want {
			violations++
		}
	}
	if t.Logf("%d of %d are violations", violations, *worldRuns); violations < *worldRuns/50 || violations > *worldRuns*9/10 {
		t.Error("one verdict is too rare")
	}
}

func checkObject(t *testing.T, e models.Entry, h *history.Raw, levelName string) (*spec.Subject, consistency.Level, *spec.Verdict) {
	t.Helper()
	level, errLevel := consistency.LookupLevel(levelName)
	s, err := e.Bind(h, models.Options{})
	if err = cmp.Or(err, errLevel); err != nil {
		t.Fatal(err)
	}
	v, err := consistency.CheckSubject(t.Context(), s, level, consistency.Options{Workers: 1, MaxMemory: 1 << 30, MaxStates: 20_000, Timeout: -1,
		Mute: strings.HasPrefix(t.Name(), "TestWorlds")})
	if err != nil {
		t.Fatal(err)
	}
	return s, level, v
}

// objectModel looks up a model, or makes one of an analysis.
func objectModel(name string) models.Entry {
	e, err := models.Lookup(name)
	if err != nil {
		return models.Mixed(models.Rule{Pattern: "*", Model: models.Entry{Name: name}})
	}
	return e
}

func TestWorlds(t *testing.T) {
	effort.Slow(t)
	t.Run("namespace", namespaceWorlds(4, "create", "link", "lookup", "unlink", "rename", "readdir").test)
	t.Run("hard-links", namespaceWorlds(3, "create", "link", "lookup", "lookup", "rename", "rename", "rename", "readdir").test)
	t.Run("extent", extentWorlds().test)
	t.Run("block", blockWorlds().test)
	t.Run("generation", generationWorlds().test)
	t.Run("rw-mutex", sessionWorlds().test)
	t.Run("lease", leaseWorlds(false, false).test)
	t.Run("fenced-lease", leaseWorlds(true, false).test)
	t.Run("lease-owners", leaseWorlds(false, true).test)
	t.Run("unknown-register", valueWorlds("cas-register", "read", "read", "write", "cas").test)
	t.Run("unknown-kv", valueWorlds("kv", "read", "read", "write", "cas", "cas", "add", "append").test)
	t.Run("unknown-presence", valueWorlds("kv", "read", "write", "cas", "replace", "replace", "exists", "append").test)
	known := valueWorlds("kv", "read", "write", "replace", "replace", "exists")
	known.starts = known.starts[:1] // so that the fast paths apply
	known.rare = nil
	t.Run("presence", known.test)
	t.Run("unknown-mixed", mixedWorlds().test)
	t.Run("page-cache", testPageCacheScan)
}

func testPageCacheScan(t *testing.T) {
	a, _ := models.LookupAnalysis("page-cache")
	count := map[bool]int{}
	for seed := range *worldRuns {
		r := &worldRun[bool]{Rand: rand.New(rand.NewPCG(uint64(seed), 1))}
		r.schedule()
		for i, op := range r.ops {
			if op.node, op.process, op.key, op.f = op.node/2, i, anyOf(r.Rand, "a", "a", "a", "b"), "yield"; r.IntN(3) > 0 {
				op.f, op.out = "invalidate", anyOf(r.Rand, "", "true", `"gone"`, "false")
			}
		}
		type op = *worldOp[bool]
		some := func(is func(op) bool) bool { return slices.ContainsFunc(r.ops, is) }
		want := some(func(y op) bool {
			before := func(x op, f string) bool {
				return x != y && x.f == f && x.node == y.node && x.key == y.key && !x.pending && x.ret <= y.call
			}
			return y.f == "yield" && !y.pending && some(func(x op) bool { return x.f == "invalidate" && x.node == y.node }) && !some(func(x op) bool {
				return before(x, "invalidate") && x.out != "false" && !some(func(z op) bool { return before(z, "yield") && z.ret > x.ret })
			})
		})
		if got, err := a.Run(r.history(), models.Options{}); err != nil || want != (got.Kind == spec.Violation) {
			t.Fatalf("seed %d: got %+v, %v; want a violation: %v", seed, got, err, want)
		}
		count[want]++
	}
	if t.Logf("%d of %d are violations", count[true], *worldRuns); min(count[true], count[false]) < *worldRuns/10 {
		t.Error("one verdict is too rare")
	}
}
