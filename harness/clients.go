package harness

import (
	"cmp"
	"context"
	"fmt"
	"slices"
	"sync"
	"sync/atomic"
	"time"

	"pinyon/engine/history"
	"pinyon/faultnet"
	"pinyon/harness/internal/async"
	"pinyon/harness/internal/runclock"
	"pinyon/harness/internal/workload"
	"pinyon/internal/algo"
	"pinyon/internal/phrase"
)

// load is the work of all clients of a run.
type load struct {
	cluster  *cluster
	clock    runclock.Clock
	recorder *history.Recorder
	work     *workload.Workload
	config   *Config
	observer *observer   // gathers the statistics; may be nil
	behind   func() bool // whether to wait before the next operation; nil unless the run is endless
	overtime func() bool // whether to go on past the duration, for up to maxOvertime; may be nil

	ids       atomic.Int64 // the last operation
	processes atomic.Int64 // the last process
	left      atomic.Int64 // operations that may still begin; below 0: none
	counts    [3]atomic.Int64

	unsent    atomic.Int64 // operations not recorded because Connect failed
	whyUnsent atomic.Value // the last such error, a string

	services   serviceLog
	sortOps    sync.Once // sets ops; see mixOps
	ops        workload.ServiceOps
	recovering *recoveryCheck // that of the final reads; nil if nothing is asked of the store
	readings   readings
	patience   time.Duration // for tests: replaces quietWithin, unless it is 0
}

// run lets every client work until ctx ends, the duration is over, or all
// operations have begun. It does not cut off what is in flight: that runs to
// its end or its own time-out.
func (l *load) run(ctx context.Context) {
	l.left.Store(int64(l.config.Ops))
	until := time.Now().Add(l.config.Duration)
	async.Each(l.cluster.topo.Clients, func(i int, c faultnet.Client) {
		l.client(ctx, c, l.work.Generator(i, c.Name), until)
	})
}

// maxOvertime bounds how long the load waits for a fault that is late.
const maxOvertime = 30 * time.Second

// hasTime reports whether a load that is planned to last until the given time may go on.
func (l *load) hasTime(until time.Time) bool {
	late := time.Since(until)
	return l.config.Endless != nil || late < 0 || late < maxOvertime && l.overtime != nil && l.overtime()
}

// more reports whether another operation may begin.
func (l *load) more(ctx context.Context, until time.Time) bool {
	for l.behind != nil && l.behind() && async.Sleep(ctx, 10*time.Millisecond) {
	}
	return ctx.Err() == nil && l.hasTime(until) && (l.config.Ops == 0 || l.left.Add(-1) >= 0) && l.recorder.Err() == nil
}

// client is one client: a process after the other, each of which ends with the
// first operation whose outcome it does not learn.
func (l *load) client(ctx context.Context, c faultnet.Client, gen *workload.Generator, until time.Time) {
	s := &session{load: l, name: c.Name, owner: history.String(c.Name), link: faultnet.Link{From: c.Name, To: c.Node}}
	defer s.close()
	pace := newPacer(l.config.Rate, len(l.cluster.topo.Clients), l.config.Think)
	for l.more(ctx, until) {
		op, err := gen.Next()
		if err != nil { // the target reports it
			return
		}
		r := s.do(op)
		gen.Observe(op, r)
		if r.Outcome != history.OK && !async.Sleep(ctx, 20*time.Millisecond) || !pace.wait(ctx) { // a refusing or dead node is not hammered
			return
		}
	}
}

// session is what a client is between two unknown outcomes: one process, one
// connection.
type session struct {
	*load
	name    string
	owner   history.Value // the client, across its processes; Absent for final reads
	link    faultnet.Link
	timeout time.Duration // of an operation; 0: the run's
	process int
	client  Client

	finalReads bool            // all its operations belong to final reads
	cutOff     context.Context // its end cuts an operation off; nil: nothing does
	held       *heldLines      // takes its lines in place of the recorder, unless it is nil
}

// lineWriter takes the two lines of each operation.
type lineWriter interface {
	Call(history.Called)
	End(history.Ended)
}

// lines returns where the session's operations are recorded.
func (s *session) lines() lineWriter {
	if s.held != nil {
		return s.held
	}
	return s.recorder
}

// limit returns the context of one operation, or of one attempt to connect.
func (s *session) limit(timeout time.Duration) (context.Context, context.CancelFunc) {
	return context.WithTimeout(cmp.Or(s.cutOff, context.Background()), max(timeout, s.config.Timeout))
}

func (s *session) close() {
	if s.client != nil {
		s.client.Close()
		s.client = nil
	}
}

