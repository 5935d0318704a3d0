package analysis_test

import (
	"fmt"
	"slices"
	"strings"
	"testing"

	"pinyon/internal/testkit/effort"
)

// watched is a watch of one key, or of all if key is nobody.
type watched struct {
	key, from int
	batches   [][]sighting // a bookmark has the key nobody
}

func (x watched) valid(known []sighting) bool {
	wants := func(s sighting) bool { return (x.key == nobody || s.key == x.key) && s.offset >= x.from }
	var all []sighting
	for _, batch := range x.batches {
		earlier := all
		for _, e := range batch {
			if someOf(all, func(s sighting) bool { return s.offset > e.offset }) || e.key == nobody && e.offset < x.from-1 ||
				e.key != nobody && (!wants(e) || hasOffset(all, e) || someOf(earlier, func(s sighting) bool { return s.offset == e.offset })) {
				return false
			}
			all = append(all, e)
		}
	}
	return !someOf(known, func(c sighting) bool {
		begun := x.from > 0 || someOf(all, func(s sighting) bool { return s.offset < c.offset || s.offset == c.offset && s.key != nobody })
		return wants(c) && begun && someOf(all, func(s sighting) bool { return s.offset >= c.offset }) && !hasOffset(all, c)
	})
}

// misses reports whether the watch would lack w, whichever revision it had.
func (t *trace) misses(x watched, w sighting, writes, reads, known []sighting) bool {
	if w.offset != noOffset || t.failed(w.op) || x.key != nobody && x.key != w.key || someOf(reads, func(r sighting) bool { return r.shows(w) }) {
		return false
	}
	from, to := 1, endOffset
	for _, s := range known {
		op := writes[max(0, slices.IndexFunc(writes, s.shows))].op
		switch {
		case x.key != nobody && x.key != s.key:
		case op == w.op:
			return x.covers(s.offset, s.offset)
		case t.before(w.op, op):
			to = min(to, s.offset-1)
		case t.before(op, w.op) || someOf(reads, func(r sighting) bool { return r.shows(s) && t.before(r.op, w.op) }):
			from = max(from, s.offset+1)
		}
	}
	return x.covers(from, to)
}

func (x watched) covers(from, to int) bool {
	all := slices.Concat(x.batches...)
	begun := x.from <= from && (x.from > 0 || someOf(all, func(s sighting) bool { return s.offset < from || s.offset == from && s.key != nobody }))
	return begun && someOf(all, func(s sighting) bool { return s.offset >= max(from, to) })
}

// subscribe records a watch of log, in which log[r] is revision r+1.
func (t *trace) subscribe(i int, log [][]sighting) watched {
	x, start := watched{key: t.IntN(3) - 1}, t.IntN(1+t.IntN(len(log)+1))
	if t.oneIn(2) {
		x.from = start + 1
	}
	if t.bug(10) {
		start = t.IntN(len(log) + 1)
	}
	for r := start; r < len(log); r++ {
		var batch []sighting
		for _, e := range log[r] {
			if e.op = i; t.bug(60) {
				e.value, e.offset = t.IntN(6), e.offset+t.IntN(2)
			}
			if x.key == nobody || x.key == e.key || t.bug(40) {
				batch = append(batch, e)
			}
		}
		if len(batch) > 1 && t.bug(8) {
			x.batches, batch = append(x.batches, batch[:t.IntN(2)]), batch[1:]
		}
		if x.batches = append(x.batches, batch); t.oneIn(3) {
			x.batches = append(x.batches, []sighting{{i, nobody, r + 1, 0}})
		}
	}
	x.batches = garble(t, x.batches)
	in := fmt.Sprintf(`{%s,"revision":%d}`, [...]string{`"prefix":"k"`, `"key":"k0"`, `"key":"k1"`}[x.key+1], x.from)
	t.set(i, "watch", "", in, jsonList(x.batches, func(batch []sighting) string {
		return jsonList(batch, func(e sighting) string {
			if e.key == nobody {
				return fmt.Sprintf(`{"bookmark":%d}`, e.offset)
			}
			return fmt.Sprintf(`{"key":"k%d","revision":%d,"value":%d}`, e.key, e.offset, e.value)
		})
	}))
	return x
}

