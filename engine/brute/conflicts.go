package brute

// This file has the object of a model with keys on demand, at a level that orders a write before a read only if it
// changes a key that the read has read (leveldef.Detailed.OnConflict).

import (
	"slices"

	"pinyon/engine/spec"
	"pinyon/internal/leveldef"
	"pinyon/internal/ondemand"
)

// conflicting is that object. It uses pasts only to number its states. A past here is the state of the model, followed
// by the sightings so far in ascending order.
type conflicting struct {
	*pasts
	service *ondemand.Service
	level   leveldef.Detailed
}

// everyKey is the key of the sighting of a listing.
const everyKey = -1

// sighting returns a number that says that an operation has read a key.
func sighting(read, key int32) int32 { return (key-everyKey)*MaxOps + read }

func newConflicting(m spec.Machine, s *spec.Subject, d leveldef.Definition) *conflicting {
	numbering := &pasts{machine: m, view: s.View, numbers: map[string]int32{}}
	return &conflicting{pasts: numbering, service: spec.ServiceOf(m), level: leveldef.Detail(d)}
}

func (c *conflicting) step(state, op int32) (int32, bool) {
	var next []past
	for _, h := range c.sets[state] {
		before := h[0]
		sightings := slices.Clone(h[1:])
		step := c.service.Step(c.service.ValuesIn(before), op)
		if c.view.Read[op] {
			for _, key := range step.Read {
				sightings = append(sightings, sighting(op, key))
			}
			if step.ReadsAll {
				sightings = append(sightings, sighting(op, everyKey))
			}
			slices.Sort(sightings)
		}
		for _, changes := range step.Next {
			if !c.wasMissed(op, changes, sightings) {
				next = append(next, slices.Concat(past{c.service.After(before, changes)}, sightings))
			}
		}
	}
	if len(next) == 0 {
		return 0, false
	}
	return c.number(next), true
}

// wasMissed reports whether some earlier read had to see one of the changes of a write.
func (c *conflicting) wasMissed(write int32, changes []ondemand.Change, sightings []int32) bool {
	for read := range int32(c.view.N) {
		for _, change := range changes {
			hasRead := slices.Contains(sightings, sighting(read, change.Key)) ||
				slices.Contains(sightings, sighting(read, everyKey))
			if hasRead && c.level.OnConflict(c.view, write, read) {
				return true
			}
		}
	}
	return false
}
