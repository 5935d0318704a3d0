package main

import (
	"context"
	"errors"
	"fmt"
	"io"
	"slices"
	"time"

	pb "go.etcd.io/etcd/api/v3/etcdserverpb"
	"go.etcd.io/etcd/api/v3/v3rpc/rpctypes"
	etcd "go.etcd.io/etcd/client/v3"

	"pinyon/harness/adapter"
	"pinyon/kvstores/adapters/internal/leader"
	"pinyon/kvstores/adapters/internal/route"
)

// This file performs the actions of the claim: what an operator does to a cluster. Each returns what it changed, or ""
// if it changed nothing.

// maintenanceKey is written by actions. No workload reads or watches it.
const maintenanceKey = "maintenance"

// errIdle is the failure of a write that was not sent because of the action compact-idle.
var errIdle = errors.New("not sent: the action compact-idle holds back all writes")

func (s *store) act(ctx context.Context, a adapter.Act) (string, error) {
	if s.prefix != "" {
		return "", errors.New("actions are only for a cluster that this adapter has started")
	}
	switch a.Action {
	case "move-leader":
		return moveLeader(ctx, a)
	case adapter.RemoveMember, adapter.AddMember:
		return s.changeMembers(ctx, a)
	}
	c, _, err := dialStarted(ctx, a.Addr(a.Node))
	if err != nil {
		return "", err
	}
	defer c.Close()
	// Unlike the library's own methods, this client uses the connection that is already open.
	maintenance := pb.NewMaintenanceClient(c.ActiveConnection())
	switch a.Action {
	case "compact":
		return s.compact(ctx, c, a.Random)
	case "compact-idle":
		return s.compactIdle(ctx, c, a)
	case "defragment":
		if _, err := maintenance.Defragment(ctx, &pb.DefragmentRequest{}); err != nil {
			return "", err
		}
		return "rewrote its database file", nil
	case "snapshot":
		return downloadSnapshot(ctx, maintenance)
	}
	return "", fmt.Errorf("unknown action %q", a.Action)
}

// compact compacts at a recent delete's revision, at some other recent revision, or at the current one, as random
// decides. It falls back on the current revision if its first choice has been compacted already.
func (s *store) compact(ctx context.Context, c *etcd.Client, random int64) (string, error) {
	lastDelete := s.lastDelete.Load() // before the read, so that it is not above the current revision
	r, err := c.Get(ctx, maintenanceKey)
	if err != nil {
		return "", err
	}
	current := r.Header.Revision
	choices := []int64{lastDelete, current - random/3%100, current}
	for _, revision := range []int64{choices[random%3], current} {
		if revision <= 1 { // a new store is at revision 1, with nothing to discard
			continue
		}
		if _, err := c.Compact(ctx, revision); err == nil {
			return fmt.Sprintf("compacted at revision %d", revision), nil
		} else if !errors.Is(err, rpctypes.ErrCompacted) {
			return "", err
		}
	}
	return "", nil
}

// compactPeriodically compacts until the adapter exits, as Kubernetes does: at the revision that it saw in the round
// before, through each node in turn. The server's own periodic compaction would not do, because with so short a period
// it can begin before the server is ready, which then crashes.
func compactPeriodically(cluster adapter.Cluster, period time.Duration) {
	var revision int64
	var round int
	for range time.Tick(period) {
		round++
		ctx, cancel := context.WithTimeout(context.Background(), max(period, 500*time.Millisecond))
		if c, status, err := dialStarted(ctx, cluster.Addr(cluster.Nodes[round%len(cluster.Nodes)])); err == nil {
			if revision > 1 {
				_, _ = c.Compact(ctx, revision) // if it fails, a later round makes up for it
			}
			revision = status.Header.Revision
			c.Close()
		}
		cancel()
	}
}

// compactIdle compacts a store whose last change is a delete, as when an operator cleans up in a quiet hour. Nothing
// that such a compaction keeps has the store's current revision, so a member must remember that by other means.
// It does nothing within a second of its last call, so that the clients get to write however often it is scheduled.
func (s *store) compactIdle(ctx context.Context, c *etcd.Client, a adapter.Act) (string, error) {
	// A member without a quorum fails here, before any client is held back.
	if _, err := c.Put(ctx, maintenanceKey, "0"); err != nil {
		return "", err
	}
	ended := s.idleEnded.Load()
	if ended != nil && time.Since(*ended) < time.Second || !s.idle.CompareAndSwap(false, true) {
		return "", nil
	}
	defer func() {
		s.idleEnded.Store(new(time.Now()))
		s.idle.Store(false)
	}()
	ctx, cancel := context.WithTimeout(ctx, 3*time.Second)
	defer cancel()
	// The writes that are under way will most likely be applied before this one returns.
	if _, err := c.Put(ctx, maintenanceKey, "1"); err != nil {
		return "", err
	}
	deleted, err := c.Delete(ctx, maintenanceKey)
	if err != nil {
		return "", err
	}
	revision := deleted.Header.Revision
	if _, err := c.Compact(ctx, revision); err != nil {
		return "", err
	}
	awaitCompaction(ctx, a, revision)
	return fmt.Sprintf("compacted at revision %d, without writes", revision), nil
}

