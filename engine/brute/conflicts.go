package brute

// This file has the object of a model with keys on demand, at a level that orders an operation before a read only if
// the two conflict (leveldef.Definition.OnConflict).

import (
	"slices"

	"pinyon/engine/spec"
	"pinyon/internal/leveldef"
	"pinyon/internal/ondemand"
)

// conflicting is that object. It uses pasts only to number its states. A past here is the state of the model, followed
// by its facts, which are the sightings and misses so far in ascending order.
type conflicting struct {
	*pasts
	service *ondemand.Service
	level   leveldef.Definition
}

// everyKey is the key of the sighting of a listing.
const everyKey = -1

// sighting returns a number that says that an operation has read a key.
func sighting(read, key int32) int32 { return (key-everyKey)*MaxOps + read }

// miss returns a number that says that a key has changed since an operation read it.
func miss(read, key int32) int32 { return -sighting(read, key) }

func newConflicting(m spec.Machine, s *spec.Subject, d leveldef.Definition) *conflicting {
	numbering := &pasts{machine: m, view: s.View, numbers: map[string]int32{}}
	return &conflicting{pasts: numbering, service: spec.ServiceOf(m), level: d}
}

func (c *conflicting) step(state, op int32) (int32, bool) {
	var next []past
	for _, h := range c.sets[state] {
		before := h[0]
		facts := slices.Clone(h[1:])
		step := c.service.Step(c.service.ValuesIn(before), op)
		if c.view.Read[op] {
			if c.isAheadOfLaterRead(op, step, facts) {
				continue
			}
			for _, key := range step.Read {
				facts = append(facts, sighting(op, key))
			}
			if step.ReadsAll {
				facts = append(facts, sighting(op, everyKey))
			}
		}
		for _, changes := range step.Next {
			if misses, isAllowed := c.missesOf(op, changes, facts); isAllowed {
				after := slices.Concat(facts, misses)
				slices.Sort(after)
				next = append(next, slices.Concat(past{c.service.After(before, changes)}, slices.Compact(after)))
			}
		}
	}
	if len(next) == 0 {
		return 0, false
	}
	return c.number(next), true
}

// missesOf returns the misses that the changes of a write add. isAllowed is false if a read had to see one of them.
func (c *conflicting) missesOf(write int32, changes []ondemand.Change, facts past) (misses past, isAllowed bool) {
	for read := range int32(c.view.N) {
		for _, change := range changes {
			if !slices.Contains(facts, sighting(read, change.Key)) && !slices.Contains(facts, sighting(read, everyKey)) {
				continue
			}
			if c.level.OnConflict(c.view, write, read) {
				return nil, false
			}
			if c.level.FollowsReadsOnConflict(c.view, read) { // any other miss would only make more states
				misses = append(misses, miss(read, change.Key))
			}
		}
	}
	return misses, true
}

// isAheadOfLaterRead reports whether a read sees a change that was missed by one that had to follow it.
func (c *conflicting) isAheadOfLaterRead(read int32, step *ondemand.Step, facts past) bool {
	for later := range int32(c.view.N) {
		wasMissed := func(key int32) bool { return slices.Contains(facts, miss(later, key)) }
		if c.level.OnConflict(c.view, read, later) && slices.ContainsFunc(c.service.KeysRead(step), wasMissed) {
			return true
		}
	}
	return false
}
