package models

import (
	"cmp"

	"pinyon/engine/history"
	"pinyon/engine/spec"
	"pinyon/internal/traits"
	"pinyon/models/internal/decode"
)

// Cas replaces the value from by to, if from is what the register holds.
func Cas(from, to history.Value) RegisterIn { return RegisterIn{F: "cas", Value: from, To: to} }

// CasRegister is a Register with compare-and-set, whose output is history.True
// or history.False.
func CasRegister(initial history.Value) spec.Model[history.Value, RegisterIn, history.Value] {
	initial = cmp.Or(initial, history.Null)
	return spec.Model[history.Value, RegisterIn, history.Value]{
		Name: "cas-register", Family: traits.Register,
		Init:  func() history.Value { return initial },
		Apply: registerApply,
		ReadOnly: func(in RegisterIn, out *history.Value) bool {
			return in.F == "read" || in.F == "cas" && (in.Value == in.To || out != nil && *out == history.False)
		},
		Holds:    func(s history.Value) any { return s },
		HoldsAll: true,
		Demands:  func(in RegisterIn, out *history.Value) (any, bool) { return demanded(registerValues(in, out)) },
		Writes:   func(in RegisterIn, out *history.Value) (any, bool) { return written(registerValues(in, out)) },
		Values:   registerValues,
		Effect:   registerEffect,
		Avoids: func(in RegisterIn, out *history.Value) (any, bool) {
			return in.Value, in.F == "cas" && out != nil && *out == history.False
		},
		Text:     registerText,
		Describe: history.Value.Label,

		Refusable: returnsValue[RegisterIn],
	}
}

func demanded(use spec.ValueUse) (any, bool) { return valueIf(use.Demands, use.Demanding) }

func written(use spec.ValueUse) (any, bool) { return valueIf(use.Writes, use.Writing) }

func valueIf(v history.Value, ok bool) (any, bool) {
	if !ok {
		return nil, false
	}
	return v, true
}

// registerValues is what a register must hold, and holds afterwards.
func registerValues(in RegisterIn, out *history.Value) (use spec.ValueUse) {
	switch {
	case in.F == "write":
		use.Writes, use.Writing = in.Value, true
	case in.F == "read" && out != nil:
		use.Demands, use.Demanding = *out, true
	case in.F == "cas" && (out == nil || *out == history.True):
		use = spec.ValueUse{Demands: in.Value, Writes: in.To, Demanding: true, Writing: true}
	}
	return use
}

// swapShape is the input of a compare-and-set: a pair, or an object with the same two parts.
var swapShape = decode.Parts(
	decode.Required("from", decode.Anything, "old", "expect", "expected", "compare", "prev", "prev-value", "old-value"),
	decode.Required("to", decode.Anything, "new", "value", "new-value", "update"),
)

// fromPair returns the Input of an operation whose input is a tuple of two parts.
func fromPair[In any](build func(first, second history.Value) In) func(history.Value) (In, string) {
	return func(pair history.Value) (In, string) { return build(decode.Pair(pair)), "" }
}

func casRegisterEntry() Entry {
	ops := append(registerOps(), decode.Operation[RegisterIn, history.Value]{
		OpDoc: OpDoc{F: "cas", Aliases: []string{"compare-and-set", "compare-and-swap"}},
		Takes: swapShape, Input: fromPair(Cas), Returns: decode.KeySwapAnswer,
		Asks: decode.WhetherDone, Completion: decode.CompletionIsSuccess,
	})
	return entry(Entry{
		Name:        "cas-register",
		Doc:         "A single value with read, write and compare-and-set.",
		Initial:     "The register starts as null. To change that, give --init any value.",
		fromUnknown: eraseRegisters[RegisterIn],
		Traits: traits.Of{
			Family:    traits.Register,
			Inference: traits.Inference{AnyValue: true, Tests: []string{"lin-kv"}, Ties: []traits.Tie{{YieldsTo: "register"}}},
		},
	}, append(ops, putIfAbsent(Cas)...), func(initial history.Value) (spec.Model[history.Value, RegisterIn, history.Value], error) {
		return CasRegister(initial), nil
	})
}
