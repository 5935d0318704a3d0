package kvstores

import (
	"context"
	"encoding/json"
	"fmt"
	"slices"
	"time"
)

// This file is the example store kvtxn, which has multi-version transactions with optimistic concurrency control.
// The first node keeps the log of all commits (kvtxn_log.go). Any node runs a transaction by fetching the commits
// that it lacks, performing the steps on that snapshot (kvtxn_steps.go), and asking the first node to validate and
// commit the writes.

// kvtxn describes the store and its bugs.
func kvtxn() Store {
	always := []string{"none"}
	return Store{
		Name: "kvtxn",
		Doc: "multi-version transactions on lists and rows, validated by the first node\n" +
			"A node catches up with the first one and runs the transaction on that snapshot. " +
			"It commits unless a key that it wrote, or if serializable also one that it read or that lies in a " +
			"range that it scanned, has changed since " +
			"(Kung and Robinson, 1981). Hint: commit_ts, which for a read-only transaction is its snapshot.",
		Model: "list-append", Claim: "strict-serializable", Oracle: commitOrder,
		Ops: []string{"txn", "read", "write"}, Keys: 6,
		// An option has a name, a default and a description.
		Options: []Option{{"isolation", "serializable", "serializable or snapshot"}},
		Valid: func(o Options) error {
			if v, ok := o["isolation"]; ok && v != "serializable" && v != "snapshot" {
				return fmt.Errorf("invalid isolation %q; expected serializable or snapshot", v)
			}
			return nil
		},
		ClaimFor: func(o Options) (string, string) {
			if o["isolation"] == "snapshot" {
				return "strong-snapshot-isolation", commitOrder
			}
			return "strict-serializable", commitOrder
		},
		Bugs: []Bug{
			{Name: "read-skew", Doc: "a read-only transaction takes a new snapshot for each read", Faults: always},
			{
				Name:   "lost-update",
				Doc:    "an append is not validated unless the transaction reads it back",
				Faults: always,
			},
			{Name: "write-skew", Doc: "reads are not validated, even if serializable", Faults: always},
			{
				Name:     "phantom",
				Doc:      "the rows that a scan returned are validated, but not its range",
				Faults:   always,
				Workload: "scans",
			},
			{
				Name:   "long-fork",
				Doc:    "read-only transactions see the commits of their own node before earlier ones of others",
				Faults: always,
			},
			{
				Name:   "aborted-read",
				Doc:    "read-only transactions see the appends of the last transaction that aborted on their node",
				Faults: always,
			},
		},
		New: func(c Config) (Node, error) {
			n := &txnNode{Config: c}
			dir := ""
			if c.ID == c.Nodes[0] {
				dir = c.Dir // only the first node keeps a journal
			}
			return n, n.log.open(dir)
		},
	}
}

// thinkTime is the pause before each step, so that transactions overlap.
const thinkTime = 2 * time.Millisecond

// txnNode is a node of kvtxn.
type txnNode struct {
	Config
	log commitLog
}

// Do runs one transaction, whose input is a list of steps. The hint commit_ts is the transaction's position in the
// log, or its snapshot if it only reads.
func (n *txnNode) Do(ctx context.Context, r Request) Reply {
	var steps []txnStep
	if json.Unmarshal(r.In, &steps) != nil || slices.ContainsFunc(steps, func(s txnStep) bool { return !s.valid() }) {
		return failed(`expected a list of steps such as ["r", key, null] and ["append", key, element]`)
	}
	ctx, cancel := context.WithTimeout(ctx, patience)
	defer cancel()
	t, err := n.execute(ctx, steps)
	if err != nil {
		// reason gives the error's text without network addresses, which differ from run to run.
		return failed("no snapshot: " + reason(err))
	}
	timestamp := t.Snapshot
	// Appends has all that the transaction writes, whether to lists or to rows.
	if len(t.Appends) > 0 {
		if err := n.askFirstNode(ctx, "commit", t, &timestamp); err != nil {
			return unknown("no response to the commit: " + reason(err))
		}
		if timestamp == conflictTimestamp {
			// for the bug aborted-read
			n.log.noteAborted(t)
			return failed("conflict")
		}
	}
	return Reply{Outcome: OK, Out: marshal(steps), Hints: map[string]any{"commit_ts": int64(timestamp)}}
}

// execute performs the steps on a fresh snapshot, stores each result in its step, and returns what is to be
// committed.
func (n *txnNode) execute(ctx context.Context, steps []txnStep) (_ commit, err error) {
	// The steps fill in t.commit: the elements to append, and the keys that must not have changed since the
	// snapshot. t.seen caches what they read.
	t := &execution{
		node:          n,
		seen:          map[string][]json.RawMessage{},
		commit:        commit{Node: n.ID, Appends: map[string][]json.RawMessage{}, Validate: map[string]bool{}},
		validateReads: n.Option("isolation", "serializable") == "serializable" && n.Bug != "write-skew",
	}
	// The bugs that return wrong reads affect only transactions that do not write.
	if !slices.ContainsFunc(steps, txnStep.writes) {
		t.bug = n.Bug
	}
	for i, s := range steps {
		if i == 0 || t.bug == "read-skew" {
			t.Snapshot, err = n.catchUp(ctx)
			if err != nil {
				return t.commit, err
			}
		}
		time.Sleep(thinkTime)
		// A step is [verb, key, value], and its result replaces the value.
		steps[i][2] = t.perform(s)
	}
	return t.commit, nil
}

// catchUp fetches the commits that this node lacks, and returns a snapshot that has all of them. A snapshot is a
// number of commits from the start of the log.
func (n *txnNode) catchUp(ctx context.Context) (snapshot int, err error) {
	var commits []commit
	from := n.log.length()
	if err := n.askFirstNode(ctx, "since", from, &commits); err != nil {
		return 0, err
	}
	n.log.extend(from, commits)
	return from + len(commits), nil
}

// askFirstNode sends a message to the first node, which may be this one, and decodes the response into out.
func (n *txnNode) askFirstNode(ctx context.Context, kind string, in, out any) error {
	if n.ID != n.Nodes[0] {
		return n.Peers.Call(ctx, n.Nodes[0], kind, in, out)
	}
	text, err := n.Peer(ctx, n.ID, kind, marshal(in))
	if err != nil {
		return err
	}
	return json.Unmarshal(text, out)
}

// Peer answers a message at the first node. "since" returns the commits from a position on, and "commit" validates
// and commits a transaction, and returns its timestamp. It responds only once all that it reveals is on disk.
func (n *txnNode) Peer(_ context.Context, _, kind string, body []byte) (response []byte, err error) {
	var t commit
	var at int
	switch first := n.ID == n.Nodes[0]; {
	case first && kind == "since" && json.Unmarshal(body, &at) == nil:
		response = marshal(n.log.since(at))
	case first && kind == "commit" && json.Unmarshal(body, &t) == nil:
		at, err = n.log.commit(t)
		response = marshal(at)
	default:
		err = fmt.Errorf("unexpected message %q", kind)
	}
	if err != nil {
		return nil, err
	}
	return response, n.log.journal.sync(n.log.journal.end())
}

// Status tells the harness who leads, how many commits this node has, and that it can serve clients.
func (n *txnNode) Status() Status {
	return Status{Leader: n.Nodes[0], Applied: int64(n.log.length()), Ready: true}
}

func (n *txnNode) Close() error { return n.log.journal.close() }

// commitOrder is the oracle of the store, in which every commit that writes gets a new timestamp.
const commitOrder = "commit-order:idle-writes=new"
