package revisions_test

import (
	"cmp"
	"encoding/json"
	"fmt"
	"maps"
	"math/rand/v2"
	"slices"

	"pinyon/engine/history"
	"pinyon/engine/spec"
	"pinyon/models"
)

type object = map[string]any

// traffic describes a run of a simulated store, which shares no step with the models.
type traffic struct {
	model              string
	ops, clients, keys int
	reads              float64 // the share of reads
	pending, applied   float64 // the share of writes that time out, and of those that take effect
	values             int     // 0: each write has its own
	gets               bool    // reads are of one key
	rich               bool    // leases, limits, and transactions on several keys
	hide               []string
	omit               float64 // the chance that a field of a result is not recorded
	bugs               float64 // the chance that an operation misbehaves
}

type entry struct {
	value                       string
	mod, create, version, lease int
}

// simulated is the state of any of the stores.
type simulated struct {
	revision  int
	keys      map[string]entry
	leases    [3]bool
	compacted int
	hash      uint64
	text      string // the value of versioned-kv, the token of S2
}

func (s simulated) clone() simulated {
	s.keys = maps.Clone(s.keys)
	return s
}

type call struct {
	process, invoke, effect, ret int
	write, pending, applied      bool
	f                            string
	in, out                      any // out is nil if the store refused
}

type simulator struct {
	traffic
	*rand.Rand
	now     simulated
	written int
	past    map[int]map[string]entry // the keys of etcd, by revision
}

func (s *simulator) chance(p float64) bool { return s.Float64() < p }

func pick[T any](s *simulator, of ...T) T { return of[s.IntN(len(of))] }

// run returns the calls in the order in which they took effect.
func (t traffic) run(seed uint64) []call {
	s := &simulator{traffic: t, Rand: rand.New(rand.NewPCG(seed, 1)), now: simulated{keys: map[string]entry{}}}
	do := map[string]func(*call){"etcd": s.etcd, "versioned-kv": s.versioned, "s2": s.s2}[t.model]
	if t.model == "etcd" {
		s.now.revision = 1
		s.past = map[int]map[string]entry{}
	}
	calls, old := s.schedule(), s.now.clone()
	for i := range calls {
		before, keep := s.now.clone(), calls[i].applied
		if s.chance(t.bugs) {
			switch s.IntN(5) {
			case 0:
				s.now, keep = old.clone(), false
			case 1:
				s.now.keys, s.now.hash, s.now.text, s.now.leases = maps.Clone(old.keys), old.hash, old.text, old.leases
			case 2:
				s.now.revision++
			case 3:
				do(&call{write: true})
			default:
				keep = false
			}
		}
		if do(&calls[i]); !keep {
			s.now = before.clone()
		}
		if s.chance(.3) {
			old = before
		}
	}
	return calls
}

func (s *simulator) schedule() (calls []call) {
	free, retired := make([]int, s.clients), make([]int, s.clients)
	for range s.ops {
		k := slices.Index(free, slices.Min(free))
		c := call{process: k + s.clients*retired[k], invoke: free[k] + 1 + s.IntN(20), write: !s.chance(s.reads), applied: true}
		c.ret = c.invoke + 20 + s.IntN(280)
		c.effect, free[k] = c.invoke+s.IntN(c.ret-c.invoke), c.ret
		if c.write && s.chance(s.pending) {
			c.pending, c.applied, c.effect = true, s.chance(s.applied), c.invoke+s.IntN(c.ret+600-c.invoke)
			retired[k]++
		}
		calls = append(calls, c)
	}
	slices.SortStableFunc(calls, func(a, b call) int { return a.effect - b.effect })
	return calls
}

func (s *simulator) value() string {
	if s.written++; s.values > 0 {
		return fmt.Sprint("v", s.IntN(s.values))
	}
	return fmt.Sprint("v", s.written)
}

func (s *simulator) key() string { return fmt.Sprint("k", s.IntN(s.keys)) }

// near is mostly n.
func (s *simulator) near(n int) int { return max(0, n+pick(s, 0, 0, 0, 0, 0, 0, -1, -2, 1)) }

func (s *simulator) record(o object) object {
	for _, name := range slices.Sorted(maps.Keys(o)) {
		if slices.Contains(s.hide, name) || s.chance(s.omit) {
			delete(o, name)
		}
	}
	return o
}

