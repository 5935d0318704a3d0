package redis

import (
	"cmp"
	"context"
	"encoding/json"
	"errors"
	"fmt"
	"strconv"
	"strings"
	"time"

	goredis "github.com/redis/go-redis/v9"

	"pinyon/harness/adapter"
	"pinyon/kvstores/adapters/internal/endpoint"
	"pinyon/kvstores/adapters/internal/route"
)

// This file is the client. It picks the node for each operation, and performs the operations on registers: get, put,
// append, cas and delete. Each write stores its replication position with the value, and reads return that as a
// hint, from which the checker learns the order of the writes.

// writeScript performs a put, append, cas or delete. Its arguments are the operation's name, the new value, the old
// value of a cas, and the argument of evictionGuard. A key is a Redis hash with the fields value (as JSON), replid
// and offset. The script returns those three fields with an empty value, or nothing if a cas does not match. It
// checks the server's role itself, since a primary may have become a replica that accepts writes.
const writeScript = `local f, value, evicted_before = ARGV[1], ARGV[2], ARGV[4]
local info = redis.call('INFO', 'replication')
if info:match('role:slave') then return redis.error_reply('READONLY not the primary') end` + evictionGuard + `
local old = f ~= 'put' and redis.call('HGET', KEYS[1], 'value')
if f == 'cas' and (old or 'null') ~= ARGV[3] then return {} end
if f == 'append' and old then value = '"' .. old:gsub('"', '') .. value:sub(2) end
local replid, offset = info:match('master_replid:(%x+)'):sub(1, 12), info:match('master_repl_offset:(%d+)')
if f == 'delete' then
  redis.call('DEL', KEYS[1])
else
  redis.call('HSET', KEYS[1], 'value', value, 'replid', replid, 'offset', offset)
end
return {'', replid, offset}`

// replicaScript is a get that returns the three fields of a key. At a replica, it adds the replica's own replication
// ID and offset. A write stores the offset at which it begins, so the replica lacked every write whose offset is at
// least its own.
const replicaScript = `local fields = redis.call('HMGET', KEYS[1], 'value', 'replid', 'offset')
local info = redis.call('INFO', 'replication')
if not info:match('role:slave') then return fields end
return {fields[1], fields[2], fields[3],
  info:match('master_replid:(%x+)'):sub(1, 12), info:match('master_repl_offset:(%d+)')}`

// askEvery is how often a client asks its node's sentinel for the primary.
const askEvery = 100 * time.Millisecond

// libraryOptions returns the client library's settings for an address. They turn off retries, since an operation
// must not be applied twice, and all timeouts but the context's. Protocol 2 has no maintenance notifications, by
// which a server could send the client elsewhere.
func libraryOptions(address string) *goredis.Options {
	return &goredis.Options{
		Addr:                  address,
		Protocol:              2,
		DisableIdentity:       true,
		PoolSize:              1,
		MaxRetries:            -1,
		DialerRetries:         1,
		ReadTimeout:           -1,
		WriteTimeout:          -1,
		ContextTimeoutEnabled: true,
	}
}

// parse parses a node's address, whose default port is 6379. A URL may have the parameter prefix.
func parse(address string) (endpoint.Endpoint, error) {
	return endpoint.Parse(address, "6379", "prefix")
}

// database returns the number of the database that a URL names, as text.
func database(e endpoint.Endpoint) string { return cmp.Or(e.Path, "0") }

// optionsFor returns options with the credentials, TLS settings and database of an address that may be a URL.
func optionsFor(address string) (*goredis.Options, error) {
	e, err := parse(address)
	if err != nil {
		return nil, err
	}
	o := libraryOptions(e.Host)
	o.Username = e.User
	o.Password = e.Password
	o.TLSConfig = e.TLS
	if e.Password == "" {
		o.Username = ""
		o.Password = e.User // a user part without a password is the password, as for redis-cli
	}
	o.DB, err = strconv.Atoi(database(e))
	if err != nil || o.DB < 0 {
		return nil, errors.New("the path of a Redis URL must be the number of a database")
	}
	return o, nil
}

