package checks

import (
	"time"

	"pinyon/internal/remark"
)

// listCrashes finds the nodes that exited by themselves. The cluster keeps the record of their processes, and knows
// which of them the harness has ended.
func (c *Checks) listCrashes(found *Findings) {
	began := time.Now().Add(-time.Duration(c.Clock.Now()))
	crashes, notices := c.Cluster.Crashes(began, c.interruptedAt.Load())
	for i := range crashes {
		crashes[i].Allowed = crashes[i].Allowed || c.Promises.AllowCrashes
	}
	found.Crashes = crashes
	found.Remarks = append(remark.Run.Notices(notices...), found.Remarks...)
}
