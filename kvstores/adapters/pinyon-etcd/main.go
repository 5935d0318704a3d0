package main

import (
	"cmp"
	"context"
	"fmt"
	"path/filepath"
	"slices"
	"strings"
	"sync"
	"sync/atomic"
	"time"

	etcd "go.etcd.io/etcd/client/v3"

	"pinyon/harness/adapter"
	"pinyon/internal/algo"
	"pinyon/kvstores/adapters/internal/leader"
	"pinyon/kvstores/catalog"
)

// This file is the adapter's entry point. It reads the user's options, and starts a cluster of etcd for a run.

// With the option writes=guarded, each write is a transaction that first compares guardKeys keys under
// guardPrefix. The comparison always succeeds. It makes writes slow, so that kills hit them midway.
const (
	guardKeys   = 2000
	guardPrefix = "guard/"
)

// store is the state of the adapter.
type store struct {
	server      string          // the path of the etcd program
	flags       []string        // the user's extra flags for it
	readOptions []etcd.OpOption // for each get
	guard       []etcd.Cmp      // the comparison of guarded writes; nil if writes are plain
	prefix      string          // of all keys if the store was already running; otherwise ""
	disposable  bool            // see adapter.Config.Disposable

	options      map[string]string
	compactEvery time.Duration // the option auto-compaction; 0: never
	valueSize    int           // values are padded to this many bytes
	watches      int           // how many watches each watcher opens on its stream

	peerURLs    sync.Map     // maps the name of each node to the URL at which its peers reach it
	knownFlags  sync.Map     // maps a server program and a flag to the result of spell
	needsFiller atomic.Bool  // some member has no setting that makes it send snapshots early; see filler.go
	lastDelete  atomic.Int64 // the revision of a recent delete that found its key

	idle      atomic.Bool               // the action compact-idle is holding back the writes of the clients
	idleEnded atomic.Pointer[time.Time] // when it last stopped doing so; nil if never

	workload string
	leases   sync.Map // maps each etcd.LeaseID to the time of its last grant or renewal

	stateClients  sync.Map     // maps the address of a member to an idle *etcd.Client; see state.go
	stateRequests atomic.Int64 // how many have been sent
}

func main() {
	s := new(store)
	adapter.Main(adapter.Store{
		Claim:     catalog.Etcd.Claim,
		Configure: s.configure,
		Command:   s.command,
		Ping:      ping,
		Bootstrap: s.bootstrap,
		// Of the members that say that they lead, the one with the highest term counts.
		Leader:  leader.ByTerm(leads),
		Connect: s.connect,
		Attach:  s.attach,
		Act:     s.act,
		State:   s.state,
	})
}

func (s *store) configure(c adapter.Config, claim *adapter.Claim) error {
	*s = store{server: cmp.Or(c.Server, "etcd"), flags: strings.Fields(c.Options["flags"]), workload: c.Workload}
	s.disposable = c.Disposable
	// An endpoint of a store that was already running may be a load balancer, which answers for no single member.
	claim.HasState = !c.Attach || c.Disposable
	// Server flags may turn syncing off, so with any of them nothing is claimed.
	claim.Durable = len(s.flags) == 0
	if c.Options["reads"] == "serializable" {
		s.readOptions = []etcd.OpOption{etcd.WithSerializable()}
		// Such reads may be stale, and the levels that allow this cannot check a cas that did not match.
		claim.Mix = "get=50,put=50"
	}
	if c.Options["writes"] == "guarded" {
		s.guard = []etcd.Cmp{etcd.Compare(etcd.Version(guardPrefix), ">", 0).WithPrefix()}
	}
	return s.applyOptions(c.Options, claim)
}

// command returns the command that starts a member. It binds the Listen addresses, and advertises the Shared ones,
// which lead through Pinyon's proxies.
func (s *store) command(n adapter.Node) (adapter.Command, error) {
	client := n.Ports[adapter.ClientPort]
	peer := n.Ports["peer"]
	members := algo.Map(n.Nodes, func(node string) string { return node + "=http://" + peer.Shared[node] })
	s.peerURLs.Store(n.Name, "http://"+peer.Shared[n.Name])
	server := cmp.Or(n.Server, s.server)
	flags := s.settingFlags(server)
	if n.Rejoin {
		flags = append(flags, "--initial-cluster-state=existing")
	}
	return adapter.Command{
		Path: server,
		Args: slices.Concat([]string{
			"--name", n.Name, "--data-dir", filepath.Join(n.Dir, "etcd"),
			"--listen-client-urls", "http://" + client.Listen, "--advertise-client-urls",
			"http://" + client.Shared[n.Name],
			"--listen-peer-urls", "http://" + peer.Listen, "--initial-advertise-peer-urls",
			"http://" + peer.Shared[n.Name],
			"--initial-cluster", strings.Join(members, ","), "--enable-grpc-gateway=false",
			"--heartbeat-interval=30", "--election-timeout=300", // so that short faults cause elections
			// Otherwise etcd refuses to add a member until all have been connected for five seconds.
			"--strict-reconfig-check=false",
		}, flags, s.flags),
	}, nil
}

// ping shows that a member runs. dialStarted connects to a member that Pinyon started and asks for its status,
// which needs no quorum.
func ping(ctx context.Context, address string) error {
	c, _, err := dialStarted(ctx, address)
	if err == nil {
		c.Close()
	}
	return err
}

// leads reports a member's Raft term, and whether the member considers itself the leader.
func leads(ctx context.Context, address string) (term uint64, _ bool) {
	c, status, err := dialStarted(ctx, address)
	if err != nil {
		return 0, false
	}
	defer c.Close()
	return status.RaftTerm, status.Leader == status.Header.MemberId
}

// bootstrap waits for a quorum and writes the keys that guarded writes compare.
func (s *store) bootstrap(ctx context.Context, cluster adapter.Cluster) error {
	const batch = 100 // etcd allows 128 operations per transaction
	written := 0
	if s.compactEvery > 0 {
		go compactPeriodically(cluster, s.compactEvery)
	}
	if s.needsFiller.Load() {
		go fillWhileMembersLag(cluster)
	}
	return adapter.Retry(ctx, func(ctx context.Context) error {
		c, _, err := dialStarted(ctx, cluster.Addr(cluster.Nodes[0]))
		if err != nil {
			return err
		}
		defer c.Close()
		for ; s.guard != nil && written < guardKeys; written += batch {
			var puts []etcd.Op
			for i := range batch {
				puts = append(puts, etcd.OpPut(fmt.Sprint(guardPrefix, written+i), "x"))
			}
			if _, err := c.Txn(ctx).Then(puts...).Commit(); err != nil {
				return err
			}
		}
		// Any linearizable read shows that there is a quorum.
		_, err = c.Get(ctx, guardPrefix)
		return err
	})
}
