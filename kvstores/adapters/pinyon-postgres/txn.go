package main

import (
	"context"
	"encoding/json"
	"fmt"

	"github.com/jackc/pgx/v5"

	"pinyon/harness/adapter"
)

// step is a part of a transaction, such as ["append", "k0", 7].
type step struct {
	f, key string
	value  json.RawMessage
}

func (s *step) UnmarshalJSON(text []byte) error {
	return json.Unmarshal(text, &[3]any{&s.f, &s.key, &s.value})
}

// transact runs one statement per step. Until COMMIT is sent, any error means
// that the transaction has no effect.
func (c *client) transact(ctx context.Context, conn *pgx.Conn, in json.RawMessage) adapter.Result {
	var steps []step
	if err := json.Unmarshal(in, &steps); err != nil {
		return adapter.Fail(fmt.Errorf("invalid transaction: %w", err))
	}
	tx, err := conn.Begin(ctx)
	if err != nil {
		return adapter.Fail(err)
	}
	defer tx.Rollback(ctx)
	out, hints := make([][3]any, len(steps)), adapter.Hints{}
	for i, s := range steps {
		value, err := c.perform(ctx, conn, s, hints)
		if err != nil {
			return adapter.Fail(err)
		}
		out[i] = [3]any{s.f, s.key, value}
	}
	if err := tx.Commit(ctx); err != nil {
		return commitError(err)
	}
	return adapter.OK(out, hints)
}

// perform returns the value that a step read or wrote.
func (c *client) perform(ctx context.Context, conn *pgx.Conn, s step, hints adapter.Hints) (any, error) {
	if s.f == "r" {
		value, _, err := read(ctx, conn, s.key)
		if c.lists {
			value = "[" + value + "]"
		}
		return adapter.Value(value), err
	}
	sql := putSQL
	if c.lists {
		sql = appendSQL
	}
	var lsn int64
	err := conn.QueryRow(ctx, sql, s.key, string(s.value)).Scan(&lsn)
	hints["write_lsn"] = lsn
	return s.value, err
}
