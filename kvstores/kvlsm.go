package kvstores

// This file has kvlsm, the store whose bugs need an operator or a well-aimed fault: a compaction, the replacement of a
// node, an upgrade, a drifting clock, a full disk, or a kill at one particular moment. Here are its description and its
// handling of requests. kvlsm_tree.go has its files, kvlsm_leases.go its cache, and kvlsm_members.go the replacement of
// a node.

import (
	"context"
	"errors"
	"fmt"
	"sync"
	"syscall"
	"time"
)

func kvlsm() Store {
	return Store{
		Name: "kvlsm",
		Doc: `each key lives on one node, in a log and a table, and the others cache it
A compaction merges the log into the table. A write waits until the leases on
cached copies have run out. A node that is removed leaves its keys with the
others, and copies them back when it rejoins. O'Neil et al., "The Log-Structured
Merge-Tree", 1996; Gray and Cheriton, "Leases", SOSP 1989.`,
		Model:      "kv",
		Claim:      "linearizable",
		Leaderless: true,
		Ops:        []string{"get", "put", "delete"},
		Mix:        "get=60,put=25,delete=15",
		Keys:       12, // so that each node has several
		Survives:   []string{"power", "torn-power", "slow-write", "slow-fsync", "clock"},
		Actions: []Action{
			{Name: "compact", Doc: "merge the log into the table"},
			{Name: "remove-member", Doc: "stop a node from serving, and keep its keys for it"},
			{Name: "add-member", Doc: "let a removed node copy its keys back"},
		},
		Moments:  []string{trimmingLog},
		Options:  []Option{{Name: "version", Default: "1", Doc: "the format of the files, 1 or 2; an upgrade sets 2"}},
		Upgraded: Options{"version": "2"},
		Valid:    checkLSMVersion,
		Bugs:     lsmBugs(),
		New:      newLSMNode,
	}
}

func lsmBugs() []Bug {
	bug := func(name, profile, doc string) Bug { return Bug{Name: name, Doc: doc, Faults: []string{profile}} }
	return []Bug{
		bug("drop-tombstones", "maintenance", "a compaction forgets deletes, so old values come back"),
		bug("serve-before-copy", "replace", "a node that rejoins serves before it has copied its keys"),
		bug("misread-old-format", "upgrade", "version 2 takes the records of version 1 for deletes"),
		bug("trust-clock-rate", "drift", "leases go by the wall clock, corrected for jumps but not for drift"),
		bug("empty-log-first", "kill-on-action", "a compaction empties the log before it has written the table"),
		bug("trim-log-in-place", "kill-on-log", "some time after a compaction, the log is emptied and written again"),
		bug("ignore-full-disk", "disk-full", "a write for which the log has no space is acknowledged"),
	}
}

func checkLSMVersion(o Options) error {
	if version, given := o["version"]; given && version != "1" && version != "2" {
		return fmt.Errorf("option version: got %q; expected 1 or 2", version)
	}
	return nil
}

// trimAfter is how long after a compaction the node trims its log.
const trimAfter = 350 * time.Millisecond

// lsmNode is a node of kvlsm.
type lsmNode struct {
	*circle
	now    func() time.Duration // the time since the node started, by which leases run
	cache  sync.Map             // a cachedValue for keys of other nodes
	guests *guests

	mutex   sync.Mutex // guards what follows
	tree    *tree
	leases  map[string]*keyLeases // for the node's own keys
	removed bool                  // the node has handed its keys over
}

func newLSMNode(c Config) (Node, error) {
	if err := checkLSMVersion(c.Options); err != nil {
		return nil, err
	}
	files, err := openTree(c)
	if err != nil {
		return nil, err
	}
	kept, err := openGuests(c.Dir)
	if err != nil {
		return nil, errors.Join(err, files.close())
	}
	n := &lsmNode{circle: newCircle(c), tree: files, guests: kept, leases: map[string]*keyLeases{}}
	n.now = n.startLeaseClock()
	if !files.hasTable {
		n.spawn(n.join)
	}
	return n, nil
}

func (n *lsmNode) Do(ctx context.Context, r Request) Reply {
	if why := Check(r); why != "" {
		return failed(why)
	}
	owner := n.ownerOf(r.Key)
	switch {
	case owner != n.ID && isRead(r.F):
		return n.readThroughCache(ctx, owner, r)
	case owner != n.ID:
		return forwarded(ctx, n.circle, owner, r)
	case !isRead(r.F):
		defer n.outwaitLeases(r.Key)()
	}
	n.mutex.Lock()
	defer n.mutex.Unlock()
	return n.apply(ctx, r)
}

// apply carries out a request for one of the node's own keys. The caller holds the mutex.
func (n *lsmNode) apply(ctx context.Context, r Request) Reply {
	switch {
	case ctx.Err() != nil:
		return failed("the request waited too long for its turn")
	case n.removed:
		return failed("the node was removed")
	case !n.tree.hasTable && n.Bug != "serve-before-copy":
		return failed("the node is still copying its keys")
	}
	before := n.tree.get(r.Key)
	state := Machine{r.Key: before}
	reply := state.Apply(r)
	if after := state.Get(r.Key); !same(before, after) {
		err := n.tree.set(r.Key, after)
		if n.Bug == "ignore-full-disk" && errors.Is(err, syscall.ENOSPC) {
			return reply
		}
		if err != nil {
			return unknown("the log failed: " + err.Error())
		}
	}
	return reply
}

func (n *lsmNode) Act(ctx context.Context, action, node string) (effect string, err error) {
	switch action {
	case "compact":
		return n.compact()
	case "remove-member":
		return "removed " + node, n.removeMember(ctx, node)
	case "add-member":
		return "added " + node, n.guests.admit(node)
	}
	return "", fmt.Errorf("kvlsm has no action %q", action)
}

// compact merges the log into the table. Trimming the log is not urgent, so it follows in the background.
func (n *lsmNode) compact() (effect string, err error) {
	n.mutex.Lock()
	defer n.mutex.Unlock()
	keys := len(n.tree.recent)
	if keys == 0 || !n.tree.hasTable {
		return "", nil
	}
	if err := n.tree.compact(); err != nil {
		return "", err
	}
	n.spawn(func() {
		if !sleep(n.life, trimAfter) {
			return
		}
		n.mutex.Lock()
		defer n.mutex.Unlock()
		if err := n.tree.trim(); err != nil {
			fmt.Fprintln(n.Log, "the log was not trimmed:", err)
		}
	})
	return fmt.Sprintf("keys merged into the table: %d", keys), nil
}

func (n *lsmNode) Peer(ctx context.Context, from, kind string, body []byte) ([]byte, error) {
	switch kind {
	case "do":
		return served(body, func(r Request) (Reply, error) { return n.Do(ctx, r), nil })
	case "lease":
		return served(body, func(key string) (leasedReply, error) { return n.grantLease(ctx, key), nil })
	case "ready":
		return marshal(n.Status().Ready), nil
	case "leave":
		keys, err := n.leave(ctx)
		return marshal(keys), err
	case "join":
		keys, err := n.guests.keysOf(from)
		return marshal(keys), err
	}
	return nil, fmt.Errorf("unexpected message %q", kind)
}

func (n *lsmNode) Status() Status {
	n.mutex.Lock()
	defer n.mutex.Unlock()
	return Status{Ready: n.tree.hasTable && !n.removed}
}

func (n *lsmNode) Close() error {
	return errors.Join(n.circle.Close(), n.tree.close(), n.guests.journal.close())
}
