// Package cluster is the running store: a process, a log and a data directory for each node, and the links between
// the nodes and their clients.
//
// New makes a Cluster of a Store, which says how a node is started and asked, at a Location, which says where the nodes
// live: BehindProxies, OnPrivateNetwork or AlreadyRunning. Start brings the nodes up. Faults then call methods such as
// Kill, Restart, Pause and CutPower, and change the rules of the Links. Close releases everything. Start reading at
// cluster.go and location.go.
//
// The cluster remembers every process that a node has had, so that Crashes can tell a node that exited by itself from
// one that the harness ended. It knows nothing of operations, or of when a fault is due.
package cluster
