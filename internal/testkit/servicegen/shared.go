package servicegen

// This file has the service with all keys in one state. The simulated store runs it too.

import (
	"slices"

	"pinyon/engine/spec"
)

// State has the value of each key, or Missing.
type State [MaxKeys]int16

// outcome is one thing that a call may do.
type outcome struct {
	next   State
	result int
}

func (s State) with(key, value int) State {
	s[key] = int16(value)
	return s
}

func (s State) plus(key, n int) State { return s.with(key, max(int(s[key]), 0)+n) }

func (s State) count() (count int) {
	for _, value := range s {
		if value != Missing {
			count++
		}
	}
	return count
}

func (s State) checksum() (sum int) {
	for key, value := range s {
		if value != Missing {
			sum = (31*sum + 100*key + int(value) + 1) % 1_000_003
		}
	}
	return sum
}

// outcomes returns all that a call may do, in a service that uses the given number of keys.
func outcomes(s State, c Call, keysInUse int) []outcome {
	a := int(s[c.A])
	b := int(s[c.B])
	only := func(next State, result int) []outcome { return []outcome{{next, result}} }
	unless := func(isRefused bool, next State, result int) []outcome {
		if isRefused {
			return only(s, Missing)
		}
		return only(next, result)
	}
	target := max(a, 0) % keysInUse
	switch c.Op {
	case "get":
		return only(s, a)
	case "has":
		return only(s, min(a+1, 1))
	case "sum":
		return only(s, a+b)
	case "follow":
		return unless(a == Missing, s, int(s[target]))
	case "get-many", "list":
		return only(s, s.checksum())
	case "count":
		return only(s, s.count())
	case "get-either":
		return []outcome{{s, a}, {s, b}}
	case "put":
		return only(s.with(c.A, c.N), 0)
	case "delete":
		return only(s.with(c.A, Missing), 0)
	case "add":
		return only(s.plus(c.A, c.N), 0)
	case "exchange":
		return only(s.with(c.A, c.N), a)
	case "insert":
		return unless(a != Missing, s.with(c.A, c.N), 0)
	case "take":
		if a == Missing {
			return nil
		}
		return only(s.with(c.A, Missing), a)
	case "put-both":
		return only(s.with(c.A, c.N).with(c.B, c.N), 0)
	case "copy":
		return only(s.with(c.B, a), 0)
	case "swap":
		return only(s.with(c.A, b).with(c.B, a), 0)
	case "move":
		return unless(a < c.N, s.with(c.A, a-c.N).plus(c.B, c.N), 0)
	case "add-to-target":
		return unless(a == Missing, s.plus(target, c.N), 0)
	case "evict":
		greatest := slices.Index(s[:], slices.Max(s[:]))
		return unless(s[greatest] == Missing, s.with(greatest, Missing), greatest)
	case "raise-all":
		for key := range s {
			if s[key] != Missing {
				s[key]++
			}
		}
		return only(s, 0)
	case "put-count":
		return only(s.with(c.A, s.with(c.A, 0).count()), 0)
	case "maybe-put":
		return []outcome{{s.with(c.A, c.N), 0}, {s, 0}}
	case "add-to-either":
		return []outcome{{s.plus(c.A, c.N), 0}, {s.plus(c.B, c.N), 0}}
	case "create":
		return creations(s, c.N, keysInUse)
	}
	panic("unknown operation " + c.Op)
}

func creations(s State, value, keysInUse int) (all []outcome) {
	for key := range keysInUse {
		if s[key] == Missing {
			all = append(all, outcome{s.with(key, value), key})
		}
	}
	return all
}

// Shared returns the model of the case with one state for all keys.
func (c *Case) Shared() spec.Model[State, Call, int] {
	m := spec.Model[State, Call, int]{Name: "shared", Init: func() State { return c.Initial }}
	if c.KnowsReads {
		m.ReadOnly = IsRead
	}
	if !c.UsesStep {
		m.Apply = func(s State, call Call) (State, int, bool) {
			o := outcomes(s, call, c.KeysInUse)[0]
			return o.next, o.result, true
		}
		return m
	}
	m.Steps = func(s State, call Call, result *int) (next []State) {
		for _, o := range outcomes(s, call, c.KeysInUse) {
			if result == nil || *result == o.result {
				next = append(next, o.next)
			}
		}
		return next
	}
	return m
}
