package paths

// Lock. For locks whose holder is known (owner-mutex, reentrant-mutex, fenced-mutex),
// under any clocks and edges. The operations of one owner must have one order; then it
// is known what belongs together: a take, what the owner does while it holds the lock,
// and the give that frees it. In a legal order nothing of another owner comes between
// them, so the lock has a legal order exactly when these blocks, each taken as one,
// have one. A block that is never given back comes last; two of them are a violation. A
// pending take is the last operation of its owner, nobody waits for it, and it is
// dropped. A pending give is kept: if it did not happen, its block is last, and it can
// as well happen then. The tokens of a fenced lock are one clock more. An attempt that
// failed says that somebody, no matter who, held the lock: that is left to the search,
// where it costs little, since it changes nothing. O(n log n) for each clock.
//
// What a core may leave out: whole blocks, and owners; where all of it is of one owner,
// what that owner did later.

import (
	"cmp"
	"slices"

	"pinyon/engine/order"
	"pinyon/engine/spec"
	"pinyon/internal/algo"
)

// Mutex decides locks whose holder is known, under any order of clocks and explicit edges.
var Mutex = &Path{"mutex", mutexApplies, decideMutex}

func mutexApplies(p *Problem) (ok bool, reason string) {
	if e := p.can().Effects; e != nil && p.locks == nil {
		p.locks = e.Locks()
	}
	if p.locks == nil {
		return false, ""
	}
	if p.several() {
		return false, reasonKeys
	}
	for x, kind := range p.locks.Kind {
		switch lost := p.Rules.View.Info[x]; {
		case kind == spec.LockOther || p.locks.Owner[x] < 0:
			return false, reasonOther
		case kind == spec.LockMaybe && !lost:
			return false, "the result of a try-acquire was not recorded"
		case kind == spec.LockFail && !lost:
			return false, "a failed try-acquire does not say who held the lock"
		}
	}
	_, reason = p.hard()
	return reason == "", reason
}

// holdings are the blocks of a lock. Operations of chain -1 never happened, or
// are those of the last block.
type holdings struct {
	*blocks
	locks *spec.Locks
	last  []int32 // the block that is never given back
}

func decideMutex(p *Problem) Answer {
	h, _ := p.hard()
	v := p.Rules.View
	m := &holdings{locks: p.locks, blocks: &blocks{register: &register{readsFrom: readsFrom{p: p, v: v, hard: h}, rank: p.Line()},
		chain: filled(v.N, -1), place: make([]int32, v.N), from: []int32{0}}}
	for _, ops := range m.byOwner() {
		if a, done := m.owner(ops); done {
			return a
		}
	}
	if a, done := m.tokens(); done {
		return a
	}
	if bad := m.afterLast(); bad != nil {
		return m.refuted(bad)
	}
	line, circle := m.arrange()
	if circle != nil {
		return m.refuted(circle)
	}
	return accept(append(line, m.last...))
}

// byOwner lists the operations of each owner by call.
func (m *holdings) byOwner() [][]int32 {
	sorted := algo.Identity(m.register.v.N)
	order.SortBy(sorted, m.register.v.Call)
	ops := make([][]int32, m.locks.Owners)
	for _, x := range sorted {
		if m.locks.Kind[x] != spec.LockFail {
			ops[m.locks.Owner[x]] = append(ops[m.locks.Owner[x]], x)
		}
	}
	return ops
}

// owner cuts the operations of one owner into blocks; done where that decides.
// One without an answer is the last, for nothing comes after it for sure: a
// take of that kind may never have happened, and a give may always come.
func (m *holdings) owner(ops []int32) (a Answer, done bool) {
	for i := 1; i < len(ops); i++ {
		if !m.register.hard.precedes(ops[i-1], ops[i]) {
			return cannotTell("the operations of one owner overlap"), true
		}
	}
	begin, depth := 0, 0
	for i, x := range ops {
		lost, give := m.register.v.Info[x], m.locks.Kind[x] == spec.LockGive
		switch {
		case lost && (!give || depth != 1):
			ops = ops[:i]
		case give && depth == 0:
			return Answer{Kind: spec.Violation, Core: []int32{x}}, true
		case give:
			if depth--; depth == 0 {
				m.put(ops[begin : i+1])
			}
		case depth > 0 && !m.locks.Reentrant:
			return Answer{Kind: spec.Violation, Core: algo.SortedSet([]int32{ops[i-1], x})}, true
		default:
			if depth == 0 {
				begin = i
			}
			depth++
		}
	}
	switch {
	case depth == 0:
	case m.last != nil:
		return m.impossible(slices.Concat(m.last, ops[begin:])), true
	default:
		m.last = ops[begin:]
	}
	return a, false
}

// put makes a block of operations.
func (m *holdings) put(ops []int32) {
	for i, x := range ops {
		m.blocks.put(x, int32(i))
	}
	m.from = append(m.from, int32(len(m.members)))
}

// tokens makes the tokens of a fenced lock one clock more; done where two are
// equal.
func (m *holdings) tokens() (a Answer, done bool) {
	if !m.locks.Fenced {
		return a, false
	}
	c := &order.Clock{
		Name: "token",
		In:   slices.Repeat([]int64{order.InNever}, m.register.v.N),
		Out:  slices.Repeat([]int64{order.OutNever}, m.register.v.N),
	}
	var takes []int32
	for x, kind := range m.locks.Kind {
		if kind == spec.LockTake && !m.register.v.Info[x] {
			c.In[x], c.Out[x] = m.locks.Token[x], m.locks.Token[x]
			takes = append(takes, int32(x))
		}
	}
	algo.Sort32Func(takes, func(x, y int32) int { return cmp.Compare(m.locks.Token[x], m.locks.Token[y]) })
	for i := 1; i < len(takes); i++ {
		if m.locks.Token[takes[i-1]] == m.locks.Token[takes[i]] {
			return m.refuted(takes[i-1 : i+1]), true
		}
	}
	m.register.hard.clocks = append(slices.Clip(m.register.hard.clocks), c)
	return a, false
}

// afterLast finds an operation of the last block with one of another that must
// come after it.
func (m *holdings) afterLast() (bad []int32) {
	for _, c := range m.register.hard.clocks {
		first := newByGroup(c)
		for _, x := range m.last {
			first.offer(x)
		}
		for _, y := range m.members {
			if x := first.get(y); x >= 0 && c.Out[x] < c.In[y] {
				return []int32{x, y}
			}
		}
	}
	for _, e := range m.register.hard.edges {
		for _, x := range m.last {
			for _, y := range e.To[x] {
				if m.chain[y] >= 0 {
					return []int32{x, y}
				}
			}
		}
	}
	return nil
}

// refuted is the violation that the blocks of some operations prove.
func (m *holdings) refuted(ops []int32) Answer {
	var core []int32
	for _, x := range ops {
		if c := m.chain[x]; c >= 0 {
			core = append(core, m.members[m.from[c]:m.from[c+1]]...)
		} else {
			core = append(core, m.last...)
		}
	}
	return m.impossible(core)
}

func (m *holdings) impossible(core []int32) Answer {
	return convicts(algo.SortedSet(core), true, "these critical sections cannot be ordered without overlapping")
}
