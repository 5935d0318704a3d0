package strategy

import (
	"math"
	"slices"

	"pinyon/engine"
	"pinyon/engine/brute"
	"pinyon/engine/budget"
	"pinyon/engine/history"
	"pinyon/engine/order"
	"pinyon/engine/plan"
	"pinyon/engine/spec"
	"pinyon/internal/leveldef"
)

// firstBadReturn finds the earliest return after which the part is impossible,
// and explains it there. At the levels that it is used for, a cut of an
// allowed history is allowed when what had not returned counts as unanswered,
// so the first bad return is found by halving, from where the violation shows:
// that is most often the return itself, or near it. It gives up quietly when a
// cut cannot be decided; the explanation of the whole part then stands.
func (c *checker) firstBadReturn(b budget.Budget, t task, view *history.View, part *spec.Part, stuck []int32) {
	k := c.newCutter(b, t, view)
	n := len(k.returns)
	if n == 0 || part.States > mostToHalve || part.Proof.Kind != spec.ProofExhausted && part.Ops > mostToHalve {
		return
	}
	states := 2*part.States + 10_000 + int64(min(part.Ops, mostToHalve)) // a consistent cut takes about a state per write
	low, high := 0, n                                                    // up to the first low returns possible, up to the first high not
	guess, sure := k.shows(part.Proof, stuck)
	if guess > mostToHalve { // as for a long part that a fast path has refuted
		return
	}
	if sure {
		high = guess
	}
	var best *cut        // the one at high, if it was decided
	var core *spec.Proof // of a cut, whose operations had returned
	for step := 1; low+1 < high; {
		mid := (low + high) / 2
		switch {
		case low < guess && guess < high:
			mid = guess
		case high == guess:
			mid = guess - 1
		case low >= guess:
			mid, step = min(mid, low+step), 4*step
		}
		at := k.decide(mid, states, false)
		switch {
		case !at.ok:
			return
		case at.Kind != spec.Violation:
			low = mid
			continue
		}
		high, best = mid, at
		sooner, sure := k.shows(at.Proof, at.Later.Stuck)
		if sure {
			core = at.Proof
		}
		if sure && sooner < high {
			high, best = sooner, nil
		}
	}
	if best == nil || !best.Later.Searched {
		best = k.decide(high, max(states, 20_000), true)
	}
	if best.ok && best.Later.Explain != nil {
		best.Explain = best.Later.Explain()
		k.adopt(part, best)
		if core != nil && part.Proof.Kind == spec.ProofCore {
			if until, _ := k.shows(core, nil); until == high && k.stands(core.Ops) { // what is explained is one of them
				part.Proof = core
			}
		}
	}
}

// mostToHalve is the number of states of a violation (of operations where a
// fast path found it) up to which its first bad return is looked for, as that
// takes a check for every halving.
const mostToHalve = 50_000

// cutter cuts a part at its returns.
type cutter struct {
	c       *checker
	share   budget.Budget // of the part
	task    task
	view    *history.View
	returns []int32 // positions in the part, by return
	place   []int32 // by operation: its place among the returns; those without an answer come last
}

func (c *checker) newCutter(b budget.Budget, t task, view *history.View) *cutter {
	k := &cutter{c: c, share: b, task: t, view: view, returns: order.ByReturn(view), place: slices.Repeat([]int32{math.MaxInt32}, view.N)}
	for at, x := range k.returns {
		k.place[x] = int32(at)
	}
	return k
}

// shows guesses how many returns it takes to see a violation: those up to the
// last one of its proof, or up to where a search was stuck (if it
// says so). sure says that so many are enough: these operations are impossible
// by themselves, and each of them is among those that returned.
func (k *cutter) shows(p *spec.Proof, stuck []int32) (guess int, sure bool) {
	ops := p.Ops
	if len(ops) == 0 {
		ops = stuck
	}
	sure = p.Kind == spec.ProofCore
	for _, x := range ops {
		if at := k.place[x]; at < math.MaxInt32 {
			guess = max(guess, int(at)+1)
		} else {
			sure = false
		}
	}
	return guess, sure
}

// stands reports whether the core of a cut is one of the whole history too, in
// which others may write what it reads. It is asked of the reference, which looks at
// no more than the core and who writes what.
func (k *cutter) stands(core []int32) bool {
	d, err := leveldef.Define(k.c.level.Name)
	if err != nil {
		return false
	}
	return brute.Core(k.c.subject, d, nil, k.c.inSubject(k.task, core)) == nil
}

// cut is the decision of a part as it stood at one of its returns.
type cut struct {
	plan.Outcome
	returned int
	keep     []int32 // its operations: positions in the part
	ok       bool    // it could be decided
}

// decide decides the part as it stood at the instant of the last of its first
// returned returns: what was invoked later is not there, and what returned later
// has no answer. Operations in the proof are positions in the part.
func (k *cutter) decide(returned int, states int64, search bool) *cut {
	view, last := k.view, k.returns[returned-1]
	d := &cut{returned: returned}
	var lost []bool
	focus := int32(-1)
	for i := range int32(view.N) {
		if view.Call[i] <= view.Ret[last] || k.place[i] < int32(returned) {
			if i == last {
				focus = int32(len(d.keep))
			}
			d.keep, lost = append(d.keep, i), append(lost, k.place[i] >= int32(returned))
		}
	}
	rules := k.c.cut(k.task, d.keep, lost)
	if rules == nil {
		return d
	}
	b := k.share
	b.States, b.Memory, b.Forget = states, budget.InBytes(k.c.opts.MaxMemory)/4, false
	job, err := k.c.engineTask(b, rules)
	if err != nil {
		return d
	}
	if job.Focus = focus; search {
		job.Engine = plan.Search
	} else if job.Engine == plan.WingGong { // which is only to measure the verdict by
		job.Engine = plan.Auto
	}
	d.Outcome, err = engine.Run(job)
	if d.Proof != nil {
		d.Proof.Translate(func(x int32) int32 { return d.keep[x] })
	}
	for i, x := range d.Later.Stuck {
		d.Later.Stuck[i] = d.keep[x]
	}
	d.ok = err == nil && (d.Kind == spec.Violation || d.Kind == spec.Consistent || d.Kind == spec.Vacuous)
	return d
}

// adopt takes the explanation of the cut into the part: the operation whose
// return is impossible, and the last one that returned before it.
func (k *cutter) adopt(part *spec.Part, d *cut) {
	e := d.Explain
	e.Translate(func(x int32) int32 { return d.keep[x] })
	e.AtReturn, e.Op, e.Before = true, k.returns[d.returned-1], -1
	if d.returned > 1 {
		e.Before = k.returns[d.returned-2]
	}
	part.Explain = e
}
