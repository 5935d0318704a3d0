package txn_test

import (
	"encoding/json"
	"fmt"
	"math/rand/v2"
	"slices"
	"strings"
	"testing"

	"pinyon"
	"pinyon/consistency"
	"pinyon/engine/solver/txn"
	"pinyon/engine/spec"
	"pinyon/internal/testkit/effort"
)

// store simulates a multi-version store under 20 clients.
type store struct {
	model      string
	strength   txn.Strength // ReadCommitted, Prefix, Snapshot or Serializable
	txns, keys int
	values     int  // how many different ones are written; 0: all are unique
	readFirst  bool // every write follows a read of its key
	lag        int  // commits that a snapshot may be behind
	seed       uint64
}

// update is an entry in the log of a key.
type update struct{ commit, value int }

// run returns a native history with the hint "commit".
func (s store) run() string {
	rng := rand.New(rand.NewPCG(s.seed, 1))
	logs := map[int][]update{}
	var text strings.Builder
	fmt.Fprintf(&text, `{"pinyon":"history","version":1,"model":%q}`+"\n", s.model)
	var idle, crashes [20]int
	for commit := 1; commit <= s.txns; commit++ {
		client := rng.IntN(len(idle))
		begun := max(idle[client], commit-rng.IntN(len(idle)))
		if begun > commit {
			continue
		}
		in, out := s.transact(rng, logs, begun-rng.IntN(s.lag+1), commit)
		op := map[string]any{"process": client + len(idle)*crashes[client], "f": "txn", "in": in, "invoke": 2 * max(begun, 0), "outcome": "info"}
		if idle[client] = commit + 1 + rng.IntN(4); rng.IntN(50) > 0 {
			op["out"], op["return"], op["outcome"], op["hints"] = out, 2*idle[client]-1, "ok", map[string]int{"commit": commit}
		} else {
			crashes[client]++
		}
		line, _ := json.Marshal(op)
		fmt.Fprintf(&text, "%s\n", line)
		if s.model == "txn-counter" && commit%70 == 0 { // it timed out, and never happened
			line, _ = json.Marshal(map[string]any{"process": fmt.Sprint("lost", commit), "f": "txn", "in": in, "invoke": 2 * commit, "outcome": "info"})
			fmt.Fprintf(&text, "%s\n", line)
		}
	}
	return text.String()
}

// transact runs a transaction that sees the commits before snapshot.
func (s store) transact(rng *rand.Rand, logs map[int][]update, snapshot, commit int) (in, out [][]any) {
	verb := map[string]string{"rw-register": "w", "list-append": "append", "txn-set": "add", "txn-counter": "add"}[s.model]
	for i, key := range rng.Perm(s.keys)[:1+rng.IntN(min(4, s.keys))] {
		if s.model == "list-append" || s.model == "txn-set" {
			key += s.keys * (commit / 200)
		}
		switch s.strength {
		case txn.Serializable:
			snapshot = commit
		case txn.ReadCommitted:
			snapshot += rng.IntN(1 + (commit-snapshot)/2)
		}
		log := logs[key]
		n, _ := slices.BinarySearchFunc(log, snapshot, func(u update, at int) int { return u.commit - at })
		writes := rng.IntN(2) == 0 && (s.strength != txn.Snapshot || n == len(log))
		if !writes || s.readFirst {
			in, out = append(in, []any{"r", key, nil}), append(out, []any{"r", key, s.result(log[:n])})
		}
		value := 4*commit + i
		if s.values > 0 {
			value = 1 + rng.IntN(s.values)
		}
		if step := []any{verb, key, value}; writes {
			in, out, logs[key] = append(in, step), append(out, step), append(log, update{commit, value})
		}
	}
	return in, out
}

func (s store) result(log []update) any {
	if s.model == "rw-register" && len(log) > 0 {
		return log[len(log)-1].value
	}
	var values []int
	sum := 0
	for _, u := range log {
		values, sum = append(values, u.value), sum+u.value
	}
	if s.model == "txn-counter" {
		return sum
	}
	return values
}