// awaitCompaction waits until the action's node has probably removed the revisions of a compaction, which members do
// in the background. A member answers a "physical" compaction only after all earlier ones, even if it refuses it. But
// it then also commits its file, unlike in normal operation. So another member is asked in its place.
func awaitCompaction(ctx context.Context, a adapter.Act, revision int64) {
	margin := time.Second
	if others := otherNodes(a); len(others) > 0 {
		if c, _, err := dialStarted(ctx, a.Addr(others[0])); err == nil {
			_, _ = c.Compact(ctx, revision, etcd.WithCompactPhysical()) // it is refused, as a repetition
			c.Close()
			margin = 150 * time.Millisecond
		}
	}
	route.Pause(ctx, margin)
}

// downloadSnapshot reads a backup of the member's database, and discards it.
func downloadSnapshot(ctx context.Context, maintenance pb.MaintenanceClient) (string, error) {
	stream, err := maintenance.Snapshot(ctx, &pb.SnapshotRequest{})
	if err != nil {
		return "", err
	}
	for size := 0; ; {
		part, err := stream.Recv()
		if errors.Is(err, io.EOF) {
			return fmt.Sprintf("sent a backup of %d bytes", size), nil
		} else if err != nil {
			return "", err
		}
		size += len(part.Blob)
	}
}

// moveLeader makes the action's node the leader. If that leads already, it hands over to another node.
func moveLeader(ctx context.Context, a adapter.Act) (string, error) {
	from, err := leader.ByTerm(leads)(ctx, a.Cluster)
	if err != nil || from == "" || len(a.Nodes) == 1 {
		return "", err
	}
	to := a.Node
	if to == from {
		candidates := otherNodes(a)
		to = candidates[a.Random%int64(len(candidates))]
	}
	successor, status, err := dialStarted(ctx, a.Addr(to))
	if err != nil {
		return "", err
	}
	successor.Close()
	c, _, err := dialStarted(ctx, a.Addr(from))
	if err != nil {
		return "", err
	}
	defer c.Close()
	// The leader answers once it has seen its successor take over.
	request := &pb.MoveLeaderRequest{TargetID: status.Header.MemberId}
	if _, err := pb.NewMaintenanceClient(c.ActiveConnection()).MoveLeader(ctx, request); err != nil {
		return "", err
	}
	return fmt.Sprintf("moved the leader from %s to %s", from, to), nil
}

// otherNodes returns all nodes but that of the action.
func otherNodes(a adapter.Act) []string {
	return slices.DeleteFunc(slices.Clone(a.Nodes), func(node string) bool { return node == a.Node })
}

// changeMembers removes the action's node from the cluster, or adds it. It succeeds once every other member knows of
// the change, because a joining member exits if the one that it asks has another list of members.
func (s *store) changeMembers(ctx context.Context, a adapter.Act) (string, error) {
	peerURL, started := s.peerURLs.Load(a.Node)
	if !started || len(a.Nodes) == 1 {
		return "", fmt.Errorf("%s cannot be replaced: it needs to have run, and to have peers", a.Node)
	}
	wanted := a.Action == adapter.AddMember
	for _, node := range otherNodes(a) {
		if err := setMembership(ctx, a.Addr(node), peerURL.(string), wanted); err != nil {
			return "", fmt.Errorf("at %s: %w", node, err)
		}
	}
	if wanted {
		return "added " + a.Node + " as a new member", nil
	}
	return "removed the member " + a.Node, nil
}

// setMembership makes sure that the member at an address lists a member with peerURL if wanted is set, and otherwise
// that it does not.
func setMembership(ctx context.Context, address, peerURL string, wanted bool) error {
	c, _, err := dialStarted(ctx, address)
	if err != nil {
		return err
	}
	defer c.Close()
	// Some releases list the members without asking the leader. After a linearizable read, that list is current. The
	// read is repeated because it is lost if the leader has just been removed.
	if err := adapter.Retry(ctx, func(ctx context.Context) error {
		ctx, cancel := context.WithTimeout(ctx, time.Second)
		defer cancel()
		_, err := c.Get(ctx, maintenanceKey)
		return err
	}); err != nil {
		return err
	}
	list, err := c.MemberList(ctx)
	if err != nil {
		return err
	}
	i := slices.IndexFunc(list.Members, func(m *pb.Member) bool { return slices.Contains(m.PeerURLs, peerURL) })
	if wanted && i < 0 {
		_, err = c.MemberAdd(ctx, []string{peerURL})
	} else if !wanted && i >= 0 {
		_, err = c.MemberRemove(ctx, list.Members[i].ID)
	}
	return err
}
