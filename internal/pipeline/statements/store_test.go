package statements

// This file simulates a store with one log and lagging replicas, which numbers its writes by one of several designs.

import (
	"math/rand/v2"
	"slices"
)

// A store is a design and a workload. Each float is the probability of something, for one operation.
type store struct {
	ops, clients, keys, values int

	countsByKey  bool   // each key has its own versions, instead of positions in the log
	deletes      string // continue, zero or restart
	hidesAbsence bool   // an operation that leaves its key absent has no hints
	skipsIdle    bool   // a write that changes nothing gets no new position
	refuses      bool   // the workload has compare-and-sets, which may be refused
	lag          int    // how many entries of the log a replica may lack

	removals, timeouts, faults float64
}

func pick[T any](r *rand.Rand, list ...T) T { return list[r.IntN(len(list))] }

// randomStore draws a store whose hints are of the kind that the row expects, although its design may be another.
func randomStore(r *rand.Rand, of row, f form) store {
	s := store{ops: pick(r, 6, 6, 10, 10, 20, 40, 100), clients: 1 + r.IntN(4), keys: pick(r, 1, 2, 3, 6),
		values: pick(r, 2, 3, 1000), deletes: "continue", hidesAbsence: r.IntN(2) == 0, skipsIdle: r.IntN(4) == 0,
		refuses: f.name != transactionForm.name && r.IntN(2) == 0, lag: pick(r, 0, 0, 2, 8),
		removals: pick(r, 0, 0.1, 0.25)}
	// With more timeouts, a few long histories would cost more than all the others.
	s.timeouts = pick(r, 0, 0, 1.5/float64(s.ops))
	if !of.states.has(acrossKeys) && !of.states.has(acrossObject) {
		s.countsByKey = r.IntN(4) > 0
		s.deletes = pick(r, "continue", "zero", "restart", "restart")
	}
	return s
}

// A version is the state of one key.
type version struct{ value, position int }

// A snapshot is the state of the store after some entries of its log.
type snapshot struct {
	keys     []version
	position int
}

// apply returns the state after a write.
func (s store) apply(before snapshot, o operation) snapshot {
	old := before.keys[o.key]
	if o.isRefused || s.skipsIdle && old.value == o.stored {
		return before
	}
	after := snapshot{slices.Clone(before.keys), before.position + 1}
	next := version{o.stored, after.position}
	if s.countsByKey {
		next.position = old.position + 1
	}
	if s.countsByKey && s.deletes == "restart" && o.stored == absent {
		next.position = 0
	}
	after.keys[o.key] = next
	return after
}

// report sets the hints of o, which saw or made the given state.
func (s store) report(o *operation, state snapshot) {
	v := state.keys[o.key]
	o.position = state.position
	o.source = v.position
	if s.countsByKey || s.deletes != "continue" {
		o.position = v.position
	}
	if v.value != absent {
		return
	}
	o.source = 0
	if s.hidesAbsence {
		o.position = noPosition
	} else if s.deletes != "continue" {
		o.position = 0
	}
}

// call draws an operation, and gives it the result that it has in the given state.
func (s store) call(r *rand.Rand, process int, state snapshot) operation {
	key := r.IntN(s.keys)
	current := state.keys[key].value
	value := 1 + r.IntN(s.values)
	switch draw := r.Float64(); {
	case draw < s.removals:
		return remove(process, key, 0)
	case draw < s.removals+0.3:
		return write(process, key, value, 0)
	case draw < s.removals+0.35:
		return swap(process, key, current, value, 0)
	case draw < s.removals+0.45 && s.refuses:
		o := cas(process, key, pick(r, current, 1+r.IntN(s.values)), value, 0)
		o.isRefused = o.found != current
		return o
	}
	return read(process, key, current, 0)
}

// run returns a history of the store.
func (s store) run(r *rand.Rand) (ops []operation) {
	log := []snapshot{{keys: make([]version, s.keys)}}
	processes := r.Perm(s.clients)
	// With sticky clients, a client's replica has all that the client has seen.
	areSticky := r.IntN(2) == 0
	seen := make([]int, s.clients)
	for range s.ops {
		client := r.IntN(s.clients)
		latest := log[len(log)-1]
		o := s.call(r, processes[client], latest)
		isFaulty := r.Float64() < s.faults
		if isFaulty && o.f == "cas" { // a wrong refusal
			o.isRefused = true
		}
		entry := len(log) - 1
		if o.f == "read" {
			entry = max(0, entry-r.IntN(s.lag+1))
			if areSticky {
				entry = max(entry, seen[client])
			}
			o.found = log[entry].keys[o.key].value
		} else {
			o.isPending = r.Float64() < s.timeouts
			after := s.apply(latest, o)
			if o.isPending && isFaulty { // the value changes, but not its version
				after.position = latest.position
				after.keys[o.key].position = latest.keys[o.key].position
			}
			if !o.isPending || isFaulty || r.IntN(2) == 0 {
				log = append(log, after)
				entry++
			}
		}
		seen[client] = entry
		s.report(&o, log[entry])
		switch {
		case o.isPending:
			o.position = noPosition
			processes[client] += s.clients
		case !isFaulty || o.isRefused:
		case o.f == "read" && r.IntN(2) == 0: // a value that does not belong to the position
			o.found = pick(r, log...).keys[o.key].value
		case o.position != noPosition:
			o.position = max(0, o.position+pick(r, -2, -1, 1))
		}
		ops = append(ops, o)
	}
	return ops
}
