package nemesis

import (
	"fmt"
	"time"
)

// This file measures the effect of one of the user's own faults. The harness does not know what such a fault hits.
// So it compares the operations that each node served during the fault with those that it served before the first
// fault.

// serviceStats describes the operations that succeeded during some span of time.
type serviceStats struct {
	lasted time.Duration    // the length of that span
	nodes  map[string]tally // by the name of the node
}

// tally counts the successful operations of one node.
type tally struct {
	ops  int64
	took time.Duration // the sum of their latencies
}

// since returns the statistics of the time between an earlier snapshot and s.
func (s serviceStats) since(earlier serviceStats) serviceStats {
	difference := serviceStats{lasted: s.lasted - earlier.lasted, nodes: map[string]tally{}}
	for id, t := range s.nodes {
		difference.nodes[id] = tally{ops: t.ops - earlier.nodes[id].ops, took: t.took - earlier.nodes[id].took}
	}
	return difference
}

// A fault had an effect on a node if its throughput fell, or its mean latency rose, by more than worseFactor.
// The other two limits keep noise from counting.
const (
	worseFactor    = 3                     // for both throughput and latency
	minExpectedOps = 4                     // lower throughput counts only if this many were expected
	minLatencyRise = 25 * time.Millisecond // higher latency counts only if it rose by more than this
)

// worseThan returns a phrase for each node that served clearly worse in s than in healthy.
func (s serviceStats) worseThan(healthy serviceStats, nodes []string) (effects []string) {
	for _, id := range nodes {
		during := s.nodes[id]
		before := healthy.nodes[id]
		if before.ops == 0 {
			continue
		}
		expected := float64(before.ops) * s.lasted.Seconds() / healthy.lasted.Seconds()
		usual := before.took / time.Duration(before.ops)
		mean := during.took / time.Duration(max(1, during.ops))
		switch {
		case expected >= minExpectedOps && float64(worseFactor*during.ops) < expected:
			effects = append(effects, fmt.Sprintf(
				"%s served %d operations instead of about %.0f", id, during.ops, expected))
		case mean > worseFactor*usual && mean > usual+minLatencyRise:
			effects = append(effects, fmt.Sprintf(
				"the mean latency at %s was %v instead of %v", id, mean.Round(time.Millisecond),
				usual.Round(100*time.Microsecond)))
		}
	}
	return effects
}
