package analysis_test

import (
	"fmt"
	"slices"
	"testing"

	"pinyon/engine/history"
	"pinyon/internal/testkit/effort"
)

// mailbox simulates a queue. The element that operation i enqueues is i.
type mailbox struct {
	*trace
	acks, batches bool
	ready, held   []int
	about         [][]int // the elements of each operation
}

func runMailbox(t *trace, acks bool) *mailbox {
	m := &mailbox{trace: t, acks: acks, batches: t.oneIn(3)}
	last := 6 + t.IntN(4) // the drain, if there is one
	for n := range 10 {
		i, effect := t.next()
		var elems []int
		switch kind := t.IntN(3); {
		case n == last && kind > 0:
			if elems = m.ready; someOf(t.ops, func(op rawOp) bool { return op.F == "ack" || op.F == "nack" }) {
				elems = slices.Concat(m.ready, m.held)
			}
			if effect {
				m.ready, m.held = nil, nil
			}
			elems = garble(t, elems)
			t.set(i, "drain", "", "", jsonList(elems, func(v int) string { return fmt.Sprint(v) }))
		case n < 6 && kind == 0 || n == 0:
			if elems = []int{i}; effect && !t.bug(6) {
				m.ready = append(m.ready, i)
			}
			t.set(i, "enqueue", "", fmt.Sprint(i), "")
		case kind == 1 && acks && len(m.held) > 0 && n <= last:
			f := [...]string{"ack", "nack"}[t.IntN(2)]
			if elems = m.held[:1]; effect && f == "nack" && !t.bug(3) {
				m.ready = append(m.ready, m.held[0])
			}
			if t.set(i, f, "", fmt.Sprint(m.held[0]), ""); effect {
				m.held = m.held[1:]
			}
		default:
			elems = m.dequeue(i, effect)
		}
		m.about = append(m.about, elems)
	}
	return m
}

func (m *mailbox) dequeue(i int, effect bool) (elems []int) {
	n := 1
	if m.batches && someOf(m.ops, func(op rawOp) bool { return op.F == "dequeue" && op.Outcome == history.OK }) {
		n += m.IntN(2) // only a batch that was seen shows that a pending dequeue may take one
	}
	if n = min(n, len(m.ready)); effect && n > 0 {
		if elems, m.held, m.ready = m.ready[:n], append(m.held, m.ready[:n]...), m.ready[n:]; m.bug(12) {
			elems = []int{m.IntN(6)}
		}
	}
	out := jsonList(elems, func(v int) string { return fmt.Sprint(v) })
	if !m.batches {
		out = map[bool]string{true: "null", false: out[1 : len(out)-1]}[len(elems) == 0]
	}
	m.set(i, "dequeue", "", "", out)
	return elems
}

// all returns the operations called f that fit.
func (m *mailbox) all(f string, fits func(i int) bool) (ops []int) {
	for i, op := range m.ops {
		if op.F == f && fits(i) {
			ops = append(ops, i)
		}
	}
	return ops
}

func (m *mailbox) pending(i int) bool { return m.ops[i].Outcome == history.Info }

// invents reports whether something came out that had not gone in.
func (m *mailbox) invents(failedToo bool) bool {
	return someOf(slices.Concat(m.all("dequeue", m.ok), m.all("drain", m.ok)), func(i int) bool {
		return someOf(m.about[i], func(v int) bool { return m.ops[v].F != "enqueue" || failedToo && m.failed(v) || m.before(i, v) })
	})
}

// endsFor returns the operations that should not have left the queue without v, and
// whether the queue owes it at all.
func (m *mailbox) endsFor(v int, redelivers, manual bool) (ends []int, owed bool) {
	drains := m.all("drain", m.ok)
	empties := m.all("dequeue", func(i int) bool {
		goesOn := slices.Concat(m.all("drain", m.pending), m.all("drain", m.failed), m.all("dequeue", func(j int) bool { return m.ok(j) && len(m.about[j]) > 0 }))
		return m.ok(i) && len(m.about[i]) == 0 && !someOf(goesOn, func(j int) bool { return m.before(i, j) })
	})
	for k, list := range [][]int{drains, empties} {
		counts := func(i int) bool {
			return slices.Contains(m.about[i], v) && (k == 1 || !someOf(drains, func(d int) bool { return m.before(d, i) }))
		}
		done := func(f string) []int { return m.all(f, func(i int) bool { return counts(i) && m.ok(i) }) }
		ops := done("enqueue")
		if redelivers {
			ops = slices.Concat(ops, done("dequeue"), done("nack"))
		}
		owed = len(ops) > 0 && done("drain") == nil && m.all("ack", func(i int) bool { return counts(i) && !m.failed(i) }) == nil &&
			(manual && k == 0 || len(done("dequeue")) <= len(done("nack")))
		ends = slices.DeleteFunc(slices.Clone(list), func(end int) bool { return someOf(ops, func(i int) bool { return !m.before(i, end) }) })
		if owed && len(ends) > 0 {
			return ends, true
		}
	}
	return nil, owed && !redelivers && drains == nil
}