func (s *simulator) versioned(c *call) {
	if c.f, c.out = "get", "no-key"; !c.write {
		if s.now.revision > 0 {
			c.out = []any{s.now.text, s.now.revision}
		}
		return
	}
	v, over := s.value(), s.near(s.now.revision)
	if c.f, c.in = "put", []any{v, over}; over == s.now.revision {
		s.now.text, s.now.revision, c.out = v, over+1, over+1
	} else if s.now.revision > 0 {
		c.out = "version-error"
	}
	if s.chance(s.omit) {
		c.out = "maybe"
	}
}

func (s *simulator) s2(c *call) {
	if !c.write {
		if c.f, c.out = "read", (object{"tail": s.now.revision, "stream_hash": s.now.hash}); s.chance(s.omit) {
			c.f, c.out = "check-tail", object{"tail": s.now.revision}
		}
		return
	}
	next, ok, hashes := s.now, true, make([]uint64, 1+s.IntN(3))
	if s.rich {
		hashes = hashes[1:]
	}
	for i := range hashes {
		hashes[i] = uint64(s.IntN(cmp.Or(s.values, 1<<30)))
		next.hash, next.revision = models.S2Chain(next.hash, hashes[i]), next.revision+1
	}
	in := object{"num_records": len(hashes), "record_hashes": hashes}
	if s.chance(.3) {
		in["match_seq_num"] = s.near(s.now.revision)
		ok = in["match_seq_num"] == s.now.revision
	}
	if s.rich && s.chance(.3) {
		in["fencing_token"] = pick(s, "a", cmp.Or(s.now.text, "b"))
		ok = ok && in["fencing_token"] == s.now.text
	}
	if s.rich && s.chance(.4) {
		next.text = pick(s, "a", "b")
		in["set_fencing_token"] = next.text
	}
	if c.f, c.in = "append", in; ok {
		s.now, c.out = next, object{"tail": next.revision}
	}
}

func (s *simulator) etcd(c *call) {
	var in, out object
	at := s.now.revision + 1
	if s.rich {
		s.past[s.now.revision] = maps.Clone(s.now.keys)
	}
	switch x := s.IntN(12); {
	case !c.write:
		c.f = "range"
		if in, out = s.request(c.f, s.key(), at); s.rich && s.chance(.1) {
			revision := max(s.IntN(at), s.now.compacted)
			present := s.now.keys
			s.now.keys = s.past[cmp.Or(revision, s.now.revision)]
			in, out = s.request(c.f, s.key(), at)
			in["revision"] = revision
			s.now.keys = present
		}
	case s.rich && s.chance(.25):
		c.f, in, out = s.lease(at)
	case s.rich && s.chance(.2) && s.now.compacted < s.now.revision:
		s.now.compacted += 1 + s.IntN(s.now.revision-s.now.compacted)
		c.f = "compact"
		in = object{"revision": s.now.compacted}
		out = object{}
	case x < 5:
		c.f = "txn"
		in, out = s.txn(at)
	default:
		c.f = map[bool]string{true: "put", false: "delete"}[x < 10]
		in, out = s.request(c.f, s.key(), at)
	}
	out["revision"] = s.now.revision
	c.in, c.out = in, s.record(out)
}

func (s *simulator) lease(at int) (f string, in, out object) {
	id := 1 + s.IntN(2)
	if s.now.leases[id] = !s.now.leases[id]; s.now.leases[id] {
		return "lease-grant", object{"lease": id}, object{}
	}
	for k, e := range s.now.keys {
		if e.lease == id {
			delete(s.now.keys, k)
			s.now.revision = at
		}
	}
	return "lease-revoke", object{"lease": id}, object{}
}

// request makes up an operation of etcd and performs it.
func (s *simulator) request(f, key string, at int) (in, out object) {
	in, out = object{"op": f, "key": key}, object{}
	e, had := s.now.keys[key]
	switch f {
	case "range":
		return in, s.list(in, key)
	case "put":
		e = entry{s.value(), at, cmp.Or(e.create, at), e.version + 1, 0}
		if id := s.IntN(3); s.now.leases[id] {
			in["lease"], e.lease = id, id
		}
		in["value"], s.now.keys[key], s.now.revision = e.value, e, at
	default:
		if out["deleted"] = 0; had {
			delete(s.now.keys, key)
			out["deleted"], s.now.revision = 1, at
		}
	}
	return in, out
}

