package jit

// This file looks for a configuration in which a listing fits, without joining the factors.
//
// A configuration is a row of each factor. The search begins with the likeliest rows. If the model shows what the listing
// should have returned, it changes one factor at a time, and keeps each change that brings this closer to the recorded
// result. It also tries a few of the next likeliest combinations. It does so whenever rows are about to be dropped, from
// the beginning of the listing to its end. Once the listing fits, only the rows with those values of its keys are kept.

import (
	"slices"
	"strings"

	"pinyon/internal/algo"
)

// guesser is the part of a round that places the guessed listings.
type guesser struct {
	trials      []*trial // of those that are open and not placed
	lastGuessed *trial
	beginnings  int    // how often an operation has begun, which may add rows
	valuesHash  uint64 // adds up hashOf for the keys, by variableState.value
}

// trial is the search for one listing.
type trial struct {
	op       int32
	wanted   map[variable]int32 // the values of the closest configuration so far
	triedAt  int                // guesser.beginnings at the last search
	fitAt    moment             // when the listing has fit, or 0
	recorded map[string]int     // see piecesOf
	// distances has the configurations that were tried, by their hashes. rejected has the options that led no closer.
	distances map[uint64]int
	rejected  map[uint64]bool
}

// option is a row of a factor. It stands for all rows with the same values of the keys.
type option struct {
	factor *factor
	row    []int32
	hash   uint64 // what its keys add to valuesHash
	cost   int    // low if it is likely
	placed int
}

func hashOf(v variable, value int32) uint64 {
	return uint64(mix(v^int32(mix(value))))<<32 | uint64(mix(value+int32(mix(^v))))
}

// setValue sets the value of a variable that has no owner.
func (r *round) setValue(v variable, value int32) {
	if old := r.variables[v].value; r.hasPassed && r.isKey(v) && old != value {
		r.valuesHash += hashOf(v, value) - hashOf(v, old)
	}
	r.variables[v].value = value
}

func (r *round) startGuessing(op int32) {
	t := &trial{op: op, wanted: map[variable]int32{}, distances: map[uint64]int{}, rejected: map[uint64]bool{}}
	if earlier := r.cuts[op]; earlier != nil {
		t.wanted = earlier.wanted
		t.fitAt = earlier.fitAt
		delete(r.cuts, op) // if it does not fit there again, the next round starts afresh
	}
	r.trials = append(r.trials, t)
}

// mustGuessBefore reports whether guessBefore has anything to do before an end.
func (r *round) mustGuessBefore(e event) bool {
	mayFitNow := func(t *trial) bool { return r.mayFitBefore(t, e) }
	return r.variables[e.op].owner != nil && slices.ContainsFunc(r.trials, mayFitNow) || r.lastChance(e) >= 0
}

// mayFitBefore reports whether it is worth a search for the listing of t before an end.
func (r *round) mayFitBefore(t *trial, e event) bool {
	// A listing that stands before an overdue write would most likely miss it.
	earliest := min(max(r.due[t.op]+1, t.fitAt), r.ends[t.op])
	return t.triedAt != r.beginnings && e.at >= earliest
}

// lastChance returns the index of a trial whose listing cannot be placed after an event, or -1.
func (r *round) lastChance(e event) int {
	return slices.IndexFunc(r.trials, func(t *trial) bool { return r.ends[t.op] <= e.at })
}

// guessBefore places a listing if one fits, or else leaves out one whose time is up. It reports false if it has to stop.
func (r *round) guessBefore(e event) bool {
	var best []option
	var bestTrial *trial
	for _, t := range r.trials {
		if !r.mayFitBefore(t, e) {
			continue
		}
		cut, fits := r.findCut(t)
		if r.mustStop() {
			return false
		}
		t.triedAt = r.beginnings
		// The listings must be placed in the order of their configurations.
		if fits && (bestTrial == nil || placedBy(cut) < placedBy(best)) {
			best = cut
			bestTrial = t
		}
	}
	if bestTrial != nil {
		bestTrial.fitAt = e.at
		r.commit(bestTrial, best)
		return true
	}
	if i := r.lastChance(e); i >= 0 {
		op := r.trials[i].op
		r.trials = slices.Delete(r.trials, i, i+1)
		r.leaveOut(op)
		r.suspend(op)
		r.toBegin = append(r.toBegin, op)
	}
	return true
}

func placedBy(cut []option) (count int) {
	for _, o := range cut {
		count += o.placed
	}
	return count
}

// findCut returns an option for each factor, and whether the listing fits the configuration that they make.
func (r *round) findCut(t *trial) (cut []option, fits bool) {
	var others []option // the less likely options, with the cost that each adds
	indexOf := map[*factor]int{}
	for _, earlier := range r.needs[t.op] {
		if state := &r.variables[earlier]; state.owner == nil && state.value == 0 {
			return nil, false
		}
	}
	for _, f := range r.factors {
		options := r.optionsOf(f, t)
		if len(options) == 0 {
			return nil, false
		}
		indexOf[f] = len(cut)
		cut = append(cut, options[0])
		for _, o := range options[1:] {
			o.cost -= options[0].cost
			others = append(others, o)
		}
	}
	algo.SortStableFunc(others, func(a, b option) int { return a.cost - b.cost })
	with := func(changes ...option) []option {
		changed := slices.Clone(cut)
		for _, o := range changes {
			changed[indexOf[o.factor]] = o
		}
		return changed
	}
	distance := r.distance(t, cut)
	for _, o := range others {
		if distance == 0 || distance == unknownDistance || r.mustStop() {
			break
		}
		if t.rejected[o.identity(r)] {
			continue
		}
		if closer := r.distance(t, with(o)); closer < distance {
			t.rejected[cut[indexOf[o.factor]].identity(r)] = true
			cut = with(o)
			distance = closer
		} else {
			t.rejected[o.identity(r)] = true
		}
	}
	if distance != unknownDistance {
		t.want(r, cut)
	}
	if distance == 0 {
		return cut, true
	}
	for changes := range likeliestSubsets(others, r.guesses-1) {
		if r.mustStop() {
			break
		}
		if r.distance(t, with(changes...)) == 0 {
			t.want(r, with(changes...))
			return with(changes...), true
		}
	}
	return nil, false
}

