package workload

import (
	"sync"

	"pinyon/engine/history"
)

// This file makes the random transactions of the workloads list-append and rw-register. Clients draw from a small
// pool of keys, so that transactions conflict. A key that has been written often is replaced by a fresh one, since
// every read of a list returns the whole list.

const (
	maxSteps     = 4  // in one transaction
	writesPerKey = 32 // then the key is retired, so that lists stay short
)

// keyPool holds the keys that are in use, one in each slot. All clients share it.
type keyPool struct {
	mutex sync.Mutex
	slots []struct{ key, writes int } // each has the number of its key, and counts the key's writes
	used  int                         // how many keys have been used; also the number of the next
}

func newKeyPool(size int) *keyPool {
	p := &keyPool{slots: make([]struct{ key, writes int }, size), used: size}
	for i := range p.slots {
		p.slots[i].key = i
	}
	return p
}

// pick returns the key in a slot. If write is set it counts a write, and first replaces a key that has had its
// share.
func (p *keyPool) pick(slot int, write bool) history.Value {
	p.mutex.Lock()
	defer p.mutex.Unlock()
	s := &p.slots[slot%len(p.slots)]
	if write {
		if s.writes == writesPerKey {
			s.key = p.used
			s.writes = 0
			p.used++
		}
		s.writes++
	}
	return KeyName(s.key)
}

// retireAll makes the next write in each slot go to a fresh key.
func (p *keyPool) retireAll() {
	p.mutex.Lock()
	defer p.mutex.Unlock()
	for i := range p.slots {
		p.slots[i].writes = writesPerKey
	}
}

// transaction makes an operation whose input is a list of steps, as in
// [["r","k0",null],["append","k1",7]]. A "read" reads distinct keys, a "write" is a
// single write, and any other f mixes both.
func (g *Generator) transaction(f string) Operation {
	n := 1 + g.rng.IntN(maxSteps)
	switch f {
	case "read":
		n = min(maxSteps, g.Keys)
	case "write":
		n = 1
	}
	steps := make([]history.Value, n)
	slot := 0
	for i := range steps {
		slot++ // a "read" takes consecutive slots, so that its keys differ
		if i == 0 || f != "read" {
			slot = g.rng.IntN(g.Keys)
		}
		// g.WriteStep is the model's verb for a write, such as "append" or "w".
		if f == "write" || f != "read" && g.rng.IntN(2) == 0 {
			steps[i] = stepOf(g.WriteStep, g.pool.pick(slot, true), g.value())
		} else {
			steps[i] = readStep(g.pool.pick(slot, false))
		}
	}
	return Operation{F: f, In: history.Array(steps...)}
}

// readStep returns the step of a transaction that reads a key.
func readStep(key history.Value) history.Value { return stepOf("r", key, history.Null) }
