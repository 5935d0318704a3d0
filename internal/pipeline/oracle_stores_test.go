package pipeline_test

// This file simulates a correct key-value store in a fault test, with the hints of every built-in oracle. Calls time
// out, writes change nothing, keys are deleted, and leaders are deposed. oracle_laws_test.go checks its histories.

import (
	"cmp"
	"encoding/json"
	"fmt"
	"maps"
	"math/rand/v2"
	"slices"
	"strings"
)

type hints = map[string]any

// storeCall is one call of a client.
type storeCall struct {
	f, key   string
	from, to int // to is the value to store, and from what a cas expects; 0 is an absent key
	process  int
	call     int
	ret      int  // 0 after a timeout
	point    int  // when it takes effect; 0 if it never does
	deposed  bool // it never takes effect, but a leader has told the client its position

	// The store sets the rest.
	found, leaves int  // the value of the key before and after
	writes        bool // it is a put, a delete, or a cas that succeeded
	hints         hints
}

func (c *storeCall) storesOrRemoves() bool { return c.writes && (c.leaves != 0 || c.found != 0) }

// counters are what a simulated store numbers its operations with.
type counters struct {
	log, term int
	ofKey     map[string]int
}

// next gives a write of the key a new position in the log.
func (n *counters) next(key string) int {
	n.log++
	n.ofKey[key] = n.log
	return n.log
}

// hintedStore is one design of a store.
type hintedStore struct {
	name   string
	oracle string
	// settings state the design, if the oracle leaves it open.
	settings string
	// hints returns the hints of a call that is taking effect.
	hints func(n *counters, c *storeCall) hints
	// hidesStaleReads says that the hints of a read do not put it before the writes that it missed.
	hidesStaleReads bool
	// reusesNumbers says that a pending write may explain a read with an old number.
	reusesNumbers bool
}

// loggedBy returns the hints of a store in which every write request is a log entry, even a refused one.
func loggedBy(write, read string) func(*counters, *storeCall) hints {
	return func(n *counters, c *storeCall) hints {
		if c.f == "get" {
			return hints{read: n.log}
		}
		return hints{write: n.next("")}
	}
}

// countedBy returns the hints of a store whose counter grows only when a key is stored or removed.
func countedBy(write, read string) func(*counters, *storeCall) hints {
	return func(n *counters, c *storeCall) hints {
		switch {
		case c.storesOrRemoves():
			n.next(c.key)
		case c.f == "get":
			return hints{read: n.log}
		}
		return hints{write: n.log}
	}
}

// storedWith returns the hints of a store that keeps a position beside each value. An absent key has none, or 0.
func storedWith(name string, zeroIfAbsent bool, spell func(int) any) func(*counters, *storeCall) hints {
	return func(n *counters, c *storeCall) hints {
		switch {
		case c.storesOrRemoves():
			return hints{name: spell(n.next(c.key))}
		case c.found != 0:
			return hints{name: spell(n.ofKey[c.key])}
		case zeroIfAbsent:
			return hints{name: spell(0)}
		}
		return nil
	}
}

// inOneInstanceEach returns the hints of EPaxos with one replica that proposes.
func inOneInstanceEach(n *counters, c *storeCall) hints {
	inst := n.ofKey["instances"]
	n.ofKey["instances"]++
	return hints{"replica": 0, "inst": inst, "seq": inst, "timestamp": inst, "pos": 0, "deps": []int{inst - 1, -1, -1}}
}

// asConsul returns the hints of Consul, which ignores a put of the value that the key has. Up to version 1.7, it still
// answers that put with a new index.
func asConsul(answersWithNewIndex bool) func(*counters, *storeCall) hints {
	return func(n *counters, c *storeCall) hints {
		switch {
		case c.leaves == 0:
			return nil
		case c.writes && c.leaves != c.found:
			n.next(c.key)
		case c.writes && answersWithNewIndex:
			return hints{"version": n.next("")}
		}
		return hints{"version": n.ofKey[c.key]}
	}
}

func hintedStores() []hintedStore {
	return slices.Concat(storesWithOneLog(), storesThatNumberEachKey())
}

