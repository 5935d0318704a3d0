package porcupine

// This file has Porcupine's Model, by which the user says what the object does, the defaults for its
// optional functions, and the helpers with which the rest of the package calls a model.

import (
	"context"
	"reflect"
	"slices"

	"pinyon/engine/spec"
	"pinyon/internal/govalue"
)

// A Model is a sequential specification: it says what each operation does when it runs alone. Init and
// one of Step and StepContext are required. No function may modify its arguments.
type Model struct {
	// Partition and PartitionEvent split a history into those of independent objects, such as keys.
	Partition      func(history []Operation) [][]Operation
	PartitionEvent func(history []Event) [][]Event

	// Init returns the initial state.
	Init func() any
	// Step reports whether an operation with this input may return output in state, and returns the
	// next state.
	Step func(state, input, output any) (bool, any)
	// StepContext overrides Step. It should return soon after ctx is done.
	StepContext func(ctx context.Context, state, input, output any) (bool, any)

	Equal func(state1, state2 any) bool // default ==
	Hash  func(state any) uint64        // must be the same for equal states; saves calls of Equal

	// These give the texts for explanations and for [Visualize]. By default the values are printed.
	DescribeOperation         func(input, output any) string
	DescribeState             func(state any) string
	DescribeOperationMetadata func(info any) string

	// Order is not in Porcupine, and is optional. It says what the store has revealed about the order of two
	// operations of one partition, such as by revisions in their Metadata or Output. That can spare a long search, and
	// exposes a store whose results contradict its own order. Return Unordered if either operation timed out.
	//
	// Order is called with a pair in both orders, perhaps from several goroutines. If the two answers are not opposite,
	// or it panics, the check panics. It is asked about all pairs, unless Transitive is set. It is a warning if those are
	// more than a billion in one partition, or if Order puts no operation before another; see Allow.
	Order func(a, b Operation) Ordering
	// Transitive is not in Porcupine. It states that if Order has HardBefore for a and b, and for b and c, it has that for
	// a and c too, as any comparison of numbers does. Order is then asked about a few pairs for each operation. If
	// thousands of operations have no hard order with those around them, not all pairs of these are compared, which is
	// a warning.
	Transitive bool

	// PendingExpires is not in Porcupine, and is optional. If positive, it assumes that an operation that timed out
	// takes effect within this time of its call, or never. The unit is that of Operation.Call. That decides many
	// histories which otherwise take too long, but too short a limit makes a correct store Illegal.
	//
	// An operation has timed out if its Return is math.MaxInt64, and in no other case. If it never takes effect, it is
	// left out of the linearization. Events have no times, so a check of events panics if this is set.
	PendingExpires int64

	// Allow is not in Porcupine. A check panics in place of a pass if it could not apply Order or PendingExpires in
	// full, unless Allow has the code with which that warning ends, such as "oracle-unused".
	Allow []string

	// Like and Items are not in Porcupine. Like claims that the object is a "queue", "stack", "log" or
	// "counter", which Pinyon can check in polynomial time. Items says which item an operation added
	// and which it returned; see [spec.Model]. A zero value stands for no item, so 0 cannot be an
	// element. An operation that timed out must then return after all calls, and Step must accept it
	// in every state.
	Like  string
	Items func(input, output any) (added, returned any)

	protection *protection // of the states, or nil; a check sets it in its own copy of the model

	_ struct{} // forces keyed literals, so that fields can be added
}

// step calls StepContext or Step. If ctx is done, the model may have given up early and its result means
// nothing. step then panics with spec.ErrInterrupted, which the engine recovers to end the search.
func (m *Model) step(ctx context.Context, state, in, out any) (ok bool, next any) {
	if m.protection == nil && m.StepContext == nil { // the usual case, in which two more calls cost as much as a simple step
		ok, next = m.Step(state, in, out)
	} else {
		ok, next = m.protectedStep(ctx, state, in, out)
	}
	if ctx.Err() != nil {
		panic(spec.ErrInterrupted)
	}
	return ok, next
}

// userStep calls StepContext or Step, and does nothing else.
func (m *Model) userStep(ctx context.Context, state, in, out any) (ok bool, next any) {
	if m.StepContext != nil {
		return m.StepContext(ctx, state, in, out)
	}
	return m.Step(state, in, out)
}

// falseIfPanics returns f(), or false if f panics. It is for calling the model in ways that Porcupine
// does not, which the model therefore need not expect. A wrong false must cost only time.
func falseIfPanics(f func() bool) bool {
	defer func() { _ = recover() }()
	return f()
}

// withDescriptions returns a copy of m in which the Describe functions that are nil have defaults.
func (m Model) withDescriptions() Model {
	if m.DescribeOperation == nil {
		m.DescribeOperation = func(in, out any) string { return plainText(in) + " -> " + plainText(out) }
	}
	if m.DescribeState == nil {
		m.DescribeState = plainText
	}
	if m.DescribeOperationMetadata == nil {
		m.DescribeOperationMetadata = func(info any) string {
			if s, ok := info.(string); ok || info == nil {
				return s // a string as it is, and "" for nil
			}
			return plainText(info)
		}
	}
	return m
}

// plainText formats any value for a reader, by reflection.
var plainText = govalue.Text[any]

// canCompare reports whether x == x is true. Even for a comparable type, == panics if x holds an
// interface with a slice in it, and is false for NaN. Trying is much faster than inspecting x by reflection.
func canCompare(x any) bool {
	equalsItself := func() bool {
		same := x
		return x == same
	}
	return x == nil || reflect.TypeOf(x).Comparable() && falseIfPanics(equalsItself)
}

// defaultEqual compares two states if the model has no Equal: by == where that works, and otherwise by
// the bytes into which govalue.AppendKey encodes their content.
func defaultEqual(a, b any) bool {
	if canCompare(a) {
		return a == b
	}
	return slices.Equal(govalue.AppendKey(nil, a), govalue.AppendKey(nil, b))
}
