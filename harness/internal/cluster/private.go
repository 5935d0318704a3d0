package cluster

// This file runs a store on a private network (package privatenet) in place of the TCP proxies. Each node then has
// its own IP address, and the clients run inside the network too, since nothing outside can reach it.

import (
	"context"
	"errors"
	"fmt"
	"net/netip"
	"path/filepath"
	"slices"
	"strings"
	"sync"

	"pinyon/faultnet"
	"pinyon/harness/adapter"
	"pinyon/harness/internal/privatenet"
	"pinyon/harness/internal/process"
	"pinyon/harness/internal/sockets"
	"pinyon/internal/phrase"
	"pinyon/internal/redact"
)

// usePrivateNetwork is the advice for a store or a fault that the proxies cannot handle.
const usePrivateNetwork = "use --network private, or start the store from a cluster file " +
	"(see docs/reference/cluster-files.md)"

// firstPrivatePort is the number of every node's client port on a private network. The other ports of the
// store get the numbers after it. A cluster file chooses its own ports.
const firstPrivatePort = 7000

// PrivateNetworkProblem returns why this machine cannot have a private network, or nil. Only a trial can tell.
var PrivateNetworkProblem = sync.OnceValue(func() error {
	network, err := privatenet.Start(faultnet.Topology{Nodes: []string{"n1"}}, 0) // any seed will do
	if err != nil {
		return err
	}
	return network.Close()
})

// privateAddressAdvice names the usual reason why a store that works with the proxies does not respond here.
const privateAddressAdvice = "On the private network, clients and nodes connect from 10.0.0.0/8, and 127.0.0.1 leads " +
	"to no other node. The server must bind the address that it is given, and accept connections from other hosts."

// private is the Location of nodes that each have a host on a private network.
type private struct {
	seed    uint64
	move    Move
	cluster *Cluster
	network *privatenet.Network
}

// Move returns a copy of a store whose clients run inside a cluster's private network. The nodes have their
// addresses by then, but no processes.
type Move func(ctx context.Context, c *Cluster, network *privatenet.Network) (Store, error)

// OnPrivateNetwork returns the Location in which each node has its own network stack. Its cluster uses the store that
// move returns.
func OnPrivateNetwork(seed uint64, move Move) Location { return &private{seed: seed, move: move} }

// PlaceClients returns the placement of an adapter on a private network.
func PlaceClients(network *privatenet.Network) process.Placement {
	return process.Placement{Network: network, Host: privatenet.ClientHost}
}

func (*private) Traits() Traits                 { return Traits{OwnsNodes: true, SeesPackets: true} }
func (*private) Check(*faultnet.Schedule) error { return PrivateNetworkProblem() }

func (p *private) open(ctx context.Context, c *Cluster) (err error) {
	p.cluster = c
	if err := c.addNodes(); err != nil {
		return err
	}
	p.network, err = privatenet.Start(c.Topology, p.seed)
	if err != nil {
		return err
	}
	c.links = p.network
	c.toClose = append(c.toClose, p.network)
	// Nodes that stay root can use the directory whoever owns it.
	if c.store.Scripted && slices.ContainsFunc(c.Topology.AllNodes(), c.dropsRoot) {
		if err := p.network.ChownSharedDir(nobody); err != nil {
			return err
		}
	}
	for id := range c.nodes {
		p.assignPorts(id)
	}
	c.store, err = p.move(ctx, c, p.network)
	return err
}

// assignPorts fills in a node's addresses, for each of its ports: the one on which it listens, those of the
// other nodes (Peers), and those of all nodes (Shared). Unlike with proxies, everybody knows a node by the address
// on which it listens.
func (p *private) assignPorts(id string) {
	c := p.cluster
	spec := &c.nodes[id].spec
	for _, name := range c.store.Ports {
		port := adapter.Port{Peers: map[string]string{}, Shared: map[string]string{}}
		for _, other := range spec.Nodes {
			address := p.addresses(faultnet.Link{From: id}, other)[name]
			port.Shared[other] = address
			if other != id {
				port.Peers[other] = address
			}
		}
		port.Listen = port.Shared[id]
		spec.Ports[name] = port
	}
	spec.Listen = spec.Ports[adapter.ClientPort].Listen
	spec.Peers = spec.Ports[adapter.ClientPort].Peers
}

func (p *private) start(ctx context.Context) error {
	// No link is probed, because a fault is verified by its packets here.
	err := p.cluster.startNodes(ctx, func(context.Context) error { return nil })
	if err != nil && p.cluster.store.Explain == nil && errors.Is(ctx.Err(), context.DeadlineExceeded) {
		return fmt.Errorf("%w\n%s", err, privateAddressAdvice)
	}
	return err
}

// addresses gives each client an address of its own for each node, from which the switch picks the link.
func (p *private) addresses(own faultnet.Link, to string) map[string]string {
	ip := p.network.IP(faultnet.Link{From: own.From, To: to})
	addresses := map[string]string{}
	for i, name := range p.cluster.store.Ports {
		addresses[name] = netip.AddrPortFrom(ip, uint16(firstPrivatePort+i)).String()
	}
	return addresses
}

func (p *private) place(id string) process.Placement {
	return process.Placement{Network: p.network, Host: p.network.Host(id)}
}

// The host of a node that is down refuses dials by itself, no other program runs there, and every packet between
// hosts passes the switch.

func (*private) setRunning(string, bool)     {}
func (*private) portTaken(string) bool       { return false }
func (*private) bypasses() ([]Bypass, error) { return nil, nil }

// notices warns if a node of a cluster file listens on a Unix socket outside its own directories. The
// private network does not separate such sockets, since the nodes share the machine's files.
func (p *private) notices(*faultnet.Schedule) []string {
	c := p.cluster
	if !c.store.Scripted {
		return nil
	}
	for _, id := range c.Topology.AllNodes() {
		server := c.Process(id)
		if !server.Alive() {
			continue
		}
		own := []string{c.nodes[id].spec.Dir, p.network.TempDir(id)}
		// Each node has a network namespace of its own, in which its supervisor runs too.
		for _, path := range sockets.FilesSeenBy(server.Supervisor) {
			if !slices.ContainsFunc(own, func(dir string) bool { return isInside(path, dir) }) {
				return []string{fmt.Sprintf("node %s listens on the Unix socket %s, which other nodes and runs can "+
					"reach or replace, whatever the network's faults; move it into $PINYON_DIR or $TMPDIR",
					id, phrase.Printable(redact.Message(path)))}
			}
		}
	}
	return nil
}

// isInside reports whether a file is below a directory, as both are written or with their symbolic links resolved.
func isInside(file, dir string) bool {
	resolvedParent, errParent := filepath.EvalSymlinks(filepath.Dir(file))
	resolvedDir, errDir := filepath.EvalSymlinks(dir)
	return strings.HasPrefix(file, dir+"/") ||
		errParent == nil && errDir == nil && strings.HasPrefix(resolvedParent+"/", resolvedDir+"/")
}
