package main

import (
	"cmp"
	"context"
	"errors"
	"fmt"
	"strconv"

	"github.com/nats-io/nats.go"
	"github.com/nats-io/nats.go/jetstream"

	"pinyon/harness/adapter"
	"pinyon/internal/algo"
	"pinyon/kvstores/adapters/internal/endpoint"
)

// This file attaches to NATS servers that are already running. It checks that the endpoints are one cluster,
// confines the run to a new bucket, and deletes that at the end.

// parse parses a server's address, whose default port is 4222. A URL may give a token, a file of credentials (creds),
// and the bucket's number of replicas.
func parse(address string) (endpoint.Endpoint, error) {
	e, err := endpoint.Parse(address, "4222", "token", "creds", "replicas")
	if err == nil && e.Path != "" {
		err = errors.New("a NATS URL has no path; Pinyon creates a bucket of its own")
	}
	return e, err
}

// loginOptions returns the library's options for an endpoint's TLS and credentials. A user part without a password,
// or a password alone, is a token.
func loginOptions(e endpoint.Endpoint) (options []nats.Option) {
	if e.TLS != nil {
		options = append(options, nats.Secure(e.TLS))
	}
	if file := e.Query.Get("creds"); file != "" {
		options = append(options, nats.UserCredentials(file))
	}
	if e.User != "" && e.Password != "" {
		return append(options, nats.UserInfo(e.User, e.Password))
	}
	return append(options, nats.Token(cmp.Or(e.Query.Get("token"), e.User, e.Password)))
}

// withConn calls do on a new connection. A server reports a missing permission separately from the request, which
// would only time out. So such a report cancels the request, and becomes the error.
func withConn(ctx context.Context, address string, do func(context.Context, jetstream.JetStream) error) error {
	js, err := dial(ctx, address)
	if err != nil {
		return err
	}
	defer js.Conn().Close()
	ctx, cancel := context.WithCancel(ctx)
	defer cancel()
	js.Conn().SetErrorHandler(func(*nats.Conn, *nats.Subscription, error) { cancel() })
	if err := do(ctx, js); err != nil {
		return cmp.Or(js.Conn().LastError(), err)
	}
	return nil
}

// attach checks the endpoints, and chooses the bucket's name and its number of replicas, without writing anything.
// The result has the functions that create and delete the bucket.
func (s *store) attach(ctx context.Context, site adapter.Site, claim *adapter.Claim) (a adapter.Attachment, err error) {
	roles, err := endpoint.Each(ctx, site.Cluster, roleOf)
	if err != nil {
		return a, err
	}
	if err := endpoint.CheckOneStore(site.Nodes, roles, s.Options["writable"], s.Disposable); err != nil {
		return a, err
	}
	s.bucket = site.Name
	s.replicas = 1
	if e, _ := parse(site.URL); e.Query.Has("replicas") {
		s.replicas, err = strconv.Atoi(e.Query.Get("replicas"))
		if err != nil || s.replicas < 1 || s.replicas > maxReplicas {
			return a, fmt.Errorf("the URL's parameter replicas must be 1 to %d", maxReplicas)
		}
	} else if roles[0].Cluster != "" {
		servers := algo.SetOf(roles, func(role endpoint.Role) string { return role.Server })
		s.replicas = min(len(servers), maxReplicas)
	}
	// A direct get is answered by a replica, without asking the leader.
	if s.replicas > 1 && s.Options["reads"] == "direct" && claim.Level == "linearizable" {
		claim.Level = "timeline" // any replica may answer, whichever endpoint is asked
	}
	return endpoint.RemovingFirst(adapter.Attachment{
		Touches: fmt.Sprintf("the bucket %s (replicas: %d)", s.bucket, s.replicas),
		Removal: "nats kv del " + s.bucket,
		Create:  func(ctx context.Context) error { return s.createAndVerify(ctx, site.Cluster) },
		Remove: func(ctx context.Context) error {
			return endpoint.Any(ctx, site.Cluster, func(ctx context.Context, address string) error {
				return withConn(ctx, address, s.remove)
			})
		},
	}), nil
}

// roleOf identifies a server and its cluster. Names of clusters need not be unique, so createAndVerify checks the
// endpoints again.
func roleOf(ctx context.Context, address string) (role endpoint.Role, _ error) {
	err := withConn(ctx, address, func(ctx context.Context, js jetstream.JetStream) error {
		account, err := js.AccountInfo(ctx)
		if err != nil {
			return err
		}
		role.Server = js.Conn().ConnectedServerId()
		role.Cluster = js.Conn().ConnectedClusterName()
		role.Origin = "domain " + account.Domain // each JetStream domain has its own buckets
		return nil
	})
	return role, err
}

// createAndVerify creates the bucket at the first endpoint, and then writes and reads a key at every endpoint, which
// shows that they share the bucket.
func (s *store) createAndVerify(ctx context.Context, c adapter.Cluster) error {
	if err := withConn(ctx, c.Addr(c.Nodes[0]), s.create); err != nil {
		return err
	}
	_, err := endpoint.Each(ctx, c, func(ctx context.Context, address string) (any, error) {
		return nil, withConn(ctx, address, func(ctx context.Context, js jetstream.JetStream) error {
			return adapter.Retry(ctx, func(ctx context.Context) error { // other servers learn of the bucket late
				kv, err := js.KeyValue(ctx, s.bucket)
				if errors.Is(err, jetstream.ErrBucketNotFound) {
					return endpoint.ErrApart
				} else if err == nil {
					_, err = kv.Put(ctx, "ready", []byte("1"))
				}
				if err == nil {
					_, err = kv.Get(ctx, "ready")
				}
				return err
			})
		})
	})
	return err
}

// remove deletes the bucket, if it exists.
func (s *store) remove(ctx context.Context, js jetstream.JetStream) error {
	if err := js.DeleteKeyValue(ctx, s.bucket); !errors.Is(err, jetstream.ErrBucketNotFound) {
		return err
	}
	return nil
}
