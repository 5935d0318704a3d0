package harness

// This file keeps the nodes of a cluster file running outside a run, without faults. pinyon probe uses that to attach
// to one cluster many times, as it would to a store that was already running.

import (
	"cmp"
	"context"
	"errors"
	"fmt"
	"time"

	"pinyon/consistency/report"
	"pinyon/harness/adapter"
	"pinyon/harness/internal/faultsupport"
)

// RunningCluster is the store of a cluster file, started on a private network.
type RunningCluster struct {
	target  *clusterFileTarget
	started time.Time
}

// StartCluster starts the nodes of a target from ClusterTarget, and returns when the store accepts writes. The nodes'
// logs and data go into dir, which must exist. With nodes 0, the file decides their number. The caller must Close the
// result.
func StartCluster(ctx context.Context, target Target, nodes int, dir string) (*RunningCluster, error) {
	if _, ok := target.(*clusterFileTarget); !ok {
		return nil, fmt.Errorf("%s does not come from a cluster file", target.Claim().Name)
	}
	nodes = cmp.Or(nodes, target.Claim().Nodes)
	if nodes < 1 || nodes > 99 {
		return nil, fmt.Errorf("%d nodes: expected 1 to 99", nodes)
	}
	if err := CanUsePrivateNetwork(); err != nil {
		return nil, faultsupport.Unsupported(err)
	}
	config := Config{Target: target, Dir: dir}
	// buildCluster prepares the network and the directories, and returns a cluster to close even after an error.
	// Its target is the copy of ours that belongs to these nodes.
	built, err := config.buildCluster(ctx, config.topology(nodes, 0))
	if err == nil {
		err = built.Start(ctx)
	}
	if err != nil {
		return nil, errors.Join(err, built.Close())
	}
	return &RunningCluster{target: built.target.(*clusterFileTarget), started: time.Now()}, nil
}

// Attach is like the function Attach, but starts the adapter inside the cluster's network. The caller must close
// the result before it closes the cluster. Closing the result removes nothing from the store.
func (r *RunningCluster) Attach(ctx context.Context, config adapter.Config) (*Attached, error) {
	return r.target.attach(ctx, config)
}

// Close stops the nodes and removes the network. It returns the nodes that had exited by themselves, earliest first.
func (r *RunningCluster) Close() ([]report.Crash, error) {
	// nil says that there was no interrupt, which would excuse the nodes that it stopped.
	crashes, _ := r.target.cluster.Crashes(r.started, nil)
	for i := range crashes {
		crashes[i].Allowed = crashes[i].Allowed || r.target.claim.AllowCrashes
	}
	return crashes, r.target.cluster.Close()
}
