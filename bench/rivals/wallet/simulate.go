package main

import (
	"cmp"
	"math/rand/v2"
	"slices"
	"time"

	"pinyon/engine/history"
)

const (
	longestTrip = int64(5 * time.Millisecond) // from a client to the store, or back
	maxAmount   = 50
)

// simulate returns the history of clients that call without a pause. If losesTransfer is set, the store acknowledges
// one transfer in the middle of the run without making it.
func simulate(calls, clients int, losesTransfer bool, seed uint64) *history.Of[request, int] {
	r := rand.New(rand.NewPCG(seed, 0))
	ops := make([]history.Op[request, int], calls)
	arrival := make([]int64, calls)
	byArrival := make([]int, calls)
	nextCall := make([]int64, clients)
	for i := range ops {
		now := slices.Min(nextCall)
		client := slices.Index(nextCall, now)
		op := &ops[i]
		*op = history.Op[request, int]{Process: client, F: "balance", In: request{from: r.IntN(accounts)}, Invoke: now}
		if r.IntN(2) == 0 {
			op.F = "transfer"
			op.In.isTransfer = true
			op.In.to = (op.In.from + 1 + r.IntN(accounts-1)) % accounts
			op.In.amount = 1 + r.IntN(maxAmount)
		}
		arrival[i] = now + r.Int64N(longestTrip)
		byArrival[i] = i
		op.Return = arrival[i] + r.Int64N(longestTrip)
		nextCall[client] = op.Return + 1
	}
	slices.SortStableFunc(byArrival, func(a, b int) int { return cmp.Compare(arrival[a], arrival[b]) })
	store := initialBalances()
	for _, i := range byArrival {
		before := store
		ops[i].Out = store.apply(ops[i].In)
		if losesTransfer && i >= calls/2 && store != before {
			store = before
			losesTransfer = false
		}
	}
	return &history.Of[request, int]{Ops: ops}
}
