package models

import (
	"fmt"
	"slices"
	"testing"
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
			if someOf(all, func(s sighting) bool { return s.offset > e.offset }) ||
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
	compareScan(t, watch(), func(t *trace) bool {
		var log [][]sighting
		var writes, reads []sighting
		var all []watched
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
			if t.set(i, "txn", "", `{"then":`+steps+`}`, fmt.Sprint(len(log)+1)); effect {
				log = append(log, own)
			}
			for _, w := range own {
				if !t.ok(i) {
					w.offset = noOffset
				}
				writes = append(writes, w)
			}
		}
		reads = slices.DeleteFunc(reads, func(e sighting) bool { return e.key == nobody })
		known := knownOffsets(writes, reads)
		return !someOf(all, func(x watched) bool { return !x.valid(known) }) && t.oneSequence(writes, reads, known, nil)
	})
}
