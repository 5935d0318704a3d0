package main

import (
	"bytes"
	"context"
	"encoding/json"
	"errors"
	"fmt"
	"io"
	"net/http"
	"strings"
	"syscall"

	"pinyon/harness/adapter"
)

// This is a complete adapter for etcd. It declares a claim, says how to start and ping a node, and performs gets and
// puts. main hands those functions to package adapter, which speaks to Pinyon.

// claim says that the store is a linearizable register for each key. Read is the operation that reads each key at
// the end of a run, and Ports lists a node's ports besides "client".
var claim = adapter.Claim{
	Name: "my-etcd", Model: "kv", Level: "linearizable",
	Ops: []string{"get", "put"}, Read: "get",
	Ports: []string{"peer"},
	Options: []adapter.Option{
		{Name: "reads", Default: "quorum", Values: []string{"quorum", "local"}},
	},
}

// localReads makes a member answer reads from its own state, without a quorum. etcd calls those reads
// serializable.
var localReads bool

func configure(c adapter.Config, _ *adapter.Claim) error {
	localReads = c.Options["reads"] == "local"
	return nil
}

// command says how to start a node. The node binds its Listen addresses. It advertises the Shared ones, which are
// the proxies, by node, where Pinyon injects faults.
func command(n adapter.Node) (adapter.Command, error) {
	client := n.Ports["client"]
	peer := n.Ports["peer"]
	var members []string
	for _, name := range n.Nodes {
		members = append(members, name+"=http://"+peer.Shared[name])
	}
	return adapter.Command{
		Path: "etcd",
		Args: []string{
			"--name", n.Name, "--data-dir", n.Dir,
			"--listen-client-urls", "http://" + client.Listen,
			"--advertise-client-urls", "http://" + client.Shared[n.Name],
			"--listen-peer-urls", "http://" + peer.Listen,
			"--initial-advertise-peer-urls", "http://" + peer.Shared[n.Name],
			"--initial-cluster", strings.Join(members, ","),
			"--heartbeat-interval", "30", "--election-timeout", "300",
		},
	}, nil
}

// ping makes one round trip to a node. Pinyon uses it to see that the node is up, and that a fault has cut it off.
func ping(ctx context.Context, address string) error {
	c := dial(address)
	defer c.Close()
	_, err := c.post(ctx, "maintenance/status", request{})
	return err
}

func connect(_ context.Context, s adapter.Session) (adapter.Client, error) {
	return dial(s.Address), nil
}

// Do performs one operation, whose name is op.F. Fail says that it certainly had no effect, and Info that it may
// have had one. When in doubt it returns Info, since a wrong Fail can cause a false violation.
func (c client) Do(ctx context.Context, op adapter.Op) adapter.Result {
	path := "kv/put"
	q := request{Key: []byte(op.Key), Value: op.In}
	if op.F == "get" {
		path = "kv/range"
		q.Serializable = localReads
	}
	r, err := c.post(ctx, path, q)
	// Hints tell the checker where the store ordered the operation.
	hints := adapter.Hints{"revision": r.Header.Revision}
	switch {
	case errors.Is(err, syscall.ECONNREFUSED):
		return adapter.Fail(err) // it was never sent
	case err != nil:
		return adapter.Info(err) // it may still take effect
	case op.F == "put":
		return adapter.OK(nil, hints)
	}
	// Value turns the stored bytes into an output, and no bytes into null.
	return adapter.OK(adapter.Value(r.Kvs[0].Value), hints)
}

func main() {
	adapter.Main(adapter.Store{
		Claim: claim, Configure: configure, Command: command, Ping: ping, Connect: connect,
	})
}

// The rest stands in for the store's client library.

type client struct {
	address string
	http    *http.Client
}

type request struct {
	Key          []byte `json:"key,omitempty"`
	Value        []byte `json:"value,omitempty"`
	Serializable bool   `json:"serializable,omitempty"`
}

type response struct {
	Header struct {
		Revision int64 `json:",string"`
	}
	Kvs [1]struct{ Value []byte } // empty for an absent key
}

func dial(address string) client {
	return client{address: address, http: &http.Client{Transport: &http.Transport{}}}
}

// Close closes the client's connection.
func (c client) Close() { c.http.CloseIdleConnections() }

func (c client) post(ctx context.Context, path string, q request) (r response, err error) {
	body, _ := json.Marshal(q)
	post, err := http.NewRequestWithContext(ctx, "POST", "http://"+c.address+"/v3/"+path, bytes.NewReader(body))
	if err != nil {
		return r, err
	}
	reply, err := c.http.Do(post)
	if err != nil {
		return r, err
	}
	defer reply.Body.Close()
	if body, err = io.ReadAll(reply.Body); err != nil {
		return r, err
	}
	if reply.StatusCode != http.StatusOK {
		return r, fmt.Errorf("%s: %s", reply.Status, body)
	}
	err = json.Unmarshal(body, &r)
	return r, err
}