func TestWatchReference(t *testing.T) {
	effort.Slow(t)
	compareScan(t, watch(), func(t *trace) bool {
		var log [][]sighting
		var writes, reads []sighting
		var all []watched
		bare := t.oneIn(2) // most writes return no revision
		for n := range 7 {
			i, effect := t.next()
			if t.IntN(6)+2 <= n {
				if x := t.subscribe(i, log); t.ok(i) {
					all, reads = append(all, x), append(reads, slices.Concat(x.batches...)...)
				}
				continue
			}
			key := t.IntN(2)
			own := []sighting{{i, key, len(log) + 1, i}, {i, 1 - key, len(log) + 1, i}}[:1+t.IntN(2)]
			steps := jsonList(own, func(w sighting) string { return fmt.Sprintf(`{"op":"put","key":"k%d","value":%d}`, w.key, i) })
			out := fmt.Sprint(len(log) + 1)
			if bare && !t.oneIn(4) {
				out = ""
			}
			if t.set(i, "txn", "", `{"then":`+steps+`}`, out); effect {
				log = append(log, own)
			}
			for _, w := range own {
				if !t.ok(i) || out == "" {
					w.offset = noOffset
				}
				writes = append(writes, w)
			}
		}
		reads = slices.DeleteFunc(reads, func(e sighting) bool { return e.key == nobody })
		known := knownOffsets(writes, reads)
		return t.oneSequence(writes, reads, known, nil) && !someOf(all, func(x watched) bool {
			return !x.valid(known) || someOf(writes, func(w sighting) bool { return t.misses(x, w, writes, reads, known) })
		})
	})
}

// A store like etcd answers a delete of an absent key with its current revision, and
// sends no event. However its writes are recorded, it is never accused; and one that
// drops an event is, if every write completed and returned its revision.
func TestWatchWithDeletes(t *testing.T) {
	effort.Slow(t)
	compareScan(t, watch(), func(t *trace) bool {
		var events []string
		exists, leased, bare := map[string]bool{}, map[string]bool{}, t.oneIn(4)
		change := func(key, what string, there bool) {
			exists[key], leased[key] = there, false
			events = append(events, fmt.Sprintf(`{"key":%q,"revision":%d,%s}`, key, len(events)+1, what))
		}
		t.inexact = bare
		for range 6 {
			i, effect := t.next()
			t.inexact, effect = t.inexact || !t.ok(i), effect && !t.failed(i)
			key, f, in, own := fmt.Sprint("k", t.IntN(2)), "delete", "", ""
			if leased[key] && t.oneIn(2) {
				change(key, `"type":"delete"`, false)
			}
			if lease := t.IntN(8) / 7; t.oneIn(2) {
				f, in, own, t.inexact = "put", fmt.Sprint(i), fmt.Sprintf(`,"value":%d,"lease":%d`, i, lease), t.inexact || lease > 0
				if effect {
					change(key, fmt.Sprintf(`"value":%d,"create":%v`, i, !exists[key]), true)
					leased[key] = lease > 0
				}
			} else if effect && exists[key] {
				change(key, `"type":"delete"`, false)
			}
			out := fmt.Sprintf([]string{"%d", `{"revision":%d}`}[t.IntN(2)], len(events))
			if bare && t.oneIn(2) {
				out = ""
			}
			if t.set(i, f, key, in, out); leased[key] || t.oneIn(2) {
				t.set(i, f, "", fmt.Sprintf(`{"key":%q%s}`, key, own), out)
			}
		}
		from, bookmark := 1+t.IntN(len(events)+1)*t.IntN(2), fmt.Sprintf(`{"bookmark":%d}`, len(events))
		events, t.corrupt = events[from-1:], false
		if len(events) > 0 && t.bug(2) {
			k := t.IntN(len(events))
			events = slices.Delete(events, k, k+1)
		}
		t.ops = append(t.ops, rawOp{Process: 99, Invoke: 100, Return: 101})
		t.set(len(t.ops)-1, "watch", "", fmt.Sprint(from), "["+strings.Join(append(events, bookmark), ",")+"]")
		return !t.corrupt
	})
}
