package main

import (
	"cmp"
	"context"
	"errors"
	"fmt"
	"slices"

	"go.mongodb.org/mongo-driver/v2/bson"
	"go.mongodb.org/mongo-driver/v2/mongo"
	"go.mongodb.org/mongo-driver/v2/mongo/options"

	"pinyon/harness/adapter"
	"pinyon/kvstores/adapters/internal/endpoint"
)

// This file attaches to MongoDB servers that are already running. It checks that the endpoints are one store,
// confines the run to a new collection, and drops that at the end.

// parse parses a URL, and accepts the usual parameters of a connection string. Those about discovery and retries
// have no effect, since both are always off.
func parse(address string) (endpoint.Endpoint, error) {
	e, err := endpoint.Parse(address, "27017", "authSource", "authMechanism", "w", "replicaSet", "directConnection",
		"appName", "retryWrites", "retryReads")
	switch {
	case err != nil:
	case !slices.Contains([]string{"", "SCRAM-SHA-1", "SCRAM-SHA-256", "PLAIN", "MONGODB-X509"},
		e.Query.Get("authMechanism")):
		err = errors.New("authMechanism must be SCRAM-SHA-1, SCRAM-SHA-256, PLAIN or MONGODB-X509; " +
			"the others contact more hosts")
	case cmp.Or(e.Query.Get("w"), "majority") != "majority":
		err = errors.New("choose the write concern with --option write-concern, not in the URL")
	}
	return e, err
}

// loginOptions returns the driver's options for an endpoint's host, TLS and credentials.
func loginOptions(e endpoint.Endpoint) *options.ClientOptions {
	o := options.Client().SetHosts([]string{e.Host}).SetTLSConfig(e.TLS).SetDisableOCSPEndpointCheck(true)
	mechanism := e.Query.Get("authMechanism")
	source := cmp.Or(e.Path, "admin")
	if mechanism == "PLAIN" || mechanism == "MONGODB-X509" {
		source = "$external"
	}
	if e.User != "" || mechanism != "" {
		o.SetAuth(options.Credential{
			AuthMechanism: mechanism,
			AuthSource:    cmp.Or(e.Query.Get("authSource"), source),
			Username:      e.User,
			Password:      e.Password,
		})
	}
	return o
}

// attach checks the endpoints and names the collection, without writing anything. The result has the functions that
// create and drop the collection.
func (s *store) attach(ctx context.Context, site adapter.Site, claim *adapter.Claim) (a adapter.Attachment, err error) {
	roles, err := endpoint.Each(ctx, site.Cluster, func(ctx context.Context, address string) (helloReply, error) {
		conn, err := dial(ctx, address)
		if err != nil {
			return helloReply{}, err
		}
		defer hangUp(conn)
		return hello(ctx, conn)
	})
	if err != nil {
		return a, err
	}
	if !slices.ContainsFunc(roles, func(r helloReply) bool { return r.Writable }) {
		return a, fmt.Errorf("only a primary takes writes; give its URL too (it is %s)",
			cmp.Or(roles[0].Primary, "not elected yet"))
	}
	if err := s.checkOneStore(ctx, site.Cluster, roles); err != nil {
		return a, err
	}
	e, _ := parse(site.URL)
	s.database = cmp.Or(e.Path, "test")
	s.collection = site.Name
	s.nodes = map[string]string{}
	a.Replicas = map[string]string{}
	for i, r := range roles {
		// Me is the member's name in its replica set, by which other members name the primary.
		s.nodes[r.Me] = site.Nodes[i]
		if s.Options["reads"] == "secondary" && !r.Writable {
			// The whole claim is weakened, not only that of this node, since the primary may become a secondary too.
			a.Replicas[site.Nodes[i]] = "timeline"
			claim.Level = "timeline"
		}
	}
	s.noteStandalone(roles[0], claim, &a)
	claim.FailoverMS = 12000 // servers that the adapter did not start have MongoDB's election timeout, ten seconds
	a.Touches = fmt.Sprintf("the collection %s in the database %s", s.collection, s.database)
	a.Removal = fmt.Sprintf("in mongosh, db.getSiblingDB(%q).%s.drop()", s.database, s.collection)
	a.Create = func(ctx context.Context) error { return s.create(ctx, site.Cluster) }
	a.Remove = func(ctx context.Context) error { return s.remove(ctx, site.Cluster) }
	return endpoint.RemovingFirst(a), nil
}

