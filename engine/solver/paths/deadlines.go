package paths

// This file decides counters, logs and sets whose pending writes expire. Where any pending write will do, their paths
// take the oldest, which has usually expired. But a write that is known to have happened is like one that returned at
// its deadline, so once the right ones are chosen, a path can go on as usual.
//
// In a counter or a log, each value or position that no write has claimed is a vacancy, which must be filled between
// two times (count.go). Every completed write needs a vacancy, and every vacancy up to the last one that was seen needs
// a write. If each of these demands can be met alone, one matching meets both (Mendelsohn and Dulmage, "Some
// generalizations of the problem of distinct representatives", 1958). This takes O(n log n).
//
// A member of a set has two states and four kinds of operations, so a JIT search of it has few configurations.

import (
	"slices"

	"pinyon/engine/order"
	"pinyon/engine/solver/jit"
	"pinyon/engine/spec"
	"pinyon/internal/algo"
)

// WithinDeadlines decides p, and also returns the path for its object, or nil if this file knows none. ends is the out of
// p.Intervals, with the deadlines. The Core of a violation only says where it shows.
func WithinDeadlines(p *Problem, ends []int64) (Answer, *Path) {
	if ok, _ := counterApplies(p); ok {
		return decideCounter(p.after(vacanciesOfCounter(p, ends).choose(), ends)), Counter
	}
	if ok, _ := logApplies(p); ok {
		v, seen := vacanciesOfLog(p, ends)
		return decideLog(p.after(append(v.choose(), seen...), ends)), Log
	}
	if ok, _ := membersApplies(p); ok {
		return searchMembers(p, ends), Members
	}
	return cannotTell(""), nil
}

// after returns p with the chosen pending writes completed. The others are called only when all else has ended.
func (p *Problem) after(chosen []int32, ends []int64) *Problem {
	v := *p.Rules.View
	v.Info = slices.Clone(v.Info)
	fixed := *p
	fixed.Rules = &order.Rules{View: &v}
	fixed.in = slices.Clone(p.in)
	fixed.out = slices.Clone(p.out)
	last := slices.Max(p.in)
	for _, end := range ends {
		if end != order.OutNever {
			last = max(last, end)
		}
	}
	for _, x := range chosen {
		v.Info[x] = ends[x] == order.OutNever // without a deadline, the path can decide for itself
		fixed.out[x] = ends[x]
	}
	for x, pending := range v.Info {
		if pending && ends[x] != order.OutNever {
			fixed.in[x] = last + 1
		}
	}
	return &fixed
}

// vacancies is a matching problem. A write fits a vacancy if their intervals overlap.
type vacancies struct {
	from, to []int64 // by vacancy; both ascend
	seen     int     // so many vacancies, from the first on, must be filled
	writes   []int32 // those that may fill one, by call
	in, ends []int64 // by operation
	pending  []bool
}

func (v *vacancies) add(from, to int64, wasSeen bool) {
	v.from = append(v.from, from)
	v.to = append(v.to, to)
	v.seen += algo.OneIf(wasSeen)
}

func vacanciesOfCounter(p *Problem, ends []int64) *vacancies {
	c := newCount(p)
	if c.gather(c.all) != nil { // it fails under any choice
		return &vacancies{}
	}
	c.bounds()
	v := &vacancies{writes: c.adds, in: c.in, ends: ends, pending: c.info}
	for value := 1; value < len(c.pinned); value++ {
		if c.pinned[value] < 0 {
			v.add(c.from[value], c.to[value], value <= c.highest)
		}
	}
	return v
}

// vacanciesOfLog also returns the pending appends whose entries were seen.
func vacanciesOfLog(p *Problem, ends []int64) (v *vacancies, seenAppends []int32) {
	l := newEntries(p)
	l.gather(p.Accesses())
	if l.bad != nil { // it fails under any choice
		return &vacancies{}, nil
	}
	l.own()
	in, _, _ := p.Intervals()
	v = &vacancies{in: in, ends: ends, pending: l.info}
	for entry, x := range l.add {
		switch at := l.position[entry]; {
		case x < 0:
		case at < 0:
			v.writes = append(v.writes, x)
		default: // the log was shorter at the call of x, and had the entry at its end
			l.views = append(l.views, view{op: x, least: at + 1, most: at})
			if l.info[x] {
				seenAppends = append(seenAppends, x)
			}
		}
	}
	order.SortBy(v.writes, in)

	// The log reaches the length n between from[n] and to[n].
	from := slices.Repeat([]int64{order.InNever}, l.adds+1)
	to := slices.Repeat([]int64{order.OutNever}, l.adds+1)
	longest := 0
	for _, seen := range l.views {
		longest = max(longest, int(seen.least))
		to[seen.least] = min(to[seen.least], ends[seen.op])
		if seen.most < int64(l.adds) {
			from[seen.most+1] = max(from[seen.most+1], in[seen.op])
		}
	}
	for n := l.adds - 1; n > 0; n-- {
		to[n] = min(to[n], to[n+1])
	}
	for n := 1; n <= l.adds; n++ {
		from[n] = max(from[n], from[n-1])
		if l.owner[n-1] < 0 {
			v.add(from[n], to[n], n <= longest)
		}
	}
	return v, seenAppends
}

