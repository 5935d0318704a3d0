package follow

import (
	"fmt"
	"math/rand/v2"
	"slices"
	"strings"
)

// shape is a kind of random history.
type shape struct {
	model, level string
	values       int // of a register; 0: each is new
	hints        bool
}

func (s shape) String() string {
	return fmt.Sprintf("%s,%s,values=%d,hints=%v", s.model, s.level, s.values, s.hints)
}

// state is a register's value, a count, a queue's elements, or a lock's holder; with the entry that left it.
type state struct {
	n     int
	queue []int
	index int
}

// request is an operation on its way.
type request struct {
	id, key, client, a, b int
	f, out, hints         string
	applied               bool
}

// store is a simulated store, which now and then works on an old state.
type store struct {
	shape
	*rand.Rand
	lines        []string
	versions     [2][]state // by key
	keys         int
	now, entries int
	ids, written int
	wrong        float64 // the chance of a fault
	late         []*request
}

// simulate returns the lines of a history with timeouts and failures, and perhaps ties or a clock error.
func simulate(s shape, seed uint64, ops int) []string {
	st := &store{shape: s, Rand: rand.New(rand.NewPCG(seed, 30)), keys: 1, versions: [2][]state{{{}}, {{}}}}
	header, ties := fmt.Sprintf(`{"pinyon":"history","version":1,"model":%q,"level":%q`, s.model, s.level), st.IntN(2) == 0
	switch {
	case s.hints:
		header += `,"oracle":"applied-index"`
	case !ties && st.IntN(3) == 0: // the order between keys at a tie is not carried over
		st.keys = 2
	}
	if st.keys == 1 && st.IntN(6) == 0 {
		header += `,"clock_error":1`
	}
	st.lines, st.wrong = []string{header + "}\n"}, []float64{0, 1.5, 3}[st.IntN(3)]/float64(ops)
	if s.level != "linearizable" {
		st.wrong *= 2
	}
	busy, process := make([]*request, 2+st.IntN(3)), []int{0, 1, 2, 3}
	for st.ids < ops || slices.ContainsFunc(busy, func(r *request) bool { return r != nil }) {
		if st.now += st.IntN(2); !ties {
			st.now++
		}
		switch c := st.IntN(len(busy)); {
		case len(st.late) > 0 && st.IntN(12) == 0:
			st.apply(st.late[0])
			st.late = st.late[1:]
		case busy[c] == nil && st.ids < ops:
			busy[c] = st.call(c, process[c])
		case busy[c] == nil:
		case st.IntN(3*ops/2) == 0:
			if st.complete(busy[c], "info"); !busy[c].applied && st.IntN(2) == 0 {
				st.late = append(st.late, busy[c])
			}
			busy[c], process[c] = nil, process[c]+4
		case busy[c].applied:
			st.complete(busy[c], "ok")
			busy[c] = nil
		case st.IntN(30) == 0 || !st.apply(busy[c]):
			st.complete(busy[c], "fail")
			busy[c] = nil
		}
	}
	return st.lines
}

func (st *store) call(client, process int) *request {
	r, in := &request{id: st.ids, key: st.IntN(st.keys), client: client}, ""
	pick := func(names string) string { list := strings.Fields(names); return list[st.IntN(len(list))] }
	st.ids++
	r.f = pick(map[string]string{
		"register": "read read write", "cas-register": "read read write write cas", "kv": "get get get put put delete cas add",
		"counter": "read add add-and-get", "queue": "enqueue dequeue", "mutex": "try-acquire acquire release release", "owner-mutex": "acquire release",
	}[st.model])
	if st.written++; st.values > 0 {
		r.a, r.b = 1+st.IntN(st.values), 1+st.IntN(st.values)
	} else {
		r.a, r.b = st.version(r.key, st.IntN(2)).n, 10*st.written
	}
	switch r.f {
	case "write", "put", "enqueue":
		in = fmt.Sprintf(`,"in":%d`, r.b)
	case "cas":
		in = fmt.Sprintf(`,"in":[%s,%d]`, value(r.a), r.b)
	case "add", "add-and-get":
		r.b = 1 + st.IntN(2)
		in = fmt.Sprintf(`,"in":%d`, r.b)
	}
	st.lines = append(st.lines, fmt.Sprintf(`{"event":"invoke","id":%d,"process":%d,"client":%d,"f":%q,"key":"k%d"%s,"time":%d}`+"\n", r.id, process, client, r.f, r.key, in, st.now))
	return r
}

// version returns a state of a key, so many back.
func (st *store) version(key, back int) state {
	return st.versions[key][max(0, len(st.versions[key])-1-back)]
}

func value(n int) string {
	if n == 0 {
		return "null"
	}
	return fmt.Sprint(n)
}

// apply reports whether r could take effect.
func (st *store) apply(r *request) bool {
	s := st.version(r.key, 0)
	if st.Float64() < st.wrong {
		s = st.version(r.key, 1+st.IntN(3))
	}
	next, changes := s, true
	switch r.f {
	case "read", "get":
		if r.out, changes = value(s.n), false; st.model == "counter" {
			r.out = fmt.Sprint(s.n)
		}
	case "write", "put":
		next.n = r.b
	case "delete":
		next.n = 0
	case "cas":
		next.n, changes, r.out = r.b, s.n == r.a, fmt.Sprint(s.n == r.a)
	case "add", "add-and-get":
		if next.n += r.b; r.f != "add" || st.model == "kv" {
			r.out = fmt.Sprint(next.n)
		}
	case "enqueue":
		next.queue = append(slices.Clone(s.queue), r.b)
	case "dequeue":
		if r.out, changes = "null", len(s.queue) > 0; changes {
			r.out, next.queue = fmt.Sprint(s.queue[0]), s.queue[1:]
		}
	case "try-acquire":
		next.n, changes, r.out = r.client+1, s.n == 0, fmt.Sprint(s.n == 0)
	case "acquire":
		if next.n = r.client + 1; s.n != 0 {
			return false
		}
	case "release":
		if next.n = 0; s.n == 0 || st.model == "owner-mutex" && s.n != r.client+1 {
			return false
		}
	}
	st.hint(r, &next, changes)
	if r.applied = true; changes {
		st.versions[r.key] = append(st.versions[r.key], next)
	}
	return true
}

// hint gives r its place in the log, which may be missing or wrong.
func (st *store) hint(r *request, s *state, changes bool) {
	name := "applied"
	if changes {
		st.entries++
		name, s.index = "index", st.entries
	}
	told := s.index
	if st.Float64() < st.wrong/3 {
		told -= st.IntN(4)
	}
	if st.hints && st.IntN(12) > 0 {
		r.hints = fmt.Sprintf(`,"hints":{%q:%d}`, name, told)
	}
}

func (st *store) complete(r *request, outcome string) {
	rest := ""
	if outcome == "ok" {
		if rest = r.hints; r.out != "" {
			rest += `,"out":` + r.out
		}
	}
	st.lines = append(st.lines, fmt.Sprintf(`{"event":"complete","id":%d,"outcome":%q%s,"time":%d}`+"\n", r.id, outcome, rest, st.now))
}
