// Package route holds a client's connections to a store that has one primary.
package route

import (
	"context"
	"time"

	"pinyon/harness/adapter"
)

// Conns opens a session's connection to each node when it is first needed.
type Conns[C any] struct {
	adapter.Session
	Dial   func(ctx context.Context, node, address string) (C, error)
	HangUp func(C)

	open map[string]C
	last string // the node of the last call of To
}

// To returns the connection to a node. After an error, nothing has been sent.
func (c *Conns[C]) To(ctx context.Context, node string) (C, error) {
	c.last = node
	if conn, ok := c.open[node]; ok {
		return conn, nil
	}
	conn, err := c.Dial(ctx, node, c.Addr(node))
	if err != nil {
		select { // a flood of connections would slow a recovering server
		case <-ctx.Done():
		case <-time.After(100 * time.Millisecond):
		}
		return conn, err
	}
	if c.open == nil {
		c.open = map[string]C{}
	}
	c.open[node] = conn
	return conn, nil
}

// Served adds the hint "server" if the last connection used was to another node
// than the session's, which is the one that the history records.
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
