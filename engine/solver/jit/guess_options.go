package jit

// This file ranks the rows of each factor by how likely it is that a listing has seen them.

import (
	"fmt"
	"slices"

	"pinyon/internal/algo"
	"pinyon/internal/ondemand"
)

// option is a row of a factor. It stands for all rows with the same values of the keys.
type option struct {
	factor       *factor
	row          []int32
	identity     uint64 // a hash of those keys and values
	addedHash    uint64 // what they add to guesser.valuesHash
	cost         int    // low if it is likely
	placedWrites int
	evidence     int  // see result.evidenceFor
	departs      bool // from the guide
	isRefuted    bool // the recorded result clearly speaks for another option
}

// The parts of the cost of an option, from the weakest reason to the strongest.
const (
	costOfWholeInterval = 100 // a write is the likelier to have taken effect, the more of its interval has passed
	costOfDeparture     = 300
	costOfMissingWord   = 2000
	costOfOtherValue    = 100_000 // than the one with which the listing has fit before
)

func hashOf(v variable, value int32) uint64 {
	return uint64(mix(v^int32(mix(value))))<<32 | uint64(mix(value+int32(mix(^v))))
}

// setValue sets the value of a variable that has no owner.
func (r *round) setValue(v variable, value int32) {
	if old := r.variables[v].value; r.guide != nil && r.isKey(v) {
		r.valuesHash += hashOf(v, value) - hashOf(v, old)
	}
	r.variables[v].value = value
}

func (r *round) identityOf(f *factor, row []int32) (hash uint64) {
	for column, v := range f.columns {
		if r.isKey(v) {
			hash += hashOf(v, row[column])
		}
	}
	return hash
}

// likeliestCut returns the likeliest option of each factor, and all others in the order of the cost that they add. It
// reports false if no cut has all operations that the listing needs.
func (r *round) likeliestCut(t *trial) (c cut, others []option, isPossible bool) {
	for _, earlier := range r.needs[t.op] {
		if state := &r.variables[earlier]; state.owner == nil && state.value == 0 {
			return nil, nil, false
		}
	}
	for _, f := range r.factors {
		options := r.optionsOf(f, t)
		if len(options) == 0 {
			return nil, nil, false
		}
		c = append(c, options[0])
		for _, o := range options[1:] {
			o.cost -= options[0].cost
			others = append(others, o)
		}
	}
	algo.SortStableFunc(others, func(a, b option) int { return a.cost - b.cost })
	return c, others, true
}

// optionsOf returns the options of f that have all that the listing needs, the likeliest first.
func (r *round) optionsOf(f *factor, t *trial) (options []option) {
	for i := range f.count {
		if r.hasNeeds(f, f.row(i), t.op) {
			options = append(options, r.newOption(f, f.row(i), t))
		}
	}
	const workPerCell = 16
	r.cellsHandled += workPerCell * int64(len(f.cells))
	algo.SortStableFunc(options, func(a, b option) int { return a.cost - b.cost })
	isListed := map[uint64]bool{}
	options = slices.DeleteFunc(options, func(o option) bool {
		isRepeat := isListed[o.identity]
		isListed[o.identity] = true
		return isRepeat
	})
	for i := range options {
		options[i].isRefuted = options[i].evidence < options[0].evidence && options[0].evidence > 1
	}
	return options
}

func (r *round) newOption(f *factor, row []int32, t *trial) option {
	o := option{factor: f, row: row, identity: r.identityOf(f, row)}
	o.addedHash = o.identity
	for column, v := range f.columns {
		value := row[column]
		if r.isKey(v) {
			o.addedHash -= hashOf(v, r.variables[v].value)
			o.evidence += r.evidenceFor(t, v-r.firstKey, value)
			earlier, wasInDoubt := t.lastFit.values[v]
			if !wasInDoubt {
				earlier = r.variables[v].value // the oldest of its values, as a rule
			}
			if t.lastFit.values != nil && earlier != value {
				o.cost += costOfOtherValue
			}
		} else if value == 1 && !r.isCompletedRead(v) {
			o.cost += r.costOfWrite(t, v)
			o.placedWrites++
		}
	}
	departures := r.departures(f, row)
	o.departs = departures > 0
	o.cost += costOfDeparture*departures - costOfMissingWord*o.evidence
	if t.rejected[o.identity] {
		o.cost += costOfOtherValue
	}
	return o
}

// costOfWrite returns what it adds to the cost of an option that an open write has taken effect.
func (r *round) costOfWrite(t *trial, write int32) int {
	past := int64(r.now - r.begins[write])
	if r.isSparing[t.op] {
		past = 2*int64(len(r.factors)) + 1 // the same for all writes, and about the usual
	}
	left := int64(r.ends[write]) - int64(r.now)
	return costOfWholeInterval - 2*int(costOfWholeInterval*past/max(1, past+left))
}

func (r *round) evidenceFor(t *trial, key, value int32) int {
	if value == ondemand.Absent {
		return 0
	}
	return t.recorded.evidenceFor(r.Keys.Name(key), func() string { return fmt.Sprint(r.Keys.Value(value)) })
}

// hasNeeds reports whether a row of f has placed those operations of f that op needs.
func (r *round) hasNeeds(f *factor, row []int32, op int32) bool {
	return algo.All(r.needs[op], func(earlier int32) bool {
		return r.variables[earlier].owner != f || row[r.variables[earlier].column] == 1
	})
}
