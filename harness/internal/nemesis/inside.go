package nemesis

import (
	"fmt"
	"maps"
	"sync"
	"time"

	"pinyon/internal/phrase"
)

// This file counts the operations that succeed while faults are in place. If none did, the store was merely
// unavailable, and a pass says little about its consistency under faults. It also keeps the totals for each node
// from which effect.go judges the user's own faults.

// Inside counts the operations that succeeded inside a fault: they were called after it
// was in place, and acknowledged before the harness began to take it back.
type Inside struct {
	OK     int64 `json:"ok"`
	Writes int64 `json:"writes"` // among them
}

func (n Inside) String() string {
	return fmt.Sprintf("%d (%s)", n.OK, phrase.Count(int(n.Writes), "write"))
}

// faultCounters counts successful operations for each fault that is in place, and for each node. The zero value is
// ready to use.
type faultCounters struct {
	mutex       sync.Mutex
	activeSince map[*Inside]int64 // maps each active fault's counts to the time at which it began
	nodes       map[string]tally  // the totals of each node since the start of the run
}

// open starts counting for a fault that is in place from the time now on, and returns its counts.
func (w *faultCounters) open(now int64) *Inside {
	w.mutex.Lock()
	defer w.mutex.Unlock()
	if w.activeSince == nil {
		w.activeSince = map[*Inside]int64{}
	}
	n := &Inside{}
	w.activeSince[n] = now
	return n
}

// close stops counting for the fault whose counts open returned.
func (w *faultCounters) close(n *Inside) {
	w.mutex.Lock()
	defer w.mutex.Unlock()
	delete(w.activeSince, n)
}

// succeeded counts an operation that has just been acknowledged, for each active fault that began before the
// operation was called.
func (w *faultCounters) succeeded(called int64, write bool) {
	w.mutex.Lock()
	defer w.mutex.Unlock()
	for n, since := range w.activeSince {
		if called < since {
			continue
		}
		n.OK++
		if write {
			n.Writes++
		}
	}
}

// served adds a successful operation, and its latency, to the totals of its node. A tally has the number of
// operations (ops) and the sum of their latencies (took).
func (w *faultCounters) served(node string, took time.Duration) {
	w.mutex.Lock()
	defer w.mutex.Unlock()
	if w.nodes == nil {
		w.nodes = map[string]tally{}
	}
	w.nodes[node] = tally{ops: w.nodes[node].ops + 1, took: w.nodes[node].took + took}
}

// snapshot returns what the nodes have served from the start of the run until now.
func (w *faultCounters) snapshot(now int64) serviceStats {
	w.mutex.Lock()
	defer w.mutex.Unlock()
	return serviceStats{lasted: time.Duration(now), nodes: maps.Clone(w.nodes)}
}

// Succeeded tells the nemesis of an operation that a node has just acknowledged. The times are on the run's clock.
func (n *Nemesis) Succeeded(node string, called, returned int64, write bool) {
	n.counters.succeeded(called, write)
	n.counters.served(node, time.Duration(returned-called))
}
