package revisions_test

import (
	"fmt"
	"slices"
	"strings"
	"testing"

	"pinyon"
	"pinyon/consistency"
	"pinyon/consistency/anomaly"
	"pinyon/engine/history"
	"pinyon/engine/spec"
	"pinyon/internal/testkit/effort"
)

// These make etcd calls; one with revision 0 is pending.

func request(f string, in, out object, revision int) call {
	out["revision"] = revision
	return call{f: f, in: in, out: out, pending: revision == 0}
}

func put(key, value string, revision int) call {
	return request("put", object{"key": key, "value": value}, object{}, revision)
}

func swap(key string, mod int, value string, revision int) call {
	in := object{"compare": []object{{"key": key, "mod_revision": mod}}, "then": []object{{"op": "put", "key": key, "value": value}}}
	return request("txn", in, object{"succeeded": true}, revision)
}

func get(key string, revision int, kvs ...object) call {
	return request("range", object{"key": key}, object{"kvs": append([]object{}, kvs...)}, revision)
}

func kv(value string, mod int) object { return object{"value": value, "mod_revision": mod} }

// slow makes a call overlap all later ones.
func slow(c call) call {
	c.ret = 1000
	return c
}

// inTurn runs the calls one after another, following some pending puts of other keys.
func inTurn(others int, calls ...call) *spec.Subject {
	for i := range others {
		calls = slices.Insert(calls, 0, put(fmt.Sprint("other", i), "v", 0))
	}
	for i := range calls {
		calls[i].process, calls[i].invoke, calls[i].ret = i, 10*i, calls[i].ret+10*i+5
	}
	return bind("etcd", calls)
}

// Each fact rejects a history without any search.
func TestFacts(t *testing.T) {
	for name, c := range map[string]struct {
		calls []call
		words string
	}{
		"own numbers":   {[]call{put("a", "1", 0), get("a", 3, kv("1", 4))}, "no revision from 1 on"},
		"goes back":     {[]call{put("a", "1", 9), put("b", "1", 5)}, "revision goes back"},
		"old snapshot":  {[]call{put("a", "1", 9), get("a", 8)}, "stale read: the store had reached revision 9"},
		"same revision": {[]call{slow(put("a", "1", 9)), put("b", "1", 9)}, "two writes started from revision 8"},
		"old value":     {[]call{put("a", "1", 9), put("a", "2", 15), get("a", 17, kv("1", 9))}, `stale read: key "a" was rewritten at revision 15`},
		"two swaps":     {[]call{put("a", "1", 9), swap("a", 9, "2", 12), swap("a", 9, "3", 15)}, "lost update"},
		"pending swap":  {[]call{put("a", "1", 9), swap("a", 9, "3", 0), swap("a", 9, "2", 12), get("a", 17, kv("3", 15))}, "lost update"},
		"unwritten":     {[]call{get("a", 9, kv("1", 5))}, "value nobody wrote"},
		"named twice":   {[]call{put("a", "1", 0), get("a", 5, kv("1", 5)), get("a", 9, kv("1", 8))}, "cannot have run then"},
		"called later":  {[]call{get("a", 5, kv("1", 5)), put("a", "1", 0)}, "read from the future"},
		"value alone":   {[]call{put("a", "1", 3), put("a", "2", 5), get("a", 9, object{"value": "1"})}, "had been replaced"},
		"created":       {[]call{put("a", "1", 0), get("a", 5), get("a", 9, object{"mod_revision": 8, "create_revision": 5})}, "cannot both be absent and date from revision 5"},
		"ceiling":       {[]call{put("a", "1", -1), get("b", 5), get("a", 9, kv("1", 8))}, "cannot have run then"},
		"too few":       {[]call{put("a", "1", 33), put("b", "1", 0)}, "revision skipped"},
		"too late":      {[]call{put("a", "1", 2), put("a", "2", 3), swap("a", 2, "3", 0), get("b", 34)}, "revision skipped"},
		"never seen":    {[]call{put("a", "1", 0), get("a", 32)}, "revision skipped"},
	} {
		p := check(inTurn(30, c.calls...), "linearizable", consistency.Options{MaxStates: 100})
		if p.Kind != spec.Violation || p.States > 0 || !strings.Contains(p.Proof.Words, c.words) || len(p.Proof.Ops) > 4 {
			t.Errorf("%s: got %v after %d states, %+v; want %q", name, p.Kind, p.States, p.Proof, c.words)
		}
	}
}

// No fact covers a wrong version. The search must see that it does not matter which
// pending writes took the missing revisions.
func TestOtherKeysCostNothing(t *testing.T) {
	s := inTurn(40, put("a", "1", 9), put("a", "2", 15), get("a", 22, object{"version": 3}))
	p := check(s, "linearizable", consistency.Options{MaxStates: 30})
	if p.Kind != spec.Violation || !slices.Equal(p.Proof.Ops, []int32{40, 41, 42}) {
		t.Errorf("got %v after %d states, %+v", p.Kind, p.States, p.Proof)
	}
}

func TestUnseenWritesAreInterchangeable(t *testing.T) {
	var calls []call
	for i := range 12 {
		calls = append(calls, put("a", fmt.Sprint(i), 0))
	}
	p := check(inTurn(4, append(calls, get("a", 14, object{"version": 13}))...), "linearizable", consistency.Options{MaxStates: 200})
	if p.Kind != spec.Violation {
		t.Errorf("got %v after %d states", p.Kind, p.States)
	}
}

