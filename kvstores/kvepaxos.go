package kvstores

import (
	"context"
	"errors"
	"fmt"
	"slices"
	"sync"
	"sync/atomic"
	"time"
)

// Times of the protocol.
const (
	epaxosTick   = 20 * time.Millisecond
	epaxosGrace  = 5 * time.Millisecond   // for which the fast path waits for those that a majority does not need
	epaxosFetch  = 50 * time.Millisecond  // without a commit that others depend on: ask for it
	epaxosDead   = 200 * time.Millisecond // without a commit: its own node, and then the others, decide it
	epaxosQueue  = 2 * time.Millisecond   // revisited: how far ahead the time is at which all shall order a request
	epaxosLate   = 15 * time.Millisecond  // with blind-write-no-conflict: how long news of a put may take its time
	epaxosQueued = 20 * time.Millisecond  // revisited: how long a replica whose clock is behind waits for that time
)

// The mistakes.
const (
	noTieBreak    = "no-tie-break"
	skipCommitted = "skip-uncommitted-dependency"
	blindWrites   = "blind-write-no-conflict"
)

// kvepaxos never discards an instance, so its restarts get slower over time. If a node's
// operations overtake each other, deps may name a later instance of the same replica.
func kvepaxos() Store {
	return epaxosStore("kvepaxos", "epaxos", false,
		"a leaderless state machine ordered by dependencies (EPaxos)\n"+
			"The receiving node numbers the request and broadcasts it. Each node adds the conflicting requests it knows (same key, not both gets) and a higher seq. If all agree, the request commits; otherwise a majority first accepts the union of a majority's replies. "+
			"A request waits for every instance up to its dependencies, whatever the key. Once those are committed, each strongly connected component executes in dependency order, and internally by seq, then replica. "+
			"The fast path needs all nodes rather than the paper's smaller quorum, so any node can recover a dead node's instances with plain Paxos. "+
			"Hints: replica (its index among the sorted names), inst (from 0), seq, deps (an instance of each replica, or -1), and pos (always 0, since there are no batches). "+
			"Moraru, Andersen, Kaminsky, \"There Is More Consensus in Egalitarian Parliaments\", SOSP 2013; with two ballots per instance, following Sutra, \"On the correctness of Egalitarian Paxos\", 2020.")
}

func kvepaxosRevisited() Store {
	return epaxosStore("kvepaxos-revisited", "epaxos-revisited", true,
		"kvepaxos with timestamp-ordered queuing, which reduces conflicts\n"+
			"A request waits only for the writes of its key, so nothing waits for a get. "+
			"The receiving node schedules each request 2 ms ahead. Other nodes wait for that time by their own clocks, for at most 20 ms. Clock skew causes conflicts but never affects correctness. The hint timestamp is that time in µs. "+
			"Tollman, Park, Ousterhout, \"EPaxos Revisited\", NSDI 2021, section 5.2 (timestamp-ordered queuing).")
}

func epaxosStore(name, oracle string, queued bool, doc string) Store {
	return Store{
		Name: name, Majority: true, Leaderless: true, Doc: doc, Model: "kv", Claim: "linearizable", Oracle: oracle,
		Options: []Option{hintsOption},
		Bugs:    epaxosBugs(queued),
		New:     func(c Config) (Node, error) { return newEpaxos(c, queued) },
	}
}

func epaxosBugs(queued bool) []Bug {
	skips := Bug{Name: skipCommitted, Faults: []string{"none", "flaky", "chaos"}, Hidden: true,
		Doc: "a get executes before all its dependencies are committed. It misses an unacknowledged write that precedes it in dependency order."}
	blind := Bug{Name: blindWrites, Faults: []string{"none", "flaky", "chaos"},
		Doc: "puts do not conflict with each other, and their commits are sent 15 ms late. Nodes execute them in arrival order and diverge."}
	if queued {
		return []Bug{skips, blind}
	}
	return []Bug{skips, blind, {Name: noTieBreak, Faults: []string{"none", "flaky", "chaos"},
		Doc: "mutually dependent requests execute in commit arrival order instead of by seq and replica. Nodes diverge, and a get misses a preceding write."}}
}

// epaxos is one replica. Replicas go by their index among the sorted nodes,
// instances of each from 0.
type epaxos struct {
	*circle
	self int

	lock    sync.Mutex // guards all that follows
	journal *journal
	epaxosLog
	run       epaxosExecution
	waiting   map[epaxosID][]chan Reply
	asked     map[operation]epaxosID // the instance of a request, as far as it is known here
	leading   map[epaxosID]bool      // this node is deciding it
	later     map[epaxosID]time.Time // when it will try to
	stuck     []time.Time            // by replica: since when its next commit is missed
	stuckAt   []int64
	fetching  bool
	fetchTurn int

	recovering int          // recoveries in progress
	window     int          // how many may run besides the first
	fastAgreed atomic.Int64 // committed without an accept, for tests
}

