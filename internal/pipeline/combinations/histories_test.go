package combinations

// This file makes histories. A correct store serves a few operations, and the record is then disturbed at random.

import (
	"cmp"
	"math/rand/v2"
	"slices"
	"time"
)

// operationNames lists the operations of each object and analysis. A repeated name is drawn more often.
var operationNames = map[string][]string{
	"kv":             {"put", "put", "put", "get", "get", "get", "get", "cas", "cas", "delete"},
	"scans":          {"put", "put", "put", "get", "scan", "scan", "delete"},
	"transactions":   {"put", "put", "put", "get", "get", "get", "scan", "delete"},
	"counter":        {"add", "read"},
	"mutex":          {"acquire", "release"},
	"lease":          {"grant", "grant", "ping"},
	"monotonic-ids":  {"generate"},
	"counter-bounds": {"add", "read"},
}

func pick[T any](r *rand.Rand, items ...T) T { return items[r.IntN(len(items))] }

func (d *draw) keyCount() int { return d.index(keys) + 1 }

// decisiveHistory returns a history whose verdict changes if one of the question's settings has another value,
// and that setting. If it finds none, it returns dimensionCount, and a history that passes or fails at random.
func decisiveHistory(r *rand.Rand, d draw) ([]operation, dimension) {
	const attempts = 100
	candidates := []dimension{
		analysis, level, oracle, oracle, design, sources, timeouts, expiry, expiry, expiry, sessions, sessions,
		clockError, ties, initial, nilRead, onlyKey,
	}
	candidates = slices.DeleteFunc(candidates, d.isPlain)
	// Most settings can change a verdict in only one direction. Some histories are therefore chosen without regard to
	// them, which shows a setting that has too much effect.
	if len(candidates) > 0 && r.IntN(4) > 0 {
		setting := pick(r, candidates...)
		other := d.without(setting)
		// A history on which two levels or two oracles differ rests on one of their finer rules.
		if value := pick(r, dimensions[setting].values...); value != d[setting] {
			other[setting] = value
		}
		for range attempts {
			ops := randomHistory(r, &d)
			if passes(d, ops, strictly) != passes(other, ops, strictly) {
				return ops, setting
			}
		}
	}
	shouldPass := r.IntN(2) == 0
	for attempt := 0; ; attempt++ {
		ops := randomHistory(r, &d)
		if attempt == attempts || passes(d, ops, strictly) == shouldPass {
			return ops, dimensionCount
		}
	}
}

func randomHistory(r *rand.Rand, d *draw) []operation {
	s := newStore(r, d)
	ops := make([]operation, 3+r.IntN(6))
	for i := range ops {
		ops[i] = s.serve(time.Duration(100+4*i) * ms)
	}
	for range r.IntN(4) {
		disturb(r, d, ops)
	}
	if slices.ContainsFunc(ops, writesWhatItRead) {
		return randomHistory(r, d)
	}
	// A get may name only a completed write of its key, since the manual leaves open what another number means.
	for i := range ops {
		ops[i].sawNumber = namedWrite(ops, &ops[i])
	}
	slices.SortStableFunc(ops, func(a, b operation) int { return cmp.Compare(a.call, b.call) })
	assignProcesses(r, d, ops)
	return ops
}

// writesWhatItRead reports whether a transaction writes back a value that it has read. The manual lets such a
// transaction count both as a read and as a change.
func writesWhatItRead(o operation) bool {
	for i, write := range o.actions {
		for _, read := range o.actions[:i] {
			sawValue := read.f == "get" && read.key == write.key && read.result == write.argument ||
				read.f == "scan" && read.rows[write.key] == write.argument
			if sawValue && !write.isRead(false) {
				return true
			}
		}
	}
	return false
}

// namedWrite returns the sawNumber of a get if some write of its key has that number, and otherwise 0.
func namedWrite(ops []operation, get *operation) int {
	for _, o := range ops {
		if o.number == get.sawNumber && o.key() == get.key() && o.stores() && !o.pending {
			return get.sawNumber
		}
	}
	return 0
}

// store is a linearizable store that numbers its writes as the question's oracle expects.
type store struct {
	r        *rand.Rand
	d        *draw
	scheme   scheme
	contents contents
	numbers  contents // the last number of each scope
	written  contents // the number of the write that stored each key's value
}

func newStore(r *rand.Rand, d *draw) *store {
	s := &store{r: r, d: d, scheme: d.scheme()}
	for key := range d.keyCount() {
		s.numbers[key] = pick(r, 1, 5, 20)
		switch d[initial] {
		case "given":
			s.contents[key] = givenInitial
		case "unknown":
			s.contents[key] = r.IntN(2)
		}
	}
	return s
}

