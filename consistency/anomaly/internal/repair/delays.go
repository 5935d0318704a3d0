package repair

// This file lets a call stall between reading the state and writing it. The guide has such a call where it read, since
// its result is legal there. To move it by detours would take one for each step that it passes. So a delay is a single
// departure, after which the call waits for as long as any other can come next.

import "slices"

// offerDelay offers the order in which the call at a node of the guide waits.
func (s *search) offerDelay(n *node) {
	d := s.d
	if s.Kind != Race || n.op == inserted || d.view.Info[n.op] || !s.mayRace(n.op) {
		return
	}
	last := n
	passesChange := false
	for _, later := range s.guide[n.length+1:] {
		if d.view.Call[later.op] > d.view.Ret[n.op] {
			break
		}
		last = later
		passesChange = passesChange || later.changes()
	}
	d.Spend(int64(last.length-n.length) / 2)
	isOneDetour := last.parent == n && !d.isRead(n.op)
	if passesChange && !isOneDetour {
		cost := s.startCost(n.parent) + detourCost
		s.push(task{run: (*search).extend, node: n.parent, cost: cost, next: n.length + 1, delayed: n})
	}
}

// delay moves the delayed call of t, if there is one, to the end of t.ops.
func (t *task) delay() {
	if at := slices.IndexFunc(t.ops, t.delays); at >= 0 {
		t.ops = append(slices.Delete(t.ops, at, at+1), t.delayed.op)
	}
}

func (t *task) delays(op int32) bool { return t.delayed != nil && t.delayed.op == op }
