package main

import (
	"cmp"
	"context"
	"errors"
	"fmt"
	"io"
	"log"
	"net"
	"time"

	"github.com/go-zookeeper/zk"

	"pinyon/harness/adapter"
)

// client is one session on one connection. It never reconnects, because the
// library would silently replace an expired session.
type client struct {
	conn      *zk.Conn
	tap       *tap
	syncReads bool
}

func (s *store) connect(ctx context.Context, session adapter.Session) (adapter.Client, error) {
	socket, err := new(net.Dialer).DialContext(ctx, "tcp", session.Address)
	if err != nil {
		return nil, err
	}
	c := client{tap: &tap{Conn: socket}, syncReads: s.options["reads"] == "sync"}
	same := func(string, string, time.Duration) (net.Conn, error) { return c.tap, nil } // closed on any later call
	var events <-chan zk.Event
	c.conn, events, err = zk.Connect([]string{session.Address}, 30*time.Second, zk.WithDialer(same), zk.WithLogger(log.New(io.Discard, "", 0)))
	if err != nil {
		socket.Close()
		return nil, err
	}
	defer context.AfterFunc(ctx, c.Close)()
	for event := range events {
		if event.State == zk.StateHasSession {
			return c, nil
		} else if event.State == zk.StateDisconnected {
			break
		}
	}
	c.Close()
	return nil, cmp.Or(ctx.Err(), errors.New("the server is down or has no quorum"))
}

// Close also ends a request in flight. The session is left to expire.
func (c client) Close() {
	c.tap.Close()
	go c.conn.Close() // waits up to a second for the server
}

func (c client) Do(ctx context.Context, op adapter.Op) adapter.Result {
	defer context.AfterFunc(ctx, c.Close)()
	var out any
	var err error
	hints := adapter.Hints{}
	switch op.F {
	case "get":
		out, err = c.get("/"+op.Key, hints)
	case "put":
		err = c.put("/"+op.Key, op.In)
	default:
		return adapter.Fail(fmt.Errorf("unknown operation %q", op.F))
	}
	if err != nil {
		return adapter.Info(cmp.Or(ctx.Err(), err))
	}
	hints["zxid"] = c.tap.zxid.Load()
	return adapter.OK(out, hints)
}

func (c client) get(path string, hints adapter.Hints) (any, error) {
	if c.syncReads {
		if _, err := c.conn.Sync(path); err != nil {
			return nil, err
		}
	}
	value, stat, err := c.conn.Get(path)
	if err == nil {
		hints["mzxid"] = stat.Mzxid
	} else if !errors.Is(err, zk.ErrNoNode) {
		return nil, err
	}
	return adapter.Value(value), nil
}

// put sets or creates a znode. Only the last of its requests has an effect.
func (c client) put(path string, value []byte) error {
	const anyVersion = -1
	_, err := c.conn.Set(path, value, anyVersion)
	if errors.Is(err, zk.ErrNoNode) {
		_, err = c.conn.Create(path, value, zk.FlagPersistent, zk.WorldACL(zk.PermAll))
	}
	if errors.Is(err, zk.ErrNodeExists) {
		_, err = c.conn.Set(path, value, anyVersion)
	}
	return err
}
