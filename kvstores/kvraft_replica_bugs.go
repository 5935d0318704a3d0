package kvstores

// This file has the bugs of kvraft that break one replica in a way that clients do not notice. Only a comparison of
// the replicas finds them. Both hit only the last node, so that the others stay sound whichever nodes are killed.

import (
	"context"
	"fmt"
)

const (
	skipOnReplay = "skip-on-replay"
	stopApplying = "stop-applying"
)

func replicaBugs() []Bug {
	return []Bug{
		{
			Name: skipOnReplay,
			Doc: `after a restart, the last node skips the first write in its log
Later writes usually hide that from the clients, but the node's digest differs.`,
			Faults: []string{"kill-all", "kill"},
		},
		{
			Name: stopApplying,
			Doc: `after a restart, the last node applies no new entries
It passes its clients' requests on to the first node, so only its position shows
that it is stuck.`,
			Faults:      []string{"kill-all", "kill"},
			Unavailable: true,
		},
	}
}

// suffersFrom reports whether one of the bugs in this file has hit the node.
func (n *raftNode) suffersFrom(bug string) bool {
	return n.config.Bug == bug && n.lastAtStart > 0 && len(n.names) > 1 && n.config.ID == n.names[len(n.names)-1]
}

// skips reports whether a bug keeps the node from applying a committed entry.
func (n *raftNode) skips(p placed) bool {
	skips := n.suffersFrom(stopApplying) && p.index > n.lastAtStart ||
		n.suffersFrom(skipOnReplay) && p.Request != nil && !n.hasSkipped
	if skips && !n.hasSkipped {
		n.hasSkipped = true
		fmt.Fprintf(n.config.Log, "%s: did not apply entry %d\n", n.config.ID, p.index)
	}
	return skips
}

// passOn has the first node answer a request.
func (n *raftNode) passOn(ctx context.Context, r Request) (reply Reply) {
	if err := n.config.Peers.Call(ctx, n.names[0], "request", r, &reply); err != nil {
		return notForwarded(err)
	}
	return reply
}
