package guided

// This file applies rule 6. The other rules place an update as late as they can, which suits a read that takes effect
// near its return. A slow read may have taken effect long before, and nothing need warn of that: it may show a key as
// absent, for which there is no value that rule 3 could protect. The search then fails at the return of the read, too
// far from the mistake to find it by departures. So it goes back to the call, and tries once more with the updates
// that the read shows placed first.

import (
	"math"
	"math/bits"

	"pinyon/internal/algo"
)

// A retry begins after retryAfter states without progress. It may take retryStatesPerOp states for each operation that
// it goes back.
const (
	retryAfter       = 200
	retryStatesPerOp = 8
)

// retryEarlier tries to get past the operation at which the farthest order is stuck. The attempt has its own queue,
// whose nodes are kept only if it succeeds.
func (s *Search) retryEarlier() {
	stuck := s.nodes[s.farthest]
	reader := s.byReturn[stuck.due]
	if !s.showsValue[reader] || s.discipline != anyOrder || s.outputsAreLists {
		return
	}
	// start becomes the first node on the way to stuck after which the reader could have been placed.
	start := stuck
	for start.parent >= 0 && s.In[reader] <= s.Out[s.byReturn[s.nodes[start.parent].due]] {
		start = s.nodes[start.parent]
	}
	_, out := s.Contents.Operation(reader)
	values, _, _ := s.find(out, math.MaxInt32)
	for _, v := range values {
		if writers := s.writers.Of(v); len(writers) == 1 {
			s.hurried = append(s.hurried, writers[0])
		}
	}
	// The copy of start has another hash, so that it may repeat orders that were seen before.
	s.nodes = append(s.nodes, node{
		parent:  start.parent,
		op:      start.op,
		depth:   start.depth,
		state:   start.state,
		due:     start.due,
		setHash: start.setHash ^ bits.Reverse64(s.opHashes[reader]),
		cost:    start.cost,
	})
	mainQueue := s.queue
	s.queue = algo.Heap{}
	s.queue.Push(start.cost-int64(start.due), -int32(len(s.nodes)-1))
	limit := s.States + retryStatesPerOp*int64(stuck.depth-start.depth)
	for len(s.queue) > 0 && s.States < limit && s.nodes[s.farthest].due == stuck.due {
		s.Budget.Pause()
		s.moveTo(-s.queue.Pop())
		s.branch(s.current)
	}
	for len(s.queue) > 0 && s.nodes[s.farthest].due > stuck.due {
		n := -s.queue.Pop()
		mainQueue.Push(s.nodes[n].nextCost()-int64(s.nodes[n].due), -n)
	}
	s.queue = mainQueue
	s.hurried = nil
}