func storesWithOneLog() []hintedStore {
	return []hintedStore{
		{name: "log", oracle: "applied-index", settings: "idle-writes=new", hints: loggedBy("index", "applied")},
		{name: "counter", oracle: "applied-index", settings: "idle-writes=same", hints: countedBy("index", "applied")},
		{name: "log", oracle: "applied-staleness:k=0", settings: "idle-writes=new", hints: loggedBy("index", "applied")},
		{name: "log", oracle: "commit-order", settings: "idle-writes=new", hints: loggedBy("commit_ts", "commit_ts")},
		{name: "counter", oracle: "commit-order", settings: "idle-writes=same", hints: countedBy("commit_ts", "commit_ts")},
		{oracle: "epaxos", hints: inOneInstanceEach},
		{oracle: "epaxos-pairs", hints: inOneInstanceEach},
		{oracle: "epaxos-revisited", hints: inOneInstanceEach, hidesStaleReads: true},
		{oracle: "erwin", hidesStaleReads: true, hints: func(n *counters, c *storeCall) hints {
			if !c.writes {
				return hints{"idx": n.log}
			}
			at := n.next(c.key)
			return hints{"view": n.term, "seqIdx": []int{at, at, at}}
		}},
		{oracle: "etcd", hints: func(n *counters, c *storeCall) hints {
			previous := n.ofKey[c.key] * min(c.found, 1)
			if c.storesOrRemoves() {
				n.next(c.key)
			}
			return hints{"revision": n.log, "mod_revision": previous}
		}},
		{oracle: "holipaxos", hints: func(n *counters, c *storeCall) hints { return hints{"instance": n.next("")} }},
		{oracle: "raft", hints: func(n *counters, c *storeCall) hints {
			h := loggedBy("index", "index")(n, c)
			h["term"] = n.term
			return h
		}},
		{oracle: "redisraft", hints: loggedBy("logidx", "applied")},
		{oracle: "skyros", settings: "logs=alike", hidesStaleReads: true, hints: func(n *counters, c *storeCall) hints {
			if !c.writes {
				return hints{"view": n.term, "CIdx": n.log}
			}
			at := n.next(c.key)
			return hints{"view": n.term, "leader": 0, "DIdx": []int{at, at, at}}
		}},
		{oracle: "zookeeper", hints: func(n *counters, c *storeCall) hints {
			h := loggedBy("zxid", "zxid")(n, c)
			if c.storesOrRemoves() {
				n.ofKey[c.key] = n.log
			}
			if c.leaves != 0 {
				h["mzxid"] = n.ofKey[c.key]
			}
			return h
		}},
	}
}

func storesThatNumberEachKey() []hintedStore {
	plain := func(n int) any { return n }
	pair := func(n int) any { return []int{n / 4, n % 4} }
	const strict = "idle-writes=new,deletes=continue"
	return []hintedStore{
		{oracle: "gryff", hints: func(n *counters, c *storeCall) hints {
			if c.writes {
				n.next(c.key)
			}
			return hints{"carstamp": []int{n.ofKey[c.key], 0, 0}}
		}},
		{name: "tombstones", oracle: "key-version", settings: strict, hints: func(n *counters, c *storeCall) hints {
			if c.writes {
				n.ofKey[c.key]++
			}
			return hints{"version": n.ofKey[c.key]}
		}},
		{
			name: "etcd's version", oracle: "key-version", settings: "idle-writes=new,deletes=restart", reusesNumbers: true,
			hints: func(n *counters, c *storeCall) hints {
				if c.writes {
					n.ofKey[c.key] = (n.ofKey[c.key] + 1) * min(c.leaves, 1)
				}
				return hints{"version": n.ofKey[c.key]}
			},
		},
		{name: "consul", oracle: "key-version", settings: "idle-writes=same,deletes=continue", hints: asConsul(false)},
		{
			name: "consul 1.7", oracle: "key-version", settings: "idle-writes=unseen,deletes=continue", reusesNumbers: true,
			hints: asConsul(true),
		},
		{oracle: "mongodb", settings: "deletes=continue", hints: storedWith("cluster_time", false, pair)},
		{oracle: "nats", settings: "deletes=continue", hints: storedWith("sequence", false, plain)},
		{oracle: "postgres", settings: "deletes=continue", hints: storedWith("lsn", false, plain)},
		{
			name: "zero if absent", oracle: "postgres", settings: "deletes=restart", reusesNumbers: true,
			hints: storedWith("lsn", true, plain),
		},
		{oracle: "redis", hints: func(n *counters, c *storeCall) hints {
			h := storedWith("offset", false, plain)(n, c)
			if h != nil {
				h["replid"] = "one"
			}
			return h
		}},
	}
}

