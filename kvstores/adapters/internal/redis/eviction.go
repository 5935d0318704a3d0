package redis

import (
	"context"
	"errors"
	"fmt"
	"os"
	"strings"
	"sync"
	"sync/atomic"
	"time"

	goredis "github.com/redis/go-redis/v9"

	"pinyon/harness/adapter"
	"pinyon/internal/phrase"
)

// This file keeps evictions from looking like lost writes.
//
// A server with an eviction policy may delete any key when its memory is full. It counts those
// deletions, but does not say which keys they hit. So once the count has moved, an operation that
// finds its key missing is recorded as failed: a read's result is discarded, and a write that depends
// on the old value is refused by the script that would perform it. The history then holds nothing
// that an eviction can have caused, and any violation in it is a real one.
//
// A primary's evictions reach its replicas as ordinary deletions. So after a failover, the counts of the
// other nodes matter too; see notePrimary.

// evictionGuard begins each script that writes. It follows a line that sets evicted_before, to the
// server's count of evictions before the run, or to the empty string if the operation needs no guard,
// or to alreadyEvicted.
// A count of zero means that the server has restarted, not that it has evicted.
const evictionGuard = `
if evicted_before ~= '' and redis.call('EXISTS', KEYS[1]) == 0 then
  if evicted_before == '` + alreadyEvicted + `' then return redis.error_reply('EVICTED the key is missing') end
  local evicted = redis.call('INFO', 'stats'):match('\nevicted_keys:(%d+)') or '0'
  if evicted ~= evicted_before and evicted ~= '0' then return redis.error_reply('EVICTED the key is missing') end
end
`

// alreadyEvicted tells evictionGuard that a former primary may have evicted keys, whatever this server's count is.
const alreadyEvicted = "already"

// countWithin is how long the nodes may take, after a failover, to give their counts of evictions.
const countWithin = 500 * time.Millisecond

// errEvicted is the error of an operation that is failed because an eviction may have affected it.
var errEvicted = errors.New("the key is missing, and the server may have evicted it")

// memoryState is what a server says of its evictions.
type memoryState struct {
	policy   string // maxmemory-policy
	hasLimit bool   // maxmemory is set
	evicted  string // how many keys it has evicted, in decimal
	runID    string // changes when the server restarts, which resets that count
}

func memoryStateOf(info *goredis.InfoCmd) memoryState {
	return memoryState{
		policy:   info.Item("Memory", "maxmemory_policy"),
		hasLimit: info.Item("Memory", "maxmemory") != "0",
		evicted:  info.Item("Stats", "evicted_keys"),
		runID:    info.Item("Server", "run_id"),
	}
}

// evictedSince reports whether the server's count shows an eviction since an earlier state.
func (m memoryState) evictedSince(before memoryState) bool {
	return m.evicted != before.evicted && m.evicted != "0" && m.evicted != ""
}

// mayEvict reports whether the policy covers the keys of a workload. The volatile policies cover
// only keys that expire.
func (m memoryState) mayEvict(workload string) bool {
	return strings.HasPrefix(m.policy, "allkeys-") || strings.HasPrefix(m.policy, "volatile-") && workload == "lease"
}

// evictionWatch tracks the evictions of a store whose policy allows it to evict the run's keys.
type evictionWatch struct {
	policy      string                 // the maxmemory-policy, for messages
	before      map[string]memoryState // each node's state before the run
	firstWrites sync.Map               // by key, a channel that is closed when the key's first write has ended
	discarded   atomic.Int64           // how many operations were failed because of evictions

	failover      sync.Mutex  // held while notePrimary asks the nodes, so that clients wait for the answer
	replicationID string      // that of the latest primary; each new primary takes a new ID
	inherited     atomic.Bool // a former primary may have evicted keys
}

// watchEvictions returns a watch that starts from these states of the nodes, and warns the user if a node can evict
// keys at present. It returns nil if no node's policy covers the workload's keys.
func watchEvictions(nodes []string, states []memoryState, workload string) *evictionWatch {
	e := &evictionWatch{before: map[string]memoryState{}}
	limited := false
	for i, state := range states {
		e.before[nodes[i]] = state
		if state.mayEvict(workload) { // also without a limit, which may be set during the run
			e.policy = state.policy
			limited = limited || state.hasLimit
		}
	}
	if limited {
		fmt.Fprintf(os.Stderr, "pinyon: warning: with maxmemory-policy %.40q, this server may evict any key, and the "+
			"run's keys count against its limit. A key that is missing after an eviction is not a violation.\n",
			e.policy)
	}
	if e.policy == "" {
		return nil
	}
	return e
}

