package route

import (
	"context"
	"time"

	"pinyon/harness/adapter"
)

// RefusedPause follows a failure to connect, since a flood of connections would slow a recovering server.
const RefusedPause = 100 * time.Millisecond

// Pause waits for d, or until ctx ends.
func Pause(ctx context.Context, d time.Duration) {
	select {
	case <-ctx.Done():
	case <-time.After(d):
	}
}

// Conns is one client's set of connections, of type C, to the nodes of a store. It opens each when it is first
// needed. An adapter's client embeds it, and sets Session, Dial and HangUp.
type Conns[C any] struct {
	adapter.Session
	Dial   func(ctx context.Context, address string) (C, error) // opens a connection
	HangUp func(C)                                              // closes one

	open map[string]C // by node
	last string       // the node of the last call of To
}

// To returns the connection to a node, which it opens if necessary. After an error nothing has been sent, so the
// operation has certainly failed.
func (c *Conns[C]) To(ctx context.Context, node string) (C, error) {
	c.last = node
	if conn, ok := c.open[node]; ok {
		return conn, nil
	}
	conn, err := c.Dial(ctx, c.Addr(node))
	if err != nil {
		Pause(ctx, RefusedPause)
		return conn, err
	}
	if c.open == nil {
		c.open = map[string]C{}
	}
	c.open[node] = conn
	return conn, nil
}

// Served adds to a successful result the hint "server", with the node that the last call of To named, if that is not
// the client's own node.
func (c *Conns[C]) Served(r adapter.Result) adapter.Result {
	if r.Error == "" && c.last != c.Node {
		if r.Hints == nil {
			r.Hints = adapter.Hints{}
		}
		r.Hints["server"] = c.last
	}
	return r
}

// Drop closes the connection to a node, so that To dials again.
func (c *Conns[C]) Drop(node string) {
	if conn, ok := c.open[node]; ok {
		c.HangUp(conn)
		delete(c.open, node)
	}
}

// Close closes all connections.
func (c *Conns[C]) Close() {
	for node := range c.open {
		c.Drop(node)
	}
}
