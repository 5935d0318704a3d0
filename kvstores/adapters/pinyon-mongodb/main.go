package main

import (
	"cmp"
	"context"
	"encoding/binary"
	"errors"
	"fmt"
	"net"
	"strings"
	"sync/atomic"

	"go.mongodb.org/mongo-driver/v2/bson"
	"go.mongodb.org/mongo-driver/v2/mongo"
	"go.mongodb.org/mongo-driver/v2/mongo/options"
	"go.mongodb.org/mongo-driver/v2/mongo/writeconcern"

	"pinyon/harness/adapter"
	"pinyon/kvstores/adapters/internal/leader"
	"pinyon/kvstores/catalog"
)

// This file is the adapter's entry point. It starts a replica set for a run, and finds its primary.

// store is the state of the adapter.
type store struct {
	adapter.Config
	// members has the address that each node advertises, by node. It is set by command.
	members atomic.Pointer[map[string]string]

	database, collection string

	// nodes maps each member's name in the replica set to its node, if the store was already running.
	nodes      map[string]string
	standalone bool // a running server has no replica set, and so no read concerns
}

func main() {
	s := &store{database: "pinyon", collection: "kv"}
	adapter.Main(adapter.Store{
		Claim:     catalog.MongoDB.Claim,
		Command:   s.command,
		Configure: s.configure,
		Ping:      ping,
		Bootstrap: s.bootstrap,
		// Of the members that say that they lead, the one with the highest term counts.
		Leader:  leader.ByTerm(leads),
		Connect: s.connect,
		Attach:  s.attach,
	})
}

func (s *store) configure(c adapter.Config, claim *adapter.Claim) error {
	// With the read concern local, a read can return a write that will be rolled back. A client that writes to
	// an isolated primary has to wait. So another client must read that key before it gets stuck in a write too,
	// which is likely only with many reads of few keys.
	s.Config = c
	if c.Options["read-concern"] == "local" {
		claim.Mix = "get=90,put=10"
		claim.Keys = 2
	}
	// Server flags may turn syncing off, so with any of them nothing is claimed.
	claim.Durable = c.Options["flags"] == ""
	claim.LosesWrites = c.Options["write-concern"] == "1"
	return nil
}

// command returns the command that starts a member.
func (s *store) command(n adapter.Node) (adapter.Command, error) {
	if len(n.Nodes) > 7 {
		return adapter.Command{}, errors.New("a replica set has at most 7 voting members; use fewer --nodes")
	}
	port := n.Ports[adapter.ClientPort]
	s.members.Store(&port.Shared)
	host, number, _ := net.SplitHostPort(port.Listen)
	return adapter.Command{
		Path: cmp.Or(s.Server, "mongod"),
		Args: append([]string{
			"--replSet=pinyon", "--dbpath", n.Dir, "--bind_ip", host, "--port", number, "--nounixsocket", "--quiet",
			"--wiredTigerCacheSizeGB=0.25", "--oplogSize=256", "--setParameter=diagnosticDataCollectionEnabled=false",
			// Without this, a secondary redials a silent primary, and waits for it again.
			"--setParameter=oplogFetcherSteadyStateMaxFetcherRestarts=0",
		}, strings.Fields(s.Options["flags"])...),
	}, nil
}

func ping(ctx context.Context, address string) error {
	conn, err := dial(ctx, address)
	if err == nil {
		// hangUp closes the connection in the background.
		hangUp(conn)
	}
	return err
}

// helloReply is a member's view of the replica set: its reply to the command hello.
type helloReply struct {
	Primary  string        `bson:"primary"`
	Writable bool          `bson:"isWritablePrimary"`
	Election bson.ObjectID `bson:"electionId"` // its last eight bytes are the term
	Me       string        `bson:"me"`
	Set      string        `bson:"setName"`
	Kind     string        `bson:"msg"`   // isdbgrid for the router of a sharded cluster
	Hosts    []string      `bson:"hosts"` // the members that may become primary
	Process  struct {
		ID bson.ObjectID `bson:"processId"`
	} `bson:"topologyVersion"`
}

// hello asks a member for its view of the replica set.
func hello(ctx context.Context, conn *mongo.Client) (r helloReply, err error) {
	err = conn.Database("admin").RunCommand(ctx, bson.M{"hello": 1}).Decode(&r)
	return r, err
}

// leads reports a member's election term, and whether the member considers itself the primary.
func leads(ctx context.Context, address string) (term uint64, _ bool) {
	conn, err := dial(ctx, address)
	if err != nil {
		return 0, false
	}
	defer hangUp(conn)
	r, _ := hello(ctx, conn)
	return binary.BigEndian.Uint64(r.Election[4:]), r.Writable
}

// bootstrap forms the replica set and waits until a write reaches every member.
func (s *store) bootstrap(ctx context.Context, cluster adapter.Cluster) error {
	c := s.newClient(adapter.Session{Cluster: cluster, Node: cluster.Nodes[0]})
	defer c.Close()
	conn, err := c.To(ctx, c.Node)
	if err != nil {
		return err
	}
	var members []bson.M
	for i, node := range cluster.Nodes {
		members = append(members, bson.M{"_id": i, "host": (*s.members.Load())[node]})
	}
	// The timeouts are short, so that short faults cause elections.
	config := bson.M{"_id": "pinyon", "members": members,
		"settings": bson.M{"electionTimeoutMillis": 700, "heartbeatIntervalMillis": 100}}
	if err := conn.Database("admin").RunCommand(ctx, bson.M{"replSetInitiate": config}).Err(); err != nil {
		return fmt.Errorf("replSetInitiate: %w", err)
	}
	c.concerns = options.Collection().SetWriteConcern(&writeconcern.WriteConcern{W: len(members)})
	return adapter.Retry(ctx, func(ctx context.Context) error {
		if r := c.Do(ctx, adapter.Op{F: "put", Key: "ready", In: []byte("1")}); r.Error != "" {
			return errors.New(r.Error)
		}
		return nil
	})
}
