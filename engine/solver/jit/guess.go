package jit

// This file looks for a configuration in which a listing fits, without joining the factors.
//
// Such a configuration, or cut, is a row of each factor. The search begins with the likeliest rows. If the model says what
// the listing should have returned, it changes one factor at a time, and keeps each change that brings this closer to the
// recorded result. It also tries some of the next likeliest combinations. It does so whenever a row that may fit is
// about to be dropped, and at the end of the listing. Once the listing fits, only the rows that fit it are kept.

import (
	"slices"

	"pinyon/internal/algo"
)

// guesser is the part of a round that places the guessed listings.
type guesser struct {
	trials     []*trial // of those that are open and not placed
	valuesHash uint64   // adds up hashOf for the keys, by variableState.value
	sought     []int32  // all listings that have had a trial, in the order of their beginnings
	// fitsByEvidence counts the listings that have fit without a refuted option. It is negative once one has not.
	fitsByEvidence int
	// narrowedBy has the last listing that has dropped a value of each key.
	narrowedBy map[variable]int32
}

// fit says where a listing has fit.
type fit struct {
	values map[variable]int32 // of the keys that were in doubt
	at     moment             // 0 if it has not fit
}

// trial is the search for one listing.
type trial struct {
	op       int32
	recorded *result
	lastFit  fit
	triedAt  moment // the last end before which it has been sought
	// distances has the cuts that were tried, by their hashes. rejected has the identities of options that were wrong.
	distances map[uint64]distance
	rejected  map[uint64]bool
}

// cut has an option for each factor, in the order of round.factors.
type cut []option

// with returns a copy of c that has other options for some factors.
func (c cut) with(options ...option) cut {
	changed := slices.Clone(c)
	for _, o := range options {
		changed[o.factor.index] = o
	}
	return changed
}

func (c cut) placedWrites() (count int) {
	for _, o := range c {
		count += o.placedWrites
	}
	return count
}

func (r *round) startGuessing(op int32) {
	t := &trial{
		op: op, recorded: parseResult(r.Keys.Recorded(op)), lastFit: r.lastFits[op],
		distances: map[uint64]distance{}, rejected: map[uint64]bool{},
	}
	delete(r.lastFits, op) // if it does not fit there again, the next round starts afresh
	r.trials = append(r.trials, t)
	r.sought = append(r.sought, op)
	r.ops[op].role = guessed
}

// guessBefore takes one step with the listings that an event concerns. It reports false if there is nothing left to do
// before that event.
//
// A listing is placed as late as its cut allows, since another listing that has yet to begin may have to come first.
func (r *round) guessBefore(e event) bool {
	for i, t := range r.trials {
		isLastChance := r.ends[t.op] <= e.at // the event of its own end may wait for overdue writes
		if !isLastChance && (!e.isEnd || t.triedAt == e.at || !r.mayLoseCut(t, e)) {
			continue
		}
		c, fits := r.findCut(t)
		switch {
		case r.mustStop():
		case fits && (isLastChance || r.isLost(c[r.variables[e.op].owner.index], e.op)):
			r.placeFirst(t, c, e)
		case isLastChance:
			r.trials = slices.Delete(r.trials, i, i+1)
			r.fitsByEvidence = -len(r.ops)
			r.leaveOut(t.op)
			r.beginAgain(t.op)
		default:
			t.triedAt = e.at
		}
		return true
	}
	return false
}

// mayLoseCut reports whether an end drops a row in which the listing may fit.
func (r *round) mayLoseCut(t *trial, e event) bool {
	f := r.variables[e.op].owner
	// A listing that stands before an overdue write would most likely miss it.
	if f == nil || e.at <= r.due[t.op] || e.at < t.lastFit.at {
		return false
	}
	options := r.optionsOf(f, t)
	if t.lastFit.values != nil {
		options = options[:min(1, len(options))]
	}
	return slices.ContainsFunc(options, func(o option) bool { return r.isWorthTrying(t, o) && r.isLost(o, e.op) })
}

func (r *round) isWorthTrying(t *trial, o option) bool {
	trustsEvidence := r.guesses == 0 && r.fitsByEvidence >= fitsToTrustEvidence
	return !t.rejected[o.identity] && !(o.isRefuted && trustsEvidence)
}

// fitsToTrustEvidence is how many listings must have fit without a refuted option, before those are no longer tried.
// The words of a result are a sure sign in some services, and misleading in others.
const fitsToTrustEvidence = 4

// isLost reports whether an option cannot wait until after the end of op, which is in its factor.
func (r *round) isLost(o option, op int32) bool {
	for i := range o.factor.count {
		row := o.factor.row(i)
		if row[r.variables[op].column] == 1 && r.identityOf(o.factor, row) == o.identity {
			return false
		}
	}
	return true
}

// placeFirst places the listing of t at its cut, or else another one whose cut comes earlier.
func (r *round) placeFirst(t *trial, c cut, before event) {
	for _, other := range r.trials {
		if other == t || before.at <= r.due[other.op] {
			continue
		}
		if earlier, fits := r.findCut(other); fits && earlier.placedWrites() < c.placedWrites() {
			t = other
			c = earlier
		}
	}
	r.lastFits[t.op] = fit{values: t.lastFit.values, at: before.at}
	r.place(t, c)
}

