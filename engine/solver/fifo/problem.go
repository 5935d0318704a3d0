package fifo

// This file arranges the operations of a queue so that a configuration is a few numbers.

import (
	"slices"

	"pinyon/engine/order"
	"pinyon/engine/spec"
	"pinyon/internal/algo"
)

// Problem is the history of one queue that starts empty. Its slices are indexed by operation.
type Problem struct {
	Accesses *spec.Accesses // what each operation does
	Pending  []bool
	In, Out  []int64 // hard order: a precedes b if Out[a] < In[b]
}

// Supported reports whether the search understands every operation. It does not understand a completed dequeue whose
// result was not recorded.
func (p Problem) Supported() bool {
	for x, kind := range p.Accesses.Kind {
		switch kind {
		case spec.AccessAdd, spec.AccessNothing:
		case spec.AccessTake, spec.AccessPeek, spec.AccessEmpty:
			if p.Pending[x] {
				return false
			}
		case spec.AccessUnknown:
			if !p.Pending[x] {
				return false
			}
		default:
			return false
		}
	}
	return true
}

// none stands for no operation, no element and no index.
const none = -1

// entry is an operation with all that the search needs to know about it.
type entry struct {
	in, out int64
	// nextEmpty is the in of the first empty result in the chain from this entry on, or order.OutNever.
	nextEmpty   int64
	op, element int32
	kind        spec.AccessKind
}

// endOfChain follows the last operation of each chain. No move accepts its kind.
var endOfChain = entry{
	in: order.OutNever, out: order.OutNever, nextEmpty: order.OutNever, op: none, element: none, kind: spec.AccessOther,
}

// layout has the operations of a Problem in chains and pools.
//
// A chain is a list of completed operations of one sequence, each of which precedes the next. So the placed ones are
// a prefix of the chain, and one index into entries describes them. A pool is a list of interchangeable pending
// operations, which are used in the order of their ins. So one count describes those that are placed.
type layout struct {
	entries   []entry // all chains, one after the other
	starts    []int32 // by chain: the index of its first entry
	addChains int     // the first so many chains have the enqueues, and the others the operations at the front
	frontOps  int32   // the number of completed operations at the front

	pools  [][]int32 // the pending dequeues, and then the pending enqueues of one element each
	poolOf []int32   // by element: the pool of its pending enqueues, or none
}

// dequeuePool is the index of the pool of pending dequeues.
const dequeuePool = 0

func newLayout(p Problem) layout {
	a := p.Accesses
	l := layout{pools: make([][]int32, 1), poolOf: slices.Repeat([]int32{none}, a.Count)}
	byIn := algo.Identity(len(a.Kind))
	order.SortBy(byIn, p.In)
	var adds, front []int32
	for _, x := range byIn {
		switch kind := a.Kind[x]; {
		case kind == spec.AccessNothing: // it fits anywhere, and is inserted into the linearization at the end
		case kind == spec.AccessUnknown:
			l.pools[dequeuePool] = append(l.pools[dequeuePool], x)
		case kind != spec.AccessAdd:
			front = append(front, x)
		case p.Pending[x]:
			l.addToPool(x, a.Value[x])
		default:
			adds = append(adds, x)
		}
	}
	addChains := chainsOf(p, adds)
	chains := append(addChains, chainsOf(p, front)...)
	l.addChains = len(addChains)
	l.frontOps = int32(len(front))
	l.entries = make([]entry, 0, len(adds)+len(front)+len(chains))
	for _, chain := range chains {
		l.appendChain(p, chain)
	}
	return l
}

func (l *layout) addToPool(enqueue, element int32) {
	if l.poolOf[element] == none {
		l.poolOf[element] = int32(len(l.pools))
		l.pools = append(l.pools, nil)
	}
	pool := l.poolOf[element]
	l.pools[pool] = append(l.pools[pool], enqueue)
}

// chainsOf divides ops, which are sorted by in, into as few chains as possible.
func chainsOf(p Problem, ops []int32) (chains [][]int32) {
	var byEnd algo.Heap // the chains, by the out of their last operation
	for _, x := range ops {
		chain := int32(len(chains))
		if len(byEnd) > 0 && byEnd[0].Key < p.In[x] {
			chain = byEnd.Pop()
		} else {
			chains = append(chains, nil)
		}
		chains[chain] = append(chains[chain], x)
		byEnd.Push(p.Out[x], chain)
	}
	return chains
}

func (l *layout) appendChain(p Problem, chain []int32) {
	assertIsChain(p, chain)
	start := len(l.entries)
	l.starts = append(l.starts, int32(start))
	for _, x := range chain {
		e := entry{in: p.In[x], out: p.Out[x], op: x, element: p.Accesses.Value[x], kind: p.Accesses.Kind[x]}
		l.entries = append(l.entries, e)
	}
	l.entries = append(l.entries, endOfChain)
	for i := len(l.entries) - 2; i >= start; i-- {
		e := &l.entries[i]
		e.nextEmpty = l.entries[i+1].nextEmpty
		if e.kind == spec.AccessEmpty {
			e.nextEmpty = e.in
		}
	}
}
