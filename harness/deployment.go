package harness

// This file turns a Target into a cluster (package cluster), and chooses where its nodes live.

import (
	"context"
	"fmt"

	"pinyon/faultnet"
	"pinyon/harness/internal/cluster"
	"pinyon/harness/internal/privatenet"
)

// deployment is a Target with its nodes.
type deployment struct {
	*cluster.Cluster
	target Target // on a private network, the copy whose clients run there
}

// movable is a Target whose clients can run on a private network.
type movable interface {
	// moveTo returns a copy of the target for one cluster, whose private network exists but has no process yet.
	// If the copy is a Closer, the cluster closes it.
	moveTo(ctx context.Context, c *cluster.Cluster, network *privatenet.Network) (Target, error)
}

// locate chooses where the nodes of a run live. No other code distinguishes the three kinds of location. On a private
// network, moved is called with the copy of the target that the run must use.
func (c *Config) locate(moved func(Target)) cluster.Location {
	target := c.Target
	_, fromFile := target.(*clusterFileTarget) // such a target can run only on a private network
	if c.PrivateNetwork || fromFile {
		return cluster.OnPrivateNetwork(c.Seed, func(
			ctx context.Context, nodes *cluster.Cluster, network *privatenet.Network,
		) (cluster.Store, error) {
			inside, err := target.(movable).moveTo(ctx, nodes, network) // checkNetwork has refused any other target
			if err != nil {
				return cluster.Store{}, err
			}
			moved(inside)
			store := storeOf(inside)
			if closer, ok := inside.(Closer); ok {
				store.Close = closer.Close
			}
			return store, nil
		})
	}
	if attached, ok := target.(*Attached); ok {
		return cluster.AlreadyRunning(attached.addresses, attached.reserve)
	}
	return cluster.BehindProxies(c.Seed)
}

// location is locate for those who only plan a run.
func (c *Config) location() cluster.Location { return c.locate(nil) }

// checkNetwork returns an error if the location does not suit the target, the schedule or this machine.
func (c *Config) checkNetwork(s *faultnet.Schedule) error {
	if _, ok := c.Target.(movable); c.PrivateNetwork && !ok {
		return fmt.Errorf("%s cannot run on a private network, which needs a store that Pinyon starts, and an adapter",
			c.Target.Claim().Name)
	}
	return c.location().Check(s)
}

// topology is Topology with the services of the run's target, if it has any.
func (c *Config) topology(nodes, clients int) faultnet.Topology {
	t := Topology(nodes, clients)
	if target, ok := c.Target.(*clusterFileTarget); ok {
		return target.file.parsed.AddServices(t)
	}
	return t
}

// nodesNeedingClients returns the number of the store's nodes, or of the service through which the clients connect if
// that has more.
func (c *Config) nodesNeedingClients() int { return max(c.Nodes, len(c.topology(1, 1).Dialed())) }

// buildCluster prepares the nodes and their network, and starts no node. The caller must close the result, also
// after an error.
func (c *Config) buildCluster(ctx context.Context, topo faultnet.Topology) (d *deployment, err error) {
	d = &deployment{target: c.Target}
	at := c.locate(func(moved Target) { d.target = moved })
	d.Cluster, err = cluster.New(ctx, storeOf(c.Target), at, topo, c.Dir)
	return d, err
}

// storeOf describes a target to package cluster.
func storeOf(t Target) cluster.Store {
	claim := t.Claim()
	store := cluster.Store{
		Name:         claim.Name,
		Ports:        claim.portNames(),
		Startup:      claim.Startup,
		Unprivileged: claim.Unprivileged,
		Leaderless:   claim.Leaderless,
		Direct:       claim.Direct,
		Command:      t.Command,
		Ping:         t.Ping,
		Bootstrap:    t.Bootstrap,
		Leader:       t.Leader,
	}
	if viewed, ok := t.(interface {
		LeaderViews(context.Context, map[string]string) []string
	}); ok {
		store.LeaderViews = viewed.LeaderViews
	}
	if scripted, ok := t.(interface{ extendStore(*cluster.Store) }); ok {
		scripted.extendStore(&store)
	}
	return store
}

// CanUsePrivateNetwork returns nil if this machine allows a private network. Otherwise the error says how to allow it.
func CanUsePrivateNetwork() error { return cluster.PrivateNetworkProblem() }

// Routes returns the address of every port of every node, by node and port, from
// the context of a Target's Bootstrap, Leader or Connect. In Connect, node is the
// client's own node, over whose links it reaches the others.
func Routes(ctx context.Context) (node string, addresses map[string]map[string]string) {
	return cluster.Routes(ctx)
}

// DropData removes the nodes' data folders from the folder of a finished run.
func DropData(dir string) error { return cluster.DropData(dir) }
