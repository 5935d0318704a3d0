package clients

import (
	"context"
	"sync/atomic"
	"time"

	"pinyon/engine/history"
	"pinyon/faultnet"
	"pinyon/harness/internal/async"
	"pinyon/harness/internal/runclock"
	"pinyon/harness/internal/workload"
)

// Client is one connection to a node, which carries out operations one after the other.
type Client interface {
	// Do carries out one operation. ctx has a deadline. It returns Fail only for what provably had no effect.
	Do(ctx context.Context, op workload.Operation) workload.Result
	Close()
}

// ConnectFunc opens a connection over a link, for the process with the given name.
type ConnectFunc func(ctx context.Context, name string, link faultnet.Link) (Client, error)

// Settings say who works, for how long, and how fast.
type Settings struct {
	Clients  []faultnet.Client
	Duration time.Duration
	Endless  bool          // the duration does not apply
	Ops      int           // at most so many operations; 0: no limit
	Rate     float64       // operations a second of all clients together; 0: no limit
	Think    time.Duration // between two operations of a client
	Timeout  time.Duration // of one operation
}

// Load is the work of all clients of a run. Its exported fields must be set before the first operation.
type Load struct {
	Settings
	Connect  ConnectFunc
	Work     *workload.Workload
	Clock    runclock.Clock
	Recorder *history.Recorder
	Moves    *Moves // nil: each client stays with its node
	// KeepsTokens says that a client's SessionToken outlives a timeout, because the store's session does.
	KeepsTokens bool

	Listeners []func(Attempt) // are told of every attempt, from many goroutines at once
	Behind    func() bool     // whether to wait before the next operation; may be nil
	Overtime  func() bool     // whether to go on past the duration, for up to maxOvertime; may be nil

	ids       atomic.Int64 // the last operation
	processes atomic.Int64 // the last process
	left      atomic.Int64 // operations that may still begin; below 0: none
	counts    [3]atomic.Int64
}

// Count returns how many operations have ended with an outcome.
func (l *Load) Count(outcome history.Outcome) int64 { return l.counts[outcome].Load() }

// Run lets every client work until ctx ends, the duration is over, or all
// operations have begun. It does not cut off what is in flight: that runs to
// its end or its own time-out.
func (l *Load) Run(ctx context.Context) {
	l.left.Store(int64(l.Ops))
	until := time.Now().Add(l.Duration)
	async.Each(l.Clients, func(i int, c faultnet.Client) {
		l.client(ctx, c, l.Work.Generator(i, c.Name), until)
	})
}

// maxOvertime bounds how long the load waits for a fault that is late.
const maxOvertime = 30 * time.Second

// hasTime reports whether a load that is planned to last until the given time may go on.
func (l *Load) hasTime(until time.Time) bool {
	late := time.Since(until)
	return l.Endless || late < 0 || late < maxOvertime && l.Overtime != nil && l.Overtime()
}

// more reports whether another operation may begin.
func (l *Load) more(ctx context.Context, until time.Time) bool {
	for l.Behind != nil && l.Behind() && async.Sleep(ctx, 10*time.Millisecond) {
	}
	return ctx.Err() == nil && l.hasTime(until) && (l.Ops == 0 || l.left.Add(-1) >= 0) && l.Recorder.Err() == nil
}

// client is one client: a process after the other, each of which ends with the
// first operation whose outcome it does not learn.
func (l *Load) client(ctx context.Context, c faultnet.Client, gen *workload.Generator, until time.Time) {
	pace := newPacer(l.Rate, len(l.Clients), l.Think)
	_, number := gen.Client()
	mover := l.newMover(c, number, max(pace.gap, pace.think))
	defer mover.close()
	for l.more(ctx, until) {
		op, err := mover.next(ctx, gen)
		if err != nil { // the load has ended, or the target reports it
			return
		}
		r := mover.session.Do(op)
		mover.observe(r, gen)
		gen.Observe(op, r)
		if r.Outcome != history.OK && !async.Sleep(ctx, 20*time.Millisecond) || !pace.wait(ctx) { // a refusing or dead node is not hammered
			return
		}
	}
}