// findCut looks for a cut in which a listing fits.
func (r *round) findCut(t *trial) (c cut, fits bool) {
	c, others, isPossible := r.likeliestCut(t)
	if !isPossible {
		return nil, false
	}
	best := r.distance(t, c)
	for _, o := range others {
		if best.fits || !best.isKnown || r.mustStop() {
			break
		}
		if !r.isWorthTrying(t, o) {
			continue
		}
		d := r.distance(t, c.with(o))
		// More wrong words speak against an option whatever the other factors do. A sum that is off does not.
		t.rejected[o.identity] = d.isKnown && d.words > best.words
		if d.isLess(best) {
			t.rejected[c[o.factor.index].identity] = d.words < best.words
			c = c.with(o)
			best = d
			if o.isRefuted {
				r.fitsByEvidence = -len(r.ops)
			}
		}
	}
	for changes := range likeliestSubsets(others, r.guesses) {
		if best.fits || r.mustStop() {
			break
		}
		if d := r.distance(t, c.with(changes...)); d.fits {
			c = c.with(changes...)
			best = d
		}
	}
	if r.isSparing[t.op] { // it remembers nothing, since another cut may let it wait longer
		clear(t.rejected)
	} else if best.fits {
		t.lastFit.values = r.valuesOf(c)
	}
	return c, best.fits
}

// valuesOf returns the values that a cut gives to the keys.
func (r *round) valuesOf(c cut) map[variable]int32 {
	values := map[variable]int32{}
	for _, o := range c {
		for column, v := range o.factor.columns {
			if r.isKey(v) {
				values[v] = o.row[column]
			}
		}
	}
	return values
}

// likeliestSubsets yields up to so many subsets of options, which are sorted by cost, in the order of their total costs.
func likeliestSubsets(options []option, count int) func(yield func([]option) bool) {
	return func(yield func([]option) bool) {
		var subsets [][]int32
		var queue algo.Heap
		push := func(indexes []int32, next int32) {
			if int(next) == len(options) {
				return
			}
			subsets = append(subsets, append(slices.Clip(indexes), next))
			cost := 0
			for _, i := range subsets[len(subsets)-1] {
				cost += options[i].cost
			}
			queue.Push(int64(cost), int32(len(subsets)-1))
		}
		for push(nil, 0); count > 0 && len(queue) > 0; count-- {
			indexes := subsets[queue.Pop()]
			last := indexes[len(indexes)-1]
			push(indexes, last+1)
			push(indexes[:len(indexes)-1], last+1)
			if !yield(algo.Map(indexes, func(i int32) option { return options[i] })) {
				return
			}
		}
	}
}

// distance returns how much the result of a listing is off at a cut.
func (r *round) distance(t *trial, c cut) distance {
	hash := r.valuesHash
	for _, o := range c {
		hash += o.addedHash
	}
	r.cellsHandled += int64(len(c))
	if known, isKnown := t.distances[hash]; isKnown {
		return known
	}
	values := func(key int32) int32 {
		state := &r.variables[r.keyVariable(key)]
		if state.owner != nil {
			return c[state.owner.index].row[state.column]
		}
		return state.value
	}
	r.stepsTaken++
	d := distance{fits: len(r.Keys.Step(values, t.op).Next) > 0}
	if !d.fits {
		d = t.recorded.distanceTo(r.Keys.Why(values, t.op))
	}
	t.distances[hash] = d
	return d
}

// place puts a listing at a cut. The writes that are still open then begin again, from the rows that are left.
func (r *round) place(t *trial, c cut) {
	kept := make([]map[uint64]bool, len(c))
	for i, chosen := range c {
		kept[i] = map[uint64]bool{chosen.identity: true}
		if !chosen.departs {
			continue
		}
		// The guide does not say where this factor must go, so it keeps every option that the listing allows.
		for _, o := range r.optionsOf(chosen.factor, t) {
			if !o.isRefuted && r.distance(t, c.with(o)).fits {
				kept[i][o.identity] = true
			}
		}
	}
	for i, chosen := range c {
		f := chosen.factor
		for _, v := range f.columns {
			if r.isKey(v) {
				r.narrowedBy[v] = t.op
			} else if !r.isEager(v) && r.ops[v].phase == open {
				r.beginAgain(v)
			}
		}
		r.load(f)
		r.keepRows(func(row []int32) bool { return r.hasNeeds(f, row, t.op) && kept[i][r.identityOf(f, row)] })
		r.settle()
	}
	r.trials = slices.DeleteFunc(r.trials, func(other *trial) bool { return other == t })
	r.fitsByEvidence++
	r.ops[t.op].role = fitted
	r.beginAgain(t.op)
}

// guessesToBlame returns the listings that may have led to the dead end at op: those that have narrowed its keys, and
// so many of the latest.
func (r *round) guessesToBlame(op int32, latest int) []int32 {
	blamed := slices.Clone(r.sought[max(0, len(r.sought)-latest):])
	for _, v := range r.ops[op].touched.list {
		if listing, isNarrowed := r.narrowedBy[v]; isNarrowed {
			blamed = append(blamed, listing)
		}
	}
	return blamed
}
