package cluster

// This file keeps the records and the logs of the nodes bounded in a continuous run, which may last for days.

import (
	"errors"
	"slices"
)

// How much a continuous run keeps.
const (
	maxIncarnations = 100       // records, for each node, of processes that ended unplanned
	maxLog          = 256 << 10 // bytes of a node's log, and again of its rotated copy
)

// TrimRecords drops the records of processes that the harness has ended, and rotates long logs. It reports whether
// any node has crashed, apart from those of a service that allows it.
func (c *Cluster) TrimRecords() (crashed bool, err error) {
	c.mutex.Lock()
	defer c.mutex.Unlock()
	for id, n := range c.nodes {
		var kept []incarnation
		for i, record := range n.incarnations {
			isLatest := i == len(n.incarnations)-1
			// Drop the setup steps, which are meant to exit, the killed processes, and whatever exceeds the limit.
			if !isLatest && (record.setup || record.killed() || len(kept) >= maxIncarnations) {
				continue
			}
			kept = append(kept, record)
		}
		n.incarnations = kept
		if !c.MayCrash(id) {
			crashed = crashed || slices.ContainsFunc(kept, incarnation.crashed) ||
				slices.ContainsFunc(n.backgroundExits, func(e backgroundExit) bool { return e.isCrash })
		}
		err = errors.Join(err, n.log.Rotate(maxLog))
	}
	return crashed, err
}
