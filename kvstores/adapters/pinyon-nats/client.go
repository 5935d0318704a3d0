package main

import (
	"context"
	"errors"
	"fmt"
	"time"

	"github.com/nats-io/nats.go"
	"github.com/nats-io/nats.go/jetstream"

	"pinyon/harness/adapter"
)

// dial connects to one server. It never reconnects, which could resend a write.
func dial(ctx context.Context, address string) (jetstream.JetStream, error) {
	options := []nats.Option{nats.NoReconnect(), nats.ErrorHandler(func(*nats.Conn, *nats.Subscription, error) {})}
	if deadline, ok := ctx.Deadline(); ok {
		options = append(options, nats.Timeout(time.Until(deadline)))
	}
	conn, err := nats.Connect(address, options...)
	if err != nil {
		return nil, err
	}
	return jetstream.New(conn)
}

type client struct {
	*nats.Conn
	kv jetstream.KeyValue
}

func connect(ctx context.Context, s adapter.Session) (adapter.Client, error) {
	js, err := dial(ctx, s.Address)
	if err != nil {
		return nil, err
	}
	kv, err := js.KeyValue(ctx, bucket)
	if err != nil {
		js.Conn().Close()
		return nil, err
	}
	return client{js.Conn(), kv}, nil
}

func (c client) Do(ctx context.Context, op adapter.Op) adapter.Result {
	switch op.F {
	case "get":
		entry, err := c.kv.Get(ctx, op.Key)
		if errors.Is(err, jetstream.ErrKeyNotFound) {
			return adapter.OK(adapter.Value(""), adapter.Hints{"sequence": 0})
		} else if err != nil {
			return adapter.Info(err)
		}
		return adapter.OK(adapter.Value(entry.Value()), adapter.Hints{"sequence": entry.Revision()})
	case "put":
		sequence, err := c.kv.Put(ctx, op.Key, op.In)
		if err != nil {
			return adapter.Info(err)
		}
		return adapter.OK(nil, adapter.Hints{"sequence": sequence})
	}
	return adapter.Fail(fmt.Errorf("unknown operation %q", op.F))
}