// workloads are what real stores see, with half of the writes pending.
func workloads(ops int) map[string]traffic {
	lists := traffic{model: "etcd", ops: ops, clients: 10, keys: 10, reads: .4, pending: .5, applied: .5, hide: []string{"create_revision"}}
	gets, applied, versioned, s2 := lists, lists, lists, lists
	gets.gets, applied.applied, versioned.model = true, 1, "versioned-kv"
	s2.model, s2.pending = "s2", .1 // a hash names no append
	return map[string]traffic{"lists": lists, "gets": gets, "all-applied": applied, "versioned-kv": versioned, "s2": s2}
}

func TestLongHistories(t *testing.T) {
	effort.Slow(t)
	for name, w := range workloads(1000) {
		p := check(bind(w.model, w.run(1)), "linearizable", consistency.Options{MaxStates: 3000})
		if p.Kind != spec.Consistent || p.Engine != "revisions" {
			t.Errorf("%s: got %v by %s after %d states", name, p.Kind, p.Engine, p.States)
		}
	}
}

// plant spoils one result in the last third of an etcd history.
func plant(calls []call, name anomaly.Name) []call {
	done := slices.DeleteFunc(slices.Clone(calls[:len(calls)*2/3]), func(c call) bool {
		f := map[anomaly.Name]string{anomaly.StaleRead: "range", anomaly.LostUpdate: "txn", "revision goes back": "put"}[name]
		return c.pending || c.f != f || c.out.(object)["succeeded"] == false || f == "txn" && guard(c)["mod_revision"] == 0
	})
	c, old := done[len(done)-1], done[len(done)-10].out.(object)
	switch out := c.out.(object); name {
	case anomaly.StaleRead:
		out["kvs"], out["count"] = old["kvs"], old["count"]
	case anomaly.LostUpdate:
		first := slices.IndexFunc(done, func(d call) bool { return guard(d)["key"] == guard(c)["key"] })
		guard(c)["mod_revision"] = guard(done[first])["mod_revision"]
	default:
		out["revision"] = old["revision"]
	}
	return calls
}

func guard(c call) object { return c.in.(object)["compare"].([]any)[0].(object) }

func TestPlantedBugsAreExplained(t *testing.T) {
	for _, name := range []anomaly.Name{anomaly.StaleRead, anomaly.LostUpdate, "revision goes back"} {
		r := must(pinyon.CheckRaw(t.Context(), pack("etcd", plant(workloads(1000)["lists"].run(1), name)), pinyon.Options{}))
		if r.Kind != spec.Violation {
			t.Fatalf("%s: got %v", name, r.Kind)
		}
		c := anomaly.Case{Subject: r.Report.Subject, Level: must(consistency.LookupLevel("linearizable"))}
		if a := c.Explain(t.Context(), &r.Report.Verdict.Parts[0]); a.Name != name || len(a.Ops) < 2 || len(a.Ops) > 6 {
			t.Errorf("got %q with %d operations, want %q", a.Name, len(a.Ops), name)
		}
	}
}

// znode is the state of a ZooKeeper node, and the result of each call.
type znode struct {
	Data    string
	Version int64
}

// znodeModel is a user's model. Its input is the data to set, or "" to get it.
var znodeModel = spec.Model[znode, string, znode]{
	Init: func() znode { return znode{} },
	Apply: func(s znode, data string) (znode, znode, bool) {
		if data != "" {
			s = znode{data, s.Version + 1}
		}
		return s, s, true
	},
	ReadOnly: func(data string, _ *znode) bool { return data == "" },
	Revisions: &spec.Revisions[znode, string, znode]{
		Name:  "version",
		Start: func(s znode) (int64, []spec.Change) { return s.Version, []spec.Change{{Key: "data", Value: s.Data}} },
		Cases: func(data string, out *znode) []spec.Case {
			var c spec.Case
			if data != "" {
				c.Adds, c.Changes = 1, []spec.Change{{Key: "data", Value: data}}
			} else if out != nil {
				c.If = []spec.Cond{{Key: "data", Field: spec.FieldValue, Value: out.Data}}
			}
			if out != nil {
				c.If = append(c.If, spec.Cond{Field: spec.FieldRevision, N: out.Version - c.Adds})
			}
			return []spec.Case{c}
		},
	},
}

func TestUsersModel(t *testing.T) {
	for last, want := range map[string]spec.Kind{"59": spec.Consistent, "7": spec.Violation} {
		h := &history.Of[string, znode]{}
		for i := range 60 {
			h.Ops = append(h.Ops, history.Op[string, znode]{Process: i, F: "set", In: fmt.Sprint(i), Outcome: history.Info})
		}
		for _, z := range []znode{{"7", 20}, {"0", 30}, {last, 45}} {
			h.Ops = append(h.Ops, history.Op[string, znode]{Process: 60, F: "get", Out: z, Invoke: z.Version, Return: z.Version + 1})
		}
		if p := check(must(spec.Erase(h, znodeModel)), "ordered-sequential", consistency.Options{MaxStates: 500}); p.Kind != want {
			t.Errorf("reading %s: got %v, want %v", last, p.Kind, want)
		}
	}
}
