package dbproxy

// This file logs the statements of all connections, and pauses one of them.

import (
	"context"
	"fmt"
	"slices"
	"sync"
	"sync/atomic"
	"time"

	"pinyon/internal/dbproxy/wire"
)

const (
	// MaxLog is the number of statements after which the log takes no more.
	MaxLog = 20_000
	// maxPause ends the pause of a search that hangs or is suspended.
	maxPause = time.Minute
)

type gate struct {
	pauseLimit time.Duration
	isOpen     atomic.Bool // a search is connected

	mutex sync.Mutex
	log   []entry
	// lastSeen has the time of the latest statement of each shape, from knownSince on.
	lastSeen   map[string]time.Time
	knownSince time.Time
	pause      *pause // nil unless a point is armed or reached
}

type entry struct {
	statement  *Statement
	connection int
	ticket     *wire.Ticket
}

type pause struct {
	Point    // Nth counts down, and is negative once the point is reached
	onHold   func()
	released chan struct{}
}

// open starts logging.
func (g *gate) open() {
	g.mutex.Lock()
	defer g.mutex.Unlock()
	g.lastSeen = map[string]time.Time{}
	g.knownSince = time.Now()
	g.isOpen.Store(true)
}

// close stops logging, and ends any pause.
func (g *gate) close() {
	g.release()
	g.mutex.Lock()
	defer g.mutex.Unlock()
	g.isOpen.Store(false)
	g.log = nil
	g.lastSeen = nil
}

// begin empties the log, and arms the point unless it is nil. onHold is called when the pause there begins.
func (g *gate) begin(point *Point, onHold func()) {
	g.mutex.Lock()
	defer g.mutex.Unlock()
	g.log = nil
	if point != nil {
		g.pause = &pause{Point: *point, onHold: onHold, released: make(chan struct{})}
	}
}

// release ends the pause, and disarms its point.
func (g *gate) release() {
	g.mutex.Lock()
	defer g.mutex.Unlock()
	if g.pause != nil {
		close(g.pause.released)
		g.pause = nil
	}
}

// observe logs a statement. If it is at the armed point, its ticket has a pause, which may warn.
func (g *gate) observe(s *Statement, connection int, warn func(string)) *wire.Ticket {
	if !g.isOpen.Load() {
		return nil
	}
	g.mutex.Lock()
	defer g.mutex.Unlock()
	if g.lastSeen == nil { // it has been closed meanwhile
		return nil
	}
	ticket := &wire.Ticket{}
	if len(g.log) < MaxLog {
		g.log = append(g.log, entry{statement: s, connection: connection, ticket: ticket})
	}
	now := time.Now()
	if len(g.lastSeen) >= MaxLog {
		clear(g.lastSeen)
		g.knownSince = now
	}
	g.lastSeen[s.Shape] = now
	if p := g.pause; p != nil && p.Shape == s.Shape {
		if p.Nth == 0 {
			ticket.HoldsReply = p.HoldsReply
			ticket.Pause = func(gone <-chan struct{}) { g.hold(p, gone, warn) }
		}
		p.Nth--
	}
	return ticket
}

// hold waits until the pause is released, its connection is gone, or it has lasted too long.
func (g *gate) hold(p *pause, gone <-chan struct{}, warn func(string)) {
	select {
	case <-p.released: // while the reply was on its way
		return
	default:
	}
	go p.onHold() // it writes to the search, which may not be reading
	select {
	case <-p.released:
	case <-gone:
	case <-time.After(g.pauseLimit):
		warn(fmt.Sprintf("ended a pause after %v, because the search did not end it", g.pauseLimit))
	}
}

// awaitQuiet waits until only statements with the ignored shapes have come for the time quiet, but at most for limit.
func (g *gate) awaitQuiet(ctx context.Context, quiet, limit time.Duration, ignored []string) {
	deadline := time.Now().Add(limit)
	for {
		wait := min(time.Until(g.lastActivity(ignored).Add(quiet)), time.Until(deadline))
		if wait <= 0 {
			return
		}
		select {
		case <-time.After(wait):
		case <-ctx.Done():
			return
		}
	}
}

func (g *gate) lastActivity(ignored []string) time.Time {
	g.mutex.Lock()
	defer g.mutex.Unlock()
	last := g.knownSince
	for shape, seen := range g.lastSeen {
		if seen.After(last) && !slices.Contains(ignored, shape) {
			last = seen
		}
	}
	return last
}

// statements returns a copy of the log.
func (g *gate) statements() []Statement {
	g.mutex.Lock()
	defer g.mutex.Unlock()
	statements := make([]Statement, len(g.log))
	for i, e := range g.log {
		statements[i] = *e.statement
		statements[i].Connection = e.connection
		e.ticket.Describe(&statements[i])
	}
	return statements
}
