package history

import "pinyon/internal/opname"

// IsCas reports whether f is a name for compare-and-set, such as cas, CAS,
// compareAndSet or compare_and_swap.
func IsCas(f string) bool { return opname.KindOf(f) == opname.Cas }

// IsConditional reports whether f is a name for compare-and-set, or for put-if-absent,
// which is one from nothing.
func IsConditional(f string) bool { return opname.KindOf(f).IsConditional() }

// ObserveRefusedCas turns every failed conditional write that the store refused
// (Origin.Refused) into an ok one that returned false: the state was not what
// it was compared with. It returns how many there were. It is the meaning of
// --fail-cas observe.
func ObserveRefusedCas(h *Raw) int {
	if h.Origins == nil {
		return 0
	}
	n := 0
	for i, outcome := range h.outcome {
		if outcome == Fail && h.Origins[i].Refused && IsConditional(h.F(i)) {
			op := h.Op(i)
			op.Outcome, op.Out, op.NoOut = OK, False, false
			h.Set(i, &op)
			n++
		}
	}
	return n
}

// FoldNumbers makes numbers that are equal one value: each decimal of integral
// value in an input, an output or the initial value becomes the integer. Keys
// and hints stay. It is what --numeric equal does to values.
func FoldNumbers(h *Raw) {
	folded := map[Value]Value{}
	fold := func(v Value) Value {
		f, known := folded[v]
		if !known {
			f = v.FoldNumbers()
			folded[v] = f
		}
		return f
	}
	h.Header.Initial = fold(h.Header.Initial)
	for i := range h.n {
		h.in.set(i, h.n, h.room(), fold(h.In(i)))
		h.out.set(i, h.n, h.room(), fold(h.Out(i)))
	}
}
