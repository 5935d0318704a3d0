package paths

// Registers of several keys. At a level that is not local the keys are decided
// together. Where each result names one write, order follows from what was read: for r
// that reads w, and any other write v of the key, v before r gives v before w, and w
// before v gives r before v; a read of the initial value comes before every write of
// its key; a compare-and-set that succeeded is both a read and a write. The operations
// are cut into chains of hard order (mostly the sessions), and a row for each operation
// says how many of each chain come before it. A rule looks only at rows that grew, and
// of each chain only at the last write and the last reader. Edges of clocks that others
// imply are not kept. A cycle refutes: its operations, with what their order rests on
// and without what can be left out, are the core. Deciding this in general is
// NP-complete (Gibbons and Korach, 1997), so the rules do not always decide. An order
// is then built in which a write waits until the value that it overwrites was read by
// all. Where that gets stuck, a write waits for another of its key, and their order is
// open: it is put one way, then the other, up to a bound. All ways refuted refute the
// whole; the bound reached, it cannot tell. An order that was found is checked against
// all hard order, and replayed key by key. Up to 1000 operations the orders of the keys
// are merged first (docs/ARCHITECTURE.md, section 9), beyond that this path comes
// first. A core of several registers holds, for each value found, every write of it in
// that key.

import (
	"pinyon/engine/history"
	"pinyon/engine/spec"
)

// manyPath decides several register-like objects together, where each answer
// names one write. In general that is hard (Gibbons and Korach, "Testing shared
// memories", 1997); what recorded histories show is decided by what follows
// from which write each operation read (their saturation), or by few guesses.
//
// For r that reads from w, and any other write v of the key:
//
//	v before r  =>  v before w        w before v  =>  r before v
//
// A circle refutes. Otherwise an order is tried in which a write waits until
// the value that it overwrites has been read by all. Where that gets stuck, two
// writes of a key whose order is open are put in one order and then the other.
type manyPath struct{}

// Name implements Path.
func (manyPath) Name() string { return "many-keys" }

// Applies implements Path.
func (manyPath) Applies(p *Problem) (ok bool, reason string) {
	_, named := p.Machine.(spec.Tokens)
	_, watches := p.Machine.(spec.Watcher)
	_, replays := p.Machine.(spec.Replayer)
	v := p.Rules.View
	if !named || watches || !replays || v.Read == nil || !severalKeys(v) {
		return false, ""
	}
	if _, reason = p.hard(); reason != "" {
		return false, reason
	}
	return true, ""
}

func severalKeys(v *history.View) bool {
	for _, k := range v.Key {
		if k != v.Key[0] {
			return true
		}
	}
	return false
}

// keyed is a history of several register-like objects.
type keyed struct {
	p       *Problem
	v       *history.View
	hard    hardOrder
	initial []int32 // by key
	demand  []int32 // by operation: the value that it must find; -1: none
	write   []int32 // by operation: the value that it leaves; -1: it leaves what was
	from    []int32 // by live operation: the write it reads from, fromStart or fromNobody
	live    []bool
	because []int32 // by live operation without an answer: one that reads from it
	aside   aside
	writers *keyWriters
}

// Decide implements Path.
func (manyPath) Decide(p *Problem) Answer {
	h, _ := p.hard()
	k := &keyed{p: p, v: p.Rules.View, hard: h}
	if reason := k.read(); reason != "" {
		return cannotTell(reason)
	}
	if a, done := k.sources(); done {
		return a
	}
	var live []int32
	for x := range int32(k.v.N) {
		if k.live[x] {
			live = append(live, x)
		}
	}
	w, reason := newWeb(k, live)
	if reason != "" {
		return cannotTell(reason)
	}
	order, reason := w.decide()
	switch {
	case p.stopped():
		return cannotTell("it was stopped")
	case reason != "":
		return cannotTell(reason)
	case order == nil:
		return k.refuted(w)
	}
	return k.accept(order)
}

// read asks the model what each operation demands and leaves.
func (k *keyed) read() (reason string) {
	t := k.p.Machine.(spec.Tokens)
	n := k.v.N
	k.demand, k.write = spec.TokenColumns(t, k.v)
	k.from = filled(n, fromNobody)
	k.live, k.because = make([]bool, n), filled(n, -1)
	k.initial = filled(len(k.v.KeyName), -1)
	for x := range int32(n) {
		if key := k.v.Key[x]; k.initial[key] < 0 {
			k.initial[key] = t.Held(k.p.Machine.Init(key))
		}
		if k.v.Idle != nil && k.v.Idle[x] {
			k.demand[x], k.write[x] = -1, -1
			continue
		}
		k.live[x] = !k.v.Info[x]
		if k.v.Read[x] {
			switch avoid, known := avoided(t, x); {
			case !known:
				return "a result neither names nor excludes a value"
			case avoid >= 0:
				k.aside.add(x, avoid)
				k.live[x] = false
			}
			continue
		}
		if k.write[x] < 0 {
			return "the value that an update writes is unknown"
		}
		if k.live[x] && k.demand[x] >= 0 && t.Demand(x) < 0 {
			return "the result of an update was not recorded"
		}
		if k.write[x] == k.demand[x] {
			k.write[x] = -1 // it finds what it leaves
		}
	}
	return ""
}

// sources finds what each operation reads from, as register.source does for
// one key.
func (k *keyed) sources() (a Answer, done bool) {
	k.writers = k.newKeyWriters()
	var todo []int32
	for x := range int32(k.v.N) {
		if k.live[x] && k.demand[x] >= 0 {
			todo = append(todo, x)
		}
	}
	for i := 0; i < len(todo); i++ {
		x := todo[i]
		if i&0xfff == 0 && k.p.stopped() {
			return cannotTell("it was stopped"), true
		}
		from, many := k.writers.of(x)
		switch {
		case many:
			return cannotTell("a read matches several writes of the same value"), true
		case from == fromNobody:
			return k.unwritten(x), true
		}
		k.from[x] = from
		if from >= 0 && !k.live[from] {
			k.live[from], k.because[from] = true, x
			if k.demand[from] >= 0 {
				todo = append(todo, from)
			}
		}
	}
	return a, false
}

// unwritten is the answer where x can have read from nothing.
func (k *keyed) unwritten(x int32) Answer {
	core := []int32{x}
	for y := k.writers.first(x); y >= 0; y = k.writers.next[y] {
		core = append(core, y)
	}
	a := Answer{Kind: spec.Violation, Core: k.closed(core)}
	if len(core) > 1 || k.initial[k.v.Key[x]] == k.demand[x] || len(a.Core) > maxCore {
		a.Words = "no write of the value that was read can be the latest one before the read"
	}
	return a
}