// notePrimary is called when a client has found the primary, before it sends any operation there. If the primary
// is new, notePrimary finds out whether another node has evicted keys. Asking once is enough, since evictions
// at a former primary do not reach the new one after its promotion.
func (e *evictionWatch) notePrimary(ctx context.Context, cluster adapter.Cluster, primary, replicationID string) {
	e.failover.Lock()
	defer e.failover.Unlock()
	if replicationID == e.replicationID || e.inherited.Load() {
		return
	}
	e.replicationID = replicationID
	ctx, cancel := context.WithTimeout(context.WithoutCancel(ctx), countWithin) // the answer serves all clients
	defer cancel()
	var asking sync.WaitGroup
	for _, node := range cluster.Nodes {
		asking.Go(func() {
			if node != primary && mayHaveEvicted(ctx, cluster.Addr(node), e.before[node]) {
				e.inherited.Store(true)
			}
		})
	}
	asking.Wait()
}

// mayHaveEvicted reports whether the server at an address may have evicted keys since an earlier state.
// The count of a server that is down or has restarted is lost, so then a limit on its memory is enough.
func mayHaveEvicted(ctx context.Context, address string, before memoryState) bool {
	conn, err := dial(ctx, address)
	if err != nil {
		return before.hasLimit
	}
	defer conn.Close()
	now := memoryStateOf(conn.InfoMap(ctx)) // empty after an error, so its runID differs
	return now.evictedSince(before) || now.runID != before.runID && before.hasLimit
}

// doDespiteEvictions performs an operation, and fails it if an eviction may have affected it.
func (c *client) doDespiteEvictions(ctx context.Context, op adapter.Op) adapter.Result {
	e := c.site.evictions
	if op.F == "get" || op.F == "read" || op.F == "poll" {
		return c.readDespiteEvictions(ctx, op)
	}
	ended := make(chan struct{})
	defer close(ended)
	first, written := e.firstWrites.LoadOrStore(op.Key, ended)
	// A blind write does not depend on the old value, so it needs no guard.
	blind := op.F == "put" || op.F == "delete"
	// The first write to a key needs no guard either, since there was nothing to evict. That stays true only if
	// no other write creates the key meanwhile, so blind writes wait until the first write has ended.
	if written && blind {
		select {
		case <-first.(chan struct{}):
		case <-ctx.Done():
			return adapter.Fail(ctx.Err())
		}
	}
	c.needsEvictionGuard = written && !blind
	r := c.perform(ctx, op)
	if strings.HasPrefix(r.Error, "EVICTED") {
		return e.discard()
	}
	return r
}

// discard counts an operation that an eviction may have affected, and returns its result.
func (e *evictionWatch) discard() adapter.Result {
	e.discarded.Add(1)
	r := adapter.Fail(errEvicted)
	r.Served = true
	return r
}

// evictedBefore is the argument for evictionGuard, for the operation in progress.
func (c *client) evictedBefore() string {
	if !c.needsEvictionGuard {
		return ""
	}
	if c.site.evictions.inherited.Load() {
		return alreadyEvicted
	}
	return c.site.evictions.before[c.primary].evicted
}

// readDespiteEvictions asks for evictions after a read that found nothing. A script could not do
// that at a replica, where the primary's evictions arrive as ordinary deletions.
func (c *client) readDespiteEvictions(ctx context.Context, op adapter.Op) adapter.Result {
	e := c.site.evictions
	c.needsEvictionGuard = false
	r := c.perform(ctx, op)
	_, written := e.firstWrites.Load(op.Key)
	// Only a read that found nothing (null, a zero counter or an empty list) of a written key can show an eviction.
	if out := fmt.Sprintf("%s", r.Out); r.Error != "" || !written || out != "null" && out != "0" && out != "[]" {
		return r
	}
	if c.readsLocally(op.F) {
		// The read went to the client's own node, perhaps a replica, and would not have noticed a failover. So the
		// primary must be found again.
		c.primary = ""
	}
	// The node for a write is the primary.
	primary, err := c.nodeFor(ctx, "put")
	if err != nil {
		return adapter.Fail(err)
	}
	if e.inherited.Load() {
		return e.discard()
	}
	nodes := []string{primary}
	if c.readsLocally(op.F) && c.Node != primary {
		nodes = append(nodes, c.Node) // it evicts by itself with replica-ignore-maxmemory no
	}
	for _, node := range nodes {
		conn, err := c.To(ctx, node)
		if err != nil {
			return adapter.Fail(err)
		}
		info := conn.InfoMap(ctx, "stats")
		if info.Err() != nil {
			return adapter.Fail(info.Err())
		}
		if memoryStateOf(info).evictedSince(e.before[node]) {
			return e.discard()
		}
	}
	return r
}

// caveat says what evictions kept the run from checking, or "".
func (e *evictionWatch) caveat() string {
	if e == nil || e.discarded.Load() == 0 {
		return ""
	}
	return fmt.Sprintf("the server evicted keys (maxmemory-policy %s), "+
		"so %s that found a key missing could not be checked", e.policy,
		phrase.Count(int(e.discarded.Load()), "operation"))
}
