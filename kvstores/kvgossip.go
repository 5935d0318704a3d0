package kvstores

// This file has the store kvgossip, whose replicas need only agree in the end. Its sets only grow, so replicas that
// have received the same elements are equal, in whatever order the elements came.

import (
	"context"
	"encoding/json"
	"errors"
	"sync"
	"time"
)

const (
	gossipEvery = 20 * time.Millisecond // how often a node sends its new elements to each peer
	gossipBatch = 5000                  // the most elements in one message
)

func kvgossip() Store {
	return Store{
		Name: "kvgossip",
		Doc: `grow-only sets with local reads and writes, which converge in the background
A node acknowledges an add once it is on its own disk. It sends its adds to each
peer until that peer has stored them. Shapiro, Preguica, Baquero, Zawirski,
"Conflict-free Replicated Data Types", SSS 2011.`,
		Model:      "set",
		Claim:      "eventual",
		Ops:        []string{"add", "read"},
		Workloads:  []string{"set"},
		Leaderless: true,
		Majority:   true,
		Converges:  true,
		Bugs: []Bug{{
			Name:   "no-repair",
			Doc:    "adds are sent only once, so a replica never gets those that it missed",
			Faults: []string{"kill", "halves", "isolate-one"},
		}},
		New: newGossipNode,
	}
}

// gossipAdd is one element of one set. It is a record of the journal, and a part of a message.
type gossipAdd struct {
	Key     string          `json:"key"`
	Element json.RawMessage `json:"element"`
	Origin  string          `json:"origin"` // the node at which a client added it
}

// gossipNode is a replica of kvgossip.
type gossipNode struct {
	*circle
	journal *journal

	mutex sync.Mutex                   // guards the fields below, and the order of the journal
	sets  map[string][]json.RawMessage // the elements, by key
	has   map[[2]string]bool           // the pairs of key and element in sets
	own   []gossipAdd                  // those whose origin is this node, oldest first
}

func newGossipNode(c Config) (Node, error) {
	n := &gossipNode{circle: newCircle(c), sets: map[string][]json.RawMessage{}, has: map[[2]string]bool{}}
	var err error
	n.journal, err = openJournal(c.Dir, "gossip", applying(func(add gossipAdd) { n.insert(add) }))
	if err != nil {
		return nil, err
	}
	for _, peer := range c.Others() {
		sent := 0 // after a restart, everything is sent again
		n.every(gossipEvery, func() { sent = n.push(peer, sent) })
	}
	return n, nil
}

// insert adds an element to its set, and reports whether that changed anything. The caller holds the mutex.
func (n *gossipNode) insert(add gossipAdd) bool {
	pair := [2]string{add.Key, string(add.Element)}
	isNew := !n.has[pair]
	if isNew {
		n.has[pair] = true
		n.sets[add.Key] = append(n.sets[add.Key], add.Element)
	}
	if add.Origin == n.ID {
		n.own = append(n.own, add)
	}
	return isNew || add.Origin == n.ID
}

// store inserts elements, and returns when they are on disk.
func (n *gossipNode) store(adds ...gossipAdd) (err error) {
	n.mutex.Lock()
	for _, add := range adds {
		if err == nil && n.insert(add) {
			_, err = n.journal.append(add)
		}
	}
	end := n.journal.end()
	n.mutex.Unlock()
	if err != nil {
		return err
	}
	return n.journal.sync(end)
}

// push sends a peer this node's own adds from the index sent on. It returns the index from which to send next time.
func (n *gossipNode) push(peer string, sent int) int {
	n.mutex.Lock()
	batch := n.own[sent:min(len(n.own), sent+gossipBatch)]
	end := n.journal.end()
	n.mutex.Unlock()
	// An add that reached only one peer, and that a crash then undid here, would never reach the other peers.
	if len(batch) == 0 || n.journal.sync(end) != nil {
		return sent
	}
	if err := n.call(peer, "adds", batch, nil, callTimeout); err != nil && n.Bug != "no-repair" {
		return sent
	}
	return sent + len(batch)
}

// Do answers from this replica alone.
func (n *gossipNode) Do(_ context.Context, r Request) Reply {
	switch {
	case isRead(r.F):
		n.mutex.Lock()
		defer n.mutex.Unlock()
		return okay(marshal(append([]json.RawMessage{}, n.sets[r.Key]...))) // an empty set is [], not null
	case r.F != "add" || len(r.In) == 0:
		return failed("expected a read, or an add with an element")
	}
	if err := n.store(gossipAdd{Key: r.Key, Element: compact(r.In), Origin: n.ID}); err != nil {
		return unknown("the journal failed: " + err.Error())
	}
	return okay(nil)
}

// Peer stores the adds of another node.
func (n *gossipNode) Peer(_ context.Context, _, kind string, body []byte) ([]byte, error) {
	return servedIf(kind == "adds", kind, body, func(adds []gossipAdd) (any, error) { return nil, n.store(adds...) })
}

func (n *gossipNode) Close() error { return errors.Join(n.circle.Close(), n.journal.close()) }
