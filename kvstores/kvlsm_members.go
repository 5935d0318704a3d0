package kvstores

// This file lets a node of kvlsm be replaced. To remove a member, each other node tells it to leave, and keeps a copy
// of its keys. Nobody serves those keys meanwhile. A node that starts without a table asks the others for its keys,
// and gets them once it has been added again. In a new cluster, there are none.

import (
	"context"
	"errors"
	"fmt"
	"sync"
	"time"
)

// copyTime stands for the time that a real store needs to copy a node's data.
const copyTime = 200 * time.Millisecond

// guest is what a node keeps for a member that was removed.
type guest struct {
	Node     string  `json:"node"`
	Keys     Machine `json:"keys"`
	Admitted bool    `json:"admitted"` // it has been added again
}

// guests are the members that were ever removed, as of their last removal.
type guests struct {
	mutex   sync.Mutex // guards byNode and the order of the journal
	byNode  map[string]guest
	journal *journal
}

func openGuests(dir string) (*guests, error) {
	g := &guests{byNode: map[string]guest{}}
	var err error
	g.journal, err = openJournal(dir, "guests", applying(func(member guest) { g.byNode[member.Node] = member }))
	return g, err
}

// save stores a guest durably. The caller holds the mutex.
func (g *guests) save(member guest) error {
	if err := g.journal.note(member); err != nil {
		return err
	}
	g.byNode[member.Node] = member
	return nil
}

// admit lets a removed node have its keys back.
func (g *guests) admit(node string) error {
	g.mutex.Lock()
	defer g.mutex.Unlock()
	member, ok := g.byNode[node]
	if !ok {
		return fmt.Errorf("%q was not removed", node)
	}
	member.Admitted = true
	return g.save(member)
}

// keysOf returns the keys with which a node without a table must start.
func (g *guests) keysOf(node string) (Machine, error) {
	g.mutex.Lock()
	defer g.mutex.Unlock()
	member, ok := g.byNode[node]
	if ok && !member.Admitted {
		return nil, fmt.Errorf("%s is not a member", node)
	}
	return member.Keys.Clone(), nil
}

// removeMember tells another node to leave, and keeps its keys.
func (n *lsmNode) removeMember(ctx context.Context, node string) error {
	member := guest{Node: node}
	if err := n.Peers.Call(ctx, node, "leave", nil, &member.Keys); err != nil {
		return err
	}
	n.guests.mutex.Lock()
	defer n.guests.mutex.Unlock()
	if err := ctx.Err(); err != nil {
		return err // the operator has tried again, and may have added the node since
	}
	return n.guests.save(member)
}

// leave stops the node from serving, and returns its keys.
func (n *lsmNode) leave(ctx context.Context) (Machine, error) {
	// The node is about to lose its guests, so none of them may still need its keys.
	for _, other := range n.Others() {
		var ready bool
		if err := n.Peers.Call(ctx, other, "ready", nil, &ready); err != nil {
			return nil, err
		}
		if !ready {
			return nil, fmt.Errorf("%s has not joined yet", other)
		}
	}
	n.mutex.Lock()
	defer n.mutex.Unlock()
	if !n.tree.hasTable {
		return nil, errors.New("the node has not joined yet")
	}
	n.removed = true
	return n.tree.merged(false), nil
}

// join gives a new node its table. It tries until it succeeds, or the node is closed.
func (n *lsmNode) join() {
	others := n.Others()
	for attempt := 0; sleep(n.life, copyTime); attempt++ {
		keys := Machine{}
		if len(others) > 0 && n.call(others[attempt%len(others)], "join", nil, &keys, 5*time.Second) != nil {
			continue
		}
		n.mutex.Lock()
		err := n.tree.writeTable(keys)
		n.mutex.Unlock()
		if err == nil {
			return
		}
		fmt.Fprintln(n.Log, "the table was not written:", err)
	}
}
