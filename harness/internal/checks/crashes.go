package checks

import (
	"context"
	"time"

	"pinyon/internal/remark"
)

// crashCheck finds the nodes that exited by themselves. The cluster keeps the record of their processes, and knows
// which of them the harness has ended.
type crashCheck struct{ *Checks }

func (crashCheck) await(context.Context, *Findings) {}

func (c crashCheck) conclude(_ context.Context, found *Findings) {
	began := time.Now().Add(-time.Duration(c.Clock.Now()))
	crashes, notices := c.Cluster.Crashes(began, c.interruptedAt.Load())
	for i := range crashes {
		crashes[i].Allowed = crashes[i].Allowed || c.Promises.AllowCrashes
	}
	found.Crashes = crashes
	found.Remarks = append(remark.Run.Notices(notices...), found.Remarks...)
}
