package decode

// This file reads the times of a recorded history, for the models and analyses that compare times themselves instead of
// leaving that to the engine.

import (
	"cmp"
	"strings"

	"pinyon/engine/history"
	"pinyon/internal/algo"
)

// Clock is the clock of a history together with the order of each process. Operations are given by their index in the
// history.
type Clock struct {
	*history.Clock
	raw *history.Raw
}

// NewClock returns the clock of h.
func NewClock(h *history.Raw) Clock { return Clock{Clock: h.Clock(), raw: h} }

// ByReturn compares two operations by the times of their returns, and then as ByCall does.
func (c Clock) ByReturn(a, b int) int {
	if order := cmp.Compare(c.ReturnTime(a), c.ReturnTime(b)); order != 0 {
		return order
	}
	return c.ByCall(a, b)
}

// ByCall compares two operations by the times of their calls. Ties are broken so that the operations of one process
// come in the order in which it made them.
func (c Clock) ByCall(a, b int) int {
	if order := cmp.Compare(c.CallTime(a), c.CallTime(b)); order != 0 {
		return order
	}
	return cmp.Or(cmp.Compare(c.ReturnTime(a), c.ReturnTime(b)), cmp.Compare(a, b))
}

// Precedes reports whether operation a certainly returned before operation b was called. The order of one process's
// operations is known whatever the clock error.
func (c Clock) Precedes(a, b int) bool {
	if c.raw.Process(a) == c.raw.Process(b) {
		return c.ByCall(a, b) < 0
	}
	return c.ReturnedBefore(a, b)
}

// PrecedesFrom is Precedes for an operation first that also stands for others, which were called after it and may be
// of any node.
func (c Clock) PrecedesFrom(a, first int) bool {
	isOwn := c.raw.Process(a) == c.raw.Process(first)
	return c.Precedes(a, first) && (isOwn || c.Before(c.ReturnTime(a), c.CallTime(first)))
}

// Groups splits ops by their history.Clock.Group, and keeps their order.
func (c Clock) Groups(ops []int) [][]int { return GroupsOf(c, ops, c.Group) }

// GroupsOf is Clock.Groups for things that belong to operations. Unless each node has a clock error of its own, the
// only group is items itself.
func GroupsOf[T any, G comparable](c Clock, items []T, groupOf func(T) G) [][]T {
	if !c.ByNode() {
		return [][]T{items}
	}
	return algo.GroupBy(items, groupOf)
}

// Where names operation i without repeating the history's path: "op 7 (line 12)".
func Where(h *history.Raw, i int) string {
	return strings.Replace(h.Where(i), "("+h.Path+":", "(line ", 1)
}
