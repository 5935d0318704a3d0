package redis

import (
	"context"
	"errors"
	"fmt"
	"regexp"
	"slices"
	"strings"
	"sync"

	goredis "github.com/redis/go-redis/v9"

	"pinyon/harness/adapter"
	"pinyon/kvstores/adapters/internal/endpoint"
)

// This file attaches to Redis servers that are already running. It finds the primary among them, confines the run to
// keys with a new prefix, tries the user's permissions, and removes the keys at the end.

// attachedSite is a primary that was already running, with any of its replicas.
type attachedSite struct {
	adapter.Cluster
	prefix   string            // of all the run's keys
	replicas map[string]string // maps each replica to the level that is promised of its reads
	// keys is the set of all keys that were used. They are removed by name, since a SCAN would visit the user's keys
	// too.
	keys      sync.Map
	evictions *evictionWatch // nil unless a node may evict the keys
}

// serverInfo is what a server says of itself in INFO.
type serverInfo struct {
	primary         bool
	inRedisCluster  bool   // it belongs to a Redis Cluster
	lostPrimaryLink bool   // a replica has no link to its primary
	replicationID   string // a replica has that of its primary
	// memory says whether the server may evict keys; see eviction.go.
	memory memoryState
}

// readInfo asks a server for its INFO.
func readInfo(ctx context.Context, conn *goredis.Client) (serverInfo, error) {
	info := conn.InfoMap(ctx)
	r := serverInfo{
		primary:         info.Item("Replication", "role") == "master",
		inRedisCluster:  info.Item("Cluster", "cluster_enabled") == "1",
		lostPrimaryLink: info.Item("Replication", "master_link_status") == "down",
		replicationID:   info.Item("Replication", "master_replid"),
		memory:          memoryStateOf(info),
	}
	if info.Err() == nil && r.replicationID == "" {
		return r, errors.New(
			"this is not a Redis data server; if it is a sentinel, give the primary and its replicas instead")
	}
	return r, info.Err()
}

// attach checks the endpoints and chooses the prefix, without writing anything. The result has the functions that
// try the permissions and remove the keys.
func (s *store) attach(ctx context.Context, given adapter.Site, claim *adapter.Claim) (adapter.Attachment, error) {
	if s.Disposable {
		return s.attachDisposable(ctx, given, claim)
	}
	return s.attachToPrimary(ctx, given)
}

// attachToPrimary is attach for one primary and its replicas, which may be one shard of a Redis Cluster.
func (s *store) attachToPrimary(ctx context.Context, given adapter.Site) (a adapter.Attachment, err error) {
	roles, err := endpoint.Each(ctx, given.Cluster, endpoint.Asking(dial, readInfo))
	if err != nil {
		return a, withAdvice(err)
	}
	writable, err := writableNodes(given, roles)
	if err != nil {
		return a, err
	}
	e, _ := parse(given.URL)
	s.site = &attachedSite{
		Cluster:  given.Cluster,
		prefix:   e.Query.Get("prefix") + given.Name + ":",
		replicas: map[string]string{},
	}
	var memory []memoryState
	for i, node := range given.Nodes {
		memory = append(memory, roles[i].memory)
		if !slices.Contains(writable, node) {
			s.site.replicas[node] = "timeline" // replication is asynchronous
		}
	}
	s.site.evictions = watchEvictions(given.Nodes, memory, s.Workload)
	if s.site.evictions != nil {
		// The watch recognizes a failover by a change of this ID.
		s.site.evictions.replicationID = roles[slices.Index(given.Nodes, writable[0])].replicationID
	}
	if roles[0].inRedisCluster {
		if err := s.site.onPrimary(ctx, s.site.chooseSlot); err != nil {
			return a, withAdvice(err)
		}
	}
	a = endpoint.RemovingFirst(adapter.Attachment{
		Touches: fmt.Sprintf("the keys %s* in database %s", s.site.prefix, database(e)),
		Removal: fmt.Sprintf("on the primary, DEL the keys that this lists: redis-cli -n %s --scan --pattern '%s*'",
			database(e), s.site.prefix),
		Replicas: s.site.replicas,
		Create:   s.create,
		Remove:   s.site.removeEverywhere,
		Caveat:   s.site.evictions.caveat,
	})
	create := a.Create
	a.Create = func(ctx context.Context) error { return withAdvice(create(ctx)) }
	return a, nil
}

// create tries the commands that the run will need, so that a missing permission is reported before it starts.
func (s *store) create(ctx context.Context) error {
	if s.site.evictions != nil {
		// A put does not need evictionGuard, so it would not show that the user may not run EXISTS.
		err := s.site.onPrimary(ctx, func(ctx context.Context, conn *goredis.Client) error {
			return conn.Exists(ctx, s.site.prefix).Err()
		})
		if err != nil {
			return err
		}
	}
	err := endpoint.Try(ctx, s.connect, s.site.Cluster)
	if err != nil && err.Error() == errEvicted.Error() {
		return nil // the trial key was written, and evicted before it could be read
	}
	return err
}

// writableNodes returns the nodes that are the primary, which may be given under several addresses. No option
// overrides this check, since every write needs INFO too, and a write at a replica would reach no other node.
func writableNodes(given adapter.Site, roles []serverInfo) ([]string, error) {
	var described []endpoint.Role
	for i, r := range roles {
		e, _ := parse(given.Addr(given.Nodes[i]))
		// A server takes a new replication ID when it becomes a primary, so no two primaries share one.
		role := endpoint.Role{Replica: !r.primary, Server: r.replicationID, Origin: r.replicationID + "/" + database(e)}
		if r.lostPrimaryLink {
			role.Stalled = "has no link to its primary (master_link_status:down)"
			role.Origin = "" // it may not have heard its primary's ID yet
		}
		described = append(described, role)
	}
	return endpoint.Writable(given.Nodes, described, "")
}

