package main

// This file is the adapter's entry point. It checks that all endpoints belong to one datacenter, confines the run to
// a new prefix, and removes that prefix at the end.

import (
	"cmp"
	"context"
	"errors"
	"fmt"
	"regexp"
	"slices"
	"strings"
	"sync/atomic"

	"pinyon/harness/adapter"
	"pinyon/kvstores/adapters/internal/endpoint"
	"pinyon/kvstores/catalog"
)

// store is the state of the adapter.
type store struct {
	readMode           string      // the consistency mode of gets
	prefix             string      // of all the run's keys; it ends with a slash
	endpointsShareData atomic.Bool // every endpoint has shown a key that was written at the first
}

func main() {
	s := new(store)
	adapter.Main(adapter.Store{
		Claim:     catalog.Consul.Claim,
		Configure: s.configure,
		Connect:   s.connect,
		Attach:    s.attach,
	})
}

func (s *store) configure(config adapter.Config, claim *adapter.Claim) error {
	s.readMode = cmp.Or(config.Options["reads"], consistentMode)
	if s.readMode == staleMode {
		// Stale reads meet only levels below linearizability, which cannot check a cas that did not match.
		claim.Mix = "get=50,put=50"
	}
	return nil
}

// validPrefix matches what the user may put before the run's name. It excludes empty segments and segments such as
// "..", since Consul would take those literally in a write, but simplify them in the URL of a read.
var validPrefix = regexp.MustCompile(`^([\w-][\w.-]*/)*[\w.-]*$`)

// attach checks the endpoints and chooses the prefix, without writing anything. The result has the functions that
// create and remove the run's keys.
func (s *store) attach(ctx context.Context, site adapter.Site, _ *adapter.Claim) (adapter.Attachment, error) {
	first, err := parse(site.URL)
	if err != nil {
		return adapter.Attachment{}, err
	}
	if !validPrefix.MatchString(first.Query.Get("prefix")) {
		return adapter.Attachment{}, errors.New("the URL's parameter prefix must be a relative path of letters, " +
			"digits, dots, hyphens and underscores, such as team/tests/")
	}
	s.prefix = first.Query.Get("prefix") + site.Name + "/"
	roles, err := endpoint.Each(ctx, site.Cluster, endpoint.Asking(openAgent, readRole))
	if err != nil {
		return adapter.Attachment{}, err
	}
	if err := endpoint.CheckOneStore(site.Nodes, roles, "", false); errors.Is(err, endpoint.ErrApart) {
		return adapter.Attachment{}, fmt.Errorf("%w: they list different Raft peers; give agents of one datacenter",
			endpoint.ErrApart)
	} else if err != nil {
		return adapter.Attachment{}, err
	}
	return endpoint.RemovingFirst(adapter.Attachment{
		Touches: "the keys under " + s.prefix,
		Removal: fmt.Sprintf("consul kv delete -recurse '%s'", s.prefix),
		Create:  func(ctx context.Context) error { return s.create(ctx, site.Cluster) },
		Remove:  func(ctx context.Context) error { return s.remove(ctx, site.Cluster) },
	}), nil
}

// readRole identifies an agent's datacenter by the addresses of its servers, which any token may read.
func readRole(ctx context.Context, agent *agent) (endpoint.Role, error) {
	peers, err := agent.peers(ctx)
	if err != nil {
		return endpoint.Role{}, err
	}
	if len(peers) == 0 {
		return endpoint.Role{}, errors.New("its servers have not formed a cluster yet")
	}
	slices.Sort(peers)
	datacenter := strings.Join(peers, ",")
	return endpoint.Role{Cluster: datacenter, Origin: datacenter}, nil
}

// create writes a key at the first endpoint, which every endpoint must then have. Equal addresses of servers do not
// prove that, since unrelated datacenters may use the same private addresses.
func (s *store) create(ctx context.Context, cluster adapter.Cluster) error {
	if err := endpoint.Try(ctx, s.connect, cluster); err != nil {
		return err
	}
	hasKey := func(ctx context.Context, agent *agent) (any, error) {
		found, err := agent.read(ctx, s.prefix+"ready", consistentMode) // the key that endpoint.Try writes
		// A key that is absent has the index 0.
		if err == nil && found.ModifyIndex == 0 {
			err = fmt.Errorf("%w: it lacks a key that was written at %s", endpoint.ErrApart, cluster.Nodes[0])
		}
		return nil, err
	}
	_, err := endpoint.Each(ctx, cluster, endpoint.Asking(openAgent, hasKey))
	s.endpointsShareData.Store(err == nil)
	return err
}

// remove deletes all keys under the run's prefix.
func (s *store) remove(ctx context.Context, cluster adapter.Cluster) error {
	if !s.endpointsShareData.Load() {
		cluster.Nodes = cluster.Nodes[:1] // another endpoint might report success without having had the keys
	}
	return endpoint.Any(ctx, cluster, endpoint.Doing(openAgent, func(ctx context.Context, agent *agent) error {
		_, err := agent.write(ctx, change{Verb: "delete-tree", Key: s.prefix})
		return err
	}))
}
