package servicegen

// This file has the service as a user would write it with keys on demand.

import (
	"slices"

	"pinyon/engine/spec"
)

// OnDemand returns the model of the case with keys on demand.
func (c *Case) OnDemand() spec.Model[map[string]int, Call, int] {
	m := spec.ApplyOnDemand(func(keys spec.Keys[int], call Call) int { return service{keys, c.KeysInUse}.apply(call) })
	if c.UsesStep {
		m = spec.StepOnDemand(func(keys spec.Keys[int], call Call, result *int) bool {
			return service{keys, c.KeysInUse}.step(call, result)
		})
	}
	m.Name = "on-demand"
	m.Init = func() map[string]int {
		initial := map[string]int{}
		for key, value := range c.Initial {
			if value != Missing {
				initial[KeyName(key)] = int(value)
			}
		}
		return initial
	}
	if c.KnowsReads {
		m.ReadOnly = IsRead
	}
	return m
}

// service is the keys as one step sees them.
type service struct {
	spec.Keys[int]
	keysInUse int
}

func (s service) valueOf(key string) int {
	if value, exists := s.Lookup(key); exists {
		return value
	}
	return Missing
}

func (s service) store(key string, value int) {
	if value == Missing {
		s.Delete(key)
	} else {
		s.Set(key, value)
	}
}

func (s service) add(key string, n int) { s.Set(key, s.Get(key)+n) }

// step reports whether a call may return *result.
func (s service) step(c Call, result *int) bool {
	fits := func(computed int) bool { return result == nil || *result == computed }
	either := func() string { return KeyName([]int{c.A, c.B}[s.Choose(2)]) }
	switch c.Op {
	case "get-either":
		return fits(s.valueOf(either()))
	case "take":
		value, exists := s.Lookup(KeyName(c.A))
		s.Delete(KeyName(c.A))
		return exists && fits(value)
	case "maybe-put":
		if s.Choose(2) == 0 {
			s.Set(KeyName(c.A), c.N)
		}
		return fits(0)
	case "add-to-either":
		s.add(either(), c.N)
		return fits(0)
	case "create":
		if result == nil {
			result = new(s.Choose(s.keysInUse))
		}
		return *result >= 0 && *result < s.keysInUse && s.apply(Call{Op: "insert", A: *result, N: c.N}) == 0
	}
	return fits(s.apply(c))
}

// apply returns the result of a call that has no choice.
func (s service) apply(c Call) int {
	a := KeyName(c.A)
	b := KeyName(c.B)
	switch c.Op {
	case "get":
		return s.valueOf(a)
	case "has":
		if _, exists := s.Lookup(a); exists {
			return 1
		}
	case "sum":
		return s.valueOf(a) + s.valueOf(b)
	case "follow":
		if _, exists := s.Lookup(a); !exists {
			return Missing
		}
		return s.valueOf(KeyName(s.Get(a) % s.keysInUse))
	case "put":
		s.Set(a, c.N)
	case "delete":
		s.Delete(a)
	case "add":
		s.add(a, c.N)
	case "exchange":
		old := s.valueOf(a)
		s.Set(a, c.N)
		return old
	case "insert":
		if _, exists := s.Lookup(a); exists {
			return Missing
		}
		s.Set(a, c.N)
	case "put-both":
		s.Set(a, c.N)
		s.Set(b, c.N)
	case "copy":
		s.store(b, s.valueOf(a))
	case "swap":
		old := s.valueOf(a)
		s.store(a, s.valueOf(b))
		s.store(b, old)
	case "move":
		if s.valueOf(a) < c.N {
			return Missing
		}
		s.add(a, -c.N)
		s.add(b, c.N)
	case "add-to-target":
		if _, exists := s.Lookup(a); !exists {
			return Missing
		}
		s.add(KeyName(s.Get(a)%s.keysInUse), c.N)
	default:
		return s.applyToAll(c)
	}
	return 0
}

// applyToAll is apply for the calls that read every key.
func (s service) applyToAll(c Call) (result int) {
	addToChecksum := func(key, value int) { result = (31*result + 100*key + value + 1) % 1_000_003 }
	switch c.Op {
	case "get-many":
		for key := range MaxKeys {
			if value, exists := s.Lookup(KeyName(key)); exists {
				addToChecksum(key, value)
			}
		}
	case "list":
		for name, value := range s.All() {
			addToChecksum(slices.Index(keyNames[:], name), value)
		}
	case "count":
		for range s.All() {
			result++
		}
	case "evict":
		greatest := Missing
		result = Missing
		for name, value := range s.All() {
			if value > greatest {
				greatest = value
				result = slices.Index(keyNames[:], name)
			}
		}
		if result != Missing {
			s.Delete(KeyName(result))
		}
	case "raise-all":
		for name, value := range s.All() {
			s.Set(name, value+1)
		}
	case "put-count":
		s.Set(KeyName(c.A), 0)
		s.Set(KeyName(c.A), s.applyToAll(Call{Op: "count"}))
	default:
		panic("unknown operation " + c.Op)
	}
	return result
}
