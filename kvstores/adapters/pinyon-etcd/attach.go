package main

import (
	"context"
	"errors"
	"fmt"

	etcd "go.etcd.io/etcd/client/v3"
	"go.etcd.io/etcd/client/v3/namespace"
	"go.uber.org/zap"
	"google.golang.org/grpc"

	"pinyon/harness/adapter"
	"pinyon/kvstores/adapters/internal/endpoint"
)

// This file attaches to an etcd cluster that is already running. It checks that all endpoints belong to one cluster,
// confines the run to a new prefix, and removes that at the end.

// parse parses a member's URL, which may have the parameter prefix.
func parse(address string) (endpoint.Endpoint, error) {
	e, err := endpoint.Parse(address, "2379", "prefix")
	if err == nil && e.Path != "" {
		err = errors.New("an etcd URL has no path; to write under a prefix, add ?prefix=PREFIX")
	}
	return e, err
}

// openAttached connects to a member that was already running. The client sees only the keys under the run's
// prefix. To test the connection it makes a read, which, unlike a request for the status, needs no rights beyond
// that prefix.
func (s *store) openAttached(ctx context.Context, address string) (*etcd.Client, error) {
	e, err := parse(address)
	if err != nil {
		return nil, err
	}
	lifetime, end := context.WithCancel(context.Background())
	// The client must outlive ctx. But etcd.New logs in, so until this returns, the end of ctx must stop it.
	defer context.AfterFunc(ctx, end)()
	c, err := etcd.New(etcd.Config{
		Context:         lifetime,
		Endpoints:       []string{e.Host},
		Username:        e.User,
		Password:        e.Password,
		TLS:             e.TLS,
		MaxUnaryRetries: 1, // counts the first attempt too, so nothing is sent twice
		Logger:          zap.NewNop(),
		DialOptions:     []grpc.DialOption{grpc.WithNoProxy(), grpc.WithChainUnaryInterceptor(failFast)},
	})
	if err != nil {
		return nil, err
	}
	c.KV = namespace.NewKV(c.KV, s.prefix)
	c.Lease = namespace.NewLease(c.Lease, s.prefix)
	if _, err := c.Get(ctx, "ready", etcd.WithSerializable()); err != nil {
		c.Close()
		return nil, err
	}
	return c, nil
}

// failFast is a gRPC interceptor that makes a call fail with the reason if there is no connection, rather than wait
// for one.
func failFast(
	ctx context.Context, method string, request, reply any, conn *grpc.ClientConn, invoke grpc.UnaryInvoker,
	options ...grpc.CallOption,
) error {
	return invoke(ctx, method, request, reply, conn, append(options, grpc.WaitForReady(false))...)
}

// attach checks the endpoints and chooses the prefix, without writing anything. The result has the functions that
// create and remove the run's keys.
func (s *store) attach(ctx context.Context, site adapter.Site, claim *adapter.Claim) (a adapter.Attachment, err error) {
	e, err := parse(site.URL)
	if err != nil {
		return a, err
	}
	s.prefix = e.Query.Get("prefix") + site.Name + "/"
	roles, err := endpoint.Each(ctx, site.Cluster, endpoint.Asking(s.openAttached, readRole))
	if err != nil {
		return a, err
	}
	if err := endpoint.CheckOneStore(site.Nodes, roles, "", s.disposable); err != nil {
		return a, err
	}
	claim.FailoverMS = 2000 // etcd's own election timeout is one to two seconds
	remove := endpoint.Doing(s.openAttached, s.remove)
	return endpoint.RemovingFirst(adapter.Attachment{
		Touches: "the keys under " + s.prefix,
		Removal: fmt.Sprintf("etcdctl del --prefix '%s'", s.prefix),
		Create:  func(ctx context.Context) error { return s.create(ctx, site.Cluster) },
		Remove:  func(ctx context.Context) error { return endpoint.Any(ctx, site.Cluster, remove) },
	}), nil
}

// readRole returns the ID of a member's cluster. Its linearizable read also shows that the member has a quorum, and is
// not a learner (a member that only copies the log, without a vote).
func readRole(ctx context.Context, c *etcd.Client) (endpoint.Role, error) {
	r, err := c.Get(ctx, "ready")
	if err != nil {
		return endpoint.Role{}, err
	}
	cluster := fmt.Sprint(r.Header.ClusterId)
	return endpoint.Role{Cluster: cluster, Origin: cluster}, nil
}

// create writes a key at the first member, which every member must then have. A cluster's ID is a
// hash of its initial configuration, so unrelated clusters that were set up alike have the same.
func (s *store) create(ctx context.Context, cluster adapter.Cluster) error {
	if err := endpoint.Try(ctx, s.connect, cluster); err != nil {
		return err
	}
	hasKey := func(ctx context.Context, c *etcd.Client) (any, error) {
		r, err := c.Get(ctx, "ready") // the key that endpoint.Try writes
		if err == nil && len(r.Kvs) == 0 {
			err = fmt.Errorf("%w: it lacks a key that was written at %s", endpoint.ErrApart, cluster.Nodes[0])
		}
		return nil, err
	}
	_, err := endpoint.Each(ctx, cluster, endpoint.Asking(s.openAttached, hasKey))
	return err
}

// remove deletes all keys under the run's prefix through one member, and revokes the run's leases.
func (s *store) remove(ctx context.Context, c *etcd.Client) (err error) {
	// NewKV bypasses the client's own prefixing, so that the range to delete is spelled out here.
	if _, err = etcd.NewKV(c).Delete(ctx, s.prefix, etcd.WithPrefix()); err == nil {
		s.revokeLeases(ctx, c)
	}
	return err
}
