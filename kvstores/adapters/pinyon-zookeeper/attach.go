package main

import (
	"cmp"
	"context"
	"errors"
	"fmt"
	"path"
	"regexp"
	"slices"
	"strings"

	"github.com/go-zookeeper/zk"

	"pinyon/harness/adapter"
	"pinyon/kvstores/adapters/internal/endpoint"
)

// This file attaches to ZooKeeper servers that are already running. It checks that the endpoints are one ensemble,
// confines the run to a new znode (the root), and removes that at the end.

// parse parses a server's address. The path of a URL is the znode under which the run's root is created.
func parse(address string) (endpoint.Endpoint, error) { return endpoint.Parse(address, "2181") }

// attach checks the endpoints and names the root, without writing anything. The result has the functions that create
// and remove the root. Its field Replicas, for nodes whose reads are held to a weaker level than the claim, stays
// empty: the claim is already what ZooKeeper promises of every server.
func (s *store) attach(ctx context.Context, site adapter.Site, claim *adapter.Claim) (a adapter.Attachment, err error) {
	e, err := parse(site.URL)
	if err != nil {
		return a, err
	}
	s.root = path.Join("/", e.Path, site.Name)
	if _, err := endpoint.Each(ctx, site.Cluster,
		s.znodeCheck(path.Dir(s.root), fmt.Errorf("the znode %s does not exist", path.Dir(s.root)))); err != nil {
		return a, err
	}
	if len(site.Nodes) > 1 {
		roles, err := endpoint.Each(ctx, site.Cluster, s.role)
		if err != nil {
			return a, err
		}
		if err := endpoint.CheckOneStore(site.Nodes, roles, s.options["writable"], s.disposable); err != nil {
			return a, err
		}
	}
	claim.FailoverMS = 2000 // the time to allow for an election
	return endpoint.RemovingFirst(adapter.Attachment{
		Touches: "the znodes under " + s.root,
		Removal: "in zkCli.sh, deleteall " + s.root,
		Create: func(ctx context.Context) error {
			err := s.withSession(ctx, site.Addr(site.Nodes[0]), func(c client) error {
				_, err := c.conn.Create(s.root, nil, zk.FlagPersistent, c.acl)
				return err
			})
			if err == nil {
				_, err = endpoint.Each(ctx, site.Cluster, s.znodeCheck(s.root, endpoint.ErrApart))
			}
			return err
		},
		Remove: func(ctx context.Context) error {
			return endpoint.Any(ctx, site.Cluster, func(ctx context.Context, address string) error {
				return s.withSession(ctx, address, client.removeRoot)
			})
		},
	}), nil
}

// memberNames matches the names in an ensemble's configuration. The addresses are of no use, since
// each server may know the others by different ones.
var memberNames = regexp.MustCompile(`(?m)^server\.\d+`)

// role describes a server's ensemble by its members, and by the creation of the root's parent.
// Ensembles have no ID, so Create checks the endpoints again.
func (s *store) role(ctx context.Context, address string) (role endpoint.Role, _ error) {
	err := s.withSession(ctx, address, func(c client) error {
		_, parent, err := c.conn.Exists(path.Dir(s.root))
		if err != nil {
			return err
		}
		// Czxid and Ctime are the zxid and the time of the parent's creation.
		role.Origin = fmt.Sprint(parent.Czxid, " ", parent.Ctime)
		config, _, err := c.conn.Get("/zookeeper/config")
		if errors.Is(err, zk.ErrNoAuth) || errors.Is(err, zk.ErrNoNode) {
			role.Unreadable = fmt.Errorf("%w; the user needs the permission READ on /zookeeper/config", err)
			return nil
		}
		members := memberNames.FindAllString(string(config), -1) // none at a standalone server
		role.Cluster = strings.Join(slices.Sorted(slices.Values(members)), " ")
		return err
	})
	return role, err
}

// withSession calls do in a new session.
func (s *store) withSession(ctx context.Context, address string, do func(client) error) error {
	c, err := s.open(ctx, address)
	if err != nil {
		return err
	}
	defer c.conn.Close()
	defer context.AfterFunc(ctx, c.Close)()
	err = do(c)
	if errors.Is(err, zk.ErrNoAuth) {
		return fmt.Errorf("%w; check the user, the password and the ACL of %s", err, path.Dir(s.root))
	}
	return err
}

// znodeCheck returns a function, for endpoint.Each, that lets a server catch up with the leader, and returns the
// error missing if the server then lacks the znode.
func (s *store) znodeCheck(znode string, missing error) func(context.Context, string) (any, error) {
	return func(ctx context.Context, address string) (any, error) {
		return nil, s.withSession(ctx, address, func(c client) error {
			if _, err := c.conn.Sync(znode); err != nil {
				return err
			}
			if found, _, err := c.conn.Exists(znode); !found {
				return cmp.Or(err, missing)
			}
			return nil
		})
	}
}

// removeRoot deletes the root's children, and then the root.
func (c client) removeRoot() error {
	if _, err := c.conn.Sync(c.root); err != nil {
		return err
	}
	children, _, err := c.conn.Children(c.root)
	if err != nil && !errors.Is(err, zk.ErrNoNode) {
		return err
	}
	for _, child := range append(children, "") { // "" is the root itself
		if err := c.conn.Delete(path.Join(c.root, child), anyVersion); err != nil && !errors.Is(err, zk.ErrNoNode) {
			return err
		}
	}
	return nil
}
