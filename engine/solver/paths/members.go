package paths

// Members. For sets, and for locks that anyone may release (mutex, semaphore of one
// permit), which are sets of one member; under one interval order. A give of such a
// lock does not say which take it ends, so there are no blocks. But members do not see
// each other: each is decided alone, and their lines are merged by slot. Of one
// member's operations that may come next, one that sees what is there comes at once, as
// it changes nothing. Otherwise the member changes next, and its state says in which
// direction. Of the changes in that direction the one that must be over first comes
// next: in a legal order with another one here they can change places, for both do the
// same, and whatever must come after the other must come after this one. A pending
// change comes only where there is no completed one. So there is never a choice, and
// where nothing can come next there is no order. An add whose result is not known,
// though it returned, is a choice, since it may change nothing; not so where nothing
// removes the element: the first add then makes it there, that is the one which says so
// if there is one, and all others see it. O(n log n).

import (
	"slices"

	"pinyon/engine/budget"
	"pinyon/engine/order"
	"pinyon/engine/spec"
	"pinyon/internal/algo"
)

// Members decides sets whose elements are added, removed and asked for, and locks that anyone may release, under one
// interval order. Deciding each member alone is enough (Herlihy and Wing, "Linearizability", 1990).
var Members = &Path{"members", membersApplies, decideMembers}

func membersApplies(p *Problem) (ok bool, reason string) {
	if p.memberships() == nil {
		return false, ""
	}
	if reason = p.notOneInterval(); reason == "" && slices.Contains(p.members.Kind, spec.MemberOther) {
		reason = reasonOther
	}
	return reason == "", reason
}

func decideMembers(p *Problem) Answer {
	m := newMembership(p)
	blind := false // a member that it cannot tell about does not hide a violation of another
	for k := range m.start {
		ops := m.ops.Of(int32(k))
		plan, known := m.plan(ops)
		if !known {
			blind = true
			continue
		}
		if stuck := m.solve(ops, m.start[k], plan); stuck {
			return m.refute(ops, m.start[k], plan)
		}
	}
	if blind {
		return cannotTell("an operation with an unknown result changes an element that others also change")
	}
	return accept(m.merged())
}

// merged returns the linearization of all operations, once those of each member are placed.
func (m *membership) merged() []int32 {
	for x, kind := range m.kind {
		if kind == spec.MemberNothing && !m.info[x] {
			m.place(int32(x), m.in[x])
		}
	}
	order.SortBy(m.line, m.slot) // merges the lines of the members
	return m.line
}

// membership is a history of members.
type membership struct {
	budget  budget.Budget
	in, out []int64
	info    []bool
	kind    []spec.MemberKind
	start   []bool
	ops     algo.Lists // by member, each by in

	line []int32 // member by member
	slot []int64 // by operation in the line

	byOut        []int32 // of one member: the answered ones by out
	placed       []bool
	there        bool      // the member is there now
	seen, absent []int32   // what may come next: it sees that the member is there, is not there
	enter, leave algo.Heap // answered ones that change it
	spare        [2][]int32
	left         []int32 // where solve got stuck: what may come next, the one that must be over first in front
}

func newMembership(p *Problem) *membership {
	n, a := p.Rules.View.N, p.members
	m := &membership{budget: p.Budget, info: p.Rules.View.Info, kind: a.Kind, start: a.Start,
		slot: make([]int64, n), placed: make([]bool, n), line: make([]int32, 0, n)}
	m.in, m.out, _ = p.Intervals()
	sorted := algo.Identity(n)
	order.SortBy(sorted, m.in)
	m.ops = algo.Group(len(m.start), sorted, func(x int32) int32 {
		if m.info[x] && !m.changes(x) { // it was not answered, and would only have seen something
			return -1
		}
		return a.Member[x]
	})
	return m
}

func (m *membership) changes(x int32) bool {
	return m.kind[x] != spec.MemberIn && m.kind[x] != spec.MemberOut
}

func (m *membership) place(x int32, slot int64) {
	m.line = append(m.line, x)
	m.slot[x] = slot
	m.placed[x] = true
}

// plan says what the answered puts of one member are.
type plan uint8

