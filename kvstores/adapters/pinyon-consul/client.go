package main

// This file is the client. It performs gets, puts, compare-and-sets and deletes at one agent.

import (
	"cmp"
	"context"
	"fmt"
	"math/rand/v2"

	"pinyon/harness/adapter"
)

// client performs one operation at a time.
type client struct {
	*store
	agent *agent
}

func (s *store) connect(ctx context.Context, session adapter.Session) (adapter.Client, error) {
	agent, err := openAgent(ctx, session.Address)
	if err != nil {
		return nil, err
	}
	return client{store: s, agent: agent}, nil
}

func (c client) Close() { c.agent.Close() }

// Do performs an operation on a key under the run's prefix.
func (c client) Do(ctx context.Context, op adapter.Op) adapter.Result {
	key := c.prefix + op.Key
	switch op.F {
	case "get":
		found, err := c.agent.read(ctx, key, c.readMode)
		if err != nil {
			return adapter.Fail(err)
		}
		return adapter.OK(adapter.Value(found.Value), hints(found))
	case "put":
		return c.write(ctx, change{Verb: "set", Key: key, Value: op.In}, nil)
	case "cas":
		from, to := op.Pair()
		return c.cas(ctx, key, from, to)
	case "delete":
		return c.write(ctx, change{Verb: "delete", Key: key}, nil)
	}
	return adapter.Fail(fmt.Errorf("unknown operation %q", op.F))
}

// cas performs a compare-and-set of values, although Consul compares only indexes. It reads the key, and if the value
// is the expected one, writes on the condition that the index is unchanged. Index 0 stands for an absent key.
//
// If that condition fails, so does the operation. It must not return false, because the write that came between may
// have stored the expected value again.
func (c client) cas(ctx context.Context, key, from, to string) adapter.Result {
	// Whatever mode the user chose for gets, a stale value here could wrongly return false.
	found, err := c.agent.read(ctx, key, consistentMode)
	if err != nil {
		return adapter.Fail(err)
	}
	if cmp.Or(string(found.Value), "null") != from {
		return adapter.OK(false, nil)
	}
	return c.write(ctx, change{Verb: "cas", Key: key, Value: []byte(to), Index: found.ModifyIndex}, true)
}

// write makes a change, which is one operation of Consul's transaction API, and returns output if it succeeds.
func (c client) write(ctx context.Context, wanted change, output any) adapter.Result {
	// Consul keeps a key's index if a write changes neither the value nor the flags, a number that it stores with
	// the value. Random flags give each write an index of its own, as the oracle requires, even if values repeat.
	// Numbers below 2^53 survive a JSON reader that uses floating point.
	wanted.Flags = rand.Uint64N(1 << 53)
	written, err := c.agent.write(ctx, wanted)
	switch {
	case err == nil:
		return adapter.OK(output, hints(written))
	case hadNoEffect(err):
		return adapter.Fail(err)
	}
	return adapter.Info(err)
}

// hints returns the version of an entry. An absent key has none. A key that is created again gets a higher version
// than it ever had, since all keys draw their indexes from one log.
func hints(e entry) adapter.Hints {
	if e.ModifyIndex == 0 {
		return nil
	}
	return adapter.Hints{"version": e.ModifyIndex}
}
