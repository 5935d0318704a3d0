package porcupine

// This file has Porcupine's NondeterministicModel, in which an operation may lead to several states,
// and converts it to an ordinary Model by the powerset construction: a state of the Model is the set of
// all states that the object may be in. A step applies the operation to every member, and is legal if the
// union of the results is not empty.

import (
	"context"
	"reflect"
	"slices"

	"pinyon/internal/algo"
	"pinyon/internal/govalue"
	"pinyon/internal/phrase"
)

// A NondeterministicModel is like a [Model], but Init, Step and StepContext return every possible
// state. A step returns none if it is illegal. Use [NondeterministicModel.ToModel] to check with it.
type NondeterministicModel struct {
	Partition      func(history []Operation) [][]Operation
	PartitionEvent func(history []Event) [][]Event

	Init        func() []any
	Step        func(state, input, output any) []any
	StepContext func(ctx context.Context, state, input, output any) []any

	Equal func(state1, state2 any) bool
	Hash  func(state any) uint64

	DescribeOperation         func(input, output any) string
	DescribeState             func(state any) string
	DescribeOperationMetadata func(info any) string

	Order          func(a, b Operation) Ordering // not in Porcupine; see [Model.Order]
	Transitive     bool                          // not in Porcupine; see [Model.Transitive]
	PendingExpires int64                         // not in Porcupine; see [Model.PendingExpires]
	Allow          []string                      // not in Porcupine; see [Model.Allow]

	_ struct{} // forces keyed literals, so that fields can be added
}

// ToModel returns a Model whose states are sets of nm's states, as []any.
func (nm *NondeterministicModel) ToModel() Model {
	if nm.Step == nil && nm.StepContext == nil {
		panic("porcupine: the model needs Step or StepContext")
	}
	p := powerSet{*nm}
	if p.Equal == nil {
		p.Equal = defaultEqual
	}
	m := Model{
		Partition:                 p.Partition,
		PartitionEvent:            p.PartitionEvent,
		StepContext:               p.step,
		Equal:                     p.equal,
		Order:                     p.Order,
		Transitive:                p.Transitive,
		PendingExpires:            p.PendingExpires,
		Allow:                     p.Allow,
		DescribeOperation:         p.DescribeOperation,
		DescribeState:             p.DescribeState,
		DescribeOperationMetadata: p.DescribeOperationMetadata,
	}.withDescriptions()
	// So far m.DescribeState describes one member, by the user's function or by the default. Keep that
	// in p, and let m describe whole sets.
	p.DescribeState = m.DescribeState
	m.DescribeState = p.describe
	m.Init = func() any { return p.union(nil, nm.Init()) }
	m.Step = func(set, in, out any) (bool, any) { return p.step(context.Background(), set, in, out) }
	if p.Hash != nil {
		m.Hash = p.hash
	}
	return m
}

// A powerSet has the functions of a Model for sets of states. Its fields, such as Equal, work on single
// states, and its methods, such as equal, on sets. A set is a []any without duplicates, in any order.
type powerSet struct{ NondeterministicModel }

func (p *powerSet) has(set []any, s any) bool {
	return slices.ContainsFunc(set, func(member any) bool { return p.Equal(s, member) })
}

// union appends to set the states of more that it lacks.
func (p *powerSet) union(set, more []any) []any {
	for _, s := range more {
		if !p.has(set, s) {
			set = append(set, s)
		}
	}
	return set
}

// step reports whether the operation is legal in some state of set, and returns all states that it may
// lead to. Once ctx is done it gives up and reports false, which the check then ignores.
func (p *powerSet) step(ctx context.Context, set, in, out any) (bool, any) {
	optional, isOptional := ctx.(optionalStep)
	if isOptional {
		ctx = optional.Context // the user's step may pass it on to other models
	}
	var next []any
	for _, s := range set.([]any) {
		if ctx.Err() != nil {
			break
		}
		results := p.stepMember(ctx, s, in, out)
		if isOptional && len(results) > 1 {
			results = p.changesAmong(results, s)
		}
		next = p.union(next, results)
	}
	if ctx.Err() != nil {
		return false, nil
	}
	return next != nil, next
}

// stepMember returns the states that an operation may lead to from the member s of a set.
func (p *powerSet) stepMember(ctx context.Context, s, in, out any) []any {
	step := func(s any) []any {
		if p.StepContext != nil {
			return p.StepContext(ctx, s, in, out)
		}
		return p.Step(s, in, out)
	}
	if govalue.HasSpareCapacity(s) { // an append could overwrite another member, or another result
		return govalue.Branches(s, step)
	}
	return step(s)
}

// optionalStep is the context of a step that the engine may also leave out, because its operation is pending.
//
// Models often say that a write which timed out leads to the old state or the new. But to leave it out gives the old
// state too, so its step needs only the new one. The sets then stay small, and the engine can recognize a register.
type optionalStep struct{ context.Context }

// stepsSets reports whether m has the step that ToModel gave it.
func (m *Model) stepsSets() bool {
	return m.StepContext != nil && reflect.ValueOf(m.StepContext).Pointer() == reflect.ValueOf(new(powerSet).step).Pointer()
}

// changesAmong returns the results of a step that differ from s, or all of them if none does.
func (p *powerSet) changesAmong(results []any, s any) []any {
	// Neither test will do alone. The model's may ignore what the operations so far determine, such as their number, and
	// DeepEqual cannot tell two pointers to equal contents apart.
	isSame := func(result any) bool { return reflect.DeepEqual(result, s) && p.has([]any{s}, result) }
	if changes := slices.DeleteFunc(slices.Clone(results), isSame); len(changes) > 0 {
		return changes
	}
	return results
}

func (p *powerSet) equal(a, b any) bool {
	setA := a.([]any)
	setB := b.([]any)
	return len(setA) == len(setB) && algo.All(setA, func(s any) bool { return p.has(setB, s) })
}

// hash is a sum, so that it does not depend on the order of the members. Their hashes are scrambled
// first, or {1, 4} and {2, 3} would collide.
func (p *powerSet) hash(set any) (sum uint64) {
	for _, s := range set.([]any) {
		sum += algo.Scramble(p.Hash(s))
	}
	return sum
}

func (p *powerSet) describe(set any) string {
	return "{" + phrase.Join(set.([]any), ", ", p.DescribeState) + "}"
}