// epaxosID names an instance.
type epaxosID struct {
	Replica int   `json:"r"`
	Inst    int64 `json:"i"`
}

func newEpaxos(c Config, queued bool) (Node, error) {
	e, err := makeEpaxos(c, queued)
	if err != nil {
		return nil, err
	}
	e.advance()
	e.every(epaxosTick, e.tick)
	return e, nil
}

// makeEpaxos is a replica that does nothing by itself yet.
func makeEpaxos(c Config, queued bool) (*epaxos, error) {
	n := len(c.Nodes)
	e := &epaxos{circle: newCircle(c), self: slices.Index(c.Nodes, c.ID),
		epaxosLog: newEpaxosLog(n, c.Bug == blindWrites), run: epaxosExecution{state: Machine{}, done: map[operation]bool{}},
		waiting: map[epaxosID][]chan Reply{}, asked: map[operation]epaxosID{},
		leading: map[epaxosID]bool{}, later: map[epaxosID]time.Time{}, stuck: make([]time.Time, n), stuckAt: make([]int64, n)}
	e.revisited = queued
	var err error
	e.journal, err = openJournal(c.Dir, "epaxos", decoding(e.replay))
	return e, err
}

// Do numbers a request among this node's instances, has it decided, and answers
// once it is executed here. What was numbered may come to be executed whatever
// this node sees of it, and a get stands in everybody's dependencies, so all
// that is not executed in time is unknown.
func (e *epaxos) Do(ctx context.Context, r Request) Reply {
	if why := Check(r); why != "" {
		return failed(why)
	}
	ctx, cancel := context.WithTimeout(ctx, patience)
	defer cancel()
	reply, err := e.begin(r)
	if err != nil {
		return unknown(err.Error())
	}
	select {
	case a := <-reply:
		return a
	case <-ctx.Done():
		return unknown("timed out waiting for execution")
	case <-e.life.Done():
		return unknown("the node is stopping")
	}
}

// begin starts an instance for r, or joins the one that this node knows of it.
func (e *epaxos) begin(r Request) (<-chan Reply, error) {
	reply := make(chan Reply, 1)
	r.Carried = nil
	e.lock.Lock()
	if id, known := e.asked[r.operation()]; known && r.Client != "" {
		if x := e.at(id); x != nil && x.executed {
			reply <- e.hinted(x)
		} else {
			e.waiting[id] = append(e.waiting[id], reply)
		}
		e.lock.Unlock()
		return reply, nil
	}
	x := e.reserve(r)
	e.waiting[x.ID] = append(e.waiting[x.ID], reply)
	e.leading[x.ID] = true
	end, err := e.keep(x)
	m := epaxosMessage{ID: x.ID, epaxosValue: x.epaxosValue}
	e.lock.Unlock()
	if err = errors.Join(err, e.journal.sync(end)); err != nil {
		return nil, err
	}
	e.spawn(func() {
		if err := e.lead(m); err != nil {
			fmt.Fprintf(e.Log, "%s: instance %v: %v\n", e.ID, m.ID, err)
		}
		e.rest(m.ID)
	})
	return reply, nil
}

// reserve makes this node's next instance; held. With queues the replicas order
// the request later, this one as all others; otherwise this one does now.
func (e *epaxos) reserve(r Request) *epaxosEntry {
	x := &epaxosEntry{ID: epaxosID{e.self, int64(len(e.space[e.self]))}, touched: time.Now()}
	x.Request, x.Deps = &r, e.none()
	if e.revisited {
		x.Time = e.Clock.Now().Add(epaxosQueue).UnixMicro()
		return x
	}
	x.Seq, x.Deps = e.conflicts(x.ID, x.epaxosValue)
	x.Stage = preAccepted
	return x
}

// hinted is the reply of an executed entry; held.
func (e *epaxos) hinted(x *epaxosEntry) Reply {
	r := x.reply
	if r.Outcome != OK || e.Option("hints", "on") == "off" {
		return r
	}
	r.Hints = map[string]any{"replica": x.ID.Replica, "inst": x.ID.Inst, "seq": x.Seq, "deps": slices.Clone(x.Deps)}
	r.Hints["pos"] = 0 // every batch has one request
	if e.revisited {
		r.Hints["timestamp"] = x.Time
	}
	return r
}

func (e *epaxos) Peer(_ context.Context, _, kind string, body []byte) ([]byte, error) {
	switch kind {
	case "preaccept":
		return served(body, e.preAccept)
	case "accept":
		return served(body, e.accept)
	case "prepare":
		return served(body, e.prepare)
	case "commit":
		return served(body, func(m epaxosMessage) (bool, error) { return true, e.learn(m) })
	case "fetch":
		return served(body, e.fetched)
	}
	return nil, fmt.Errorf("unexpected message %q", kind)
}

func (e *epaxos) Status() Status {
	e.lock.Lock()
	defer e.lock.Unlock()
	return Status{Ready: true, Applied: e.run.count}
}

func (e *epaxos) Close() error { return errors.Join(e.circle.Close(), e.journal.close()) }
