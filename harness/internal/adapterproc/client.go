package adapterproc

// This file performs a client's operations through an adapter.

import (
	"cmp"
	"context"
	"fmt"
	"time"

	"pinyon/engine/history"
	"pinyon/harness/adapter"
	"pinyon/harness/internal/workload"
	"pinyon/internal/redact"
)

// Client is one client of an adapter, once the request "connect" has been made for its name.
type Client struct {
	Process *Process
	Name    string
}

// Close tells the adapter that the client is done.
func (c *Client) Close() {
	ctx, cancel := context.WithTimeout(context.Background(), time.Second)
	defer cancel()
	_, _ = c.Process.ask(ctx, adapter.Request{Call: "close", Client: c.Name})
}

// Do never knows more than the program says: no answer in time, or one that
// does not parse, is Info.
func (c *Client) Do(ctx context.Context, op workload.Operation) workload.Result {
	standIns := c.Process.standIns
	a, err := c.Process.ask(ctx, adapter.Request{Call: "do", Client: c.Name, F: op.F,
		Key: standIns.Restore(op.Key.AppendText(nil)), In: standIns.Restore(op.In.AppendText(nil))})
	if err != nil {
		return workload.Result{Outcome: history.Info, Error: err.Error()}
	}
	switch a.Outcome {
	case "fail":
		return workload.Result{Outcome: history.Fail, Error: a.Error, Never: a.Never, Served: a.Served}
	case "ok":
		result := workload.Result{Outcome: history.OK, Error: a.Error}
		return result.WithReply(standIns.Conceal(a.Out), standIns.Conceal(a.Hints))
	case "info":
		return workload.Result{Outcome: history.Info, Error: a.Error}
	}
	return workload.Result{Outcome: history.Info,
		Error: cmp.Or(a.Error, fmt.Sprintf("invalid outcome %q: expected ok, fail or info", redact.Message(a.Outcome)))}
}
