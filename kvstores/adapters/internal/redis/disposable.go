package redis

// This file attaches to a store that Pinyon has started from a cluster file. Its nodes are known to be one cluster,
// but it need not be Redis: it may only speak Redis's protocol. So the adapter first asks what each node can do, and
// then picks one of three ways to use the store:
//
//	one primary with replicas   as with --url; see attach.go
//	Redis Cluster               the same scripts and hints, at the node to which redirects lead; see redirect.go
//	anything else               GET, SET and DEL at each client's own node, without hints; see plain.go

import (
	"context"
	"errors"
	"fmt"
	"net"
	"os"
	"slices"
	"strings"

	goredis "github.com/redis/go-redis/v9"

	"pinyon/harness/adapter"
	"pinyon/internal/phrase"
	"pinyon/kvstores/adapters/internal/endpoint"
)

// disposableSite is a store from a cluster file, in which any node takes writes or redirects them.
type disposableSite struct {
	prefix             string            // of all the run's keys
	nodeAt             map[string]string // maps each HOST:PORT that a redirect may name to its node
	plainCommands      bool              // clients use the commands of plain.go
	replicasPerPrimary int               // how many replicas each primary has
}

// abilities is what a node of a cluster file turned out to support.
type abilities struct {
	serverInfo          // incomplete if the node lacks INFO
	deletes        bool // it has DEL
	scripts        bool // it has EVAL
	readsPositions bool // it has hashes, and its scripts can read its replication position, as writeScript does
}

// attachDisposable is attach for a cluster file. After an error, Pinyon tries again with a new adapter process,
// until the store is ready.
func (s *store) attachDisposable(
	ctx context.Context, given adapter.Site, claim *adapter.Claim,
) (adapter.Attachment, error) {
	first, err := parse(given.URL)
	if err != nil {
		return adapter.Attachment{}, err
	}
	site := &disposableSite{prefix: first.Query.Get("prefix") + given.Name + ":"}
	nodes, err := endpoint.Each(ctx, given.Cluster, endpoint.Asking(dialDisposable, site.askAbilities))
	if err != nil {
		return adapter.Attachment{}, withAdvice(err)
	}
	common, primaries := summarize(nodes)
	if common.readsPositions && !common.inRedisCluster && primaries == 1 {
		return s.attachToPrimary(ctx, given)
	}
	for i, node := range nodes {
		if err := node.checkFitFor(s.Workload); err != nil {
			return adapter.Attachment{}, fmt.Errorf("%s %w", given.Nodes[i], err)
		}
	}
	// Where several nodes write the same key, each has positions of its own, which say nothing about the order.
	site.plainCommands = !common.readsPositions || !common.inRedisCluster
	site.replicasPerPrimary = len(nodes)/max(primaries, 1) - 1
	site.nodeAt = redirectTargets(ctx, given.Cluster)
	if site.plainCommands {
		if s.Options["wait"] == "majority" {
			return adapter.Attachment{}, errors.New("--option wait=majority needs Redis's own replication")
		}
		restrictClaim(claim, common)
	}
	if !common.scripts && needsScripts(s.Workload) {
		// Pinyon refuses a workload that the claim no longer offers. After an error, it would only try again.
		fmt.Fprintf(os.Stderr, "pinyon: the store lacks EVAL, which the workload %s needs\n", s.Workload)
	}
	s.disposable = site
	return adapter.Attachment{
		Touches: fmt.Sprintf("the keys %s*", site.prefix),
		Create:  func(ctx context.Context) error { return s.tryEveryNode(ctx, given.Cluster, common) },
		Remove:  func(context.Context) error { return nil }, // the whole store is thrown away
	}, nil
}

// askAbilities tries commands at a node, on a key that does not exist. GET must work, which shows that the node is
// ready. An error reply to any other command then means that the node lacks the command.
func (d *disposableSite) askAbilities(ctx context.Context, conn *goredis.Client) (abilities, error) {
	if err := conn.Get(ctx, d.prefix).Err(); !understood(err) {
		return abilities{}, fmt.Errorf("GET: %w", err)
	}
	var lostConnection error
	supports := func(err error) bool {
		if err != nil && !isErrorReply(err) {
			lostConnection = err
		}
		return understood(err)
	}
	var node abilities
	node.serverInfo, _ = readInfo(ctx, conn) // an error leaves replicationID empty
	node.deletes = supports(conn.Del(ctx, d.prefix).Err())
	node.scripts = supports(conn.Eval(ctx, "return 1", nil).Err())
	if node.scripts && node.replicationID != "" {
		info, err := conn.Eval(ctx, "return redis.call('INFO', 'replication')", nil).Text()
		node.readsPositions = supports(err) && strings.Contains(info, "master_repl_offset:") &&
			supports(conn.HMGet(ctx, d.prefix, "value").Err())
	}
	return node, lostConnection
}

