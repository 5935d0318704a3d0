package kvstores

import (
	"fmt"
	"maps"
	"slices"
	"time"

	"go.etcd.io/raft/v3"
	"go.etcd.io/raft/v3/raftpb"
)

// lateBytes is what lose-buffered-log gathers before it writes.
const lateBytes = 256 << 10

// raftBugs are the mistakes of kvraft.
func raftBugs() []Bug {
	return []Bug{
		{Name: "stale-lease-read", Doc: `the leader serves reads under a lease, without contacting a majority
The lease lasts 150 ms from the last heartbeat responses, by the node's own clock
sampled once per tick, and is never shortened. A leader that was paused, or whose
clock was set back, trusts it for too long.`, Faults: []string{"leader-clock", "pause", "clock", "chaos"}},
		noReadIndex(),
		retryTwice("kvraft"),
		{Name: "ack-before-commit", Doc: `the leader acknowledges a request once it is in its own log, before it commits
The result is computed from the preceding entries of that log.`,
			Faults: []string{"isolate-leader", "halves", "kill", "chaos"}},
		{Name: "lose-unsynced-log", Doc: `the log is written but never synced
A kill loses nothing, because the kernel has the data. After a power failure a node
restarts without its latest entries and votes.`, Faults: []string{"power"}},
		{Name: "lose-buffered-log", Doc: fmt.Sprintf(`the log is reported as synced but stays in memory until it reaches %d KiB
A killed node restarts without its latest entries and votes, and campaigns early
(without PreVote). This may show when a majority is killed, and always shows when
all nodes are.`, lateBytes>>10),
			Faults: []string{"kill-all", "kill", "chaos"}},
		{Name: "stale-leader-cas", Doc: `a node that believes it is the leader decides a cas from its own log
It never checks its quorum, so it does not notice losing its majority.`, Faults: []string{"isolate-leader", "halves", "one-way", "chaos"}},
		{
			Name: "hang-after-restart",
			Doc: `a node that has restarted never answers a client again
It still answers pings and takes part in Raft, so the other nodes carry on.`,
			Faults:      []string{"kill", "kill-all"},
			Unavailable: true,
		},
		{
			Name: "no-reelection",
			Doc: `the election timer stops for good once a first leader has been elected
A leader that loses its majority steps down, and nobody replaces it.`,
			Faults:      []string{"isolate-leader"},
			Unavailable: true,
		},
	}
}

func noReadIndex() Bug {
	return Bug{Name: "no-read-index", Doc: `a node that believes it is the leader serves reads without contacting a majority
It never checks its quorum, so it does not notice losing its majority.`, Faults: []string{"isolate-leader", "pause", "halves", "chaos"}}
}

func retryTwice(store string) Bug {
	return Bug{Name: "apply-retry-twice", Doc: `requests are not deduplicated, so a retried proposal is applied twice
This shows when a proposal and its retry both reach the log.`,
		Faults: []string{"slow-one", "flaky", "pause", "chaos"}, Hidden: store == "kvholipaxos"}
}

// clings reports whether the mistake includes that a leader without a majority
// goes on believing.
func (n *raftNode) clings() bool {
	return n.config.Bug == "no-read-index" || n.config.Bug == "stale-leader-cas"
}

// electionTimerStopped reports whether the bug no-reelection keeps this node from counting ticks. An applied entry
// shows that there has been a leader.
func (n *raftNode) electionTimerStopped() bool {
	return n.config.Bug == "no-reelection" && n.state.Index > 0 && n.raw.BasicStatus().RaftState != raft.StateLeader
}

// answerEarly is the mistakes that answer from the leader's own log, before
// anything is committed; entries are those just appended.
func (n *raftNode) answerEarly(entries []*raftpb.Entry) {
	only := ""
	switch n.config.Bug {
	case "ack-before-commit":
	case "stale-leader-cas":
		only = "cas"
	default:
		return
	}
	if n.raw.BasicStatus().RaftState != raft.StateLeader {
		return
	}
	for _, e := range entries {
		p, err := place(e)
		if err != nil || p.Request == nil || only != "" && p.F != only || len(n.waiting[p.operation()]) == 0 {
			continue
		}
		if r, known := n.speculate(p); known {
			for _, a := range n.waiting[p.operation()] {
				n.reply(a, r)
			}
		}
		n.keep(p.operation(), n.waiting[p.operation()])
	}
}

// speculate is the result that p will have if everything before it in the log
// of this node is committed.
func (n *raftNode) speculate(p placed) (result, bool) {
	guess := raftState{Data: Machine{}, Clients: map[string]result{}, twice: true}
	if v, ok := n.state.Data[p.Key]; ok {
		guess.Data[p.Key] = v
	}
	entries, err := n.storage.Entries(n.state.Index+1, p.index, 1<<62)
	if err != nil && p.index > n.state.Index+1 {
		return result{}, false
	}
	for _, e := range entries {
		if before, err := place(e); err == nil && before.Request != nil && before.Key == p.Key {
			guess.apply(before)
		}
	}
	return guess.apply(p), true
}

// stepForgetful is Step for a node that may have lost what it had promised to
// keep: where raft would notice and stop, it goes on with what it has.
func (n *raftNode) stepForgetful(m *raftpb.Message) {
	defer func() {
		if why := recover(); why != nil {
			fmt.Fprintf(n.config.Log, "%s: ignored: %v\n", n.config.ID, why)
		}
	}()
	if last, err := n.storage.LastIndex(); err == nil && m.GetType() == raftpb.MsgHeartbeat && m.GetCommit() > last {
		m.Commit = new(last)
	}
	_ = n.raw.Step(m)
}

// lease is what stale-lease-read goes by.
type lease struct {
	now   time.Time // the node's clock, as of the last tick
	acks  map[uint64]time.Time
	until time.Time
}

// heard renews the lease when a majority has answered the leader, and gives it
// up when another node leads.
func (n *raftNode) heard(m *raftpb.Message) {
	if n.config.Bug != "stale-lease-read" {
		return
	}
	l, s := &n.lease, n.raw.BasicStatus()
	switch m.GetType() {
	case raftpb.MsgHeartbeat, raftpb.MsgApp, raftpb.MsgSnap:
		if m.GetTerm() >= s.GetTerm() {
			*l = lease{now: l.now}
		}
	case raftpb.MsgHeartbeatResp, raftpb.MsgAppResp:
		if s.RaftState != raft.StateLeader || m.GetTerm() != s.GetTerm() {
			return
		}
		if l.acks == nil {
			l.acks = map[uint64]time.Time{}
		}
		l.acks[m.GetFrom()] = n.config.Clock.Now()
		times := slices.SortedFunc(maps.Values(l.acks), func(a, b time.Time) int { return b.Compare(a) })
		if others := n.config.Majority() - 1; others > 0 && len(times) >= others {
			if until := times[others-1].Add(electionTicks * raftTick); until.After(l.until) {
				l.until = until
			}
		}
	}
}
