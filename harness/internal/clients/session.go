package clients

import (
	"cmp"
	"context"
	"encoding/json"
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
	name    string        // of the client, or of the admin
	link    faultnet.Link
	process *process // a moving client's sessions at several nodes may share it
	client  Client
}

// process is a process of the history. The zero value has not begun yet.
type process struct {
	hasBegun bool
	number   int
	token    json.RawMessage // see SessionToken
}

func (p *process) begin(number int) {
	p.hasBegun = true
	p.number = number
}

// tokenKey is the key under which a context carries the result of SessionToken.
type tokenKey struct{}

// SessionToken returns, from the context of a ConnectFunc, the variable in which a connection can keep what a store's
// driver would take along to another node, such as the last position that it saw. It is cleared when the process ends,
// except by a timeout under Load.KeepsTokens.
func SessionToken(ctx context.Context) *json.RawMessage {
	token, _ := ctx.Value(tokenKey{}).(*json.RawMessage)
	return cmp.Or(token, new(json.RawMessage))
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
	return &Session{Lines: l.Recorder, load: l, name: name, process: &process{}, link: faultnet.Link{From: name, To: node}}
}

// Node returns the node to which the session sends its operations.
func (s *Session) Node() string { return s.link.To }

// limit returns the context of one operation, or of one attempt to connect.
func (s *Session) limit(timeout time.Duration) (context.Context, context.CancelFunc) {
	return context.WithTimeout(cmp.Or(s.CutOff, context.Background()), max(timeout, s.load.Timeout))
}

// Close ends the session's connection and its process. A further operation would begin new ones.
func (s *Session) Close() {
	*s.process = process{}
	if s.client != nil {
		s.client.Close()
		s.client = nil
	}
}

// connect opens a connection, whose number also names a process that begins with it.
func (s *Session) connect() error {
	number := s.load.nextProcess()
	ctx, cancel := s.limit(min(s.Timeout, maxConnectTimeout))
	defer cancel()
	ctx = context.WithValue(ctx, tokenKey{}, &s.process.token)
	client, err := s.load.Connect(ctx, fmt.Sprintf("%s.%d", s.name, number), s.link)
	if err != nil {
		return err
	}
	s.client = client
	if !s.process.hasBegun {
		s.process.begin(number)
	}
	return nil
}

func (l *Load) nextProcess() int { return int(l.processes.Add(1)) - 1 }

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
	if !s.process.hasBegun { // the last one has ended with a timeout at another node
		s.process.begin(l.nextProcess())
	}
	id := l.ids.Add(1) - 1
	ctx, cancel := s.limit(s.Timeout)
	defer cancel()
	called := l.Clock.Now()
	s.Lines.Call(history.Called{
		ID: id, Process: s.process.number, Client: s.owner, F: op.F, Key: op.Key, In: op.In,
		Node: s.link.To, Time: called,
	})
	r := s.client.Do(ctx, op)
	s.Lines.End(history.Ended{
		ID: id, Time: l.Clock.Now(), Outcome: r.Outcome, Out: r.Out, Error: r.Error, Hints: r.Hints,
	})
	l.counts[r.Outcome].Add(1)
	s.publish(Attempt{Op: op, Result: r, Called: called, Sent: true})
	if r.Outcome == history.Info {
		token := s.process.token
		s.Close()                                       // the process retires: whether its operation happens later, nobody knows
		if l.KeepsTokens && s.owner != history.Absent { // the admin's processes belong to no client
			s.process.token = token
		}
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
