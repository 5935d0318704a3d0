package pinyon

// This file lets a user write an oracle or a validity as one function over the user's own types. Package gomodel reads
// the operations into those types. Package order derives relations from the oracle's function, and package spec wraps
// the model for the validity's.

import (
	"fmt"
	"reflect"
	"strings"
	"time"

	"pinyon/engine/history"
	"pinyon/engine/order"
	"pinyon/engine/spec"
	"pinyon/internal/gomodel"
)

// Ordering is what an oracle knows about the order of two operations a and b.
type Ordering = order.Ordering

// The five answers. Hard order is a guarantee of the store, and a history that contradicts it is a violation. Soft
// order only says what to try first, and never changes a verdict.
const (
	Unordered  = order.Unordered  // nothing is known
	HardBefore = order.HardBefore // a took effect before b
	HardAfter  = order.HardAfter  // a took effect after b
	SoftBefore = order.SoftBefore // a probably took effect before b
	SoftAfter  = order.SoftAfter  // a probably took effect after b
)

// Operation is an operation as the function of [NewOracle] or [NewValidity] sees it. The function must not modify it.
//
// In and Out are the types of the model. The values of a file are decoded into them as for [RegisterModel]. Use any for
// a value that the function does not need; from a file, it then holds a [history.Value].
//
// Hints is a struct with an exported field for each hint, or struct{}. The name of the hint is the field's json tag,
// or else its name in lower case. Make the field a pointer if an operation need not have that hint.
type Operation[In, Out, Hints any] struct {
	Input  In
	Output Out // meaningful only if HasOutput
	Hints  Hints

	Name, Key, Process, Node string
	// Call and Return count from the start of the run. The Return of a pending operation is over a century away.
	Call, Return time.Duration

	Pending   bool // it may or may not have taken effect, as after a timeout
	HasOutput bool // it has completed, and its result was recorded
	ReadOnly  bool // the model says that it has completed and changed nothing; see Model.ReadOnly

	_ struct{}
}

// NewOracle returns the oracle whose order is given by compare:
//
//	type op = pinyon.Operation[any, any, struct{ Index int }]
//
//	var byIndex = pinyon.NewOracle("by-index", func(a, b op) pinyon.Ordering {
//		switch {
//		case a.Hints.Index < b.Hints.Index:
//			return pinyon.HardBefore
//		case a.Hints.Index > b.Hints.Index:
//			return pinyon.HardAfter
//		}
//		return pinyon.Unordered
//	})
//
// Use it in [Definitions], or pass it to [RegisterOracle] or cmd.WithOracle. It compares only operations on the same
// key, unless you set its field AllKeys. It leaves out an operation that lacks a required hint, or has none at all.
//
// compare is called with a pair in both orders, perhaps from several goroutines. If the two answers are not opposite,
// or it panics, the check returns an error. Its hard order is assumed to be transitive: if a is before b, and b before
// c, it must say that a is before c. That lets Pinyon ask about few pairs. Pinyon tests the assumption on a sample, and
// compares all pairs if the test fails. An exception that the sample misses can hide a violation, but never cause one.
func NewOracle[In, Out, Hints any](name string, compare func(a, b Operation[In, Out, Hints]) Ordering) order.Oracle {
	names, _ := gomodel.HintNames(reflect.TypeFor[Hints]()) // the check reports the error
	addOrder := func(v *history.View, rules *order.Rules) error {
		ops, reader, err := readOperations[In, Out, Hints](v)
		if err != nil {
			return err
		}
		return addComparison(v, rules, reader, names, func(a, b int32) Ordering { return compare(ops[a], ops[b]) })
	}
	return order.Oracle{Name: name, Hints: names, Order: addOrder}
}

// addComparison adds to rules the order that compare gives to the operations that have the named hints.
func addComparison(v *history.View, rules *order.Rules, reader *gomodel.OperationReader, hintNames []string,
	compare func(a, b int32) Ordering) error {
	lacking := 0
	for op := range int32(v.N) {
		if !v.Info[op] && !reader.HasHints(op) {
			lacking++
		}
	}
	if lacking > 0 {
		rules.Notice("its hints (%s) are missing on %d of the completed operations, which it does not order",
			strings.Join(hintNames, ", "), lacking)
	}
	reason := func(a, b int32) string {
		if len(hintNames) == 0 {
			return "its function puts it first"
		}
		return reader.HintText(a) + " comes before " + reader.HintText(b)
	}
	return rules.AddComparison(order.Comparison{
		Compare: compare, Only: reader.HasHints, Describe: reader.Describe, Reason: reason,
	})
}

// NewValidity returns a rule for which reads are legal, to be the Validity of a consistency.Level. Writes follow the
// model as usual. A read is legal if isLegal accepts it, given the last k states of its object, the newest last. The
// initial state counts, and so does the state after each write, even if it equals the one before.
//
// S is the type of the model's states, which isLegal must not modify. The model needs ReadOnly. A read whose result was
// not recorded is always legal. One that lacks a required hint, or has none of the hints in Hints, is an error.
func NewValidity[S, In, Out, Hints any](name string, k int,
	isLegal func(earlier []S, read Operation[In, Out, Hints]) bool) spec.Validity {
	return spec.JudgedReads(name, k, func(v *history.View, sample any) (spec.ReadJudge, error) {
		if _, ok := sample.(S); !ok && sample != nil {
			return nil, fmt.Errorf("the model's states have the type %T, but the validity %s takes %v",
				sample, name, reflect.TypeFor[S]())
		}
		ops, reader, err := readOperations[In, Out, Hints](v)
		if err != nil {
			return nil, err
		}
		for op := range int32(v.N) {
			if v.Read[op] && !reader.HasHints(op) {
				return nil, fmt.Errorf("%s lacks a hint that the validity %s needs", reader.Describe(op), name)
			}
		}
		return func(states []any, op int32) bool {
			earlier := make([]S, len(states))
			for i, state := range states {
				earlier[i], _ = state.(S) // fails only for the nil value of an interface type
			}
			return !ops[op].HasOutput || isLegal(earlier, ops[op])
		}, nil
	})
}

// readOperations returns the operations of v by position. Those that lack their hints are left zero.
func readOperations[In, Out, Hints any](
	v *history.View,
) ([]Operation[In, Out, Hints], *gomodel.OperationReader, error) {
	reader, err := gomodel.NewOperationReader(v, reflect.TypeFor[Hints]())
	if err != nil {
		return nil, nil, err
	}
	ops := make([]Operation[In, Out, Hints], v.N)
	for i := range int32(v.N) {
		if !reader.HasHints(i) {
			continue
		}
		op := &ops[i]
		op.Name = v.FName[v.F[i]]
		op.Key = v.KeyName[v.Key[i]]
		op.Process = v.ProcessName[v.Process[i]]
		op.Node = v.NodeName[v.Node[i]]
		op.Call = time.Duration(v.Invoke[i])
		op.Return = time.Duration(v.Return[i])
		op.Pending = v.Info[i]
		op.ReadOnly = v.Read != nil && v.Read[i]
		if op.HasOutput, err = reader.ReadValues(i, &op.Input, &op.Output); err != nil {
			return nil, nil, err
		}
		if err := reader.ReadHints(i, &op.Hints); err != nil {
			return nil, nil, err
		}
	}
	return ops, reader, nil
}