// noteStandalone weakens the claim if the server that gave this reply has no replica set.
func (s *store) noteStandalone(reply helloReply, claim *adapter.Claim, a *adapter.Attachment) {
	// Set is the name of the replica set. The router of a sharded cluster has none, but says that it is an
	// "isdbgrid".
	s.standalone = reply.Set == "" && reply.Kind != "isdbgrid"
	if s.standalone {
		claim.Level = "regular"
		a.Notice = func() string {
			return "a standalone MongoDB shows a write before it is durable, so it is checked only as regular"
		}
	}
}

// checkOneStore returns nil if the endpoints are members of one replica set, routers of one sharded cluster, or one
// server.
func (s *store) checkOneStore(ctx context.Context, cluster adapter.Cluster, roles []helloReply) error {
	var described []endpoint.Role
	for i, r := range roles {
		// Many replica sets have the same name, so the members count too.
		origin := fmt.Sprint(r.Kind, " ", r.Set, " ", slices.Sorted(slices.Values(r.Hosts)))
		role := endpoint.Role{Replica: !r.Writable, Origin: origin}
		if !r.Process.ID.IsZero() { // identifies the server's running process
			role.Server = r.Process.ID.Hex()
		}
		if r.Kind == "isdbgrid" && len(roles) > 1 {
			role.Cluster, role.Unreadable = shardedClusterID(ctx, cluster.Addr(cluster.Nodes[i]))
		}
		described = append(described, role)
	}
	// The members of a replica set must agree even if they are disposable. One that has not joined yet does not know
	// its name in the set, which clients need in order to follow a failover.
	inSet := slices.ContainsFunc(roles, func(r helloReply) bool { return r.Set != "" })
	return endpoint.CheckOneStore(cluster.Nodes, described, s.Options["writable"], s.Disposable && !inSet)
}

// shardedClusterID asks a router which cluster it serves.
func shardedClusterID(ctx context.Context, address string) (string, error) {
	conn, err := dial(ctx, address)
	if err != nil {
		return "", err
	}
	defer hangUp(conn)
	var version struct {
		ClusterID bson.ObjectID `bson:"clusterId"`
	}
	if err := conn.Database("config").Collection("version").FindOne(ctx, bson.M{}).Decode(&version); err != nil {
		return "", fmt.Errorf("%w; the user needs the role read on the database config", err)
	}
	return version.ClusterID.Hex(), nil
}

// create writes the document "ready" through the first endpoint. The primary that each other endpoint names must
// then have it, or the endpoints are different stores.
func (s *store) create(ctx context.Context, cluster adapter.Cluster) error {
	if err := endpoint.Try(ctx, s.connect, cluster); err != nil {
		return err
	}
	for _, node := range cluster.Nodes[1:] {
		c := s.newClient(adapter.Session{Cluster: cluster, Node: node})
		defer c.Close()
		// The connection for a write leads to the primary.
		conn, err := c.connFor(ctx, "put")
		if err == nil {
			err = c.collection(conn).FindOne(ctx, map[string]string{"_id": "ready"}).Err()
		}
		if errors.Is(err, mongo.ErrNoDocuments) {
			return endpoint.ErrApart
		} else if err != nil {
			return fmt.Errorf("%s: %w", node, err)
		}
	}
	return nil
}

// remove drops the collection at the primary, which it finds through any endpoint that answers.
func (s *store) remove(ctx context.Context, cluster adapter.Cluster) error {
	return endpoint.Any(ctx, cluster, func(ctx context.Context, address string) error {
		node := cluster.Nodes[slices.IndexFunc(cluster.Nodes, func(node string) bool {
			return cluster.Addr(node) == address
		})]
		c := s.newClient(adapter.Session{Cluster: cluster, Node: node})
		defer c.Close()
		conn, err := c.connFor(ctx, "put")
		if err != nil {
			return err
		}
		return c.collection(conn).Drop(ctx)
	})
}