// dial connects to an address, and pings the server.
func dial(ctx context.Context, address string) (*goredis.Client, error) {
	o, err := optionsFor(address)
	if err != nil {
		return nil, err
	}
	if o.Addr != address { // the address is a URL, so the server was already running
		o.OnConnect = func(ctx context.Context, conn *goredis.Conn) error {
			conn.ReadOnly(ctx) // a replica in a cluster needs it, and other servers refuse it
			return nil
		}
	}
	conn := goredis.NewClient(o)
	if err := conn.Ping(ctx).Err(); err != nil {
		conn.Close()
		return nil, err
	}
	return conn, nil
}

// client performs one operation at a time.
type client struct {
	route.Conns[*goredis.Client]
	site               *attachedSite // nil unless the store was already running
	workload           string
	localReads         bool // reads go to the client's own node, and not to the primary
	replicasToAwait    int  // how many replicas must acknowledge a write
	needsEvictionGuard bool // the operation in progress needs evictionGuard
	// plainCommands is set if the store does not replicate as Redis does, and may lack INFO and hashes; see
	// plain.go.
	plainCommands bool

	sentinel *goredis.SentinelClient // nil without failover
	primary  string                  // the node taken for the primary; "": it must be found first
	asked    time.Time               // when the sentinel last answered
}

func (s *store) connect(_ context.Context, session adapter.Session) (adapter.Client, error) {
	// firstPrimary is n1, which is the primary until a failover if Pinyon has started the servers.
	c := &client{primary: firstPrimary, workload: s.Workload, localReads: s.Options["reads"] == "replica"}
	c.Session = session
	c.Dial = dial
	c.HangUp = func(conn *goredis.Client) { conn.Close() }
	c.site = s.site
	if c.site != nil {
		c.primary = ""
		// site.replicas has an entry for each node that is a replica.
		c.localReads = c.site.replicas[c.Node] != ""
	}
	if s.Options["wait"] == "majority" {
		c.replicasToAwait = len(session.Nodes) / 2
	}
	if s.sentinels {
		c.sentinel = openSentinel(session.Cluster, session.Node)
	}
	// The store is from a cluster file, and any of its nodes takes writes or redirects them.
	if s.disposable != nil {
		return followRedirects(c, s.disposable), nil
	}
	return c, nil
}

func (c *client) Close() {
	c.Conns.Close()
	if c.sentinel != nil {
		c.sentinel.Close()
	}
}

// nodeFor returns the node at which to perform the operation named f.
func (c *client) nodeFor(ctx context.Context, f string) (_ string, err error) {
	if c.readsLocally(f) {
		return c.Node, nil
	}
	if c.sentinel != nil && time.Since(c.asked) > askEvery {
		c.primary, err = askSentinel(ctx, c.sentinel, c.Cluster)
		if err == nil {
			c.asked = time.Now()
		}
	}
	if c.site != nil && c.primary == "" {
		c.primary, err = c.findPrimary(ctx)
	}
	return c.primary, err
}

// Do performs an operation, under the run's prefix and with care for evictions where those apply.
func (c *client) Do(ctx context.Context, op adapter.Op) adapter.Result {
	op.Key = c.key(op.Key)
	do := c.perform
	if c.site != nil && c.site.evictions != nil {
		do = c.doDespiteEvictions
	}
	r := do(ctx, op)
	if c.site != nil && r.Error != "" && r.Error != errEvicted.Error() {
		c.primary = "" // there may have been a failover
	}
	return r
}

// perform sends an operation to its node.
func (c *client) perform(ctx context.Context, op adapter.Op) adapter.Result {
	node, err := c.nodeFor(ctx, op.F)
	if err != nil {
		return adapter.Fail(err)
	}
	return c.performAt(ctx, node, op)
}

