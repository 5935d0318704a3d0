package paths

import "pinyon/engine/order"

// queues are a clock whose groups are each one sequence, as sessions are: an
// operation waits for the one ahead of it, and so for all before that. Nothing is
// sorted for them. Operations without an answer stand in the sequence, too, but
// hold nobody back.
type queues struct {
	clock *order.Clock
	next  []int32    // by operation: the next of its group; -1: none
	first []int32    // by group
	left  [][2]int32 // see ahead
}

// newQueues are the queues of c over the operations that are in a chain; nil
// where the groups of c are no sequences. line is an order that c allows.
func newQueues(c *order.Clock, line, chain []int32) *queues {
	if c.Within == nil || line == nil {
		return nil
	}
	groups := groupsOf(c)
	q := &queues{clock: c, next: filled(len(chain), -1), first: filled(groups, -1)}
	last, latest := filled(groups, -1), make([]int64, groups)
	for _, x := range line {
		g, in, out := c.Within[x], c.In[x], c.Out[x]
		if g < 0 || chain[x] < 0 || in == order.InNever && out == order.OutNever {
			continue
		}
		switch {
		case out < in, last[g] >= 0 && in <= latest[g]:
			return nil
		case last[g] < 0:
			q.first[g] = x
		default:
			q.next[last[g]] = x
		}
		if last[g], latest[g] = x, in; out != order.OutNever {
			latest[g] = out
		}
	}
	return q
}

// holds reports whether x holds back what comes behind it.
func (q *queues) holds(x int32) bool { return q.clock.Out[x] != order.OutNever }

// addWaitsBehind calls addWait for each operation of another chain that waits for one of ops.
func (a *arranger) addWaitsBehind(q *queues, ops []int32, change int32) {
	for _, x := range ops {
		if q.next[x] < 0 || !q.holds(x) {
			continue
		}
		for y := q.next[x]; y >= 0; y = q.next[y] {
			if c := a.chain[y]; c != a.chain[x] {
				a.addWait(c, change)
			}
			if q.holds(y) {
				break
			}
		}
	}
}

// ahead is an operation of another chain that is left and that x waits for; -1:
// there is none. It is the first such one of the queue, which makes short circles.
// Nothing may be taken any more once it was asked.
func (a *arranger) ahead(q *queues, x int32) int32 {
	if q.left == nil {
		q.left = make([][2]int32, len(q.first))
		for g, first := range q.first {
			q.left[g] = a.firstLeft(q, first)
		}
	}
	if g := q.clock.Within[x]; g >= 0 {
		for _, y := range q.left[g] {
			if y >= 0 && a.chain[y] != a.chain[x] && q.clock.Precedes(y, x) {
				return y
			}
		}
	}
	return -1
}

// firstLeft are the first operations of the first two chains that are left in the
// queue from x on, of those that hold others back.
func (a *arranger) firstLeft(q *queues, x int32) [2]int32 {
	found := [2]int32{-1, -1}
	for ; x >= 0; x = q.next[x] {
		switch {
		case a.gone[a.chain[x]] || !q.holds(x):
		case found[0] < 0:
			found[0] = x
		case a.chain[x] != a.chain[found[0]]:
			found[1] = x
			return found
		}
	}
	return found
}
