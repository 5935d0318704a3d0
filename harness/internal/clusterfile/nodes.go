package clusterfile

import (
	"context"
	"fmt"
	"net/netip"
	"slices"
	"sync/atomic"

	"pinyon/faultnet"
	"pinyon/harness/internal/cluster"
	"pinyon/harness/internal/privatenet"
)

// Nodes runs the commands of a file on the nodes of one cluster, including those of its services. Its exported
// fields must be set before a node starts.
type Nodes struct {
	Options map[string]string // the values that were chosen for the file's settings, among others
	Server  string            // the path of the server's program, if the user gave one

	// Attach makes one attempt to attach the adapter and write to the store. retry is false if the error is not the
	// store's, so that no further attempt can succeed.
	Attach func(context.Context) (retry bool, err error)

	file    *File
	cluster *cluster.Cluster
	network *privatenet.Network
	// lastWait is what the startup was last waiting for, to explain a failure.
	lastWait atomic.Pointer[startupWait]
	standIns atomic.Int64 // counts the calls of StandInForLeader
}

// On returns the file's nodes in a cluster whose private network exists, but has no process yet.
func (f *File) On(c *cluster.Cluster, network *privatenet.Network) *Nodes {
	return &Nodes{file: f, cluster: c, network: network}
}

// groupOf returns the commands of a node.
func (d *Nodes) groupOf(node string) *Group {
	return d.file.group(d.cluster.Topology.ServiceOf(node).Name)
}

// Dialed returns the nodes to which the clients connect. Unlike the topology, it knows them without any client.
func (d *Nodes) Dialed() []string {
	for _, service := range d.cluster.Topology.Services {
		if service.Name == d.file.Through {
			return service.Nodes
		}
	}
	return d.cluster.Topology.Nodes
}

// AdapterNames returns the names by which the adapter knows the nodes of Dialed. They are always n1, n2 and so on.
func (d *Nodes) AdapterNames() (names []string) {
	for i := range d.Dialed() {
		names = append(names, fmt.Sprintf("n%d", i+1))
	}
	return names
}

// IPOf returns a node's own IP address.
func (d *Nodes) IPOf(node string) string {
	return d.network.IP(faultnet.Link{From: cluster.Admin, To: node}).String()
}

// nodeAt returns the node that has the given IP address, or "".
func (d *Nodes) nodeAt(ip string) string {
	nodes := d.cluster.Topology.AllNodes()
	if i := slices.IndexFunc(nodes, func(node string) bool { return d.IPOf(node) == ip }); i >= 0 {
		return nodes[i]
	}
	return ""
}

// IPIn returns the IP address of an address of the form IP:PORT, as the cluster passes to a Target. The port means
// nothing for a cluster file, whose URL has its own.
func IPIn(address string) string {
	parsed, _ := netip.ParseAddrPort(address)
	return parsed.Addr().String()
}

// StandInForLeader returns the node that a fault hits in place of the leader, if the file cannot name one. Profiles
// such as kill aim about half of their faults at the leader, and those should not be lost. The nodes take turns.
func (d *Nodes) StandInForLeader() string {
	nodes := d.cluster.Topology.Nodes
	turn := d.standIns.Add(1) - 1
	return nodes[turn%int64(len(nodes))]
}
