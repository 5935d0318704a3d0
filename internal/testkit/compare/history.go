package compare

import (
	"cmp"
	"fmt"
	"slices"
	"strings"

	"pinyon/engine/history"
)

// Content is what a native file says, whatever the order of its lines: without
// origins and line numbers, processes by name, operations in written order.
type Content struct {
	Header history.Header
	Ops    []string
	Notes  []history.Note
}

// ContentOf returns what h has in common with any other form of the same history.
func ContentOf(h *history.Raw) Content {
	c := Content{Header: h.Header, Notes: slices.Clone(h.Notes)}
	for i := range c.Notes {
		c.Notes[i].Line = 0
	}
	slices.SortStableFunc(c.Notes, func(a, b history.Note) int { return cmp.Compare(a.From, b.From) })
	order := make([]int, h.Len())
	for i := range order {
		order[i] = i
	}
	slices.SortFunc(order, func(a, b int) int {
		return cmp.Or(cmp.Compare(h.Op(a).Invoke, h.Op(b).Invoke), cmp.Compare(h.ID(a), h.ID(b)))
	})
	for _, i := range order {
		op := h.Op(i)
		s := fmt.Sprintf("%d %s|%s %q %q %s %s %d %d %s %v %q %q", h.ID(i), h.ProcessName(i), h.ClientOf(op.Process).Label(), op.F, op.Key, op.In.Text(), op.Out.Text(),
			op.Invoke, op.Return, op.Outcome, op.NoOut, op.Node, op.Error)
		for _, hint := range op.Hints {
			s += fmt.Sprintf(" %q=%s", hint.Name, hint.Value.Text())
		}
		c.Ops = append(c.Ops, s)
	}
	return c
}

// Show writes a history as the tests of importers compare it: an operation a line.
func Show(h *history.Raw) string {
	var b strings.Builder
	for i := range h.Len() {
		op := h.Op(i)
		fmt.Fprintf(&b, "%s %s", h.ProcessName(i), op.F)
		if op.Key != "" {
			fmt.Fprintf(&b, " %s", op.Key)
		}
		fmt.Fprintf(&b, "(%s)", op.In.Text())
		if op.Out != history.Absent {
			fmt.Fprintf(&b, " = %s", op.Out.Text())
		}
		fmt.Fprintf(&b, " %s @%d", op.Outcome, op.Invoke)
		if op.Outcome != history.Info {
			fmt.Fprintf(&b, "..%d", op.Return)
		}
		if h.Origins[i].Refused {
			b.WriteString(" refused")
		}
		if op.Error != "" {
			fmt.Fprintf(&b, " error=%s", op.Error)
		}
		if op.Node != "" {
			fmt.Fprintf(&b, " node=%s", op.Node)
		}
		for _, hint := range op.Hints {
			fmt.Fprintf(&b, " %s=%s", hint.Name, hint.Value.Text())
		}
		b.WriteByte('\n')
	}
	for _, n := range h.Notes {
		fmt.Fprintf(&b, "note %s @%d %s\n", n.Name, n.From, n.Detail.Text())
	}
	return b.String()
}
