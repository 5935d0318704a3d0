package harness

import (
	"context"
	"fmt"
	"net/netip"
	"slices"

	"pinyon/faultnet"
	"pinyon/harness/adapter"
	"pinyon/harness/internal/sockets"
)

// This file lays out the proxies of a run. Each node has one or more named ports, and everybody reaches them through
// proxies, so that faults can cut the traffic. Each port has a proxy address for every link, which only that link's
// first end dials. It also has one shared address that anybody may dial, for stores that gossip their addresses.
// There, the harness must find out who dialed, to apply the right link's faults.
//
// The file also tells each client its routes, on a private network too.

// openPort gives every node a port with this name, and opens the port's shared address and its address on each link.
func (c *cluster) openPort(name string) error {
	shared := map[string]string{}
	for id, n := range c.nodes {
		// held keeps other programs from taking the address listen, on which the node will listen.
		held, listen, err := sockets.Reserve()
		if err != nil {
			return err
		}
		c.toClose = append(c.toClose, held)
		n.spec.Ports[name] = adapter.Port{Listen: listen, Peers: map[string]string{}, Shared: shared}
		shared[id], err = c.network.Share(id, listen, c.identifyDialer)
		if err != nil {
			return err
		}
	}
	// c.routes has an entry for every link, which gets the link's addresses by port. A node also learns the
	// addresses of its own links, as its Peers.
	for l, ports := range c.routes {
		var err error
		// The client port comes first, and opens the link. Further ports are added to the open link.
		if name == adapter.ClientPort {
			ports[name], err = c.network.Open(l)
		} else {
			ports[name], err = c.network.OpenPort(l, c.nodes[l.To].spec.Ports[name].Listen)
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
func (c *cluster) identifyDialer(from, to netip.AddrPort) (name string, known bool) {
	inode := sockets.Inode(sockets.Connection{Local: from, Remote: to})
	if inode == "" {
		return "", false
	}
	for id, pid := range c.mainPIDs() { // the nodes' main processes: the usual case, and quick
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

// routesKey is the key under which a context carries routes.
type routesKey struct{}

// routes says how one client reaches every node.
type routes struct {
	node      string                       // the client's own node
	addresses map[string]map[string]string // by node and port
}

// Routes returns the address of every port of every node, by node and port, from
// the context of a Target's Bootstrap, Leader or Connect. In Connect, node is the
// client's own node, over whose links it reaches the others.
func Routes(ctx context.Context) (node string, addresses map[string]map[string]string) {
	r, _ := ctx.Value(routesKey{}).(routes)
	return r.node, r.addresses
}

// withRoutes returns a context that carries the Routes of the client whose link is own. The client reaches its own
// node over that link, and other nodes over its node's links, so that it is on its node's side of every partition.
// The admin reaches every node over its own links.
func (c *cluster) withRoutes(ctx context.Context, own faultnet.Link) context.Context {
	if c.attached != nil {
		return context.WithValue(ctx, routesKey{}, routes{node: own.To, addresses: c.attached.addresses})
	}
	r := routes{node: own.To, addresses: map[string]map[string]string{}}
	for _, id := range c.topo.Nodes {
		// On a private network, the client has an address of its own for each node, and the switch picks the link
		// by the rule above.
		if c.private != nil {
			r.addresses[id] = c.privateAddresses(faultnet.Link{From: own.From, To: id})
			continue
		}
		l := faultnet.Link{From: own.To, To: id}
		if own.From == admin || id == own.To {
			l.From = own.From
		}
		r.addresses[id] = c.routes[l]
	}
	return context.WithValue(ctx, routesKey{}, r)
}
