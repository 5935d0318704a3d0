package jit

// This file has the search of a model with keys on demand, as its callers see it.

import (
	"cmp"
	"slices"

	"pinyon/engine/spec"
	"pinyon/internal/algo"
	"pinyon/internal/invariant"
)

// Decider is a Search or a Product. Search describes the methods.
type Decider interface {
	Decide(pause func() bool) spec.Kind
	Progress() int
	Stuck() int32
	Order() []int32
	Placed() int
	HasOvertaken() bool
	Steps() int64
	Bytes() int64
}

// Product is the work on a Problem with Keys. It can be continued after a pause, but not after a panic of the model.
type Product struct {
	Problem
	*timeline // nil until Decide has made it
	current   *round
	listings
	inversions
	joinWeights []float64 // by key; see noteJoins

	mustStop       func() bool
	progress       int // how many completed operations have ended, in all rounds together
	hasMetDeadline bool

	stepsTaken, cellsHandled int64
	workBytes                int64
}

// NewProduct returns a search that is to Decide p.
func NewProduct(p Problem) *Product {
	return &Product{
		Problem: p,
		listings: listings{
			isWide: map[int32]bool{}, isHard: map[int32]bool{}, lastFits: map[int32]fit{}, isSparing: map[int32]bool{},
		},
		inversions: inversions{wasInverted: map[pair]bool{}},
	}
}

// Decide implements Decider.
func (p *Product) Decide(pause func() bool) spec.Kind {
	p.mustStop = pause
	if p.timeline == nil {
		p.timeline = newTimeline(&p.Problem, func(pairs int) bool {
			p.cellsHandled += cellsPerPair * int64(pairs)
			return pause()
		})
		if p.timeline == nil {
			return spec.Unknown
		}
		p.current = p.newRound(plan{maxJoinedRows: firstJoinedRows})
	}
	for p.current.run() {
		r := p.current
		if r.guide != nil && !r.isStuck && len(r.omitted) == 0 {
			r.omitWrongGuesses()
		}
		switch {
		case r.isStuck && r.guide == nil:
			invariant.Assert(len(r.sought) == 0, "a violation rests on no guess")
			return spec.Violation
		case !r.isStuck && len(r.omitted) == 0:
			if hasNewInversions := r.addInversions(); !hasNewInversions {
				return spec.Consistent
			}
		}
		p.current = p.newRound(p.planAfter(r))
	}
	return spec.Unknown
}

// Progress implements Decider. It goes on growing if the search has to go through the history again.
func (p *Product) Progress() int { return p.progress }

// Stuck implements Decider.
func (p *Product) Stuck() int32 {
	if r := p.current; r != nil {
		if len(p.isHard) > 0 && !r.isStuck {
			return algo.SortedKeys(p.isHard)[0]
		}
		for _, e := range r.events[r.nextEvent:] {
			if e.isEnd && !p.Pending[e.op] {
				return e.op
			}
		}
	}
	return slices.MinFunc(p.Ops, func(a, b int32) int { return cmp.Compare(p.Out[a], p.Out[b]) })
}

// Order implements Decider. Unless the search has passed, the order may lack reads of very many keys.
func (p *Product) Order() []int32 {
	if p.current == nil {
		return nil
	}
	return algo.Map(p.current.placements(), func(one placement) int32 { return one.op })
}

// Placed implements Decider.
func (p *Product) Placed() int { return len(p.Order()) }

// HasOvertaken implements Decider. It may be true although no pending operation has lost its chance yet.
func (p *Product) HasOvertaken() bool { return p.hasMetDeadline }

// What the work on the tables weighs against a step of the model.
const (
	cellsPerStep = 64
	cellsPerPair = 4
)

// Steps implements Decider.
func (p *Product) Steps() int64 { return p.stepsTaken/2 + p.cellsHandled/cellsPerStep }

// Bytes implements Decider. It leaves out what any search needs for each operation.
func (p *Product) Bytes() int64 {
	if p.current == nil {
		return 0
	}
	return p.workBytes + 4*p.current.cellsHeld + p.current.trail.bytes()
}
