package cluster

// This file says how each client reaches the nodes, and asks how the links between them are doing.

import (
	"context"
	"fmt"
	"slices"
	"time"

	"pinyon/faultnet"
	"pinyon/harness/adapter"
)

const (
	busyWithin = 3 * time.Second       // a link that carried bytes this recently is in use
	probeTail  = 20 * time.Millisecond // how long after its end the bytes of a probe may still be counted
)

// routesKey is the key under which a context carries routes.
type routesKey struct{}

// routes says how one client reaches every node.
type routes struct {
	node      string                       // the client's own node
	addresses map[string]map[string]string // by node and port
}

// ContextWithRoutes returns a context that carries a client's own node, and its addresses by node and port.
func ContextWithRoutes(ctx context.Context, node string, addresses map[string]map[string]string) context.Context {
	return context.WithValue(ctx, routesKey{}, routes{node: node, addresses: addresses})
}

// Routes returns what ContextWithRoutes has put into a context.
func Routes(ctx context.Context) (node string, addresses map[string]map[string]string) {
	r, _ := ctx.Value(routesKey{}).(routes)
	return r.node, r.addresses
}

// WithRoutes returns a context that carries the routes of the client whose link is own. The client reaches its own
// node over that link, and other nodes over its node's links, so that it is on its node's side of every partition.
// The admin reaches every node over its own links.
func (c *Cluster) WithRoutes(ctx context.Context, own faultnet.Link) context.Context {
	addresses := map[string]map[string]string{}
	for _, id := range c.Topology.AllNodes() {
		addresses[id] = c.location.addresses(own, id)
	}
	return ContextWithRoutes(ctx, own.To, addresses)
}

// Address is where a link's first end dials the other.
func (c *Cluster) Address(l faultnet.Link) string {
	return c.location.addresses(l, l.To)[adapter.ClientPort]
}

// Links returns the links, for faults to change.
func (c *Cluster) Links() Links { return c.links }

// Addresses are those of all nodes, through the admin's links.
func (c *Cluster) Addresses() map[string]string {
	m := map[string]string{}
	for _, id := range c.Topology.Nodes {
		m[id] = c.Address(faultnet.Link{From: Admin, To: id})
	}
	return m
}

// Ping has one exchange over a link.
func (c *Cluster) Ping(ctx context.Context, l faultnet.Link, limit time.Duration) error {
	address := c.Address(l)
	if address == "" {
		return fmt.Errorf("link %s has no address", l)
	}
	ctx, cancel := context.WithTimeout(ctx, limit)
	defer cancel()
	defer func() {
		c.mutex.Lock()
		c.probed[l] = time.Now()
		c.mutex.Unlock()
	}()
	return c.store.Ping(ctx, address)
}

// Used are the links that carried bytes shortly before, beside those of probes.
func (c *Cluster) Used() map[faultnet.Link]bool {
	counters := c.links.Counters()
	c.mutex.Lock()
	defer c.mutex.Unlock()
	m := map[faultnet.Link]bool{}
	for _, n := range counters {
		// The last bytes of a probe are counted just after it has ended.
		own := n.LastForwarded.Before(c.probed[n.Link].Add(probeTail))
		m[n.Link] = !n.LastForwarded.IsZero() && !own && time.Since(n.LastForwarded) < busyWithin
	}
	return m
}

// AffectedPackets returns how many packets the faults of some links have affected so far. With proxies it is 0.
func (c *Cluster) AffectedPackets(links []faultnet.Link) int64 {
	if len(links) == 0 {
		return 0 // without asking the network, since a triggered fault of a node is in a hurry
	}
	var total int64
	for _, counter := range c.links.Counters() {
		if slices.Contains(links, counter.Link) {
			total += counter.AffectedPackets
		}
	}
	return total
}