func (s *simulator) list(in object, key string) object {
	from, to, limit := "k", "l", 0
	if s.rich {
		from, to, limit = pick(s, from, key), pick(s, to, "", "\x00", s.key()), s.IntN(3)
		in["keys_only"], in["count_only"] = s.chance(.1), s.chance(.1)
	}
	if s.gets {
		from, to = key, ""
	}
	in["key"], in["end"], in["limit"] = from, to, limit
	kvs := []any{}
	for _, k := range slices.Sorted(maps.Keys(s.now.keys)) {
		if e := s.now.keys[k]; k == from && to == "" || k >= from && (k < to || to == "\x00") {
			kvs = append(kvs, s.record(object{"key": k, "value": e.value, "mod_revision": e.mod, "create_revision": e.create, "version": e.version}))
		}
	}
	return object{"count": len(kvs), "kvs": kvs[:min(len(kvs), cmp.Or(limit, len(kvs)))]}
}

func (s *simulator) txn(at int) (in, out object) {
	key := s.key()
	one, ok := s.compare(key)
	compare := []any{one}
	if s.rich && s.chance(.3) {
		two, also := s.compare(s.key())
		compare, ok = append(compare, two), ok && also
	}
	in, out = object{"compare": compare}, object{"succeeded": ok}
	for i, name := range []string{"then", "else"} {
		before, n := s.now.clone(), 1
		if s.rich {
			n = s.IntN(3)
		}
		ops, results := make([]object, n), make([]object, n)
		for j := range n {
			f := []string{"put", "range"}[i]
			if s.rich {
				f, key = pick(s, "put", "put", "delete", "range"), s.key()
			}
			ops[j], results[j] = s.request(f, key, at)
			s.record(results[j])
		}
		if in[name] = ops; ok == (i == 0) {
			out["results"] = results
		} else {
			s.now = before
		}
	}
	return in, out
}

func (s *simulator) compare(key string) (c object, holds bool) {
	target, op := "mod_revision", "="
	if s.rich {
		target, op = pick(s, target, "version", "create_revision", "value"), pick(s, "=", "=", "!=", "<", ">")
	}
	e, had := s.now.keys[key]
	n := map[string]int{"mod_revision": e.mod, "version": e.version, "create_revision": e.create}[target]
	want := s.near(n)
	c, sign := object{"key": key, "op": op, target: want}, cmp.Compare(n, want)
	if target == "value" {
		v := pick(s, e.value, "v1")
		c[target], sign = v, cmp.Compare(e.value, v)
	}
	return c, (had || target != "value") && map[string]bool{"=": sign == 0, "!=": sign != 0, "<": sign < 0, ">": sign > 0}[op]
}

func must[T any](v T, err error) T {
	if err != nil {
		panic(err)
	}
	return v
}

func valueOf(v any) history.Value {
	if v == nil {
		return history.Absent
	}
	return must(history.ParseValue(string(must(json.Marshal(v)))))
}

func pack(model string, calls []call) *history.Raw {
	h := &history.Records{}
	h.Header.Model = model
	for _, c := range slices.SortedStableFunc(slices.Values(calls), func(a, b call) int { return a.invoke - b.invoke }) {
		op := history.Op[history.Value, history.Value]{Process: c.process, F: c.f, In: valueOf(c.in), Invoke: int64(c.invoke), Return: int64(c.ret)}
		switch {
		case c.pending:
			op.Outcome = history.Info
		case c.out == nil:
			op.Outcome = history.Fail
		default:
			op.Out = valueOf(c.out)
		}
		if out, _ := c.out.(object); !c.pending && out["revision"] != nil {
			op.Hints = []history.Hint{{Name: "revision", Value: valueOf(out["revision"])}}
		}
		h.Ops = append(h.Ops, op)
	}
	return history.Pack(h)
}

func bind(model string, calls []call) *spec.Subject {
	return must(must(models.Lookup(model)).Bind(pack(model, calls), models.Options{}))
}
