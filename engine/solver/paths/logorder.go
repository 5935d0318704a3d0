package paths

import (
	"cmp"
	"fmt"
	"math"
	"slices"

	"pinyon/engine/order"
	"pinyon/engine/spec"
	"pinyon/internal/algo"
)

// OrderedLog decides logs of unique entries under any hard order, such as
// that of a store's hints.
//
// An operation needs a length of the log within bounds: those that it saw, and
// what hard order passes on (order.Lengths). An append whose position somebody
// saw has one position left; every other one is a job of one unit with a release
// and a deadline, and the positions that nobody saw are the units of time. As the
// bounds keep the hard order (whoever comes later has a later release and a
// later deadline), taking at each position the released job with the earliest
// deadline finds an order if there is one (Jackson, 1955; with precedence,
// Lawler, 1973). Appends without an answer that nobody saw have no deadline and
// fill what must be filled.
var OrderedLog = &Path{"log", orderedLogApplies, decideOrderedLog}

func orderedLogApplies(p *Problem) (ok bool, reason string) {
	if a := p.Accesses(); a == nil || a.Discipline != spec.ByIndex {
		return false, ""
	}
	if _, _, timed := p.Intervals(); timed || p.graph() == nil { // Log has decided an interval order already
		return false, ""
	}
	if slices.ContainsFunc(p.Rules.View.Positions(), p.Graph().Bridge) {
		return false, "a pending operation precedes another"
	}
	return p.understood()
}

func decideOrderedLog(p *Problem) Answer {
	l := &orderedLog{entries: newEntries(p), p: p}
	if l.gather(p.Accesses()); l.bad == nil {
		l.own()
	}
	if l.bad != nil {
		return *l.bad
	}
	var ok bool
	own, grows := l.bounds()
	if l.Lengths, ok = p.Graph().Lengths(own, grows, l.seen); !ok {
		return cannotTell("the hard order has a cycle")
	}
	if l.meet(); l.bad == nil {
		l.fill()
	}
	if l.bad != nil {
		return *l.bad
	}
	return accept(l.line())
}

// orderedLog is the state of OrderedLog.
type orderedLog struct {
	entries
	*order.Lengths
	p     *Problem
	order []int32 // the appends as placed
}

// bounds are what the operations themselves say.
func (l *orderedLog) bounds() (own func(x int32) (least, most int64), grows func(x int32) bool) {
	n := l.p.Rules.View.N
	least, most := make([]int64, n), slices.Repeat([]int64{math.MaxInt64 / 2}, n)
	for _, v := range l.views {
		least[v.op], most[v.op] = v.least, v.most
	}
	growing := make([]bool, n)
	for value, x := range l.add {
		if x < 0 {
			continue
		}
		growing[x] = true
		if at := l.position[value]; at >= 0 {
			least[x], most[x] = at, at
		}
	}
	return func(x int32) (int64, int64) { return least[x], most[x] }, func(x int32) bool { return growing[x] }
}

// meet refutes where the bounds of an operation exclude each other: the
// operations from where the one comes to where the other comes.
func (l *orderedLog) meet() {
	for x := range int32(len(l.info)) {
		if l.Least[x] <= l.Most[x] || l.info[x] && !l.seen(x) {
			continue
		}
		core := []int32{x}
		for y := x; l.LeastFrom[y] != y; core = append(core, y) {
			y = l.LeastFrom[y]
		}
		for y := x; l.MostFrom[y] != y; core = append(core, y) {
			y = l.MostFrom[y]
		}
		l.refute(fmt.Sprintf("the log would need at least %d and at most %d entries before one of these operations", l.Least[x], l.Most[x]), core...)
		return
	}
}

// seen reports whether x is an append whose position somebody saw.
func (l *orderedLog) seen(x int32) bool {
	a := l.p.Accesses()
	return a.Kind[x] == spec.AccessAdd && l.position[a.Value[x]] >= 0
}

// fill gives every position an append.
func (l *orderedLog) fill() {
	jobs, fillers := l.unseen(l.Least)
	last := int64(-1) // the last position that must be filled
	for _, at := range l.position {
		last = max(last, at)
	}
	for _, v := range l.views {
		last = max(last, v.least-1)
	}
	var h algo.Heap // released appends, by deadline
	for k := int64(0); k <= last || len(jobs)+len(h) > 0; k++ {
		l.p.Budget.Check()
		for len(jobs) > 0 && l.Least[jobs[0]] <= k {
			h.Push(l.Most[jobs[0]], jobs[0])
			jobs = jobs[1:]
		}
		if len(h) > 0 && l.Most[h[0].Value] < k {
			l.refute("too many appends belong before one position", l.crowd(h[0].Value)...)
			return
		}
		x := int32(-1)
		switch {
		case k < int64(len(l.owner)) && l.owner[k] >= 0:
			x = l.owner[k]
		case len(h) > 0:
			x = h.Pop()
		case len(fillers) > 0 && l.Least[fillers[0]] <= k:
			x, fillers = fillers[0], fillers[1:]
		default:
			l.refute(fmt.Sprintf("no remaining append can fill position %d", k), l.later(k)...)
			return
		}
		l.order = append(l.order, x)
	}
}

// crowd are x and the appends that had to come before its deadline too.
func (l *orderedLog) crowd(x int32) []int32 {
	ops := []int32{x}
	for k, y := range l.order {
		if int64(k) >= l.Least[x] && (l.Most[y] <= l.Most[x]) {
			ops = append(ops, y)
		}
	}
	return ops
}

// later are the operations that need the log to be longer than k.
func (l *orderedLog) later(k int64) (ops []int32) {
	for _, v := range l.views {
		if v.least > k {
			ops = append(ops, v.op)
		}
	}
	for value, x := range l.add {
		if x >= 0 && l.position[value] < 0 && !l.info[x] && l.Least[x] > k {
			ops = append(ops, x)
		}
	}
	for k := int(k); k < len(l.owner); k++ {
		if x := l.owner[k]; x >= 0 {
			ops = append(ops, x)
		}
	}
	return ops
}

// line puts the observations between the appends: each where the appends and
// observations before it, and what it saw, allow it first.
func (l *orderedLog) line() []int32 {
	slot := make([]int64, len(l.info)) // of an append
	for k, x := range l.order {
		slot[x] = int64(k)
	}
	own, grows := l.bounds()
	at, _ := l.p.Graph().Lengths(func(x int32) (int64, int64) {
		if grows(x) {
			return slot[x], slot[x]
		}
		least, _ := own(x)
		return least, math.MaxInt64 / 2
	}, grows, l.seen)
	whole, _ := l.p.Graph().Linear()
	line := slices.DeleteFunc(whole, grows)
	algo.Sort32StableFunc(line, func(a, b int32) int { return cmp.Compare(at.Least[a], at.Least[b]) })
	places := algo.Map(line, func(x int32) int32 { return int32(min(at.Least[x], int64(len(l.order)))) })
	return insertAt(l.order, line, places)
}