// identity is the same for options that give the same values to the same keys.
func (o option) identity(r *round) (hash uint64) {
	for column, v := range o.factor.columns {
		if r.isKey(v) {
			hash += hashOf(v, o.row[column])
		}
	}
	return hash
}

// want makes the values of a cut the ones that later searches begin with.
func (t *trial) want(r *round, cut []option) {
	for _, o := range cut {
		for column, v := range o.factor.columns {
			if r.isKey(v) {
				t.wanted[v] = o.row[column]
			}
		}
	}
}

// The costs of a row. A write is the likelier to have taken effect, the more of its interval has passed.
const (
	costOfWholeInterval = 100
	costOfUnwantedValue = 1000
)

// optionsOf returns the options of f that have all that the listing needs, the likeliest first.
func (r *round) optionsOf(f *factor, t *trial) (options []option) {
	indexOf := map[uint64]int{}
	for i := range f.count {
		o := option{factor: f, row: f.row(i)}
		if !r.hasNeeds(f, o.row, t.op) {
			continue
		}
		for column, v := range f.columns {
			value := o.row[column]
			switch wanted, isWanted := t.wanted[v]; {
			case r.isKey(v):
				o.hash += hashOf(v, value) - hashOf(v, r.variables[v].value)
				if isWanted && wanted != value {
					o.cost += costOfUnwantedValue
				}
			case !r.isCompletedRead(v):
				elapsed := int(costOfWholeInterval * int64(r.now-r.begins[v]) / int64(r.ends[v]-r.begins[v]))
				o.cost += int(value) * (costOfWholeInterval - 2*elapsed)
				o.placed += int(value)
			}
		}
		if earlier, isListed := indexOf[o.hash]; !isListed {
			indexOf[o.hash] = len(options)
			options = append(options, o)
		} else if o.cost < options[earlier].cost {
			options[earlier] = o
		}
	}
	r.cellsHandled += 8 * int64(len(f.cells))
	algo.SortStableFunc(options, func(a, b option) int { return a.cost - b.cost })
	return options
}

// hasNeeds reports whether a row of f has placed those operations of f that op needs.
func (r *round) hasNeeds(f *factor, row []int32, op int32) bool {
	return algo.All(r.needs[op], func(earlier int32) bool {
		return r.variables[earlier].owner != f || row[r.variables[earlier].column] == 1
	})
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

// unknownDistance is that of a configuration in which the listing does not fit, if the model says no more.
const unknownDistance = 1 << 30

// distance returns 0 if the listing fits the configuration of a cut, and otherwise how much its result is off.
func (r *round) distance(t *trial, cut []option) int {
	hash := r.valuesHash
	rowOf := map[*factor][]int32{}
	for _, o := range cut {
		hash += o.hash
		rowOf[o.factor] = o.row
	}
	if known, isKnown := t.distances[hash]; isKnown {
		return known
	}
	values := func(key int32) int32 {
		state := &r.variables[r.keyVariable(key)]
		if state.owner != nil {
			return rowOf[state.owner][state.column]
		}
		return state.value
	}
	r.stepsTaken++
	distance := 0
	if len(r.Keys.Step(values, t.op).Next) == 0 {
		distance = unknownDistance
		if r.Keys.Results != nil {
			distance = 1 + t.differences(r.Keys.Results(values, t.op))
		}
	}
	t.distances[hash] = distance
	return distance
}

// differences counts the pieces that only one of two results has.
func (t *trial) differences(computed, recorded string) (count int) {
	if t.recorded == nil {
		t.recorded = piecesOf(recorded)
	}
	pieces := piecesOf(computed)
	for piece, times := range t.recorded {
		count += max(0, times-pieces[piece])
	}
	for piece, times := range pieces {
		count += max(0, times-t.recorded[piece])
	}
	return count
}

// piecesOf counts how often each item occurs in the text of a result, alone and together with the item before it.
func piecesOf(text string) map[string]int {
	pieces := map[string]int{}
	previous := 0
	for start := 0; start < len(text); {
		length := strings.IndexAny(text[start:], ", ")
		if length < 0 {
			length = len(text) - start
		}
		pieces[text[start:start+length]]++
		pieces[text[previous:start+length]]++
		previous = start
		start += length + 1
	}
	return pieces
}

// commit places a listing at a cut. The writes that are still open then begin again, from the rows that are left.
func (r *round) commit(t *trial, cut []option) {
	for _, o := range cut {
		f := o.factor
		for _, v := range f.columns {
			if !r.isKey(v) && !r.isEager(v) && r.ops[v].phase == open && v != t.op {
				r.suspend(v)
				r.toBegin = append(r.toBegin, v)
			}
		}
		r.load(f)
		r.keepRows(func(row []int32) bool {
			return r.hasNeeds(f, row, t.op) && option{factor: f, row: row}.identity(r) == o.identity(r)
		})
		r.settle()
	}
	r.trials = slices.DeleteFunc(r.trials, func(other *trial) bool { return other == t })
	r.lastGuessed = t
	r.cuts[t.op] = &trial{wanted: t.wanted, fitAt: t.fitAt}
	r.ops[t.op].role = fitted
	r.suspend(t.op)
	r.toBegin = append(r.toBegin, t.op)
}