// understood reports whether a command's error, which may be nil, shows that the server knows the command.
func understood(err error) bool {
	if err == nil || errors.Is(err, goredis.Nil) {
		return true
	}
	code, _, _ := strings.Cut(err.Error(), " ")
	return code == "MOVED" || code == "ASK" || code == "READONLY"
}

// isErrorReply reports whether an error is the server's reply, rather than a failure of the connection.
func isErrorReply(err error) bool {
	var reply goredis.Error
	return errors.As(err, &reply)
}

// summarize returns the abilities that all nodes have, and the number of nodes that call themselves primaries.
func summarize(nodes []abilities) (common abilities, primaries int) {
	common = nodes[0]
	for _, node := range nodes {
		common.inRedisCluster = common.inRedisCluster && node.inRedisCluster
		common.deletes = common.deletes && node.deletes
		common.scripts = common.scripts && node.scripts
		common.readsPositions = common.readsPositions && node.readsPositions
		if node.primary {
			primaries++
		}
	}
	return common, primaries
}

// checkFitFor returns an error if a node cannot run a workload, or not yet. The text follows the node's name.
func (a abilities) checkFitFor(workload string) error {
	switch {
	case a.lostPrimaryLink:
		return errors.New("has no link to its primary (master_link_status:down)")
	// The node has a memory limit, and its eviction policy covers the workload's keys.
	case a.memory.hasLimit && a.memory.mayEvict(workload):
		return errors.New("may evict keys, which would look like lost writes; set maxmemory-policy to noeviction")
	}
	return nil
}

// needsScripts reports whether a workload's operations are Lua scripts. The keys of objectScripts are "WORKLOAD
// OPERATION".
func needsScripts(workload string) bool {
	for name := range objectScripts {
		if strings.HasPrefix(name, workload+" ") {
			return true
		}
	}
	return false
}

// missingOperations lists the operations on registers that a store with these abilities cannot perform, and the
// commands that it lacks for them.
func (a abilities) missingOperations() (operations, commands []string) {
	if !a.scripts {
		operations = append(operations, "cas", "append")
		commands = append(commands, "EVAL")
	}
	if !a.deletes {
		operations = append(operations, "delete")
		commands = append(commands, "DEL")
	}
	return operations, commands
}

// restrictClaim removes from a claim what the commands of plain.go cannot give.
func restrictClaim(claim *adapter.Claim, common abilities) {
	missing, _ := common.missingOperations()
	claim.Ops = slices.DeleteFunc(slices.Clone(claim.Ops), func(f string) bool { return slices.Contains(missing, f) })
	claim.Oracles = nil
	if !common.scripts {
		claim.Workloads = nil
	}
}

// redirectTargets maps the addresses by which nodes may name each other to the nodes. A node's host may be given as
// in its URL, as the node's name, or as an IP address of the URL's host.
func redirectTargets(ctx context.Context, cluster adapter.Cluster) map[string]string {
	targets := map[string]string{}
	for _, node := range cluster.Nodes {
		e, _ := parse(cluster.Addr(node)) // dialDisposable has parsed it before
		host, port, _ := net.SplitHostPort(e.Host)
		ips, _ := net.DefaultResolver.LookupHost(ctx, host)
		for _, name := range append(ips, host, node) {
			targets[net.JoinHostPort(name, port)] = node
		}
	}
	return targets
}

// tryEveryNode writes and reads a key through each node, and then tells the user what the run leaves out.
func (s *store) tryEveryNode(ctx context.Context, cluster adapter.Cluster, common abilities) error {
	for i, node := range cluster.Nodes {
		startingThere := cluster
		startingThere.Nodes = slices.Concat(cluster.Nodes[i:], cluster.Nodes[:i])
		err := endpoint.Try(ctx, s.connect, startingThere)
		if err != nil && strings.HasPrefix(err.Error(), "READONLY") {
			return fmt.Errorf("%s refuses writes (%w); each node must take writes or redirect them, unless the "+
				"store has one primary and supports INFO, EVAL and hashes as Redis does", node, err)
		}
		if err != nil {
			return fmt.Errorf("%s: %w", node, withAdvice(err))
		}
	}
	if operations, commands := common.missingOperations(); operations != nil {
		fmt.Fprintf(os.Stderr, "pinyon: warning: the store lacks %s, so the run leaves out %s\n",
			phrase.And(commands), phrase.And(operations))
	}
	return nil
}

// dialDisposable is dial for a node of a disposableSite. It does not send READONLY, so a replica in a Redis Cluster
// redirects every command to its primary. The server need not know PING, since any reply shows that it is there.
func dialDisposable(ctx context.Context, address string) (*goredis.Client, error) {
	o, err := optionsFor(address)
	if err != nil {
		return nil, err
	}
	conn := goredis.NewClient(o)
	if err := conn.Ping(ctx).Err(); err != nil && !isErrorReply(err) {
		conn.Close()
		return nil, err
	}
	return conn, nil
}
