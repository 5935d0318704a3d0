package privatenet

// This file forwards packets between the hosts. For each packet it finds the link and the direction that the packet
// belongs to. channel.go then applies the rule of that direction.
//
// A link is about connections, while a packet only shows its two ends. For TCP, the switch therefore watches the
// handshakes and remembers which ports accept connections. A packet to such a port travels forward, and a packet from
// it travels backward. UDP has no dialing side, so a datagram from a to b belongs both to the forward direction of
// the link a>b (from a to b) and to the backward direction of b>a, and a fault on either affects it. If both have a
// fault, only that of the forward direction applies.

import (
	"fmt"
	"io"
	"maps"
	"math/rand/v2"
	"net/netip"
	"slices"
	"sync"

	"pinyon/faultnet"
	"pinyon/internal/algo"
)

// Switch forwards the packets of a private network, and applies the rules of its links.
// Its methods may be called concurrently.
type Switch struct {
	topology faultnet.Topology
	nodes    []string // of the store and its services, in the order of their hosts
	// cables has one entry for each host. What is written there arrives at the host.
	cables map[Host]io.Writer

	// mutex guards the fields below and all channels. It is held while a packet is delivered, so that no packet
	// passes against a rule once Set has returned.
	mutex     sync.Mutex
	links     map[faultnet.Link]*link
	listeners map[hostPort]bool // the TCP ports that have accepted a connection
	random    *rand.Rand
}

// link holds the two directions of a faultnet.Link, and its statistics.
type link struct {
	forward  channel
	backward channel
	counter  faultnet.Counter

	connections
}

// hostPort is a TCP port of a host.
type hostPort struct {
	host Host
	port uint16
}

// newSwitch returns a switch on which all links are healthy. The seed decides which packets a random fault hits.
func newSwitch(topology faultnet.Topology, seed uint64, cables map[Host]io.Writer) *Switch {
	s := &Switch{
		topology:  topology,
		nodes:     topology.AllNodes(),
		cables:    cables,
		links:     map[faultnet.Link]*link{},
		listeners: map[hostPort]bool{},
		random:    rand.New(rand.NewPCG(seed, 0)),
	}
	// There is a link from each node to each other node, and from each client to its own node.
	for _, name := range append(topology.Peers(), topology.ClientLinks()...) {
		l := &link{counter: faultnet.Counter{Link: name}}
		l.betweenNodes = slices.Contains(s.nodes, name.From)
		l.forward = channel{owner: s, counter: &l.counter, passed: &l.counter.Forward, lost: &l.counter.DroppedForward}
		l.backward = channel{owner: s, counter: &l.counter, passed: &l.counter.Backward,
			lost: &l.counter.DroppedBackward}
		l.forward.connections = &l.connections
		l.backward.connections = &l.connections
		s.links[name] = l
	}
	return s
}

// Host returns the host of a node.
func (s *Switch) Host(node string) Host { return Host(1 + slices.Index(s.nodes, node)) }

// IP returns the address that l.From dials to reach the node l.To. A client has addresses of its own for all
// nodes. Anybody else gets the node's own address, as if for a client with the number 0. From the clients' host,
// that address is free of faults.
func (s *Switch) IP(l faultnet.Link) netip.Addr {
	index := slices.IndexFunc(s.topology.Clients, func(c faultnet.Client) bool { return c.Name == l.From })
	return s.Host(l.To).ipForClient(index + 1)
}

// Set puts a rule in force on one or both directions of a link. Packets that the previous rule was holding back are
// treated as if they arrived now.
func (s *Switch) Set(name faultnet.Link, way faultnet.Way, rule faultnet.Rule) error {
	s.mutex.Lock()
	defer s.mutex.Unlock()
	l := s.links[name]
	if l == nil {
		return fmt.Errorf("the private network has no link %v", name)
	}
	if l.forward.rule.Kind != faultnet.SlowConnection && l.backward.rule.Kind != faultnet.SlowConnection {
		l.slow = connection{} // each such fault chooses anew
	}
	if way != faultnet.Backward {
		l.forward.setRule(rule)
	}
	if way != faultnet.Forward {
		l.backward.setRule(rule)
	}
	return nil
}

// HealAll ends the faults of all links. It never fails; the error is for symmetry with faultnet.Network.
func (s *Switch) HealAll() error {
	s.mutex.Lock()
	defer s.mutex.Unlock()
	for _, l := range s.links {
		l.forward.setRule(faultnet.Rule{})
		l.backward.setRule(faultnet.Rule{})
	}
	return nil
}

