package report

import (
	"fmt"
	"slices"
	"strings"

	"pinyon/consistency/anomaly"
	"pinyon/engine/history"
	"pinyon/engine/order"
	"pinyon/engine/spec"
	"pinyon/internal/algo"
	"pinyon/internal/phrase"
)

// op names operation i as a drawing does: "line 492", and for an imported one "line 492 (index 491)".
func (in *Input) op(i int32) string {
	s := in.place(i)
	if index, ok := in.index(i); ok {
		s += fmt.Sprintf(" (index %d)", index)
	}
	return s
}

// place cites operation i by its line, or by its id if it has no line of its own.
func (in *Input) place(i int32) string {
	neighbors := slices.DeleteFunc([]int32{i, i - 1, i + 1}, func(x int32) bool { return x < 0 || int(x) == in.Subject.View.N })
	return anomaly.Places(algo.Map(neighbors, in.placeOf))[0]
}

// placeOf returns as much of operation x as it takes to cite it.
func (in *Input) placeOf(x int32) anomaly.Op {
	s := in.Subject
	origin, _ := s.Origin(x)
	op := anomaly.Op{ID: s.ID(x), Line: origin.Line, Node: s.View.NodeName[s.View.Node[x]]}
	if s.File != nil {
		op.File = s.File(op.ID)
	}
	return op
}

// index is what the file calls the operation: the index of its completion, or
// of its call where it has none.
func (in *Input) index(i int32) (int64, bool) {
	if in.Format == "" || in.Format == "native" { // only the users of other tools know an operation by its index
		return 0, false
	}
	return in.Subject.Index(i)
}

// process names the process of operation i.
func (in *Input) process(i int32) string {
	v := in.Subject.View
	return v.ProcessName[v.Process[i]]
}

// did says what operation i did, with its key where several stand together.
func (in *Input) did(i int32, withKey bool) string {
	s := Clipped(in.Subject.ShownText(i))
	if in.Subject.View.Info[i] && in.Subject.CallText != nil {
		s = Clipped(in.Subject.CallText(i)) + " (pending)"
	}
	if v := in.Subject.View; withKey && len(v.KeyName) > 1 && v.KeyName[v.Key[i]] != "" {
		s += " on " + v.KeyName[v.Key[i]]
	}
	return s
}

// Clipped shortens what would fill the screen; the JSON document has it whole.
func Clipped(s string) string {
	const most = 300
	s = history.Readable(s)
	r := []rune(s[:min(len(s), 4*most)])
	if len(r) <= most && len(s) <= 4*most {
		return s
	}
	return fmt.Sprintf("%s... (%d bytes)", string(r[:min(most, len(r))]), len(s))
}

// when says from when to when operation i ran, by the clock that decides.
func (in *Input) when(i int32) string {
	v := in.Subject.View
	if o, ok := in.Subject.Origin(i); ok && v.Order == history.ByLine && o.Line > 0 {
		if v.Info[i] {
			return fmt.Sprintf("from line %d, pending", o.Line)
		}
		return fmt.Sprintf("from line %d to line %d", o.Line, o.DoneLine)
	}
	if v.Info[i] {
		return fmt.Sprintf("from %s, pending", order.At(v.Invoke[i]))
	}
	return fmt.Sprintf("from %s to %s", order.At(v.Invoke[i]), order.At(v.Return[i]))
}

// full says all of operation i on one line.
func (in *Input) full(i int32, withKey bool) string {
	return fmt.Sprintf("%s  process %s: %s, %s", in.op(i), in.process(i), in.did(i, withKey), in.when(i))
}

// withHints is full for each of ops and, where oracles are in force, a line of
// every hint that the store returned, also those that no rule uses.
func (in *Input) withHints(withKey bool, ops ...int32) (lines []string) {
	for _, i := range ops {
		lines = append(lines, in.full(i, withKey))
		if hints := in.hints(i); hints != "" {
			lines = append(lines, "    hints "+hints)
		}
	}
	return lines
}

func (in *Input) hints(i int32) string {
	var words []string
	if len(in.Oracles) > 0 {
		columns := in.Subject.View.Hints
		for _, name := range columns.Names() {
			if text, ok := columns[name].Text(i); ok {
				words = append(words, name+" "+Clipped(text))
			}
		}
	}
	return strings.Join(words, ", ")
}

// short names operation i with what it did.
func (in *Input) short(i int32, withKey bool) string {
	return fmt.Sprintf("%s [%s]", in.op(i), in.did(i, withKey))
}

// placed lists operations of the order found. One that was still in flight at the
// first impossible return was placed as pending, so its later result is left out.
func (in *Input) placed(e *spec.Explanation, ops []int32, withKey bool) string {
	v := in.Subject.View
	return phrase.Join(ops, ", ", func(i int32) string {
		if e.AtReturn && !v.Info[i] && (v.Ret[i] > v.Ret[e.Op] || v.Ret[i] == v.Ret[e.Op] && i > e.Op) && in.Subject.CallText != nil {
			return fmt.Sprintf("%s [%s, in flight]", in.op(i), Clipped(in.Subject.CallText(i)))
		}
		return in.short(i, withKey)
	})
}