const (
	noPuts      plan = iota // there are none
	putsEnter               // the first makes it there, and the others see that
	putsObserve             // they only see that it is there
)

// plan looks at one member. A put of unknown effect is a choice, but not where
// nothing makes the member leave: then the first change is the last. It is that
// of the answered operation that must change it, if there is one, and all puts
// come later.
func (m *membership) plan(ops []int32) (p plan, known bool) {
	puts, enters, leaves := false, false, false
	for _, x := range ops {
		switch kind := m.kind[x]; {
		case kind == spec.MemberDrop && !m.info[x]:
			return noPuts, false
		case kind == spec.MemberPut && !m.info[x]:
			puts = true
		case kind == spec.MemberEnter && !m.info[x]:
			enters = true
		case kind == spec.MemberLeave || kind == spec.MemberDrop:
			leaves = true
		}
	}
	switch {
	case !puts:
		return noPuts, true
	case leaves:
		return noPuts, false
	case enters:
		return putsObserve, true
	}
	return putsEnter, true
}

// solve appends a line of one member's operations, ops by in; stuck where there
// is none.
func (m *membership) solve(ops []int32, there bool, puts plan) (stuck bool) {
	m.begin(ops, there)
	next, slot := 0, int64(order.InNever)
	put := func(x int32) {
		slot = max(slot, m.in[x])
		m.place(x, slot)
	}
	for due := 0; ; {
		m.budget.Check()
		for due < len(m.byOut) && m.placed[m.byOut[due]] {
			due++
		}
		if due == len(m.byOut) {
			return false
		}
		for ; next < len(ops) && m.in[ops[next]] <= m.out[m.byOut[due]]; next++ {
			m.open(ops[next], puts)
		}
		now := &m.absent
		if m.there {
			now = &m.seen
		}
		if len(*now) > 0 {
			for _, x := range *now {
				put(x)
			}
			*now = (*now)[:0]
			continue
		}
		x := m.change()
		if x < 0 {
			m.left = append(m.left[:0], m.byOut[due])
			for _, y := range ops[:next] {
				if !m.placed[y] && y != m.left[0] {
					m.left = append(m.left, y)
				}
			}
			return true
		}
		put(x)
		if m.there = !m.there; puts == putsEnter { // the puts that wait see it now
			for _, put := range m.enter {
				m.seen = append(m.seen, put.Value)
			}
			m.enter = m.enter[:0]
		}
	}
}

// begin forgets the member before.
func (m *membership) begin(ops []int32, there bool) {
	m.there, m.byOut = there, m.byOut[:0]
	for _, x := range ops {
		if m.placed[x] = false; !m.info[x] {
			m.byOut = append(m.byOut, x)
		}
	}
	order.SortBy(m.byOut, m.out)
	m.seen, m.absent, m.enter, m.leave = m.seen[:0], m.absent[:0], m.enter[:0], m.leave[:0]
	m.spare[0], m.spare[1] = m.spare[0][:0], m.spare[1][:0]
}

// open sorts an operation that may come next by what it needs.
func (m *membership) open(x int32, puts plan) {
	switch kind := m.kind[x]; {
	case kind == spec.MemberIn || kind == spec.MemberPut && !m.info[x] && (puts == putsObserve || puts == putsEnter && m.there):
		m.seen = append(m.seen, x)
	case kind == spec.MemberOut:
		m.absent = append(m.absent, x)
	case m.info[x] && (kind == spec.MemberEnter || kind == spec.MemberPut):
		m.spare[0] = append(m.spare[0], x)
	case m.info[x]:
		m.spare[1] = append(m.spare[1], x)
	case kind == spec.MemberEnter || kind == spec.MemberPut:
		m.enter.Push(m.out[x], x)
	default:
		m.leave.Push(m.out[x], x)
	}
}

// change takes the operation that changes the member next; -1: there is none.
func (m *membership) change() int32 {
	heap, spare := &m.enter, &m.spare[0]
	if m.there {
		heap, spare = &m.leave, &m.spare[1]
	}
	if len(*heap) > 0 {
		return heap.Pop()
	}
	if len(*spare) == 0 {
		return -1
	}
	x := (*spare)[0]
	*spare = (*spare)[1:]
	return x
}
