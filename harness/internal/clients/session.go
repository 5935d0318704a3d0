package clients

// This file carries out single operations, and records them.

import (
	"cmp"
	"context"
	"fmt"
	"time"

	"pinyon/engine/history"
	"pinyon/faultnet"
	"pinyon/harness/internal/cluster"
	"pinyon/harness/internal/workload"
)

// maxConnectTimeout is the most to which a session's own timeout raises the time for connecting.
const maxConnectTimeout = 5 * time.Second

// Session is what a client is between two unknown outcomes: one process, one
// connection.
type Session struct {
	Timeout    time.Duration   // of an operation, if that is more than the run's
	CutOff     context.Context // its end cuts an operation off; nil: nothing does
	Lines      LineWriter      // where its operations are recorded; at first, the run's recorder
	FinalReads bool            // all its operations belong to final reads

	load    *Load
	owner   history.Value // the client, across its processes; Absent for the admin
	link    faultnet.Link
	process int
	client  Client
}

// LineWriter takes the two lines of each operation.
type LineWriter interface {
	Call(history.Called)
	End(history.Ended)
}

// Attempt is an operation that has ended, or for which a client could not connect.
type Attempt struct {
	Node             string
	Op               workload.Operation
	Result           workload.Result
	Called, Returned int64 // on the run's clock
	Sent             bool  // false if the client could not connect; the history then lacks the operation
	ByAdmin          bool  // it is no part of the load
	FinalRead        bool
}

// AdminSession returns a session whose link to a node no fault touches, and a generator of its operations.
func (l *Load) AdminSession(node string) (*Session, *workload.Generator) {
	return l.newSession(cluster.Admin, node), l.Work.Generator(0, cluster.Admin+"."+node)
}

func (l *Load) newSession(name, node string) *Session {
	return &Session{Lines: l.Recorder, load: l, link: faultnet.Link{From: name, To: node}}
}

// Node returns the node to which the session sends its operations.
func (s *Session) Node() string { return s.link.To }

// limit returns the context of one operation, or of one attempt to connect.
func (s *Session) limit(timeout time.Duration) (context.Context, context.CancelFunc) {
	return context.WithTimeout(cmp.Or(s.CutOff, context.Background()), max(timeout, s.load.Timeout))
}

// Close ends the session's connection. A further operation would open a new one.
func (s *Session) Close() {
	if s.client != nil {
		s.client.Close()
		s.client = nil
	}
}

// connect begins a new process.
func (s *Session) connect() error {
	s.process = int(s.load.processes.Add(1)) - 1
	ctx, cancel := s.limit(min(s.Timeout, maxConnectTimeout))
	defer cancel()
	client, err := s.load.Connect(ctx, fmt.Sprintf("%s.%d", s.link.From, s.process), s.link)
	if err == nil {
		s.client = client
	}
	return err
}

// Do carries out one operation and records both its ends.
func (s *Session) Do(op workload.Operation) workload.Result {
	l := s.load
	if s.client == nil {
		began := l.Clock.Now()
		if err := s.connect(); err != nil { // the operation was never sent
			r := workload.Result{Outcome: history.Fail, Error: err.Error()}
			s.publish(Attempt{Op: op, Result: r, Called: began})
			return r
		}
	}
	id := l.ids.Add(1) - 1
	ctx, cancel := s.limit(s.Timeout)
	defer cancel()
	called := l.Clock.Now()
	s.Lines.Call(history.Called{
		ID: id, Process: s.process, Client: s.owner, F: op.F, Key: op.Key, In: op.In, Node: s.link.To, Time: called,
	})
	r := s.client.Do(ctx, op)
	s.Lines.End(history.Ended{
		ID: id, Time: l.Clock.Now(), Outcome: r.Outcome, Out: r.Out, Error: r.Error, Hints: r.Hints,
	})
	l.counts[r.Outcome].Add(1)
	s.publish(Attempt{Op: op, Result: r, Called: called, Sent: true})
	if r.Outcome == history.Info {
		s.Close() // the process retires: whether its operation happens later, nobody knows
	}
	return r
}

// publish completes an attempt that has just ended, and passes it to the listeners.
func (s *Session) publish(a Attempt) {
	a.Node = s.link.To
	a.Returned = s.load.Clock.Now()
	a.ByAdmin = s.link.From == cluster.Admin
	a.FinalRead = s.FinalReads
	for _, listener := range s.load.Listeners {
		listener(a)
	}
}
