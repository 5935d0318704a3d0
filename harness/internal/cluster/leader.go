package cluster

import (
	"context"
	"fmt"
	"slices"
	"time"

	"pinyon/faultnet"
	"pinyon/harness/internal/async"
)

// This file finds the store's current leader, for faults that are aimed at the leader, and for the report.

const (
	leaderWithin   = 2 * time.Second        // the time limit of Store.Leader
	electionWithin = 500 * time.Millisecond // how long a fault waits for there to be a leader
)

// Leader asks the store which node leads, and retries briefly if none does. It returns "" if there is no leader. It
// asks over the admin's links, which no fault touches.
func (c *Cluster) Leader(ctx context.Context) (string, error) {
	if c.store.Leaderless {
		return "", nil
	}
	ctx, cancel := context.WithTimeout(c.WithRoutes(ctx, faultnet.Link{From: Admin}), leaderWithin)
	defer cancel()
	for until := time.Now().Add(electionWithin); ; {
		id, err := c.store.Leader(ctx, c.Addresses())
		switch {
		case err == nil && c.nodes[id] != nil:
			c.lastLeader.Store(id)
			return id, nil
		case err == nil && id != "":
			return "", fmt.Errorf("the reported leader %q is not a node; expected a name such as n1", id)
		case time.Now().After(until) || !async.Sleep(ctx, electionWithin/10):
			return "", err
		}
	}
}

// LeaderToHit returns the node that a fault aimed at the leader hits. If the store cannot name a leader at
// present, that is the last leader that it named. For a cluster file without a leader command, the nodes take
// turns. In both of these cases assumed is true.
func (c *Cluster) LeaderToHit(ctx context.Context) (id string, assumed bool, err error) {
	if c.store.Leaderless && c.store.StandIn != nil {
		return c.store.StandIn(), true, nil
	}
	id, err = c.Leader(ctx)
	if id != "" {
		return id, false, nil
	}
	if last, ok := c.lastLeader.Load().(string); ok {
		return last, true, nil
	}
	if err != nil {
		return "", false, fmt.Errorf("no leader: %w", err)
	}
	return "", false, fmt.Errorf("no leader: %s has never reported one", c.store.Name)
}

// CanNameLeader reports whether Leaders may be called.
func (c *Cluster) CanNameLeader() bool { return !c.store.Leaderless && c.Traits().OwnsNodes }

// Leaders asks the store once which nodes lead. There can be several only if the store gives each node's own view.
func (c *Cluster) Leaders(ctx context.Context) []string {
	ctx, cancel := context.WithTimeout(c.WithRoutes(ctx, faultnet.Link{From: Admin}), leaderWithin)
	defer cancel()
	var leaders []string
	if c.store.LeaderViews != nil {
		leaders = leadersByViews(c.Topology.Nodes, c.store.LeaderViews(ctx, c.Addresses()))
	} else if id, err := c.store.Leader(ctx, c.Addresses()); err == nil && c.nodes[id] != nil {
		leaders = []string{id}
	}
	// A store may go on naming a leader that has been killed.
	return slices.DeleteFunc(leaders, func(id string) bool { return !c.Process(id).Alive() })
}

// leadersByViews returns the nodes that name themselves, where nodes[i] names views[i]. If none does, it returns the
// node that most others name, provided that this node has not named another: it may be unable to answer.
func leadersByViews(nodes, views []string) (leaders []string) {
	votes := map[string]int{}
	for i, node := range nodes {
		if views[i] == node {
			leaders = append(leaders, node)
		}
		votes[views[i]]++
	}
	if leaders != nil {
		return leaders
	}
	named := slices.MaxFunc(nodes, func(a, b string) int { return votes[a] - votes[b] })
	if votes[named] == 0 || views[slices.Index(nodes, named)] != "" {
		return nil
	}
	return []string{named}
}