// serve returns a random operation that takes effect at the given time, unless it times out and is lost.
func (s *store) serve(now time.Duration) operation {
	o := operation{call: now - pick(s.r, ms, ms, 2*ms, 3*ms, 9*ms), ret: now + pick(s.r, 0, 0, ms, 3*ms, 9*ms)}
	before := *s
	o.isTransaction = s.d[object] == "transactions"
	o.actions = []action{s.act(&o)}
	for o.isTransaction && len(o.actions) < 3 && s.r.IntN(2) == 0 {
		o.actions = append(o.actions, s.act(&o))
	}
	if !s.d.isPlain(oracle) && o.key() != analyzedKey && (o.hasKey() || s.scheme.allKeys) {
		s.number(&o, s.contents != before.contents)
	}
	if !s.d.isPlain(timeouts) && s.r.IntN(4) == 0 {
		if s.d[timeouts] != "with hints" || o.isRead() {
			o.number = 0
		}
		o.pending = true
		o.sawNumber = 0
		if !s.d.isPlain(expiry) { // the request was held up on its way
			o.call -= time.Duration(s.r.IntN(20)) * ms
		}
		if s.r.IntN(4) == 0 {
			*s = before
		}
	}
	return o
}

// act performs a random action for an operation.
func (s *store) act(o *operation) action {
	names := operationNames[s.d[object]]
	key := s.r.IntN(s.d.keyCount())
	if names == nil || !s.d.isPlain(analysis) && s.r.IntN(2) == 0 {
		names = operationNames[s.d[analysis]]
		key = analyzedKey
	}
	a := action{f: pick(s.r, names...), key: key}
	switch a.f {
	case "put", "cas":
		a.argument = 1 + s.r.IntN(3)
		a.expected = max(1, pick(s.r, s.contents[key], s.contents[key], 2))
	case "add":
		a.argument = pick(s.r, 1, 1, 2, -1)
	case "scan":
		a.rows = s.contents
	}
	next, result, possible := a.apply(s.contents[key], o.call, o.ret)
	if !possible {
		return s.act(o)
	}
	s.contents[key] = next
	a.result = result
	return a
}

// number gives an operation its hints.
func (s *store) number(o *operation, changed bool) {
	last := &s.numbers[s.scheme.scope(o)]
	isWrite := !o.isRead() || o.stores()
	if isWrite && !s.scheme.keepsNumber(o, changed) {
		*last += pick(s.r, 1, 1, 1, 1, 2)
	}
	o.number = *last
	switch {
	case o.isTransaction:
	case o.stores():
		s.written[o.key()] = o.number
	case o.deletes() && s.scheme.restarts:
		*last = 0
	case o.actions[0].f == "get" && o.actions[0].result != 0 && s.scheme.sawHint != "":
		o.sawNumber = s.written[o.key()]
	}
}

// disturb changes a time, a result or some hints.
func disturb(r *rand.Rand, d *draw, ops []operation) {
	at := r.IntN(len(ops))
	o := &ops[at]
	switch kind := r.IntN(6); {
	case kind == 0:
		a := &o.actions[r.IntN(len(o.actions))]
		switch a.f {
		case "get":
			a.result = r.IntN(4)
		case "scan":
			a.rows[a.key] = r.IntN(4)
		case "read", "generate":
			a.result = max(1, a.result+pick(r, -1, 1))
		case "cas":
			a.result = 1 - a.result
		}
	case kind <= 3 && o.sawNumber != 0:
		o.sawNumber = pick(r, ops...).number
	case kind <= 2 && !d.isPlain(oracle):
		change := pick(r, -1, -1, -1, -2, -3, 1, 3)
		for i := range pick(r, 1, len(ops)-at) {
			if later := &ops[at+i]; later.number != 0 {
				later.number = max(1, later.number+change)
			}
		}
	default:
		shift := time.Duration(r.IntN(37)-16) * ms
		o.call += shift
		o.ret += shift
	}
}

// assignProcesses gives each operation a process that is idle at its call. ops must be sorted by their calls.
// If sessions go on after timeouts, so do the processes. The formats that do not allow that use lifeOfProcess.
func assignProcesses(r *rand.Rand, d *draw, ops []operation) {
	last := make([]*operation, len(ops)+3)
	for i := range ops {
		p := pick(r, 0, 0, 1, 2)
		for last[p] != nil && (last[p].pending && d.isPlain(sessions) || last[p].ret >= ops[i].call) {
			p++
		}
		ops[i].process = p
		if last[p] != nil {
			ops[i].earlierTimeouts = last[p].earlierTimeouts
			if last[p].pending {
				ops[i].earlierTimeouts++
			}
		}
		last[p] = &ops[i]
	}
}
