package faultnet

import (
	"errors"
	"fmt"
	"net"
	"net/netip"
	"slices"
)

// This file adds two kinds of address to a Network, for real stores. OpenPort gives a link a further address, for a
// node that listens on several ports. Share gives a node one address that everybody dials, for stores that tell
// their peers a single address for each node. A connection to such an address is handed to the proxy of the dialer's
// link, so the link's faults apply.

// OpenPort adds an address to the open link l that leads to target, another port
// of l.To. The link's rules and counters cover all its ports.
func (n *Network) OpenPort(l Link, target string) (addr string, err error) {
	n.mu.Lock()
	defer n.mu.Unlock()
	p := n.proxies[l]
	if p == nil || n.closed {
		return "", fmt.Errorf("faultnet: open a port on %v: the link is not open", l)
	}
	port, err := reserve()
	if err != nil {
		return "", fmt.Errorf("faultnet: open a port on %v: %w", l, err)
	}
	p.mu.Lock()
	defer p.mu.Unlock()
	// A door is one listening address of a proxy, and fixed is where it leads. attend makes it listen, unless the
	// link is to refuse dials.
	p.doors = append(p.doors, &door{port: port, listen: port.listen, fixed: target})
	return port.addr, p.attend()
}

// Identify names the owner of the socket at from that is connected to to. If it
// cannot tell, as when the socket is already closed, known is false.
type Identify func(from, to netip.AddrPort) (name string, known bool)

// Share returns one address at which everyone can reach target, a port of node.
// Each connection joins the link from its dialer to node; if that link refuses
// dials, the connection is reset. A dialer with no such link is never faulted.
// An unknown dialer is admitted only while all links to node are healthy.
func (n *Network) Share(node, target string, identify Identify) (addr string, err error) {
	n.mu.Lock()
	defer n.mu.Unlock()
	if n.closed {
		return "", fmt.Errorf("faultnet: shared proxy for %s: %w", node, net.ErrClosed)
	}
	port, err := reserve()
	if err != nil {
		return "", fmt.Errorf("faultnet: shared proxy for %s: %w", node, err)
	}
	// This proxy belongs to no link, so no rule ever applies to it. It calls route for each connection that it
	// accepts. admit makes a proxy forward a connection to target, and abort resets the connection.
	p := newProxy(Link{From: Every, To: node}, n.seed, port)
	p.route = func(s *net.TCPConn) {
		from, known := identify(s.RemoteAddr().(*net.TCPAddr).AddrPort(), s.LocalAddr().(*net.TCPAddr).AddrPort())
		link := n.proxy(Link{From: from, To: node})
		switch {
		case link != nil:
			link.admit(s, target)
		case known || n.healthy(node):
			p.admit(s, target)
		default:
			abort(s)
		}
	}
	// n.targets has the address of each node that is up. aim tells the proxy that address; while there is none,
	// dials are refused.
	if err := p.aim(n.targets[node]); err != nil {
		return "", errors.Join(fmt.Errorf("faultnet: shared proxy for %s: %w", node, err), p.close())
	}
	n.shared = append(n.shared, p)
	return port.addr, nil
}

// healthy reports whether no link to node has a fault, in either direction.
func (n *Network) healthy(node string) bool {
	return !slices.ContainsFunc(n.Links(), func(l Link) bool {
		forward, backward := n.Rules(l)
		return l.To == node && (forward.Kind != Pass || backward.Kind != Pass)
	})
}

// all lists the proxies of the links, then those of the shared addresses.
func (n *Network) all() []*proxy {
	links := n.sorted()
	n.mu.Lock()
	defer n.mu.Unlock()
	return append(links, n.shared...)
}
