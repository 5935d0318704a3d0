package examplestore

// This file performs a client's operations on an example store.

import (
	"cmp"
	"context"
	"encoding/json"

	"pinyon/engine/history"
	"pinyon/harness/internal/workload"
	"pinyon/kvstores"
)

// NewClient returns a client called name of the node at address. It keeps in carried what the store asks it to
// bring back with its next request.
func (f *Store) NewClient(name, address string, carried *json.RawMessage) *Client {
	if f.dial != nil {
		return &Client{client: kvstores.NewClientDialing(address, f.dial), name: name, carried: carried}
	}
	return &Client{client: kvstores.NewClient(address), name: name, carried: carried}
}

// Client is one session of an example store.
type Client struct {
	client  *kvstores.Client
	name    string
	seq     int64
	carried *json.RawMessage
}

// Close ends the session.
func (c *Client) Close() { c.client.Close() }

// Do carries out one operation.
func (c *Client) Do(ctx context.Context, op workload.Operation) workload.Result {
	c.seq++
	r := c.client.Do(ctx, kvstores.Request{Client: c.name, Seq: c.seq, F: op.F, Key: op.Key.Label(),
		In: op.In.AppendText(nil), Carried: *c.carried})
	if r.Carried != nil {
		*c.carried = r.Carried
	}
	return ResultOf(r)
}

// ResultOf turns the answer of a node into a result; an answer that holds
// no value that a history can hold is no answer.
func ResultOf(r kvstores.Reply) workload.Result {
	res, out := workload.Result{Outcome: history.Info, Error: r.Error}, json.RawMessage(nil)
	switch r.Outcome {
	case kvstores.Fail:
		return workload.Result{Outcome: history.Fail, Never: r.Never, Error: cmp.Or(r.Error, "refused")}
	case kvstores.OK:
		res.Outcome, out = history.OK, r.Out
	}
	var hints json.RawMessage
	if r.Hints != nil {
		hints, _ = json.Marshal(r.Hints)
	}
	return res.WithReply(out, hints)
}