// do carries out one operation and records both its ends.
func (s *session) do(op workload.Operation) workload.Result {
	if s.client == nil {
		s.process = int(s.processes.Add(1)) - 1
		began := s.clock.Now()
		ctx, cancel := s.limit(min(s.timeout, maxProbeTimeout))
		client, err := s.cluster.target.Connect(s.cluster.withRoutes(ctx, s.link), fmt.Sprintf("%s.%d", s.name, s.process), s.cluster.address(s.link))
		cancel()
		if err != nil { // the operation was never sent
			s.unsent.Add(1)
			s.whyUnsent.Store(err.Error())
			r := workload.Result{Outcome: history.Fail, Error: err.Error()}
			s.observer.unsent(s.link.To, op, began, err)
			s.noteService(op, began, r, false)
			return r
		}
		s.client = client
	}
	id := s.ids.Add(1) - 1
	ctx, cancel := s.limit(s.timeout)
	defer cancel()
	called := s.clock.Now()
	s.lines().Call(history.Called{ID: id, Process: s.process, Client: s.owner, F: op.F, Key: op.Key, In: op.In, Node: s.link.To, Time: called})
	r := workload.Result(s.client.Do(ctx, Operation(op)))
	s.lines().End(history.Ended{ID: id, Time: s.clock.Now(), Outcome: r.Outcome, Out: r.Out, Error: r.Error, Hints: r.Hints})
	s.counts[r.Outcome].Add(1)
	s.observer.returned(s.link.To, op, called, r)
	s.noteService(op, called, r, true)
	if r.Outcome == history.OK {
		s.cluster.counters.succeeded(called, s.work.Wrote(op, r))
		s.cluster.counters.served(s.link.To, time.Duration(s.clock.Now()-called))
	}
	if r.Outcome == history.Info {
		s.close() // the process retires: whether its operation happens later, nobody knows
	}
	return r
}

// quietWithin is how long a node that is to be read at the end may go without
// answering any such read.
const quietWithin = healWithin

// Unread are keys without a last read at one node.
type Unread struct {
	Node string
	Keys []string
	Why  string // of the last attempt
}

// lastReads reads every key at every node, once the store is quiet, and returns
// what could not be read, in the order of the nodes.
func (l *load) lastReads(ctx context.Context, f string) []Unread {
	nodes := l.cluster.topo.Nodes
	lists := make([]Unread, len(nodes))
	async.Each(nodes, func(i int, id string) { lists[i] = l.lastReadsAt(ctx, id, f) })
	return slices.DeleteFunc(lists, func(u Unread) bool { return len(u.Keys) == 0 })
}

// lastReadsAt is lastReads at one node. A read that fails is tried again after
// the other keys, less and less often, until the node has answered none for
// quietWithin, says that it never will, or is down. A node that has yet to recover gets the time of l.recovering
// instead. The script may need several operations for a key, as when a queue is read until it is empty.
func (l *load) lastReadsAt(ctx context.Context, id, f string) Unread {
	s, gen := l.adminSession(id)
	defer s.close()
	s.finalReads = true
	u := Unread{Node: id}
	left := algo.Identity(l.work.KeysUsed())
	patience := cmp.Or(l.patience, max(quietWithin, l.cluster.target.Claim().Startup/3)) // slow to start or recover
	pause, until := lastReadPause, time.Now().Add(patience)
	if l.work.Role(f) == workload.TakesAll { // a drain may be long, and one that times out can hide a loss
		s.timeout = patience
	}
	for failed := false; len(left) > 0; {
		recovering := l.recovering.stateAt(id, readService)
		if recovering == dutyOpen || failed && l.recovering != nil {
			l.recovering.bePatient(ctx, s)
		}
		if recovering == dutyOpen {
			until = time.Now().Add(patience)
		} else if failed && (recovering == dutyMissed || time.Now().After(until)) {
			break
		}
		r, p := s.lastRead(gen, f, int(left[0]))
		failed = p == workload.Stalled
		if failed {
			left, u.Why = append(left[1:], left[0]), r.Error
			if r.Never || l.cluster.isDown(id) || !async.Sleep(ctx, pause) {
				break
			}
			pause = min(2*pause, 4*lastReadPause)
			continue
		}
		if pause, until = lastReadPause, time.Now().Add(patience); p == workload.Finished {
			left = left[1:]
		}
	}
	u.Keys = phrase.Each(algo.Sorted(left), func(k int32) string { return l.work.DescribeKey(int(k)) })
	return u
}

// lastRead carries out the next operation of a key's final read.
func (s *session) lastRead(gen *workload.Generator, f string, key int) (r workload.Result, p workload.Progress) {
	op, err := gen.LastRead(f, key)
	if err != nil {
		return workload.Result{Error: err.Error(), Never: true}, workload.Stalled
	}
	if r, p = s.do(op), workload.Stalled; r.Outcome == history.OK {
		p, r.Error = gen.Progress(op, r), "it did not catch up"
	}
	if s.work.FinalReadRepeats() && r.Outcome == history.OK {
		s.readings.set(key, s.link.To, r.Out)
	}
	gen.Observe(op, r)
	return r, p
}

// lastReadPause is how long nothing is asked after an attempt that failed, the
// first time; it doubles up to four times that.
const lastReadPause = 25 * time.Millisecond

// pacer spaces the operations of one client: by its part of the rate of all,
// and by the time it thinks.
type pacer struct {
	gap, think time.Duration
	next       time.Time
}

func newPacer(rate float64, clients int, think time.Duration) *pacer {
	p := &pacer{think: think, next: time.Now()}
	if rate > 0 {
		p.gap = time.Duration(float64(time.Second) * float64(clients) / rate)
	}
	return p
}

// wait waits for the next operation's turn. A client that is late does not
// catch up with a burst.
func (p *pacer) wait(ctx context.Context) bool {
	if p.think > 0 && !async.Sleep(ctx, p.think) {
		return false
	}
	if p.gap == 0 {
		return true
	}
	p.next = p.next.Add(p.gap)
	if late := time.Now(); p.next.Before(late) {
		p.next = late
		return true
	}
	return async.Sleep(ctx, time.Until(p.next))
}
