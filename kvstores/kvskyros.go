package kvstores

import (
	"cmp"
	"context"
	"encoding/json"
	"slices"
)

func kvskyros() Store {
	return Store{
		Name: "kvskyros",
		Doc: `a key-value store that makes writes durable first and orders them later (after Skyros)
Ganesan, Alagappan, Arpaci-Dusseau, Arpaci-Dusseau, Exploiting Nil-Externality for
Fast Replicated Storage, SOSP 2021. A put or delete reveals no state, so it goes
straight to every replica's durability log. It is acknowledged once the leader and
a supermajority (f + ceil(f/2) + 1 of 2f + 1) have it. The leader finalizes its
log through Raft, which serves as the consensus log: every 120 ms, or within 20 ms
when a client reads a key with unordered writes or a write misses its
supermajority. To start a view, the Raft leader seals the previous one at a
majority and recovers the writes, and the order, that enough of their logs share.
An acknowledged write is in enough logs of any majority, ahead of everything sent
after it was acknowledged.
Hints, across the whole store: view; leader, for a write, the leader's index among
the sorted replica names; DIdx, the write's absolute position in each durability
log, or -1 if unknown when it was acknowledged; CIdx, for a get, the replica's last
position in the consensus log. A write retried from an earlier view has only view.`,
		Model: "kv", Claim: "linearizable", Oracle: "skyros:logs=alike",
		Options: []Option{hintsOption},
		Ops:     []string{"get", "put", "delete"},
		Keys:    2, // so that several of the few writes that a failover finds are of one key
		Bugs: []Bug{{Name: "forget-durability-order", Doc: `a new view recovers the writes in the wrong order
It reverses the order of the durability logs.`, Faults: []string{"hammer-leader", "isolate-leader", "pause", "kill", "chaos"}}},
		New: func(c Config) (Node, error) { return newLogNode(c, true) },
	}
}

// doKeyed answers a get, put or delete.
func (n *logNode) doKeyed(ctx context.Context, r Request) Reply {
	if r.F != "get" && r.F != "put" && r.F != "delete" {
		return failed("unknown operation " + r.F)
	}
	if why := Check(r); why != "" {
		return failed(why)
	}
	if r.F != "get" {
		return n.append(ctx, r, marshal(Request{F: r.F, Key: r.Key, In: r.In}))
	}
	return n.upToDate(ctx, r.Key, func() Reply {
		n.mutex.Lock()
		defer n.mutex.Unlock()
		hints := map[string]any{"view": n.view.Number, "CIdx": int64(len(n.final)) - 1}
		return n.config.withHints(okay(n.data.Get(r.Key)), hints)
	})
}

// carryOut applies a final record to the keys; the mutex is held.
func (n *logNode) carryOut(r logRecord) {
	var q Request
	if n.keyed && json.Unmarshal(r.Value, &q) == nil {
		n.data.Apply(q)
	}
}

// supermajority is f + ceil(f/2) + 1 of 2f + 1 replicas.
func (n *logNode) supermajority() int {
	f := (len(n.config.Nodes) - 1) / 2
	return f + (f+1)/2 + 1
}

// durable is the hints of a write that the leader and a supermajority have.
func (n *logNode) durable(view logView, answers []appendAnswer) map[string]any {
	places, held := slices.Repeat([]int64{-1}, len(n.config.Nodes)), 0
	for i, a := range answers {
		if a.Taken {
			places[slices.Index(n.config.Nodes, view.Members[i])] = a.Index
			held++
		}
	}
	if !answers[0].Taken || held < n.supermajority() {
		return nil
	}
	return map[string]any{"view": view.Number, "leader": slices.Index(n.config.Nodes, view.Leader), "DIdx": places}
}

// recoverKeyed is what the durability logs of a sealed view come to: every
// record that enough of them hold, one before another where enough have it
// first (or alone). Of m logs, enough is what a supermajority leaves in any m.
func (n *logNode) recoverKeyed(answers map[string]sealAnswer) []logRecord {
	place := []map[string]int{}
	records, holders := map[string]logRecord{}, map[string]int{}
	for _, a := range answers {
		if !a.Sealed {
			continue
		}
		at := map[string]int{}
		if a.Held {
			for i, r := range a.Tail {
				at[r.ID], records[r.ID] = i, r
				holders[r.ID]++
			}
		}
		place = append(place, at)
	}
	enough := n.supermajority() + len(place) - len(n.config.Nodes)
	var list []logRecord
	for id, r := range records {
		if holders[id] >= enough {
			list = append(list, r)
		}
	}
	slices.SortFunc(list, func(a, b logRecord) int { return -cmp.Compare(a.ID, b.ID) })
	list = topological(list, func(a, b logRecord) bool {
		first := 0
		for _, at := range place {
			i, has := at[a.ID]
			if j, both := at[b.ID]; has && (!both || i < j) {
				first++
			}
		}
		return first >= enough
	})
	// This bug shows only if a failover finds two writes of a key on a supermajority, and a read
	// comes before the next write. Such reads are rare if the failover takes over half a second.
	if n.config.Bug == "forget-durability-order" {
		slices.Reverse(list)
	}
	return list
}

// topological sorts so that whatever is before another stands before it. Where that
// goes in a circle, which only records do that were sent at the same time, the
// one with the fewest in front of it is next.
func topological(list []logRecord, before func(a, b logRecord) bool) []logRecord {
	waits := make([]int, len(list)) // how many are in front
	for i := range list {
		for j := range list {
			if i != j && before(list[j], list[i]) {
				waits[i]++
			}
		}
	}
	done := make([]bool, len(list))
	var sorted []logRecord
	for range list {
		next := -1
		for i := range list {
			if !done[i] && (next < 0 || waits[i] < waits[next]) {
				next = i
			}
		}
		done[next], sorted = true, append(sorted, list[next])
		for i := range list {
			if !done[i] && before(list[next], list[i]) {
				waits[i]--
			}
		}
	}
	return sorted
}
