package probe

import (
	"context"
	"sync/atomic"
	"testing"

	"pinyon"
	"pinyon/engine/history"
	"pinyon/harness"
	"pinyon/harness/adapter"
	"pinyon/internal/testkit/effort"
)

// hintingClient adds Redis's hint "replid" to each result.
type hintingClient struct {
	harness.Client
	replicationID func() int64
}

func (c hintingClient) Do(ctx context.Context, op harness.Operation) harness.Result {
	r := c.Client.Do(ctx, op)
	r.Hints = []history.Hint{{Name: "replid", Value: history.Int(c.replicationID())}}
	return r
}

func TestRedisPromisesNothingAcrossAFailover(t *testing.T) {
	effort.Slow(t)
	for failovers, want := range []pinyon.Kind{pinyon.Violation, pinyon.Consistent} {
		store := &memory{lags: true, values: map[history.Value][]history.Value{}}
		var operations atomic.Int64
		replicationID := func() int64 { return min(operations.Add(1)/100, int64(failovers)) }
		c := Config{Scheme: "redis", Dir: t.TempDir(), Rate: 1e6, Timeout: checkTimeLimit * 6}
		c.Claim = harness.Claim{Claim: adapter.Claim{Name: "redis", Model: "kv", Level: "linearizable", Ops: []string{"get", "put", "cas"}}}
		c.Endpoints = []Endpoint{{Node: "n1"}, {Node: "n2"}}
		c.Open = func(_ context.Context, node string) (harness.Client, error) {
			return hintingClient{memoryClient{store, node}, replicationID}, nil
		}
		r, err := Run(t.Context(), c)
		if err != nil {
			t.Fatal(err)
		}
		expect(t, r, want, map[string]State{"linearizable": Broken})
	}
}

func TestTheShardsOfRedisAreNoFailover(t *testing.T) {
	p := &probe{firstReplicationID: map[string]string{}}
	p.Claim.Name = "redis"
	p.MayBeSharded = true
	write := func(key, replicationID string) {
		p.detectFailover(history.String(key), []history.Hint{{Name: "replid", Value: history.String(replicationID)}})
	}
	write("a", "first shard")
	write("b", "second shard")
	if p.failedOver {
		t.Error("two shards were taken for a failover")
	}
	write("a", "new primary")
	if !p.failedOver {
		t.Error("the failover of a shard went unnoticed")
	}
}
