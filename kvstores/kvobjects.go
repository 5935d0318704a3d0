package kvstores

import (
	"context"
	"errors"
	"sync"
	"time"
)

// This file is the example store kvobjects, which serves sets, queues, accounts, locks, leases, streams and watches.
// The first node is the leader and has all the state (objects.go). The other nodes forward each request to it.

// kvobjects describes the store. The leader recovers its state by replaying its journal of requests.
func kvobjects() Store {
	bug := func(name, workload, doc string) Bug {
		return Bug{Name: name, Workload: workload, Doc: doc, Faults: []string{"none"}}
	}
	return Store{
		Name: "kvobjects",
		Doc: "sets, queues, accounts, locks, leases, streams and watches on the first node\n" +
			"The other nodes forward to it, as in kvforward. Each bug affects every eighth operation that it " +
			"could affect.",
		Model: "set", Claim: "linearizable", Ops: []string{"add", "read"},
		Workloads: []string{"set", "queue", "bank", "lock", "lease", "stream", "watch"},
		Bugs: []Bug{
			bug("lost-add", "set", "an add is acknowledged and dropped"),
			bug("double-delivery", "queue", "a dequeue leaves its element in the queue"),
			bug("lost-credit", "bank", "a transfer debits one account without crediting the other"),
			bug("double-grant", "lock", "a lock that is held is granted again"),
			bug("early-expiry", "lease", "a lease is given away before its time is up"),
			bug("lost-record", "stream", "a record gets an offset but is not stored"),
			bug("lost-event", "watch", "a write is not sent to watchers"),
		},
		New: func(c Config) (_ Node, err error) {
			n := &objectsNode{forwardNode: forwardNode{circle: newCircle(c)}, state: newObjects(c.Bug)}
			if c.ID == n.leader() {
				n.journal, err = openJournal(c.Dir, "objects", applying(func(r timedRequest) { n.state.apply(r) }))
			}
			return n, err
		},
	}
}

// timedRequest is a request with the time at which it was applied, so that a replay of the
// journal ends the same leases.
type timedRequest struct {
	Request
	At time.Time `json:"at"`
}

// objectsNode is a node of kvobjects. The embedded forwardNode, a node of the store kvforward, knows the peers and
// the leader. Only the leader uses state and journal.
type objectsNode struct {
	forwardNode
	mutex   sync.Mutex // guards state and the order of the journal
	state   *objects
	journal *journal
}

// Do applies a request at the leader, and adds it to the journal unless it only reads.
func (n *objectsNode) Do(ctx context.Context, r Request) Reply {
	if n.ID != n.leader() {
		return forwarded(ctx, n.circle, n.leader(), r)
	}
	n.mutex.Lock()
	// Without the monotonic reading, which a replay would lack.
	timed := timedRequest{Request: r, At: time.Now().Round(0)}
	reply := n.state.apply(timed)
	end := n.journal.end()
	err := error(nil)
	if !isRead(r.F) && r.F != "poll" && r.F != "watch" && r.F != "events" {
		end, err = n.journal.append(timed)
	}
	n.mutex.Unlock()
	// Reply only once the journal is on disk up to end. A read waits too, since it may show an unsynced write.
	return n.journal.settle(reply, end, err)
}

// Peer answers a request that another node has forwarded, as a message of the kind "do".
func (n *objectsNode) Peer(ctx context.Context, _, kind string, body []byte) ([]byte, error) {
	expected := kind == "do" && n.ID == n.leader()
	return servedIf(expected, kind, body, func(r Request) (Reply, error) { return n.Do(ctx, r), nil })
}

func (n *objectsNode) Close() error { return errors.Join(n.circle.Close(), n.journal.close()) }