// explained tries every way to give the missing elements to the pending takes.
func (m *mailbox) explained(missing [][]int, takers []int, manual bool) bool {
	if len(missing) == 0 {
		return true
	}
	batches := m.batches && m.all("dequeue", m.ok) != nil
	for k, i := range takers {
		rest, single := takers, m.ops[i].F == "dequeue"
		if single && !batches {
			rest = slices.Delete(slices.Clone(takers), k, k+1)
		}
		tooLate := someOf(missing[0], func(end int) bool {
			return m.before(end, i) || manual && single && m.ops[end].F == "drain" && m.ops[i].Invoke < m.ops[end].Invoke
		})
		if !tooLate && m.explained(missing[1:], rest, manual) {
			return true
		}
	}
	return false
}

// loses reports whether elements are missing that no pending take explains. more adds
// to the operations by which an element was due.
func (m *mailbox) loses(redelivers bool, more func(v int) []int) bool {
	delivered := slices.Concat(m.all("dequeue", m.ok), m.all("drain", m.ok))
	telling := func(i int) bool {
		return m.ok(i) || someOf(delivered, func(d int) bool { return slices.Contains(m.about[d], m.about[i][0]) })
	}
	manual := m.all("ack", telling) != nil || m.all("nack", telling) != nil
	var missing [][]int
	for v := range m.ops {
		ends, owed := m.endsFor(v, redelivers, manual)
		if !owed {
			continue
		}
		ends = append(ends, more(v)...)
		if mayBeQueued := len(ends) == 0 && m.all("drain", m.failed) != nil; !mayBeQueued {
			missing = append(missing, ends)
		}
	}
	return !m.explained(missing, slices.Concat(m.all("dequeue", m.pending), m.all("drain", m.pending)), manual)
}

func TestRedeliveryReference(t *testing.T) {
	compareScan(t, atLeastOnceQueue(), func(t *trace) bool {
		m := runMailbox(t, true)
		return !m.invents(true) && !m.loses(true, func(int) []int { return nil })
	})
}

func TestTotalQueueReference(t *testing.T) {
	compareScan(t, totalQueue(), func(t *trace) bool {
		m := runMailbox(t, false)
		t.corrupt = t.corrupt || m.all("drain", m.ok) == nil && len(m.ready) > 0 // it was not drained
		return !m.invents(false) && !m.loses(false, func(int) []int { return nil })
	})
}

func TestOnceQueueReference(t *testing.T) {
	effort.Slow(t)
	compareScan(t, onceQueue(), func(t *trace) bool {
		m := runMailbox(t, false)
		t.corrupt = t.corrupt || m.all("drain", m.ok) == nil && len(m.ready) > 0
		type exit struct{ v, op, position int }
		var exits []exit
		for _, i := range slices.Concat(m.all("dequeue", m.ok), m.all("drain", m.ok)) {
			for k, v := range m.about[i] {
				exits = append(exits, exit{v, i, k})
			}
		}
		// The analysis may miss an order that rests on a tie.
		before := func(a, b int) bool { return t.ops[a].Return < t.ops[b].Invoke }
		disorder := func(before func(a, b int) bool) bool {
			return someOf(exits, func(x exit) bool {
				return someOf(exits, func(y exit) bool {
					first := before(y.op, x.op) || y.op == x.op && y.position < x.position
					return x != y && x.v == y.v || m.ok(x.v) && !m.failed(y.v) && before(x.v, y.v) && first
				})
			}) || m.loses(false, func(v int) (ends []int) {
				for _, x := range exits {
					if before(v, x.v) && !m.failed(x.v) && !someOf(exits, func(y exit) bool { return y.v == v }) {
						ends = append(ends, x.op)
					}
				}
				return ends
			})
		}
		t.inexact = !disorder(before) && disorder(t.before)
		return !m.invents(false) && !disorder(t.before)
	})
}