// match gives each vacancy in turn the fitting write that ends first, or -1. No matching is larger (Glover, 1967).
func (v *vacancies) match(writes []int32) (filler []int32) {
	filler = filled(len(v.from), -1)
	var open algo.Heap
	for at := range filler {
		for ; len(writes) > 0 && v.in[writes[0]] <= v.to[at]; writes = writes[1:] {
			open.Push(v.ends[writes[0]], writes[0])
		}
		for len(open) > 0 && filler[at] < 0 {
			if x := open.Pop(); v.ends[x] >= v.from[at] {
				filler[at] = x
			}
		}
	}
	return filler
}

// choose returns pending writes with which both demands can be met, if any choice can meet them.
func (v *vacancies) choose() (chosen []int32) {
	completed := slices.DeleteFunc(slices.Clone(v.writes), func(x int32) bool { return v.pending[x] })
	byCompleted := v.match(completed)
	byAny := v.match(v.writes)[:v.seen]
	vacancyOf := filled(len(v.in), -1)
	for at, x := range byCompleted {
		if x >= 0 {
			vacancyOf[x] = int32(at)
		}
	}
	for at, x := range byAny {
		if byCompleted[at] >= 0 {
			continue
		}
		// A completed write that moves to this vacancy leaves another one to be filled.
		for x >= 0 && vacancyOf[x] >= 0 && int(vacancyOf[x]) < v.seen {
			x = byAny[vacancyOf[x]]
		}
		if x >= 0 && v.pending[x] {
			chosen = append(chosen, x)
		}
	}
	return chosen
}

// stepsPerMemberOp limits the JIT search of a member.
const stepsPerMemberOp = 1000

// searchMembers is decideMembers, with a JIT search for each member that has a pending write or leaves a choice.
func searchMembers(p *Problem, ends []int64) Answer {
	m := newMembership(p)
	for member, isPresent := range m.start {
		ops := m.ops.Of(int32(member))
		if puts, known := m.plan(ops); known && !slices.ContainsFunc(ops, func(x int32) bool { return m.info[x] }) {
			if stuck := m.solve(ops, isPresent, puts); stuck {
				return m.refute(ops, isPresent, puts)
			}
			continue
		}
		s := m.newJIT(ops, isPresent, ends)
		switch s.Decide(func() bool { return p.Budget.Stopped() || s.Steps() > stepsPerMemberOp*int64(len(ops)) }) {
		case spec.Unknown:
			return cannotTell("")
		case spec.Violation:
			return Answer{Kind: spec.Violation, Core: []int32{ops[s.Stuck()]}}
		}
		slot := int64(order.InNever)
		for _, i := range s.Order() {
			slot = max(slot, s.In[i])
			m.place(ops[i], slot)
		}
	}
	return accept(m.merged())
}

// newJIT returns the JIT search of one member, which names each operation by its index in ops.
func (m *membership) newJIT(ops []int32, isPresent bool, ends []int64) *jit.Search {
	start := jit.Configuration{State: memberAbsent}
	if isPresent {
		start.State = memberPresent
	}
	in := algo.Map(ops, func(x int32) int64 { return m.in[x] })
	out := algo.Map(ops, func(x int32) int64 { return ends[x] })
	return jit.New(jit.Problem{
		Ops:     algo.Identity(len(ops)),
		In:      in,
		Out:     out,
		Clocks:  jit.RealTime(in, out),
		Pending: algo.Map(ops, func(x int32) bool { return m.info[x] }),
		Read:    algo.Map(ops, func(x int32) bool { return !m.changes(x) }),
		Machine: oneMember(algo.Map(ops, func(x int32) spec.MemberKind { return m.kind[x] })),
		Starts:  []jit.Configuration{start},
	})
}

// oneMember is the spec.Machine of one member of a set. It has the kind of each operation.
type oneMember []spec.MemberKind

// The states of oneMember.
const (
	memberAbsent int32 = iota
	memberPresent
)

func (m oneMember) Init(int32) int32     { return memberAbsent }
func (m oneMember) Class(op int32) int32 { return int32(m[op]) }

func (m oneMember) Step(state, op int32) (next int32, ok bool) {
	switch m[op] {
	case spec.MemberEnter:
		return memberPresent, state == memberAbsent
	case spec.MemberLeave:
		return memberAbsent, state == memberPresent
	case spec.MemberIn:
		return state, state == memberPresent
	case spec.MemberOut:
		return state, state == memberAbsent
	case spec.MemberPut:
		return memberPresent, true
	case spec.MemberDrop:
		return memberAbsent, true
	}
	return state, true
}
