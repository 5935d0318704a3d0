package clusterfile

// This file finds all nodes that lead, for the report. Faults are aimed at the one that Nodes.Leader names.

import (
	"context"

	"pinyon/harness/internal/async"
)

// LeaderViews runs the file's leader command on every node, and returns whom each node names, in the order of the
// nodes. A node that names nobody, or whose command fails, has "".
func (d *Nodes) LeaderViews(ctx context.Context, _ map[string]string) []string {
	nodes := d.cluster.Topology.Nodes
	views := make([]string, len(nodes))
	async.Each(nodes, func(i int, id string) { views[i], _, _ = d.askForLeader(ctx, id) })
	return views
}
