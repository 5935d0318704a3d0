package main

import (
	"cmp"
	"context"
	"errors"
	"fmt"
	"path/filepath"
	"slices"
	"sync"
	"sync/atomic"
	"time"

	"github.com/nats-io/nats.go/jetstream"

	"pinyon/harness/adapter"
	"pinyon/kvstores/catalog"
)

// This file is the adapter's entry point. It starts a cluster of NATS for a run, creates the bucket, and finds the
// leader of the bucket's stream.

const maxReplicas = 5 // JetStream's limit

// store is the state of the adapter.
type store struct {
	adapter.Config
	bucket   string   // its name, which is unique if the store was already running
	replicas int      // how many servers keep a copy of the bucket
	clients  sync.Map // the open connections, as values of type client; see connect
	dirs     sync.Map // maps the name of each node that the adapter has started to its data directory
	presence presence // of the stream

	acknowledged lastSequences // of the sends of the workload stream

	snapshotting sync.Mutex // held by the action snapshot; it guards lastSnapshot
	lastSnapshot time.Time  // when that action last came to its end

	// In the workload queue, each key is a separate queue, which is read through a JetStream consumer of its own.
	keysWithConsumer []string    // the keys whose consumer has been created
	creating         sync.Mutex  // guards keysWithConsumer
	deleteAttempted  atomic.Bool // some client has attempted a delete
}

// stream returns the name of the stream that holds the bucket.
func (s *store) stream() string { return "KV_" + s.bucket }

func main() {
	s := &store{bucket: "pinyon"}
	adapter.Main(adapter.Store{
		Claim:     catalog.NATS.Claim,
		Configure: s.configure,
		Command:   s.command,
		Ping:      ping,
		Bootstrap: s.bootstrap,
		Leader:    s.leader,
		Connect:   s.connectForWorkload,
		Attach:    s.attach,
		Act:       s.act,
	})
}

func (s *store) configure(c adapter.Config, claim *adapter.Claim) error {
	s.Config = c
	if c.Options["sync"] == "always" { // only then does a server sync a message before it acknowledges it
		claim.Survives = append(slices.Clip(claim.Survives), "power")
	}
	// Any server that believes itself the leader answers a get, so reads are neither current nor monotonic.
	if c.Options["claim"] == "manual" && !s.usesStreams() {
		claim.Level = "timeline"
	}
	return nil
}

// command returns the command that starts a server, with its configuration file.
func (s *store) command(n adapter.Node) (adapter.Command, error) {
	s.dirs.Store(n.Name, n.Dir)
	config := fmt.Sprintf("server_name: %s\nlisten: %q\n", n.Name, n.Ports[adapter.ClientPort].Listen)
	if s.Options["sync"] == "always" {
		config += "jetstream { sync_interval: always }\n"
	}
	// A route is NATS's word for a connection between two servers of a cluster.
	if route := n.Ports["route"]; len(n.Nodes) > 1 {
		// Servers gossip their route addresses, so each must advertise its proxy. no_advertise concerns only
		// clients, which it keeps from learning of the other servers.
		config += fmt.Sprintf("cluster {\nname: pinyon\nlisten: %q\nadvertise: %q\nno_advertise: true\nroutes: [\n",
			route.Listen, route.Shared[n.Name])
		for _, node := range n.Nodes {
			if node != n.Name {
				config += fmt.Sprintf("%q\n", "nats://"+route.Shared[node])
			}
		}
		config += "]\n}\n"
		// With no other account than this, clients without a user still get the default one.
		config += fmt.Sprintf("accounts { $SYS { users: [{user: %[1]q, password: %[1]q}] } }\n", systemUser)
	}
	return adapter.Command{
		Path:  cmp.Or(n.Server, s.Server, "nats-server"),
		Args:  []string{"--config", filepath.Join(n.Dir, "nats.conf"), "--jetstream", "--store_dir", n.Dir},
		Files: map[string]string{"nats.conf": config},
	}, nil
}

func ping(ctx context.Context, address string) error {
	js, err := dial(ctx, address) // the handshake ends with a ping
	if err == nil {
		js.Conn().Close()
	}
	return err
}

// bootstrap creates the bucket and waits until every node can open it.
func (s *store) bootstrap(ctx context.Context, c adapter.Cluster) error {
	s.replicas = min(len(c.Nodes), maxReplicas)
	if err := adapter.Retry(ctx, func(ctx context.Context) error {
		return withConn(ctx, c.Addr(c.Nodes[0]), s.create)
	}); err != nil {
		return fmt.Errorf("creating the bucket: %w", err)
	}
	return adapter.Retry(ctx, func(ctx context.Context) (err error) {
		for _, node := range c.Nodes {
			_, failure := s.leaderAt(ctx, c.Addr(node))
			err = errors.Join(err, failure)
		}
		return err
	})
}

// create creates the bucket, or the plain stream that the workloads stream and queue use. It may be called again
// after an error.
func (s *store) create(ctx context.Context, js jetstream.JetStream) error {
	if s.usesStreams() {
		return s.createStream(ctx, js)
	}
	_, err := js.CreateKeyValue(ctx, jetstream.KeyValueConfig{Bucket: s.bucket, Replicas: s.replicas})
	if err != nil && !errors.Is(err, jetstream.ErrBucketExists) {
		return err
	}
	created, err := js.Stream(ctx, s.stream())
	if err != nil {
		return err
	}
	config := created.CachedInfo().Config
	config.AllowDirect = s.Options["reads"] == "direct" // a bucket has no such setting, only its stream
	_, err = js.UpdateStream(ctx, config)
	return err
}

// leader returns the stream's leader according to the first node that knows it.
func (s *store) leader(ctx context.Context, c adapter.Cluster) (string, error) {
	for _, node := range c.Nodes {
		ctx, cancel := context.WithTimeout(ctx, 400*time.Millisecond)
		name, _ := s.leaderAt(ctx, c.Addr(node))
		cancel()
		if name != "" {
			return name, nil
		}
	}
	return "", nil
}

// leaderAt asks the server at an address which server leads the bucket's stream.
func (s *store) leaderAt(ctx context.Context, address string) (string, error) {
	js, err := dial(ctx, address)
	if err != nil {
		return "", err
	}
	defer js.Conn().Close()
	stream, err := js.Stream(ctx, s.stream())
	if err != nil {
		return "", err
	}
	if cluster := stream.CachedInfo().Cluster; cluster != nil {
		return cluster.Leader, nil
	}
	return js.Conn().ConnectedServerName(), nil
}
