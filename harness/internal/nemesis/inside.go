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

// faultCounters counts successful operations for each fault that is in place, and for each node.
type faultCounters struct {
	mutex       sync.Mutex
	activeSince map[*Inside]int64 // maps each active fault's counts to the time at which it began
	nodes       map[string]tally  // the totals of each node since the start of the run
}

// open starts counting for a fault that is in place from the time now on, and returns its counts.
func (w *faultCounters) open(now int64) *Inside {
	w.mutex.Lock()
	defer w.mutex.Unlock()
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

// Succeeded counts an operation that a node has just acknowledged: for the node, and for each active fault that began
// before the operation was called. The times are on the run's clock.
func (n *Nemesis) Succeeded(node string, called, returned int64, write bool) {
	w := &n.counters
	w.mutex.Lock()
	defer w.mutex.Unlock()
	w.nodes[node] = tally{ops: w.nodes[node].ops + 1, took: w.nodes[node].took + time.Duration(returned-called)}
	for inside, since := range w.activeSince {
		if called < since {
			continue
		}
		inside.OK++
		if write {
			inside.Writes++
		}
	}
}

// snapshot returns what the nodes have served from the start of the run until now.
func (w *faultCounters) snapshot(now int64) serviceStats {
	w.mutex.Lock()
	defer w.mutex.Unlock()
	return serviceStats{lasted: time.Duration(now), nodes: maps.Clone(w.nodes)}
}
