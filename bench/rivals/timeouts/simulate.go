package main

import (
	"cmp"
	"math"
	"math/rand/v2"
	"slices"
	"time"

	"pinyon/consistency/porcupine"
)

const (
	operations    = 2000
	clients       = 5
	lostChanges   = 5
	longestTrip   = int64(5 * time.Millisecond) // from a client to the store, or back
	clientTimeout = int64(100 * time.Millisecond)
)

// arrival is the time at which an operation reaches the store.
type arrival struct {
	time int64
	op   int
}

// simulate returns the history of a fault test. In each outage, one call of every client times out, and half of these
// take effect before the client gives up.
func simulate(outages int, seed uint64) []porcupine.Operation {
	const outageEvery = 210 // operations
	r := rand.New(rand.NewPCG(seed, 0))
	ops := make([]porcupine.Operation, operations)
	var arrivals []arrival
	nextCall := make([]int64, clients)
	for i := range ops {
		now := slices.Min(nextCall)
		client := slices.Index(nextCall, now)
		input := request{kind: r.IntN(3), a: r.IntN(3), b: r.IntN(3), id: i + 1}
		ops[i] = porcupine.Operation{ClientId: client, Call: now, Input: input}
		if outage := i / outageEvery; outage >= 1 && outage <= outages && i%outageEvery < clients {
			ops[i].Return = math.MaxInt64
			nextCall[client] += clientTimeout
			if r.IntN(2) == 0 {
				arrivals = append(arrivals, arrival{now + r.Int64N(clientTimeout), i})
			}
			continue
		}
		arrives := now + r.Int64N(longestTrip)
		arrivals = append(arrivals, arrival{arrives, i})
		ops[i].Return = arrives + r.Int64N(longestTrip)
		nextCall[client] = ops[i].Return + 1
	}
	slices.SortStableFunc(arrivals, func(a, b arrival) int { return cmp.Compare(a.time, b.time) })
	serve(ops, arrivals)
	return ops
}

// serve sets the outputs of ops. Nine tenths of the way through, the store forgets its latest changes.
func serve(ops []porcupine.Operation, arrivals []arrival) {
	states := []state{{}}
	for _, a := range arrivals {
		if a.op == operations*9/10 {
			states = states[:len(states)-lostChanges]
		}
		op := &ops[a.op]
		current := states[len(states)-1]
		next, result := locks(current, op.Input.(request))
		if next != current {
			states = append(states, next)
		}
		if op.Return != math.MaxInt64 {
			op.Output = result
		}
	}
}
