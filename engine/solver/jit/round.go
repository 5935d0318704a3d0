package jit

// This file goes through the timeline once, with a product of factors.

import (
	"slices"

	"pinyon/internal/algo"
	"pinyon/internal/ondemand"
)

// phase says where an operation is in its interval.
type phase uint8

const (
	waiting phase = iota
	open
	ended
)

// role says how a round treats a read of very many keys. See listings.go.
type role uint8

const (
	joined  role = iota // like any other operation
	leftOut             // as if it fit everywhere
	guessed             // it is placed where a short search finds that it fits
	fitted              // that search has succeeded, and it is to be placed at once
)

// opState is what a round knows of one operation.
type opState struct {
	phase    phase
	role     role
	touched  variableSet
	sureKeys sureKeys
}

// round is one pass through the timeline.
type round struct {
	*Product
	plan
	edges     // those of the timeline, and in a guided round perhaps more
	nextEvent int
	now       moment
	toBegin   []int32 // the operations that must begin, or begin again, before the next event
	isStuck   bool    // no configuration has placed the operation whose end is the next event

	ops           []opState
	variables     []variableState
	firstKey      variable
	factors       []*factor
	cellsHeld     int64 // by the factors
	watchersOfAll []int32
	lookedUp      ondemand.Values // in filler.looked
	announced     int             // the events before this one have been announced to a model program

	work workspace
	filler
	splitter
	trail
	guesser
}

func (p *Product) newRound(plan plan) *round {
	n := len(p.In)
	r := &round{
		Product: p, plan: plan, edges: p.edges,
		ops: make([]opState, n), variables: make([]variableState, n), firstKey: variable(n),
	}
	if plan.guide != nil {
		r.edges = p.edgesForGuidedRound()
	}
	r.narrowedBy = map[variable]int32{}
	r.lookedUp = func(key int32) int32 { return r.valueIn(r.looked, r.keyVariable(key)) }
	return r
}

// run handles events until the round is over, and reports false if it has to stop before that. It can then be continued.
func (r *round) run() bool {
	for !r.isStuck && (r.nextEvent < len(r.events) || len(r.toBegin) > 0) {
		if r.mustStop() {
			return false
		}
		if r.advance() {
			continue
		}
		r.clearWorkspace()
		if !r.leaveOutJoinedListings() {
			return false
		}
	}
	return true
}

// advance takes one step toward the end of the round. It reports false if it has to stop, and has then changed nothing.
func (r *round) advance() bool {
	if last := len(r.toBegin) - 1; last >= 0 {
		if !r.begin(r.toBegin[last]) {
			return false
		}
		r.toBegin = r.toBegin[:last]
		return true
	}
	e := r.events[r.nextEvent]
	if r.guessBefore(e) {
		return true
	}
	r.now = e.at
	if e.isEnd {
		r.assertWatchersAreListed()
		r.end(e.op)
		return true
	}
	r.announce()
	r.admit(e.op)
	r.nextEvent++
	return true
}

// admit decides how to treat an operation whose interval begins.
func (r *round) admit(op int32) {
	// Otherwise a deadline plays no part before the end of its operation.
	if r.Pending[op] && (r.Keys.Deadlines != nil && len(r.Keys.Overdue) > 0 || len(r.excludes[op]) > 0) {
		r.hasMetDeadline = true
	}
	if r.isCompletedRead(op) && r.isListing(op) {
		r.admitListing(op)
	}
	r.toBegin = append(r.toBegin, op)
}

// begin adds the configurations in which op has taken effect.
func (r *round) begin(op int32) bool {
	r.ops[op].phase = open
	if !r.fill(op) {
		r.suspend(op)
		return false
	}
	r.settle()
	return true
}

// suspend makes an operation wait to begin again.
func (r *round) suspend(op int32) {
	r.ops[op].phase = waiting
	r.ops[op].touched = variableSet{}
}

// beginAgain makes op begin again before the next event.
func (r *round) beginAgain(op int32) {
	r.suspend(op)
	r.toBegin = algo.AppendNew(r.toBegin, op)
}

// end keeps only the configurations that have placed op, unless it is pending.
func (r *round) end(op int32) {
	owner := r.variables[op].owner
	switch {
	case owner == nil:
		r.isStuck = r.variables[op].value == 0 && !r.Pending[op]
	case r.Pending[op]:
		r.load(owner)
		r.forget(op)
	default:
		r.load(owner)
		column := r.variables[op].inWork - 1
		r.isStuck = !r.keepRows(func(row []int32) bool { return row[column] == 1 })
	}
	if r.isStuck {
		r.clearWorkspace()
		return
	}
	r.learnKeys(op)
	r.ops[op] = opState{phase: ended, role: r.ops[op].role}
	if owner != nil {
		r.settle()
	}
	if r.Pending[op] {
		r.hasMetDeadline = true
	} else {
		r.progress++
	}
	r.nextEvent++
}

// load makes a workspace of one factor.
func (r *round) load(f *factor) {
	r.clearWorkspace()
	r.addColumns(f.columns...)
	r.multiply(0, []*factor{f})
}

// keepRows drops the rows of the workspace that are not wanted, and reports whether any is left.
func (r *round) keepRows(isWanted func(row []int32) bool) bool {
	w := &r.work
	for i := range w.count {
		w.isDropped[i] = !isWanted(w.row(i))
	}
	return slices.Contains(w.isDropped, false)
}

// mayGrowTo reports whether the workspace may have so many rows.
func (r *round) mayGrowTo(rows int64) bool {
	const rowsWithoutAsking = 16
	r.workBytes = 3 * 4 * rows * int64(len(r.work.columns)+2) // with the spare cells, and the factors to be made
	if rows <= rowsWithoutAsking {
		return true
	}
	isInWork := func(op int32) bool { return r.variables[op].inWork > 0 && r.ops[op].phase == open }
	// A joined listing is stepped in each row, and such a step takes time for every key.
	const keysPerRow = 1024
	r.hasOverflowed = rows*int64(1+r.Keys.KeyCount()/keysPerRow) > r.maxJoinedRows &&
		slices.ContainsFunc(r.joinedListings, isInWork)
	return !r.hasOverflowed && rows < tooManyRows && !r.mustStop()
}

// announce lets a model program take the steps of the next operations in a few batches. Few of their keys change before
// they begin, so most of these are the very steps that they will need.
func (r *round) announce() {
	const opsPerBatch = 48
	if r.Keys.Prefetch == nil || r.nextEvent < r.announced || r.hasPassed {
		return
	}
	var requests []ondemand.Request
	for ; r.announced < len(r.events) && len(requests) < opsPerBatch; r.announced++ {
		if e := r.events[r.announced]; !e.isEnd {
			requests = append(requests, ondemand.Request{Values: r.lookedUp, Op: e.op})
		}
	}
	r.Keys.Prefetch(requests)
}
