package cluster

// This file has the interface between a cluster and the place where its nodes live. The three implementations are in
// proxies.go, private.go and running.go. No other code may ask which of them it has: add a method or a trait instead.

import (
	"context"
	"fmt"
	"slices"

	"pinyon/faultnet"
	"pinyon/harness/internal/process"
	"pinyon/internal/faultkind"
)

// Location is where the nodes of a cluster live, and how they are reached. A Location serves one cluster.
type Location interface {
	// Traits and Check may be called before the cluster exists. Check returns why the location cannot be had, or
	// cannot carry out a schedule.
	Traits() Traits
	Check(*faultnet.Schedule) error

	// open adds the nodes to a new cluster, gives them their addresses, and sets its links.
	open(ctx context.Context, c *Cluster) error
	// start returns when the nodes are running and the store can be used.
	start(ctx context.Context) error
	// addresses returns where the first end of the link own reaches the node to, by the name of the port.
	addresses(own faultnet.Link, to string) map[string]string
	// place returns where a process of the node runs.
	place(id string) process.Placement
	// setRunning says that the node is about to be killed, or has been started again.
	setRunning(id string, running bool)
	// portTaken reports whether another program listens on a port of the node, which is down.
	portTaken(id string) bool
	// bypasses lists the connections that faults of links cannot reach at present.
	bypasses() ([]Bypass, error)
	// notices warns of other traffic that has escaped the faults of a plan.
	notices(plan *faultnet.Schedule) []string
}

// Traits says what a run can do at a Location.
type Traits struct {
	// OwnsNodes says that the harness starts the nodes, and so has their processes, logs and files. Otherwise they are
	// somebody else's, and no built-in fault may touch them.
	OwnsNodes bool
	// SeesPackets says that faults of links act on every packet, whatever addresses the nodes use. Such a fault is
	// verified by the packets that it affected, and not by pings.
	SeesPackets bool
}

// Links are links whose rules can be changed. A rule is the fault, if any, of one direction (Way) of a link. A
// counter holds one link's statistics.
type Links interface {
	Set(faultnet.Link, faultnet.Way, faultnet.Rule) error
	HealAll() error
	Counters() []faultnet.Counter
}

// refusePacketFaults returns an error if a schedule has a fault that needs a location which sees packets.
func refusePacketFaults(s *faultnet.Schedule) error {
	for _, step := range s.Steps {
		if faultkind.Lookup(string(step.Kind)).Needs == faultkind.VisiblePackets {
			return fmt.Errorf("the fault %s acts on individual packets, which the TCP proxies cannot see; %s",
				step.Kind, usePrivateNetwork)
		}
	}
	return nil
}

// hasLinkFaults reports whether any step of a schedule hits a link.
func hasLinkFaults(s *faultnet.Schedule) bool {
	return slices.ContainsFunc(s.Steps, func(step faultnet.Step) bool { return len(step.Links) > 0 })
}
