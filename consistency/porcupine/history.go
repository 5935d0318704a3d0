package porcupine

// This file translates partitions into a history of the engine, for a check or for a report.
//
// The engine wants times without ties, and processes that make one call at a time. Porcupine's
// timestamps have no known unit and may tie, and its ClientId is only a label. So newHistory sorts all
// calls and returns, uses their ranks as times, and invents a new process wherever calls of one client
// overlap.

import (
	"cmp"
	"fmt"
	"slices"

	"pinyon/engine/history"
	"pinyon/internal/algo"
)

// engineInput is what the engine takes for the input of an operation. It includes the output, because a
// Model cannot step without one, and the engine withholds the output of an operation that it treats as
// pending.
type engineInput struct {
	in, out  any
	pathTerm uint64 // a pseudo-random number that the operation adds to state.pathHash
}

// engineHistory is a history in the engine's types. Its outputs are empty; see engineInput.
type engineHistory = history.Of[*engineInput, struct{}]

// An endpoint is the call or the return of an operation.
type endpoint struct {
	time     int64 // on the user's clock
	isReturn int   // 0 for a call and 1 for a return, so that calls sort first
	op       int   // the index of the operation in the engineHistory
	client   int   // the operation's ClientId
}

// newHistory joins partitions into one history, in which each partition is a key. Its operations are
// those of the partitions, in order. Each time in it is an index into the returned endpoints.
func newHistory(parts []partition) (*engineHistory, []endpoint) {
	h := &engineHistory{About: history.About{Untimed: true}} // Untimed: the times give only an order
	count := 0
	for k := range parts {
		count += len(parts[k].ops)
	}
	h.Ops = slices.Grow(h.Ops, count)
	endpoints := make([]endpoint, 0, 2*count)
	const maxPresized = 1 << 12 // a long history may have far fewer different operations than it has operations
	// Operations with equal inputs and outputs share one engineInput. The search compares the
	// pointers, and so learns that it need not try such operations in both orders.
	shared := make(map[[2]any]*engineInput, min(count, maxPresized))
	for k := range parts {
		p := &parts[k]
		key := partitionKey(k, len(parts))
		for i, op := range p.ops {
			index := len(h.Ops)
			input := &engineInput{in: op.Input, out: op.Output, pathTerm: algo.Scramble(uint64(index))}
			if canCompare(op.Input) && canCompare(op.Output) {
				values := [2]any{op.Input, op.Output}
				input = cmp.Or(shared[values], input)
				shared[values] = input
			}
			called, returned := p.interval(i)
			endpoints = append(endpoints,
				endpoint{time: called, isReturn: 0, op: index, client: op.ClientId},
				endpoint{time: returned, isReturn: 1, op: index, client: op.ClientId})
			// F is the name of the operation. Porcupine's operations have none until a report calls nameOperations.
			h.Ops = append(h.Ops, history.Op[*engineInput, struct{}]{F: "call", Key: key, In: input})
		}
	}
	// At equal times calls come before returns, so operations that share an instant are concurrent.
	slices.SortFunc(endpoints, func(a, b endpoint) int {
		return cmp.Or(cmp.Compare(a.time, b.time), a.isReturn-b.isReturn, a.op-b.op)
	})
	assignTimesAndProcesses(h, endpoints)
	return h, endpoints
}

// allOperations returns the user's operations by their indexes in newHistory(parts).
func allOperations(parts []partition) []Operation {
	return slices.Concat(algo.Map(parts, func(p partition) []Operation { return p.ops })...)
}

// partitionKey returns the key that stands for one of count partitions. A lone partition needs none.
func partitionKey(partition, count int) string {
	if count == 1 {
		return ""
	}
	return partitionName(partition)
}

// assignTimesAndProcesses sets the times and the process of every operation of h, from the sorted
// endpoints. The engine keeps the operations of a process in order, but ClientId must not affect the
// verdict. So a call that overlaps others of its client gets another process: p3, p3.1, and so on.
func assignTimesAndProcesses(h *engineHistory, endpoints []endpoint) {
	idle := map[int][]int{}       // by client: its processes without a call in progress, as indexes into h.Processes
	processCount := map[int]int{} // by client
	for rank, e := range endpoints {
		op := &h.Ops[e.op]
		free := idle[e.client]
		if e.isReturn == 1 {
			op.Return = int64(rank)
			idle[e.client] = append(free, op.Process)
			continue
		}
		if len(free) == 0 {
			name := history.Int(int64(e.client))
			if n := processCount[e.client]; n > 0 {
				name = history.String(fmt.Sprintf("p%d.%d", e.client, n))
			}
			processCount[e.client]++
			free = append(free, len(h.Processes))
			h.Processes = append(h.Processes, name)
		}
		op.Invoke = int64(rank)
		op.Process = free[len(free)-1]
		idle[e.client] = free[:len(free)-1]
	}
}