func (s hintedStore) String() string { return strings.TrimSpace(s.oracle + " " + s.name) }

// statedOracle returns the name of the oracle with the store's design.
func (s hintedStore) statedOracle() string {
	switch {
	case s.settings == "":
		return s.oracle
	case strings.Contains(s.oracle, ":"):
		return s.oracle + "," + s.settings
	}
	return s.oracle + ":" + s.settings
}

// randomCalls returns n calls of a few clients, on few keys and values. timeouts is the share of calls that time out.
func randomCalls(random *rand.Rand, n int, timeouts float64) []storeCall {
	keys := 1 + random.IntN(2)
	free := make([]int, 1+random.IntN(4)) // by client, the time of its next call
	lives := make([]int, len(free))
	calls := make([]storeCall, n)
	for i := range calls {
		client := slices.Index(free, slices.Min(free))
		c := storeCall{
			f:       []string{"put", "put", "put", "get", "get", "get", "delete", "cas"}[random.IntN(8)],
			key:     string(rune('a' + random.IntN(keys))),
			from:    1 + random.IntN(2),
			to:      1 + random.IntN(2),
			process: client + 100*lives[client],
			call:    free[client] + 10,
		}
		c.ret = c.call + []int{20, 50, 300}[random.IntN(3)]
		c.point = c.call + 1 + random.IntN(c.ret-c.call-1)
		free[client] = c.ret + random.IntN(30)
		if random.Float64() < timeouts {
			c.ret = 0
			lives[client]++
			c.point = []int{0, c.point, c.point, c.point + random.IntN(900)}[random.IntN(4)]
			c.deposed = c.point == 0 && c.f != "get" && random.IntN(2) == 0
		}
		calls[i] = c
	}
	return calls
}

// run executes the calls, and returns them with their results and hints, in the order in which they took effect. The
// calls that never did come last.
func (s hintedStore) run(calls []storeCall) []storeCall {
	calls = slices.Clone(calls)
	slices.SortStableFunc(calls, func(a, b storeCall) int { return cmp.Compare(cmp.Or(a.point, a.call), cmp.Or(b.point, b.call)) })
	data := map[string]int{}
	n := &counters{log: 1, term: 1, ofKey: map[string]int{}}
	for i := range calls {
		c := &calls[i]
		c.found = data[c.key]
		c.leaves = c.found
		c.writes = c.f == "put" || c.f == "delete" || c.f == "cas" && c.found == c.from
		if c.writes {
			c.leaves = map[bool]int{true: 0, false: c.to}[c.f == "delete"]
		}
		switch {
		case c.deposed: // the entry is overwritten, so that another call gets its position
			c.hints = s.hints(&counters{n.log, n.term - 1, maps.Clone(n.ofKey)}, c)
		case c.point != 0:
			data[c.key] = c.leaves
			c.hints = s.hints(n, c)
		}
	}
	slices.SortStableFunc(calls, func(a, b storeCall) int { return min(b.point, 1) - min(a.point, 1) })
	return calls
}

// recorded returns the calls as a history. spell gives the name under which each is recorded.
func recorded(calls []storeCall, spell func(f string) string) string {
	calls = slices.SortedStableFunc(slices.Values(calls), func(a, b storeCall) int { return a.call - b.call })
	text := `{"pinyon":"history","version":1,"model":"kv"}` + "\n"
	for _, c := range calls {
		op := map[string]any{"process": c.process, "f": spell(c.f), "key": c.key, "invoke": c.call, "outcome": "info"}
		switch c.f {
		case "put":
			op["in"] = c.to
		case "cas":
			op["in"] = []int{c.from, c.to}
		}
		if c.hints != nil && (c.ret != 0 || c.deposed) {
			op["hints"] = c.hints
		}
		if c.ret != 0 {
			op["return"] = c.ret
			op["outcome"] = "ok"
			switch {
			case c.f == "cas":
				op["out"] = c.writes
			case c.f == "get" && c.found == 0:
				op["out"] = nil
			case c.f == "get":
				op["out"] = c.found
			}
		}
		line, err := json.Marshal(op)
		if err != nil {
			panic(fmt.Sprint(op, err))
		}
		text += string(line) + "\n"
	}
	return text
}
