package cluster

import (
	"context"
	"errors"
	"fmt"
	"maps"
	"net/netip"
	"os"
	"slices"
	"time"

	"pinyon/faultnet"
	"pinyon/harness/adapter"
	"pinyon/harness/internal/async"
	"pinyon/harness/internal/process"
	"pinyon/harness/internal/sockets"
)

// This file lays out the proxies of a run. Each node has one or more named ports, and everybody reaches them through
// proxies, so that faults can cut the traffic. Each port has a proxy address for every link, which only that link's
// first end dials. It also has one shared address that anybody may dial, for stores that gossip their addresses.
// There, the harness must find out who dialed, to apply the right link's faults.

// proxies is the Location of nodes that listen on this machine's loopback ports.
type proxies struct {
	seed    uint64
	cluster *Cluster
	network *faultnet.Network
	routes  map[faultnet.Link]map[string]string // each link's addresses, by port
}

// BehindProxies returns the Location in which each link is a TCP proxy of package faultnet.
func BehindProxies(seed uint64) Location {
	return &proxies{seed: seed, routes: map[faultnet.Link]map[string]string{}}
}

func (*proxies) Traits() Traits                   { return Traits{OwnsNodes: true} }
func (*proxies) Check(s *faultnet.Schedule) error { return refusePacketFaults(s) }

// open opens every proxy, so that addresses are known before anything starts.
func (p *proxies) open(_ context.Context, c *Cluster) error {
	p.cluster = c
	p.network = faultnet.New(p.seed)
	c.links = p.network
	// The list is closed from its end. The proxies must close before the nodes' ports are released, or they could
	// forward to another run that has taken one.
	defer func() { c.toClose = append(c.toClose, p.network) }()
	if err := c.addNodes(); err != nil {
		return err
	}
	links := append(c.Topology.Peers(), c.Topology.ClientLinks()...)
	for _, id := range c.Topology.Nodes {
		links = append(links, faultnet.Link{From: Admin, To: id})
	}
	for _, l := range links {
		p.routes[l] = map[string]string{}
	}
	for _, name := range c.store.Ports {
		if err := p.openPort(name); err != nil {
			return err
		}
	}
	for id, n := range c.nodes {
		port := n.spec.Ports[adapter.ClientPort]
		n.spec.Listen = port.Listen
		n.spec.Peers = port.Peers
		p.setRunning(id, true)
	}
	return nil
}

// openPort gives every node a port with this name, and opens the port's shared address and its address on each link.
func (p *proxies) openPort(name string) error {
	c := p.cluster
	shared := map[string]string{}
	for id, n := range c.nodes {
		// held keeps other programs from taking the address listen, on which the node will listen.
		held, listen, err := sockets.Reserve()
		if err != nil {
			return err
		}
		c.toClose = append(c.toClose, held)
		n.spec.Ports[name] = adapter.Port{Listen: listen, Peers: map[string]string{}, Shared: shared}
		shared[id], err = p.network.Share(id, listen, c.identifyDialer)
		if err != nil {
			return err
		}
	}
	// p.routes has an entry for every link, which gets the link's addresses by port. A node also learns the
	// addresses of its own links, as its Peers.
	for l, ports := range p.routes {
		var err error
		// The client port comes first, and opens the link. Further ports are added to the open link.
		if name == adapter.ClientPort {
			ports[name], err = p.network.Open(l)
		} else {
			ports[name], err = p.network.OpenPort(l, c.nodes[l.To].spec.Ports[name].Listen)
		}
		if err != nil {
			return fmt.Errorf("proxy for %s: %w", l, err)
		}
		if from := c.nodes[l.From]; from != nil {
			from.spec.Ports[name].Peers[l.To] = ports[name]
		}
	}
	return nil
}

// identifyDialer names the node whose process dialed the connection from the address from to the address to. It
// looks for the process that owns the socket, which Linux identifies by an inode number. The name is "" for a
// process that belongs to no node. known is false if the socket has been closed, so that its owner cannot be
// found.
func (c *Cluster) identifyDialer(from, to netip.AddrPort) (name string, known bool) {
	inode := sockets.Inode(sockets.Connection{Local: from, Remote: to})
	if inode == "" {
		return "", false
	}
	for id, pid := range c.MainPIDs() { // the nodes' main processes: the usual case, and quick
		if slices.Contains(sockets.Of(pid), inode) {
			return id, true
		}
	}
	for pid, id := range c.nodesByPID() { // all their descendants too
		if slices.Contains(sockets.Of(pid), inode) {
			return id, true
		}
	}
	// No node has the socket. That proves something only if it is still open: a node may have closed it meanwhile.
	return "", sockets.Inode(sockets.Connection{Local: from, Remote: to}) == inode
}

func (p *proxies) start(ctx context.Context) error {
	return p.cluster.startNodes(ctx, p.cluster.ProbeAll)
}

// ProbeAll has one exchange over every link: a probe that cannot succeed would
// take every silence for a fault.
func (c *Cluster) ProbeAll(ctx context.Context) error {
	links := append(c.Topology.Peers(), c.Topology.ClientLinks()...)
	errs := make([]error, len(links))
	turns := make(chan struct{}, 16)
	async.Each(links, func(i int, l faultnet.Link) {
		turns <- struct{}{}
		defer func() { <-turns }()
		for attempt := range 3 { // a slow machine is no dead link
			if errs[i] = c.Ping(ctx, l, 2*time.Second<<attempt); errs[i] == nil || ctx.Err() != nil {
				return
			}
		}
		errs[i] = fmt.Errorf("ping failed on healthy link %s: %w", l, errs[i])
	})
	return errors.Join(errs...)
}

func (p *proxies) addresses(own faultnet.Link, to string) map[string]string {
	if own.From == Admin || to == own.To {
		return p.routes[faultnet.Link{From: own.From, To: to}]
	}
	return p.routes[faultnet.Link{From: own.To, To: to}]
}

func (*proxies) place(string) process.Placement { return process.Placement{} }

// setRunning makes the links to a node that is down refuse dials, as a dead node does. A link that took them would
// leave everybody who dials without an answer, where there is no doubt.
func (p *proxies) setRunning(id string, running bool) {
	listen := ""
	if running {
		listen = p.cluster.nodes[id].spec.Listen
	}
	p.network.Aim(id, listen)
}

func (p *proxies) portTaken(id string) bool {
	ports := slices.Collect(maps.Values(p.cluster.nodes[id].spec.Ports))
	return slices.ContainsFunc(ports, func(port adapter.Port) bool { return sockets.Taken(port.Listen) })
}

// notices warns if a node uses UDP in a run whose link faults went through the proxies, which carry only TCP.
// The warning ends with usePrivateNetwork, the advice to run on a private network.
func (p *proxies) notices(plan *faultnet.Schedule) []string {
	if !hasLinkFaults(plan) {
		return nil
	}
	udpPorts := map[string]uint16{} // by inode
	for _, l := range sockets.ListenersSeenBy(os.Getpid()) {
		if l.IsUDP {
			udpPorts[l.Inode] = l.Port
		}
	}
	nodeOf := p.cluster.nodesByPID()
	for _, pid := range slices.Sorted(maps.Keys(nodeOf)) {
		for _, inode := range sockets.Of(pid) {
			if port, ok := udpPorts[inode]; ok {
				return []string{fmt.Sprintf("node %s uses UDP port %d, but link faults affected only TCP; %s",
					nodeOf[pid], port, usePrivateNetwork)}
			}
		}
	}
	return nil
}