// keeps is the strongest level that the store guarantees.
func (s store) keeps() txn.Level {
	l := txn.Level{Strength: max(s.strength, txn.MonotonicView), Binding: txn.RealTime}
	if s.lag > 0 {
		l.Binding = txn.Unbound
	}
	return l
}

// TestLongHistories decides every level, and finds each store's own among those that hold.
func TestLongHistories(t *testing.T) {
	effort.Slow(t)
	for _, s := range []store{
		{model: "list-append", keys: 10},
		{model: "txn-set", keys: 10},
		{model: "rw-register", keys: 10},
		{model: "rw-register", keys: 200},
		{model: "rw-register", keys: 50, lag: 30},
		{model: "rw-register", keys: 50, readFirst: true},
		{model: "rw-register", keys: 50, values: 100},
		{model: "rw-register", keys: 10, values: 5},
	} {
		for _, s.strength = range []txn.Strength{txn.ReadCommitted, txn.Prefix, txn.Snapshot, txn.Serializable} {
			s.txns = *long
			subject, states := bind(t, s.run(), ""), ""
			for _, l := range txn.Levels {
				if s.values > 0 && !s.keeps().Implies(l) { // these can be too hard
					continue
				}
				v := decide(t, subject, l.Name, consistency.Options{Mute: true, MaxStates: 200 * int64(s.txns)})
				states += fmt.Sprintf(" %.1s%d", v.Kind, v.Parts[0].States/1000)
				if v.Kind != spec.Consistent && s.keeps().Implies(l) || v.Kind == spec.Unknown {
					t.Errorf("%+v: %s: %v", s, l.Name, v.Kind)
				}
			}
			t.Logf("%v: thousands of states:%s", s, states)
		}
	}
}

// Of the transactions that time out, some committed. The reads show how much they added.
func TestCountersWithTimeouts(t *testing.T) {
	effort.Slow(t)
	for _, s := range []store{{keys: 10, values: 1}, {keys: 5, values: 5}, {keys: 10, values: 5, lag: 10}} {
		for _, s.strength = range []txn.Strength{txn.Snapshot, txn.Serializable} {
			s.model, s.txns, s.readFirst = "txn-counter", *long, true
			subject := bind(t, s.run(), "")
			for _, l := range txn.Levels {
				if l.Strength < txn.Snapshot || !s.keeps().Implies(l) {
					continue
				}
				v := decide(t, subject, l.Name, consistency.Options{Mute: true, MaxStates: 1000 * int64(s.txns)})
				if t.Logf("%v, %s: %d states by %s", s, l.Name, v.Parts[0].States, v.Parts[0].Engine); v.Kind != spec.Consistent {
					t.Errorf("%+v: %s: %v: %s", s, l.Name, v.Kind, v.Parts[0].Reason)
				}
			}
		}
	}
}

// TestCensus counts lost updates, which only a store without conflict checks has.
func TestCensus(t *testing.T) {
	s := store{model: "rw-register", strength: txn.Prefix, txns: 500, keys: 100, readFirst: true}
	c := check(t, s.run(), pinyon.Options{Level: "snapshot-isolation", Anomalies: true}).Report.Census
	if !c.Complete || c.Classes[0].Name != "lost update" || len(c.Classes[0].Cases) < 10 {
		t.Errorf("%+v", c)
	}
}

// Timeouts end sessions. The work at the causal level must not grow with their number.
func TestManySessions(t *testing.T) {
	effort.Slow(t)
	states := func(txns int) int64 {
		s := bind(t, store{model: "list-append", strength: txn.Serializable, txns: txns, keys: 10}.run(), "")
		return decide(t, s, "transactional-causal", consistency.Options{}).Parts[0].States
	}
	if short, long := states(5000), states(40_000); long > 12*short {
		t.Errorf("%d states, and %d for a history eight times as long", short, long)
	}
}
