package redis

import (
	"cmp"
	"context"
	"errors"
	"fmt"
	"net"
	"path/filepath"
	"strings"

	goredis "github.com/redis/go-redis/v9"
	"github.com/redis/go-redis/v9/logging"

	"pinyon/harness/adapter"
	"pinyon/kvstores/catalog"
)

// This file is the adapter's entry point, and starts the servers for "pinyon run --store redis". The node n1 begins
// as the primary, and the others as its replicas.

// firstPrimary is the node that is the primary until a failover.
const firstPrimary = "n1"

// store is the state of the adapter.
type store struct {
	adapter.Config
	sentinels bool          // each node also runs a sentinel, for failover
	site      *attachedSite // nil unless the store was already running

	disposable *disposableSite // replaces site for a cluster file, unless that has one primary with replicas
}

// Main serves the adapter protocol for catalog.Redis or catalog.Valkey.
func Main(entry catalog.Store) {
	logging.Disable()
	s := &store{Config: adapter.Config{Server: entry.Servers[0]}}
	adapter.Main(adapter.Store{
		Claim:     entry.Claim,
		Configure: s.configure,
		Command:   s.command,
		Ping:      ping,
		Bootstrap: s.bootstrap,
		Leader:    s.leader,
		Connect:   s.connect,
		Attach:    s.attach,
	})
}

// configure takes the user's options, and adjusts the claim to them.
func (s *store) configure(c adapter.Config, claim *adapter.Claim) error {
	c.Server = cmp.Or(c.Server, s.Server)
	s.Config = c
	s.sentinels = c.Options["failover"] == "sentinel"
	if s.sentinels {
		claim.Ports = []string{sentinelPort}
	}
	if c.Options["reads"] == "replica" {
		// Reads at replicas meet only levels such as causal consistency, which cannot check a cas that did not
		// match. So the mix, which gives the default weights of the operations, has no cas.
		claim.Mix = "get=50,put=50"
	}
	return nil
}

// command returns the command that starts a node. The node's role is in its configuration file, which is rewritten
// at a failover, so that it survives a restart.
func (s *store) command(n adapter.Node) (adapter.Command, error) {
	port := n.Ports[adapter.ClientPort]
	config := listenConfig(n, port, "replica-") + `save ""
appendonly yes
repl-diskless-sync-delay 0
repl-backlog-size 64mb
repl-ping-replica-period 1
repl-timeout 5
shutdown-timeout 0
appendfsync ` + s.Options["fsync"] + "\n"
	c := adapter.Command{
		Path: s.Server,
		Args: append([]string{filepath.Join(n.Dir, "server.conf")}, strings.Fields(s.Options["flags"])...),
	}
	if n.Name != firstPrimary {
		config += "replicaof " + hostPort(port.Shared[firstPrimary]) + "\n"
		c.After = []string{firstPrimary}
	}
	c.Files = map[string]string{"server.conf": config}
	if s.sentinels {
		if len(n.Nodes) < 3 {
			return c, errors.New("sentinels need a majority to fail over; use --nodes 3 or more")
		}
		c.Files["sentinel.conf"] = sentinelConfig(n)
		c.Sidecars = []adapter.Process{{
			Path: s.Server,
			Args: []string{filepath.Join(n.Dir, "sentinel.conf"), "--sentinel"},
		}}
	}
	return c, nil
}

// listenConfig returns the lines that make a server or sentinel bind its own address, and announce its shared one,
// which leads through Pinyon's proxies. prefix begins the names of the two announce settings.
func listenConfig(n adapter.Node, p adapter.Port, prefix string) string {
	host, port, _ := net.SplitHostPort(p.Listen)
	sharedHost, sharedPort, _ := net.SplitHostPort(p.Shared[n.Name])
	config := fmt.Sprintf("dir %q\nbind %s\nport %s\n%sannounce-ip %s\n%sannounce-port %s\n", n.Dir, host, port,
		prefix, sharedHost, prefix, sharedPort)
	if !net.ParseIP(host).IsLoopback() {
		// The node is on a private network, where protected mode would refuse every other host.
		config += "protected-mode no\n"
	}
	return config
}

// hostPort turns HOST:PORT into "HOST PORT", as configuration files write it.
func hostPort(address string) string { return strings.Replace(address, ":", " ", 1) }

func ping(ctx context.Context, address string) error {
	conn, err := dial(ctx, address)
	if err == nil {
		conn.Close()
	}
	return err
}

// bootstrap waits until a write reaches every replica, and the sentinels are ready.
func (s *store) bootstrap(ctx context.Context, cluster adapter.Cluster) error {
	return adapter.Retry(ctx, func(ctx context.Context) error {
		primary, _ := s.leader(ctx, cluster) // a slow start can cause a failover
		conn := goredis.NewClient(libraryOptions(cluster.Addr(cmp.Or(primary, firstPrimary))))
		defer conn.Close()
		// Run the command, and wait until all other nodes have its effect.
		_, err := runReplicated(ctx, conn, len(cluster.Nodes)-1, "SET", "ready", 1)
		if err == nil && s.sentinels {
			err = sentinelsReady(ctx, cluster)
		}
		return err
	})
}