// errorAdvice says what to do about the errors of a first contact, as Redis 6 to 8 and go-redis word them.
var errorAdvice = []struct {
	error *regexp.Regexp
	step  string
}{
	{regexp.MustCompile(`NOAUTH|WRONGPASS`),
		"put the password in PINYON_PASSWORD, and any user in the URL, as USER@HOST"},
	{regexp.MustCompile(`NOPERM.* access .*key`),
		"if the user may only use keys with some prefix, end the URL with ?prefix=PREFIX"},
	{regexp.MustCompile(`NOPERM|ACL failure|can't run this command`),
		"the user needs PING, INFO, EVAL, EVAL_RO, EXISTS, HGET, HMGET, HSET and DEL, " +
			"and for some workloads more (see docs/reference/real-stores.md)"},
	{regexp.MustCompile(`EOF$|connection reset|can't parse|invalid reply`),
		"the server does not speak Redis's protocol; check the port, and use the scheme rediss if it needs TLS"},
}

// withAdvice adds to an error what to do about it, if errorAdvice knows the error.
func withAdvice(err error) error {
	for _, next := range errorAdvice {
		if err != nil && next.error.MatchString(err.Error()) {
			return fmt.Errorf("%s; %s", strings.TrimSuffix(err.Error(), "."), next.step)
		}
	}
	return err
}

// onPrimary calls do with a connection to the node that is the primary at present.
func (s *attachedSite) onPrimary(ctx context.Context, do func(context.Context, *goredis.Client) error) error {
	nodes := s.Cluster
	// Try the original primary first: it has no entry in replicas, and "" sorts before any level.
	nodes.Nodes = slices.SortedStableFunc(slices.Values(s.Nodes), func(a, b string) int {
		return strings.Compare(s.replicas[a], s.replicas[b])
	})
	return endpoint.Any(ctx, nodes, endpoint.Doing(dial, func(ctx context.Context, conn *goredis.Client) error {
		r, err := readInfo(ctx, conn)
		if err != nil {
			return err
		}
		if !r.primary { // with replica-read-only no, it would accept the command
			return errors.New("it is a replica")
		}
		return do(ctx, conn)
	}))
}

// chooseSlot gives the prefix a hash tag, such as {3}, that puts all keys on the shard behind conn, so that no
// redirection has to be followed. It tries tags until the shard does not answer MOVED.
func (s *attachedSite) chooseSlot(ctx context.Context, conn *goredis.Client) (err error) {
	// So many tags are likely to hit a shard that has even a small share of the cluster's 16,384 slots.
	for tag := range 2000 {
		prefix := fmt.Sprintf("%s{%d}:", s.prefix, tag)
		err = conn.Exists(ctx, prefix).Err()
		if !goredis.HasErrorPrefix(err, "MOVED") {
			s.prefix = prefix
			return err
		}
	}
	return fmt.Errorf("this shard serves hardly any slots: %w", err)
}

// removeEverywhere deletes the run's keys at the primary, and waits for the replicas to follow.
func (s *attachedSite) removeEverywhere(ctx context.Context) error {
	// The bare prefix is no key of the run. It makes sure that DEL is sent, and so permitted, even before any key is
	// used.
	keys := []string{s.prefix}
	for key := range s.keys.Range {
		keys = append(keys, key.(string))
	}
	err := s.onPrimary(ctx, func(ctx context.Context, conn *goredis.Client) error {
		for batch := range slices.Chunk(keys, 500) {
			if err := conn.Del(ctx, batch...).Err(); err != nil {
				return err
			}
		}
		return nil
	})
	if err == nil && len(keys) > 1 {
		gone := func(ctx context.Context, conn *goredis.Client) error { return keysAreGone(ctx, conn, keys) }
		endpoint.ConfirmRemoval(ctx, s.Cluster, endpoint.Doing(dial, gone))
	}
	return err
}

// keysAreGone returns nil if a server has none of the keys.
func keysAreGone(ctx context.Context, conn *goredis.Client, keys []string) error {
	for batch := range slices.Chunk(keys, 500) {
		found, err := conn.Exists(ctx, batch...).Result()
		if err != nil {
			return err
		}
		if found > 0 {
			return endpoint.ErrStillThere
		}
	}
	return nil
}

// key returns the store's name for a workload's key, and notes it for the removal. Every key must come from here, or
// it would not be removed.
func (c *client) key(name string) string {
	if c.site == nil {
		return name
	}
	c.site.keys.Store(c.site.prefix+name, nil)
	return c.site.prefix + name
}

// findPrimary returns the node of an attached store that is the primary. It asks the client's own node first.
func (c *client) findPrimary(ctx context.Context) (string, error) {
	failure := errors.New("none of the endpoints is a primary")
	for _, node := range append([]string{c.Node}, c.Nodes...) {
		conn, err := c.To(ctx, node)
		var r serverInfo
		if err == nil {
			r, err = readInfo(ctx, conn)
		}
		if err != nil {
			failure = err
		} else if r.primary {
			if c.site.evictions != nil {
				// After a failover, this finds out whether the former primary has evicted keys.
				c.site.evictions.notePrimary(ctx, c.Cluster, node, r.replicationID)
			}
			return node, nil
		}
	}
	return "", failure
}
