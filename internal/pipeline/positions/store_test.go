package positions

// This file simulates a store whose replicas apply a log with some delay.

import (
	"fmt"
	"math/rand/v2"
	"slices"
	"strings"
)

// noHint is the position of an operation that reports none.
const noHint = -1

// An operation on a register. The value 0 stands for an absent key, and so to write it is to delete.
type operation struct {
	process, key, value, position int
	isRead, isPending             bool
	// alsoFits has a bit for each other value that the result of a read does not rule out.
	alsoFits int
}

// fits reports whether the read o can have seen a value.
func (o operation) fits(value int) bool { return o.value == value || o.alsoFits>>value&1 != 0 }

// A store says how operations get their positions.
type store struct {
	oracle, writeHint, readHint string
	hasOneLog                   bool // otherwise each key has its own
	sharesPositions             bool
	skipsIdleWrites             bool // a write of the same value keeps the position
}

var stores = []store{
	{"applied-index:idle-writes=new", "index", "applied", true, false, false},
	{"key-version:idle-writes=new,deletes=continue", "version", "version", false, false, false},
	{"commit-order:idle-writes=new", "commit_ts", "commit_ts", true, true, false},
	{"applied-index:idle-writes=same", "index", "applied", true, false, true},
	{"key-version:idle-writes=same,deletes=continue", "version", "version", false, false, true},
}

func (s store) logOf(key int) int {
	if s.hasOneLog {
		return 0
	}
	return key
}

// A workload says what the clients do, and what they are promised.
type workload struct {
	store
	ops, clients, keys, values int
	lag                        int // the most positions by which a replica is behind
	// These are probabilities. Only a write that is lost has false hints.
	timeouts, lostHints, falseHints float64
	deletes                         bool
	// A client waits for the last version of the key that it knows, or for the last position of the log.
	waitsForKey, waitsForLog bool
	keepsSessions            bool // a process goes on after a timeout
}

type version struct{ position, value int }

// run returns a history in which each operation takes effect at its index.
func (w workload) run(r *rand.Rand) (ops []operation) {
	end := make([]int, w.keys) // by log
	isClosed := make([]bool, w.keys)
	versions := slices.Repeat([][]version{{{}}}, w.keys)
	process := r.Perm(w.clients)
	knownOfKey := map[[2]int]int{}
	knownOfLog := map[[2]int]int{}
	for range w.ops {
		client := r.IntN(w.clients)
		o := operation{process: process[client], key: r.IntN(w.keys), isRead: r.IntN(2) == 0}
		log := w.logOf(o.key)
		seen := len(versions[o.key]) - 1
		isLost := false
		if o.isRead {
			known := max(knownOfKey[[2]int{o.process, o.key}], knownOfLog[[2]int{o.process, log}])
			o.position = max(end[log]-r.IntN(w.lag+1), known)
			for versions[o.key][seen].position > o.position {
				seen--
			}
			o.value = versions[o.key][seen].value
			isClosed[log] = true
		} else {
			o.value = 1 + r.IntN(w.values)
			if w.deletes {
				o.value--
			}
			o.isPending = r.Float64() < w.timeouts
			isLost = o.isPending && r.IntN(2) == 0
			if !isLost && (!w.skipsIdleWrites || o.value != versions[o.key][seen].value) {
				if !w.sharesPositions || isClosed[log] || end[log] == 0 || r.IntN(4) > 0 {
					end[log]++
				}
				isClosed[log] = false
				versions[o.key] = append(versions[o.key], version{end[log], o.value})
				seen++
			}
			o.position = end[log]
		}
		if w.waitsForKey {
			knownOfKey[[2]int{o.process, o.key}] = versions[o.key][seen].position
		}
		if w.waitsForLog {
			knownOfLog[[2]int{o.process, log}] = o.position
		}
		switch {
		case isLost && r.Float64() < w.falseHints:
			o.position++
		case o.isPending, o.isRead && r.Float64() < w.lostHints:
			o.position = noHint
		}
		if o.isPending && !w.keepsSessions {
			process[client] += w.clients
		}
		ops = append(ops, o)
	}
	return ops
}

// text returns a history file. Each operation is called soon after the last one of its process, so that they overlap.
// A process that goes on after a timeout is written as a client with several processes, which are one session.
func (s store) text(ops []operation, model string) string {
	var b strings.Builder
	b.WriteString(`{"pinyon":"history","version":1,"sessions":"client"}` + "\n")
	free := map[int]int{}
	timeouts := map[int]int{}
	for i, o := range ops {
		now := 1000 * (i + 10)
		fmt.Fprintf(&b, `{"client":%d,"process":"%[1]d.%d",%s,"invoke":%d`,
			o.process, timeouts[o.process], o.call(model), max(free[o.process], now-8000))
		free[o.process] = now + 200
		hint := s.writeHint
		if o.isRead {
			hint = s.readHint
		}
		if o.position != noHint {
			fmt.Fprintf(&b, `,"hints":{%q:%d}`, hint, o.position)
		}
		if o.isPending {
			timeouts[o.process]++
			b.WriteString(`,"outcome":"info"}` + "\n")
		} else {
			fmt.Fprintf(&b, `,"return":%d,"outcome":"ok"}`+"\n", now+100)
		}
	}
	return b.String()
}

func (o operation) call(model string) string {
	value := fmt.Sprint(o.value)
	if o.value == 0 && model != customModel {
		value = "null"
	}
	switch {
	case model == transactions && o.isRead:
		return fmt.Sprintf(`"f":"txn","in":[["r","k%d",null]],"out":[["r","k%[1]d",%s]]`, o.key, value)
	case model == transactions:
		return fmt.Sprintf(`"f":"txn","in":[["w","k%d",%s]]`, o.key, value)
	case o.isRead:
		return fmt.Sprintf(`"f":"get","key":"k%d","out":%s`, o.key, value)
	case value == "null":
		return fmt.Sprintf(`"f":"delete","key":"k%d"`, o.key)
	}
	return fmt.Sprintf(`"f":"put","key":"k%d","in":%s`, o.key, value)
}
