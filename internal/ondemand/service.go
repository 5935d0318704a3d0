package ondemand

// This file has the model as the searches see it.

import "pinyon/internal/algo"

// Absent is the number of the value of a key that does not exist.
const Absent int32 = 0

// Values returns the number of the value that a key has.
type Values func(key int32) int32

// Change gives a key a value, which may be the one that it had.
type Change struct{ Key, Value int32 }

// Step is what an operation does, given the values of the keys. It is the same wherever the keys in Read have the same
// values. It must not be changed.
type Step struct {
	Read     []int32 // each key once. If ReadsAll is set, it has only the keys that were asked for by name.
	ReadsAll bool    // the step has listed the keys, so it also depends on those that do not exist yet
	// Next has the changes of each way in which the operation can take effect, and is empty if the operation is illegal.
	// A read has no changes.
	Next [][]Change
}

// Service is a model with keys on demand, joined with the operations of one history.View. It is not safe for concurrent
// use. Its functions panic as the steps of a spec.Machine do.
type Service struct {
	*Table
	States

	// Step returns the step of an operation, which is valid until the next call of any of these functions.
	Step func(values Values, op int32) *Step
	// ReadsMoreThan reports whether the step of op lists the keys, or reads more than so many. It may spare the model
	// the step itself.
	ReadsMoreThan func(count int, values Values, op int32) bool
	// Recorded returns a text with the numbers and strings of the result that op had, in their order.
	Recorded func(op int32) string
	// Why says in one clause why op is illegal, or returns "". Call it only where op is illegal.
	Why func(values Values, op int32) string
	// Prefetch announces calls of Step. It is nil if the model gains nothing from that.
	Prefetch func(requests []Request)
}

// Request is the arguments of Service.Step.
type Request struct {
	Values Values
	Op     int32
}

// Bytes estimates the memory that s holds.
func (s *Service) Bytes() int64 { return s.Table.bytes + s.States.bytes() }

// KeysRead returns step.Read, or for a listing, all keys that are known so far.
func (s *Service) KeysRead(step *Step) []int32 {
	if step.ReadsAll {
		return algo.Identity(int(s.KeyCount()))
	}
	return step.Read
}

// ValuesIn returns the values of the keys in a numbered state.
func (s *Service) ValuesIn(state int32) Values {
	return func(key int32) int32 {
		if stored := s.get(state, key); stored != 0 {
			return stored - 1
		}
		return s.Initial(key)
	}
}

// After returns the number of the state to which some changes lead.
func (s *Service) After(state int32, changes []Change) int32 {
	for _, c := range changes {
		// A state has only the keys that differ from their initial values, so InitialState costs nothing to build.
		stored := c.Value + 1
		if c.Value == s.Initial(c.Key) {
			stored = 0
		}
		state = s.set(state, c.Key, stored)
	}
	return state
}

// StatesAfter returns the numbers of the states to which an operation can lead.
func (s *Service) StatesAfter(state, op int32) []int32 {
	return algo.Map(s.Step(s.ValuesIn(state), op).Next, func(changes []Change) int32 { return s.After(state, changes) })
}
