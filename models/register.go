package models

import (
	"pinyon/engine/history"
	"pinyon/engine/spec"
	"pinyon/internal/traits"
	"pinyon/models/internal/decode"
)

// RegisterIn is the input of register and cas-register; Write, Read and Cas
// make one.
type RegisterIn struct {
	F         string // "write", "read" or "cas"
	Value, To history.Value
}

// Write puts v into a register.
func Write(v history.Value) RegisterIn { return RegisterIn{F: "write", Value: v} }

// Read asks for a register's value.
func Read() RegisterIn { return RegisterIn{F: "read"} }

// Register is one value that is written and read. The output of a read is the
// value, of a write history.Absent. An absent initial value is null.
func Register(initial history.Value) spec.Model[history.Value, RegisterIn, history.Value] {
	m := CasRegister(initial)
	m.Name = "register"
	m.Apply = func(s history.Value, in RegisterIn) (history.Value, history.Value, bool) {
		if in.F == "cas" {
			panic(noSuch("register", in.F))
		}
		return registerApply(s, in)
	}
	return m
}

func registerApply(s history.Value, in RegisterIn) (next, out history.Value, ok bool) {
	switch in.F {
	case "write":
		return in.Value, history.Absent, true
	case "read":
		return s, s, true
	case "cas":
		if s == in.Value {
			return in.To, history.True, true
		}
		return s, history.False, true
	}
	panic(noSuch("cas-register", in.F))
}

func registerText(in RegisterIn, out *history.Value) string {
	switch in.F {
	case "write":
		return "write " + in.Value.Label()
	case "cas":
		return answered("cas "+in.Value.Label()+" to "+in.To.Label(), out, "null")
	}
	return answered(in.F, out, "null")
}

func registerOps() []decode.Operation[RegisterIn, history.Value] {
	return []decode.Operation[RegisterIn, history.Value]{{
		OpDoc: OpDoc{F: "write", Aliases: []string{"put", "set", "store", "w"}},
		Takes: decode.Anything, Returns: decode.Done,
		// decode.From(Write) would copy each input once more, which shows in a long history.
		Input: func(v history.Value) (RegisterIn, string) { return RegisterIn{F: "write", Value: v}, "" },
	}, {
		OpDoc: OpDoc{F: "read", Aliases: []string{"get", "load", "r"}},
		Takes: decode.Nothing, Input: decode.Always(Read()), Returns: decode.Anything, NilRead: true,
	}}
}

func registerEntry() Entry {
	return entry(Entry{
		Name:        "register",
		Doc:         "A single value with read and write.",
		Initial:     "The register starts as null. To change that, give --init any value.",
		fromUnknown: eraseRegisters[RegisterIn],
		Traits: traits.Of{
			Family: traits.Register,
			// Reads that found nothing fit every model.
			Inference: traits.Inference{AnyValue: true, Ties: []traits.Tie{{Stage: traits.ByValues, Wins: true, If: hasNoValues}}},
		},
	}, registerOps(), func(initial history.Value) (spec.Model[history.Value, RegisterIn, history.Value], error) {
		return Register(initial), nil
	})
}

// hasNoValues reports whether no operation has an input or a result.
func hasNoValues(h *history.Raw) bool {
	for i := range h.Len() {
		if !decode.IsNil(h.In(i)) || !decode.IsNil(h.Out(i)) {
			return false
		}
	}
	return true
}
