package models

import (
	"strings"

	"pinyon/engine/history"
	"pinyon/engine/spec"
)

// standIn is a model without a state. It lets the engine and the reports handle operations that an analysis judges,
// or that are not checked at all.
type standIn struct {
	name string
	// refused has the only operations that are illegal, by their index in the history, each with its reason.
	refused map[int]string
	// allReads calls every operation a read. Otherwise the model cannot tell reads from writes, and in a mix it would
	// rule out all levels that must know.
	allReads bool
	// text is Analysis.Text. If it is nil, operations are written as they were recorded.
	text func(f string, in, out history.Literal) string
}

// bindAnything binds h to a model that accepts every operation. Entry.OnlyFor uses it for the keys that are not
// checked.
func bindAnything(h *history.Raw, _ Options) (*spec.Subject, error) {
	return standIn{name: "none", allReads: true}.bind(h)
}

// bind returns the Subject of h, in which no operation counts as tested. The model's input is the index of the
// operation in h. Its state and its output carry no information.
func (m standIn) bind(h *history.Raw) (*spec.Subject, error) {
	v := history.NewView(h)
	v.In, v.Out = h.Recorded(v)
	ops := &spec.Decoded[int32, struct{}]{In: v.Ops, Out: make([]struct{}, v.N), Known: make([]bool, v.N)}
	for x, pending := range v.Info {
		ops.Known[x] = !pending
	}
	model := spec.Model[bool, int32, struct{}]{
		Name:      m.name,
		Init:      func() bool { return false },
		Step:      func(s bool, i int32, _ *struct{}) (bool, bool) { return s, m.refused[int(i)] == "" },
		Why:       func(_ bool, i int32, _ *struct{}) string { return m.refused[int(i)] },
		Describe:  func(bool) string { return "none" },
		Refusable: func(int32, *struct{}) bool { return false },
		Text:      func(i int32, out *struct{}) string { return m.textOf(h, int(i), out != nil) },
	}
	model.NamesAnomalies = true
	if m.allReads {
		model.ReadOnly = func(int32, *struct{}) bool { return true }
	}
	return spec.EraseOperations(&h.About, v, ops, model)
}

// textOf writes operation i of h.
func (m standIn) textOf(h *history.Raw, i int, withOutput bool) string {
	out := history.Absent
	if withOutput {
		out = h.Out(i)
	}
	if m.text != nil {
		return m.text(h.F(i), h.In(i).Literal(), out.Literal())
	}
	text := strings.TrimSpace(h.F(i) + " " + h.In(i).Label())
	if out != history.Absent {
		text += " = " + out.Label()
	}
	return text
}
