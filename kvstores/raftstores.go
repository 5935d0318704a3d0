package kvstores

// raftStores are the stores on top of one replicated log. They share one node
// (raftNode) and differ in what they call their hints, in how they read, and in
// the mistakes that they offer.
func raftStores() []Store {
	list := []Store{kvraft(), kvholipaxos(), kvredisraft(), kvetcd(), kvfollower(), kvlog(), kvskyros()}
	for i := range list {
		list[i].HasState = true
	}
	return list
}

// raftFlavor is what makes one of these stores out of the node.
type raftFlavor struct {
	// entry and read name the hints: of a request that has an entry of its own
	// in the log, and of a read at a replica whose last applied entry this is.
	entry, read func(term, index uint64) map[string]any
	// revisions: the hints are etcd's instead.
	revisions bool
	// logged: reads are entries too.
	logged bool
	// stale is how stale reads may be; nil: not at all.
	stale *staleness
	// observe, if set, is told of every command that is carried out, in the loop, and must
	// be quick. The log is then never cut, because what observe knows is not in the snapshot.
	observe func(placed)
}

var hintsOption = Option{"hints", "on", "off: omit hints from responses (to measure their overhead)"}

func kvraft() Store {
	return Store{
		Name: "kvraft", Majority: true,
		Doc: `Raft (go.etcd.io/raft) with a write-ahead log and ReadIndex reads
Any node takes requests. A write is a log entry, acknowledged once the receiving
node has applied it. The replicated state keeps each client's last result, so a
request retried after a failover is applied once. Reads bypass the log using
ReadIndex (Ongaro, Consensus: Bridging Theory and Practice, 2014, section 6.4).
Hints, across the whole store: index and term identify the request's entry or, for
a get, the last entry the replica had applied. A write precedes a get with the
same index.`,
		Model: "kv", Claim: "linearizable", Oracle: "raft",
		Options: []Option{hintsOption},
		Bugs:    append(raftBugs(), replicaBugs()...),
		New:     func(c Config) (Node, error) { return newRaftNode(c, raftFlavor{entry: raftHints, read: raftHints}) },
	}
}

func raftHints(term, index uint64) map[string]any {
	return map[string]any{"term": term, "index": index}
}

func kvholipaxos() Store {
	return Store{
		Name: "kvholipaxos", Majority: true,
		Doc: `kvraft with HoliPaxos hints: every request is a log instance
Gets are instances too, so all requests are totally ordered.
Hints: instance is the log position; ballot is the term of the proposal. A request
retried after a leader change returns its first instance, where it was applied.`,
		Model: "kv", Claim: "linearizable", Oracle: "holipaxos",
		Options: []Option{hintsOption},
		Bugs:    []Bug{retryTwice("kvholipaxos")},
		New: func(c Config) (Node, error) {
			hints := func(term, index uint64) map[string]any { return map[string]any{"instance": index, "ballot": term} }
			return newRaftNode(c, raftFlavor{entry: hints, read: hints, logged: true})
		},
	}
}

func kvredisraft() Store {
	return Store{
		Name: "kvredisraft", Majority: true,
		Doc: `kvraft with Redis Raft hints: log index for writes, applied index for reads
Hints: logidx is the request's entry; applied is the last entry the replica had
applied when it responded (for a write, its own). A get or failed cas is ordered
by applied.`,
		Model: "kv", Claim: "linearizable", Oracle: "redisraft",
		Options: []Option{hintsOption},
		Bugs:    []Bug{noReadIndex()},
		New: func(c Config) (Node, error) {
			return newRaftNode(c, raftFlavor{
				entry: func(_, index uint64) map[string]any { return map[string]any{"logidx": index, "applied": index} },
				read:  func(_, index uint64) map[string]any { return map[string]any{"applied": index} },
			})
		},
	}
}

func kvetcd() Store {
	return Store{
		Name: "kvetcd", Majority: true,
		Doc: `kvraft with etcd hints: the revision of the store and of the value read
Hints: revision counts the changes the replica had applied when it responded; a
failed cas or a delete of an absent key is not a change. For a get, mod_revision
is the revision of the write it saw.`,
		Model: "kv", Claim: "linearizable", Oracle: "etcd",
		Options: []Option{hintsOption},
		Bugs:    []Bug{retryTwice("kvetcd"), noReadIndex()},
		New: func(c Config) (Node, error) {
			return newRaftNode(c, raftFlavor{entry: raftHints, read: raftHints, revisions: true})
		},
	}
}