// performAt sends an operation to the given node.
func (c *client) performAt(ctx context.Context, node string, op adapter.Op) adapter.Result {
	conn, err := c.To(ctx, node)
	if err != nil {
		return adapter.Fail(err)
	}
	// The workloads other than registers have a script for each operation.
	if script := objectScripts[c.workload+" "+op.F]; script != "" {
		return c.Served(c.runObjectScript(ctx, conn, script, op))
	}
	if c.plainCommands {
		return c.Served(c.performPlain(ctx, conn, op))
	}
	if op.F != "get" {
		return c.Served(c.write(ctx, conn, op))
	}
	var fields []any
	switch {
	case c.localReads:
		fields, err = conn.EvalRO(ctx, replicaScript, []string{op.Key}).Slice()
	case c.site != nil: // the script's extra fields reveal a primary that has been demoted
		fields, err = conn.Eval(ctx, replicaScript, []string{op.Key}).Slice()
		if len(fields) > 3 {
			err = errors.New("the primary has become a replica")
		}
	default:
		fields, err = conn.HMGet(ctx, op.Key, "value", "replid", "offset").Result()
	}
	if err != nil {
		c.Drop(node)
		return adapter.Fail(err)
	}
	value, _ := fields[0].(string)
	return c.Served(adapter.OK(adapter.Value(value), hints(fields)))
}

// write performs a put, append, cas or delete.
func (c *client) write(ctx context.Context, conn *goredis.Client, op adapter.Op) adapter.Result {
	from := ""
	to := string(op.In)
	if op.F == "cas" {
		from, to = op.Pair()
	}
	// EVAL takes the script, the number of keys, the key, and then the script's arguments.
	reply, err := runReplicated(ctx, conn, c.replicasToAwait, "EVAL", writeScript, 1, op.Key, op.F, to, from,
		c.evictedBefore())
	fields, _ := reply.([]any)
	switch {
	case err != nil:
		return c.writeError(err)
	case op.F == "cas":
		return adapter.OK(len(fields) > 0, hints(fields))
	}
	return adapter.OK(nil, hints(fields))
}

// writeError returns the outcome of a write that ended in err. It is a failure only if the server refused to run the
// write, and otherwise unknown. NOTHELD is from the script that unlocks.
func (c *client) writeError(err error) adapter.Result {
	switch code, _, _ := strings.Cut(err.Error(), " "); code {
	case "READONLY", "LOADING", "MOVED", "ASK", "NOTHELD":
		return adapter.Fail(err)
	case "NOREPLICAS", "MASTERDOWN", "CLUSTERDOWN", "TRYAGAIN":
		// Redis sends these before it runs a command. A store with another kind of replication may send them when it
		// has lost its quorum in the middle of a write, which can still commit.
		if !c.plainCommands {
			return adapter.Fail(err)
		}
	}
	return adapter.Info(err)
}

// runReplicated runs a command, and waits until the given number of replicas have its effect. It returns the
// command's reply.
func runReplicated(ctx context.Context, conn *goredis.Client, replicas int, command ...any) (any, error) {
	if replicas == 0 {
		return conn.Do(ctx, command...).Result()
	}
	pipe := conn.Pipeline() // WAIT covers only the writes of its own connection
	write := pipe.Do(ctx, command...)
	// The timeout 0 means that the server sets no limit.
	wait := pipe.Do(ctx, "WAIT", replicas, 0)
	if _, err := pipe.Exec(ctx); write.Err() == nil && err != nil {
		return nil, fmt.Errorf("waiting for replicas: %w", err)
	}
	if n, _ := wait.Int(); write.Err() == nil && n < replicas {
		return nil, fmt.Errorf("only %d of %d replicas acknowledged", n, replicas)
	}
	return write.Result()
}

// hints converts the fields that writeScript or replicaScript returned into hints.
func hints(fields []any) adapter.Hints {
	h := adapter.Hints{}
	if len(fields) >= 3 && fields[2] != nil {
		h["replid"] = fields[1]
		h["offset"] = json.Number(fmt.Sprint(fields[2]))
	}
	if len(fields) >= 5 {
		h["replica_replid"] = fields[3]
		h["replica_offset"] = json.Number(fmt.Sprint(fields[4]))
	}
	return h
}