// Counters returns the statistics of all links, in the order of the links. Bytes include the packets' headers.
func (s *Switch) Counters() []faultnet.Counter {
	s.mutex.Lock()
	defer s.mutex.Unlock()
	names := slices.SortedFunc(maps.Keys(s.links), faultnet.Link.Compare)
	return algo.Map(names, func(name faultnet.Link) faultnet.Counter { return s.links[name].counter })
}

// receive handles a packet that a host has sent. It may modify p, and keeps no reference to it.
func (s *Switch) receive(from Host, p packet) {
	if !p.valid() {
		return
	}
	s.mutex.Lock()
	defer s.mutex.Unlock()
	if isBroadcast(p.destination()) {
		for _, node := range s.nodes {
			if to := s.Host(node); to != from {
				// A broadcast address holds no client's number, hence the 0.
				s.forward(transit{from: from, to: to, packet: p}, 0)
			}
		}
		return
	}
	to := hostOf(p.destination())
	if to != from && s.cables[to] != nil {
		s.forward(transit{from: from, to: to, packet: p}, clientOf(p.destination()))
	}
}

// forward gives a packet to its channel. client is the number of the client that sends or receives it, or 0.
func (s *Switch) forward(t transit, client int) {
	// request is the link on which the packet would travel forward, and reply the one on which it would travel
	// backward. For TCP, the direction usually rules out one of them.
	request := s.linkBetween(t.from, t.to, client)
	reply := s.linkBetween(t.to, t.from, client)
	switch s.direction(t) {
	case faultnet.Forward:
		reply = nil
	case faultnet.Backward:
		request = nil
	}
	switch {
	case reply != nil && (request == nil || request.forward.healthy() && !reply.backward.healthy()):
		reply.backward.carry(t)
	case request != nil && request.wouldRepeatRequest(t):
		request.forward.deliver(t)
	case request != nil:
		request.forward.carry(t)
	default:
		s.deliver(t) // no fault affects the test harness's own traffic, or that between spared services
	}
}

// wouldRepeatRequest reports whether a fault between two nodes would duplicate a client's datagram, which takes that
// link when the client follows a redirect. The store might then apply one operation twice, through no fault of its own.
func (l *link) wouldRepeatRequest(t transit) bool {
	return t.from == ClientHost && l.betweenNodes && l.forward.rule.Kind == faultnet.Duplicate
}

// linkBetween returns the link for the connections that one host opens to another, or nil if there is none.
func (s *Switch) linkBetween(dialer, listener Host, client int) *link {
	if listener == ClientHost {
		return nil
	}
	name := faultnet.Link{To: s.nodes[listener-1]}
	switch {
	case dialer != ClientHost:
		name.From = s.nodes[dialer-1]
	case client < 1 || client > len(s.topology.Clients):
		return nil
	case s.topology.Clients[client-1].Node == name.To:
		name.From = s.topology.Clients[client-1].Name
	default:
		// A client reaches other nodes over the links of its own node, and so stays on that side of a partition.
		name.From = s.topology.Clients[client-1].Node
	}
	return s.links[name]
}

// direction says whether a packet travels from the dialing side of its connection (Forward) or to it (Backward).
// It returns Both if the packet belongs to no TCP connection, or if the ports do not tell.
func (s *Switch) direction(t transit) faultnet.Way {
	header, isTCP := t.packet.tcp()
	if !isTCP {
		return faultnet.Both
	}
	source := hostPort{host: t.from, port: header.sourcePort}
	destination := hostPort{host: t.to, port: header.destinationPort}
	switch {
	case header.opensConnection():
		delete(s.listeners, source) // the port may have been a listener's before
		return faultnet.Forward
	case header.acceptsConnection():
		s.listeners[source] = true
		return faultnet.Backward
	case s.listeners[source] == s.listeners[destination]:
		return faultnet.Both
	case s.listeners[destination]:
		return faultnet.Forward
	}
	return faultnet.Backward
}

// deliver writes a packet to its receiver, with the client's number moved to the other address. It restores the IP
// addresses in t.packet afterwards, since the packet may be delivered again.
func (s *Switch) deliver(t transit) {
	if !isBroadcast(t.packet.destination()) {
		t.packet.exchangeClients()
		defer t.packet.exchangeClients()
	}
	// Set the Ethernet destination. The hosts do not use ARP, so they leave that to the switch.
	t.packet.addressTo(t.to)
	_, _ = s.cables[t.to].Write(t.packet) // like any network, this one may lose a packet
}
