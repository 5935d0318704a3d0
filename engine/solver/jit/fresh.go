package jit

// This file looks for an order of one object in which the reads miss few writes.
//
// A Search tries each read in every state that the level lets it see. So if a replica stalls once, the bound that
// allows the stall makes the whole history costly. FreshOrder instead searches one piece of the history at a time, and
// assumes a bound on missed writes that suits the piece. Where it gets stuck, it takes back the end of its order and
// doubles the bound. After each piece that passes, it lowers the bound again.
//
// A piece continues from only one configuration, so a failure proves nothing.

import (
	"slices"

	"pinyon/engine/order"
	"pinyon/engine/spec"
	"pinyon/internal/algo"
)

const (
	// A piece has at least minPieceLength new operations. Preparing one takes a scan of the whole history, so the
	// pieces of a long history are longer.
	minPieceLength = 1024
	maxPieces      = 64
	// minMayMiss is the least bound that is assumed.
	minMayMiss = 4
	// FreshOrder gives up once it has spent basePatience steps at one place, and patiencePerOp for each operation of
	// the history.
	basePatience  = 1 << 21
	patiencePerOp = 16
)

// freshSearch is the state of FreshOrder.
type freshSearch struct {
	Problem
	byCall   []int32
	end      int          // the index in byCall at which the current piece ends
	missable *order.Clock // puts each completed write before the reads that are called after its end
	mayMiss  int

	front       int64 // the latest end of an operation that some search has had to place next
	stepsInVain int64 // since front last moved

	order    []int32
	states   []int32 // before each operation of order, and after the last
	isPlaced []bool  // by operation
}

// FreshOrder returns an order of p, or nil if it finds none or if giveUp returns true. giveUp gets the steps since its
// last call, the number of placed operations, and the memory in use. p must have one key, and must tell reads from
// writes. The order may break hard order that leads back in time or is in p.Before, so the caller must test it.
func FreshOrder(p Problem, giveUp func(steps int64, placed int, bytes int64) bool) []int32 {
	f := newFreshSearch(p)
	for f.mayMiss < 2*max(len(p.Ops), minMayMiss) {
		f.takeBack()
		s, isLast := f.nextPiece()
		verdict, hasGivenUp := f.decide(s, giveUp)
		if hasGivenUp || verdict != spec.Consistent && !f.greaterBoundMayHelp(s) {
			return nil
		}
		f.extend(s.Order())
		switch {
		case verdict != spec.Consistent:
			f.mayMiss *= 2
		case isLast:
			return f.order
		default:
			f.mayMiss = max(minMayMiss, f.mayMiss*3/4)
			f.moveEnd()
		}
	}
	return nil
}

func newFreshSearch(p Problem) *freshSearch {
	p.Before = nil // it would name operations outside a piece
	p.Machine = spec.Deterministic(p.Machine)
	f := &freshSearch{
		Problem:  p,
		byCall:   slices.Clone(p.Ops),
		missable: &order.Clock{In: slices.Clone(p.In), Out: slices.Clone(p.Out)},
		mayMiss:  minMayMiss,
		front:    order.InNever,
		states:   []int32{p.Machine.Init(p.Key[p.Ops[0]])},
		isPlaced: make([]bool, len(p.In)),
	}
	order.SortBy(f.byCall, p.In)
	for _, op := range p.Ops {
		if !p.isCompletedRead(op) {
			f.missable.In[op] = order.InNever
		}
		if p.Read[op] || p.Pending[op] {
			f.missable.Out[op] = order.OutNever
		}
	}
	f.moveEnd()
	return f
}

// decide runs the search of a piece until it has a verdict or is stuck, or until FreshOrder must give up.
func (f *freshSearch) decide(s *Search, giveUp func(int64, int, int64) bool) (verdict spec.Kind, hasGivenUp bool) {
	patience := basePatience + patiencePerOp*int64(len(f.Ops))
	var reported, stepsAtFront int64
	verdict = s.Decide(func() bool {
		steps := s.Steps() - reported
		reported = s.Steps()
		f.stepsInVain += steps
		// Behind the front, an earlier search has got through. A greater bound would only make that harder.
		switch reached := f.Out[s.Stuck()]; {
		case reached == f.front:
			stepsAtFront += steps
		case reached > f.front:
			f.front = reached
			f.stepsInVain = 0
			stepsAtFront = 0
		}
		hasGivenUp = giveUp(steps, len(f.order)+s.Progress(), s.Bytes()) || f.stepsInVain > patience
		return hasGivenUp || stepsAtFront > patienceAt(f.mayMiss)
	})
	return verdict, hasGivenUp
}

// patienceAt returns after how many steps at the front a piece counts as stuck. A greater bound puts the mistake
// farther back, and also makes each layer on the way more costly.
func patienceAt(mayMiss int) int64 {
	const stepsPerLayer, stepsPerLayerAndMiss = 512, 4
	layers := int64(mayMiss)
	return layers * (stepsPerLayer + stepsPerLayerAndMiss*layers)
}

// moveEnd adds the operations of one more piece.
func (f *freshSearch) moveEnd() {
	f.end = min(f.end+max(minPieceLength, len(f.Ops)/maxPieces), len(f.Ops))
}

// greaterBoundMayHelp is false if s is stuck at a read that the level holds back far more than the assumed bound does.
func (f *freshSearch) greaterBoundMayHelp(s *Search) bool {
	const margin = 4 // a greater bound also takes back more, which may undo a wrong choice
	return !s.isRead(s.stage) || f.mayMiss < margin*(s.layersWaited(0)+margin*minMayMiss)
}

// takeBack removes the end of the order, as far as a read that is not placed yet may have to stand. It removes as many
// writes again, since their order may be what keeps that read from fitting.
func (f *freshSearch) takeBack() {
	length := len(f.order)
	for writes := 0; length > 0 && writes < 2*f.mayMiss; length-- {
		op := f.order[length-1]
		f.isPlaced[op] = false
		writes += algo.OneIf(!f.Read[op])
	}
	f.order = f.order[:length]
	f.states = f.states[:length+1]
}

// nextPiece returns a search that continues the order, and whether it goes to the end of the history.
func (f *freshSearch) nextPiece() (s *Search, isLast bool) {
	lastWriteCall := int64(order.InNever)
	for _, op := range f.order {
		if !f.Read[op] {
			lastWriteCall = max(lastWriteCall, f.In[op])
		}
	}
	piece := f.Problem
	piece.Ops = nil
	for _, op := range f.byCall[:f.end] {
		hasExpired := f.Pending[op] && f.Out[op] < lastWriteCall
		if !f.isPlaced[op] && !hasExpired {
			piece.Ops = append(piece.Ops, op)
		}
	}
	piece.Clocks = append(slices.Clip(f.Clocks), Clock{Clock: f.missable, MayMiss: f.mayMiss})
	piece.Starts = []Configuration{{State: f.states[len(f.order)]}}
	s = prepare(piece)
	isLast = f.end == len(f.byCall)
	if !isLast { // an operation that overlaps the next piece may need a write from there
		s.goal = s.firstEndingAfter(f.In[f.byCall[f.end]] - 1)
	}
	s.start()
	return s, isLast
}

// extend appends operations to the order.
func (f *freshSearch) extend(ops []int32) {
	machine := spec.Trying(f.Machine)
	for _, op := range ops {
		state, _ := machine.Try(f.states[len(f.order)], op)
		f.states = append(f.states, state)
		f.order = append(f.order, op)
		f.isPlaced[op] = true
	}
}
