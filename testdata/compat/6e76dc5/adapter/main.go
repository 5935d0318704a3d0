// This adapter is built twice: with the copy of package adapter beside it, which
// gives the program that a user already has, and with today's package.
//
// Its store is correct by construction. A node only answers; the data stays in the
// adapter, which applies an operation once its node has answered.
//
// For pinyon probe, the adapter also attaches to the URLs memory://primary and memory://replica.
// They need no node and no network. Reads at the replica are always one version behind.
package main

import (
	"context"
	"errors"
	"io"
	"log"
	"net"
	"os"
	"path/filepath"
	"strings"
	"sync"

	"pinyon/harness/adapter"
)

func main() {
	if len(os.Args) == 3 {
		node(os.Args[1], os.Args[2])
	}
	adapter.Main(adapter.Store{
		Claim: adapter.Claim{
			Name: "memory", Model: "kv", Level: "linearizable", Oracles: []string{"key-version"},
			Ops: []string{"get", "put", "cas"}, Read: "get", Keys: 1, Rate: 100, TimeoutMS: 20_000,
			Ports:   []string{"peer"},
			Options: []adapter.Option{{Name: "name", Default: "memory"}},
		},
		Configure: func(c adapter.Config, claim *adapter.Claim) error {
			claim.Name = c.Options["name"]
			return nil
		},
		Command: func(n adapter.Node) (adapter.Command, error) {
			self, err := os.Executable()
			return adapter.Command{
				Path: self, Args: []string{n.Ports[adapter.ClientPort].Listen, filepath.Join(n.Dir, "greeting")},
				Files: map[string]string{"greeting": "hello"},
			}, err
		},
		Ping: ping,
		Bootstrap: func(ctx context.Context, c adapter.Cluster) error {
			return adapter.Retry(ctx, func(ctx context.Context) error { return ping(ctx, c.Addr(c.Nodes[0])) })
		},
		Leader:  func(_ context.Context, c adapter.Cluster) (string, error) { return c.Nodes[0], nil },
		Connect: func(_ context.Context, s adapter.Session) (adapter.Client, error) { return client(s.Address), nil },
		Attach:  attach,
	})
}

func attach(_ context.Context, site adapter.Site, _ *adapter.Claim) (adapter.Attachment, error) {
	replicas := map[string]string{}
	for _, name := range site.Nodes {
		if client(site.Addr(name)).isReplica() {
			replicas[name] = "timeline"
		}
	}
	nothing := func(context.Context) error { return nil }
	return adapter.Attachment{
		Touches: "the adapter's memory", Removal: "stop the adapter", Replicas: replicas,
		Create: nothing, Remove: nothing,
	}, nil
}

// node sends the contents of a file to everyone who connects.
func node(address, file string) {
	greeting, err := os.ReadFile(file)
	if err != nil {
		log.Fatal(err)
	}
	l, err := net.Listen("tcp", address)
	for err == nil {
		var c net.Conn
		if c, err = l.Accept(); err == nil {
			c.Write(greeting)
			c.Close()
		}
	}
	log.Fatal(err)
}

func ping(ctx context.Context, address string) error {
	c, err := new(net.Dialer).DialContext(ctx, "tcp", address)
	if err != nil {
		return err
	}
	defer c.Close()
	defer context.AfterFunc(ctx, func() { c.Close() })()
	if got, _ := io.ReadAll(c); string(got) != "hello" {
		return errors.New("no greeting")
	}
	return nil
}

var (
	mutex    sync.Mutex
	values   = map[string]string{}
	previous = map[string]string{} // what each key held before its latest write
	versions = map[string]int{}
)

type client string

func (client) Close() {}

func (c client) isAttached() bool { return strings.HasPrefix(string(c), "memory://") }

func (c client) isReplica() bool { return c == "memory://replica" }

func (c client) Do(ctx context.Context, op adapter.Op) adapter.Result {
	if !c.isAttached() {
		if err := ping(ctx, string(c)); err != nil {
			return adapter.Fail(err)
		}
	}
	mutex.Lock()
	defer mutex.Unlock()
	var out any
	switch value := values[op.Key]; op.F {
	case "get":
		if c.isReplica() {
			return adapter.OK(adapter.Value(previous[op.Key]), adapter.Hints{"version": max(versions[op.Key]-1, 0)})
		}
		out = adapter.Value(value)
	case "put":
		previous[op.Key] = value
		values[op.Key] = string(op.In)
		versions[op.Key]++
	case "cas":
		from, to := op.Pair()
		if out = from == value || from == "null" && value == ""; out == true {
			previous[op.Key] = value
			values[op.Key] = to
			versions[op.Key]++
		}
	}
	return adapter.OK(out, adapter.Hints{"version": versions[op.Key]})
}
