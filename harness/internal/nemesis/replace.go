package nemesis

import (
	"context"
	"errors"
	"fmt"
	"os"
	"time"

	"pinyon/faultnet"
	"pinyon/harness/adapter"
	"pinyon/harness/internal/cluster"
)

// This file replaces a node in place, as an operator would after the loss of its disk. The store removes the member,
// the harness kills the node and empties its data directory, the store adds the member again, and the node starts as
// a newcomer.
//
// A member that loses its data without having been removed can make a correct store lose writes. So the directory is
// emptied only after the store has confirmed the removal. No other fault is in place meanwhile, and a replacement that
// has begun is completed even if the run ends.

const (
	memberAttemptWithin = 5 * time.Second  // the time limit of one attempt to remove or add a member
	removeWithin        = 15 * time.Second // for all attempts to remove a member that is still running
	// rejoinWithin limits the attempts once the node is down, when giving up leaves the cluster without it.
	rejoinWithin = time.Minute
)

// replaceFault implements faultnet.Replace.
var replaceFault = nodeFault{
	begin:       removeNode,
	end:         addNode,
	restarts:    true,
	restarted:   syncAfterJoin,
	alone:       true,
	needsEffect: true,
}

// removeNode removes a node from the cluster, kills it, and empties its data directory.
func removeNode(ctx context.Context, h *hit) error {
	c := h.cluster
	if err := checkReplaceable(ctx, h); err != nil {
		return err
	}
	c.AllowExit(h.node) // many servers exit when they learn of their removal
	err := h.repeat(ctx, adapter.RemoveMember, removeWithin)
	if err != nil && !c.IsUp(h.node) {
		// The node's exit suggests that an attempt took effect and only its reply was lost.
		err = h.repeat(ctx, adapter.RemoveMember, rejoinWithin)
	}
	if err != nil {
		// The node keeps its data, but nobody knows whether it is still a member.
		c.Excuse(h.node, "a removal from the cluster that was not confirmed")
		return err
	}
	if c.IsFrozen() {
		return errors.New("not replaced, because the store is frozen")
	}
	if err := c.Wipe(h.node); err != nil {
		c.Excuse(h.node, "its removal from the cluster")
		return err
	}
	return nil
}

// checkReplaceable returns an error unless the store can do without the node and its data.
func checkReplaceable(ctx context.Context, h *hit) error {
	c := h.cluster
	store := c.store
	switch {
	case !store.hasAction(adapter.RemoveMember) || !store.hasAction(adapter.AddMember):
		return fmt.Errorf("%s does not have the actions %s and %s", store.Name, adapter.RemoveMember, adapter.AddMember)
	case len(h.step.Nodes) > 1:
		return errors.New("only one node can be replaced at a time")
	case !c.IsUp(h.node):
		return fmt.Errorf("%s was down", h.node)
	}
	dir := c.Spec(h.node).Dir
	if info, err := os.Lstat(dir); err != nil || !info.IsDir() {
		return fmt.Errorf("%s is not a plain directory, so it is not emptied", dir)
	}
	sound := 0
	for _, id := range c.Topology.Nodes {
		link := faultnet.Link{From: cluster.Admin, To: id}
		if id != h.node && c.Excused(id) == "" && c.Ping(ctx, link, memberAttemptWithin) == nil {
			sound++
		}
	}
	if 2*sound <= len(c.Topology.Nodes) {
		return fmt.Errorf("without %s, only %d of %d nodes are undamaged and respond, which is no majority",
			h.node, sound, len(c.Topology.Nodes))
	}
	return nil
}

// addNode adds a node to the cluster again, if removeNode has emptied it. The nemesis then starts the node.
func addNode(ctx context.Context, h *hit) error {
	if !h.cluster.Wiped(h.node) {
		return nil
	}
	if err := h.repeat(ctx, adapter.AddMember, rejoinWithin); err != nil {
		h.cluster.Excuse(h.node, "a failure to add it to the cluster again")
		return err
	}
	h.effect = "removed from the cluster, and added again without its data"
	return nil
}

// syncAfterJoin makes what a replaced node wrote while starting durable, as after a node's first start.
func syncAfterJoin(h *hit) {
	if d := h.cluster.Disk(h.node); d != nil && h.effect != "" {
		d.Sync()
	}
}

// repeat asks for an action until it succeeds or the limit has passed, even if ctx ends. It gives up early if the
// nodes are frozen or have all exited.
func (h *hit) repeat(ctx context.Context, action string, limit time.Duration) error {
	for until := time.Now().Add(limit); ; time.Sleep(recoveryRetryPause) {
		_, err := h.act(context.WithoutCancel(ctx), action, memberAttemptWithin)
		if err == nil || time.Now().After(until) || h.cluster.IsFrozen() || len(h.cluster.MainPIDs()) == 0 {
			return err
		}
	}
}
