package workload

import (
	"encoding/json"
	"strings"
	"testing"

	"pinyon/engine/history"
	"pinyon/harness/adapter"
)

// offered returns the claim of a store that offers one workload, given as JSON, and the default mix for it.
func offered(t *testing.T, offer string) (Claim, Mix) {
	t.Helper()
	var a adapter.Claim
	must(t, json.Unmarshal([]byte(`{"name":"s","workloads":[`+offer+`]}`), &a))
	w, err := Choose(a, "")
	must(t, err)
	claim := Claim{Name: a.Name, Workload: w.Name, Model: w.Model, Ops: w.Ops, Read: w.Read}
	if w.Mix == "" {
		return claim, DefaultMix(claim)
	}
	mix, err := ParseMix(w.Mix)
	must(t, err)
	return claim, mix
}

func must(t *testing.T, err error) {
	t.Helper()
	if err != nil {
		t.Fatal(err)
	}
}

// talk answers a script's operations with outputs, and returns the operations.
func talk(t *testing.T, offer string, next func(script) Operation, outputs ...string) string {
	claim, _ := offered(t, offer)
	g := New(claim, Settings{Seed: 1, Keys: 1}).Generator(0, "c1")
	g.added.Store(1)
	s, said := g.script, []string{}
	for _, out := range outputs {
		op, r := next(s), Result{Outcome: history.Info}
		said = append(said, strings.TrimSpace(op.F+" "+op.In.Text()))
		if out != "?" {
			value, err := history.ParseValue(out)
			must(t, err)
			r = Result{Out: value}
			said[len(said)-1] += [...]string{".", "", "!"}[s.progress(op, r)]
		}
		s.observe(op, r)
	}
	return strings.Join(said, " ")
}

func TestScripts(t *testing.T) {
	call := func(f string) func(script) Operation { return func(s script) Operation { return s.nextOperation(f) } }
	last := func(f string) func(script) Operation {
		return func(s script) Operation { return s.finalRead(f, KeyName(0)) }
	}
	for _, c := range []struct{ rule, got, want string }{ // "." is finished, "!" stalled, "?" a timeout
		{"an element is acknowledged", talk(t, `{"name":"queue","ops":["enqueue","dequeue","ack"]}`, call("dequeue"), "7", "?", "null", "?"),
			`dequeue ack 7 dequeue. dequeue`},
		{"an attempt that timed out is undone", talk(t, `"lock"`, call("try-lock"), "?", "?", "null", "false"),
			`try-lock {"owner":"c1"} unlock {"owner":"c1"} unlock {"owner":"c1"}. try-lock {"owner":"c1"}.`},
		{"a stream is read to its end", talk(t, `"stream"`, last("poll"), "[[3,1],[5,2]]", "?", "[]"),
			`poll 0 poll 6 poll 6.`},
		{"a watch resumes, and catches up with a last write", talk(t, `"watch"`, last("events"), "9", "null", "[]", `[{"revision":9}]`),
			`put 1 watch {"prefix":"k","revision":9}! events! events.`},
		{"a watch that stays silent gets another write", talk(t, `"watch"`, last("events"), "9", "null", "[]", "[]", "10", `[{"revision":10}]`),
			`put 1 watch {"prefix":"k","revision":9}! events! events! put 2! events.`},
		{"a watch resumes at the compacted revision", talk(t, `"watch"`, call("events"), "null", `[{"revision":4},{"type":"ERROR","compact_revision":9}]`, "?"),
			`watch {"prefix":"k"}! events. watch {"prefix":"k","revision":9}`},
		{"a watch ends with its connection", talk(t, `"watch"`, call("events"), "null", `[{"revision":4}]`, "?", "?"),
			`watch {"prefix":"k"}! events. events watch {"prefix":"k","revision":5}`},
	} {
		if c.got != c.want {
			t.Errorf("%s:\n got %s\nwant %s", c.rule, c.got, c.want)
		}
	}
}

func TestInputsSuitTheModel(t *testing.T) {
	for call, want := range map[string]string{
		"set-full add": "1 2", "set sadd": "1 2", "queue enqueue": "1 2", "queue add": "1 2", "stack push": "1 2", "kv set": "1 2",
		"log add": "1 2", "kv add": "1 1", "counter add": "1 1", "counter-bounds add": "1 1", "set contains": "1 1", "kv append": `"1 " "2 "`,
	} {
		model, f, _ := strings.Cut(call, " ")
		g := New(Claim{Model: model}, Settings{Seed: 1, Keys: 1}).Generator(0, "c1").script
		if got := g.nextOperation(f).In.Text() + " " + g.nextOperation(f).In.Text(); got != want {
			t.Errorf("%s: inputs %s, want %s", call, got, want)
		}
	}
}
