package clients

// This file decides to which node a moving client sends its next call.

import (
	"cmp"
	"context"
	"math/rand/v2"
	"slices"
	"sync/atomic"
	"time"

	"pinyon/engine/history"
	"pinyon/faultnet"
	"pinyon/harness/internal/async"
	"pinyon/harness/internal/workload"
)

const (
	// longestStay bounds the random time for which a client stays with a node that serves it.
	longestStay = time.Second
	// failuresToLeave is how many failures in a row make a client fail over. A single one may be an aborted transaction.
	failuresToLeave = 3
	// visitLead is how long before a node's return its visitors send their calls, unless the timeout is very short.
	visitLead = 100 * time.Millisecond
)

// Moves lets the clients of a load move between the nodes. Its exported fields must be set before the load begins.
type Moves struct {
	KeepSessions bool // a client that moves is one process of the history, instead of one at each node
	Seed         uint64
	Absences     Absences

	count atomic.Int64
}

// Count returns how many calls have succeeded at another node than the previous successful call of their client.
func (m *Moves) Count() int64 { return m.count.Load() }

// firstClientOf returns the name of the client that stays with a node while the others move.
func (l *Load) firstClientOf(node string) string {
	return l.Clients[slices.IndexFunc(l.Clients, func(c faultnet.Client) bool { return c.Node == node })].Name
}

// mover chooses the nodes of one client.
type mover struct {
	load     *Load
	stays    bool // the client never leaves its own node
	client   faultnet.Client
	session  *Session            // at the present node
	sessions map[string]*Session // by node
	pause    time.Duration       // the usual time between two calls of the client
	random   *rand.Rand
	leaveAt  time.Time
	visited  *absence // the latest that it has visited
	failures int      // in a row, at the present node
	servedBy string   // the node of its last successful call, or ""
}

// newMover returns the mover of a client. number is the client's index in l.Clients.
func (l *Load) newMover(client faultnet.Client, number int, pause time.Duration) *mover {
	m := &mover{load: l, client: client, sessions: map[string]*Session{}, pause: pause}
	m.session = m.sessionAt(client.Node)
	m.stays = l.Moves == nil || l.firstClientOf(client.Node) == client.Name
	if !m.stays {
		// The complement gives another stream of numbers than that of the client's operations.
		m.random = rand.New(rand.NewPCG(l.Moves.Seed, ^uint64(number)))
		m.beginStay()
	}
	return m
}

// sessionAt returns the client's session at a node. A client has a link only to its own node. At another, it shares the
// link of that node's first client, and so is on that node's side of every partition.
func (m *mover) sessionAt(node string) *Session {
	if s := m.sessions[node]; s != nil {
		return s
	}
	s := m.load.newSession(m.client.Name, node)
	s.owner = history.String(m.client.Name)
	if node != m.client.Node {
		s.link.From = m.load.firstClientOf(node)
		if m.load.Moves.KeepSessions {
			s.process = m.session.process
		}
	}
	m.sessions[node] = s
	return s
}

func (m *mover) close() {
	for _, s := range m.sessions {
		s.Close()
	}
}

// next makes the client's next operation, and points the session at the node that is to get it. It may wait for the
// moment to visit an absent node.
func (m *mover) next(ctx context.Context, gen *workload.Generator) (workload.Operation, error) {
	op, err := gen.Next()
	if err != nil || m.stays || gen.NeedsSameConnection(op) {
		return op, err
	}
	absences := &m.load.Moves.Absences
	lead := min(visitLead, m.load.Timeout/4)
	away := absences.endingWithin(2*lead + m.pause) // the call after this one could be too late
	if away == nil || away == m.visited {
		m.wander()
		return op, nil
	}
	m.visited = away
	op, err = gen.Prefer(op, func(other workload.Operation) bool { return absences.carriesNews(other, away) })
	if !slices.Contains(away.nodes, m.session.Node()) {
		m.moveToOneOf(away.nodes)
	}
	async.Sleep(ctx, time.Until(away.back)-lead)
	return op, cmp.Or(err, ctx.Err())
}

// wander moves the client to another node if its stay is over, or its node does not serve it.
func (m *mover) wander() {
	if m.failures < failuresToLeave && time.Now().Before(m.leaveAt) {
		return
	}
	// At an absent node, the client would learn nothing that it could take there at the end.
	var others []string
	for _, c := range m.load.Clients {
		if c.Node != m.session.Node() && !m.load.Moves.Absences.has(c.Node) && !slices.Contains(others, c.Node) {
			others = append(others, c.Node)
		}
	}
	if len(others) > 0 {
		m.moveToOneOf(others)
	}
}

func (m *mover) moveToOneOf(nodes []string) {
	m.session = m.sessionAt(nodes[m.random.IntN(len(nodes))])
	m.beginStay()
}

func (m *mover) beginStay() {
	m.failures = 0
	m.leaveAt = time.Now().Add(time.Duration(m.random.Int64N(int64(longestStay))))
}

// observe takes note of the result of a call.
func (m *mover) observe(r workload.Result, gen *workload.Generator) {
	if m.load.Moves != nil && gen.CanPrefer() {
		m.load.Moves.Absences.noteOutput(r.Out)
	}
	if node := m.session.Node(); r.Outcome == history.OK && node != m.servedBy {
		if m.servedBy != "" {
			m.load.Moves.count.Add(1)
		}
		m.servedBy = node
	}
	switch {
	case m.session.client == nil: // the call has timed out, or the client could not connect
		m.failures = failuresToLeave
	case r.Outcome == history.Fail:
		m.failures++
	default:
		m.failures = 0
	}
}
