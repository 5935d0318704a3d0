package engine

import (
	"math/bits"
	"slices"

	"pinyon/engine/budget"
	"pinyon/engine/history"
	"pinyon/engine/order"
	"pinyon/engine/spec"
	"pinyon/internal/algo"
)

// inferred is a machine of which nothing was told but how it steps, and which
// seems to be a register: each operation either leaves one state whatever it
// finds, or looks at the state, or takes one state to another. That is guessed
// from a few steps, and the guess is searched in place of the machine. Before an order
// is believed the machine goes through it; before a violation is, prove
// looks at all steps that matter.
//
// Those are few. Let the hard order be one interval order, and let the updates be
// guessed right. Then what x finds was left by an update that was not invoked
// after x returned, and that no answered update came wholly between it and x; or
// it is the initial state, where no answered update returned before x was
// invoked. If every operation steps as guessed on all that it may find so, then
// by induction along any legal order of the machine it does so in that order, and
// the legal orders are those of the register.
type inferred struct {
	spec.Machine
	steps   spec.Tryer // the same machine
	in, out []int64
	info    []bool
	initial int32
	role    []role
	known   []int32 // answered updates by in
	ins     []int64 // their ins
	longest []int64 // the greatest out among the first so many of them and one more
	outs    []int64 // their outs, ascending
	latest  []int64 // the greatest in among the first so many of outs and one more
	lost    []int32 // updates without an answer, by in
	firsts  []int32 // of those, the first to leave each state
	lasts   []int32 // of the answered ones, the last to leave each state, the latest first
	effort  int     // steps that may still be looked at
	listed  []int32 // by state: the number of the list on which it stood last
	lists   int32
	states  []int32 // the list
	over    int     // outs before the call of the operation that was looked at last
	called  int     // ins up to its return
	finds   []bool  // by operation: neither of two states is legal
	size    int64   // bytes of the machine's tables
}

// role is what an operation is guessed to do.
type role struct {
	kind     roleKind
	from, to int32 // states
}

type roleKind uint8

const (
	roleOpen  roleKind = iota // not known yet
	roleWrite                 // leaves to
	roleCas                   // takes from to to; nothing else is legal (unanswered: changes nothing else)
	roleFind                  // legal where from is found only, and changes nothing
	roleAvoid                 // legal where anything but from is found, and changes nothing
	roleFree                  // always legal, and changes nothing
	roleNever                 // nothing that it may find is legal
)

// Bounds of an inference: states that pending updates leave, each of which may be found
// for ever after, and steps for each operation on average.
const (
	mostLost    = 32
	inferEffort = 2000
	// mostLostSteps allows more of those states in a short history, since each operation is tried on each of them.
	mostLostSteps = 1_000_000
)

// infer guesses; nil where the machine is no register.
func infer(v *history.View, m spec.Machine, in, out []int64, b budget.Budget) *inferred {
	if can := spec.CapabilitiesOf(m); can.Tokens != nil || can.Watcher != nil || slices.ContainsFunc(v.Key, func(k int32) bool { return k != v.Key[0] }) {
		return nil
	}
	f := &inferred{Machine: m, steps: spec.Trying(m), in: in, out: out, info: v.Info, initial: m.Init(v.Key[0]), role: make([]role, v.N), effort: inferEffort * v.N}
	writes, ok := f.writes(b)
	if !ok {
		return nil
	}
	// Each round finds one more link of every chain of compare-and-sets. Between random
	// writes such chains are short; a long one, as of versions, would take quadratic time.
	rounds := 4 + 2*bits.Len(uint(writes))
	for more := true; more; rounds-- {
		f.sort()
		if more = false; rounds == 0 || len(f.firsts) > max(mostLost, mostLostSteps/v.N) {
			return nil
		}
		for x := range f.role {
			if f.settled(int32(x)) {
				continue
			}
			if b.Check(); !f.look(int32(x)) {
				return nil
			}
			more = more || f.role[x].kind == roleCas // which others may find
		}
	}
	return f
}

// try takes a step of the machine. For a pending operation, to be illegal is as good as to
// change nothing: it is left out.
func (f *inferred) try(state, x int32) (int32, bool) {
	if next, ok := f.steps.Try(state, x); ok || !f.info[x] {
		return next, ok
	}
	return state, true
}

// settled reports whether what x does cannot look otherwise where more may be
// found.
func (f *inferred) settled(x int32) bool {
	k := f.role[x].kind
	return k == roleWrite || k == roleCas || k == roleFind && f.finds[x] && !f.info[x]
}

// writes finds the operations that leave one state whatever they find: the
// initial one, and the first one found that is another. It returns their number, and
// gives up at an operation that takes these two to two others.
func (f *inferred) writes(budget budget.Budget) (n int, ok bool) {
	other := int32(-1)
	for x := 0; x < len(f.role) && other < 0; x++ {
		if next, ok := f.try(f.initial, int32(x)); ok && next != f.initial {
			other = next
		}
	}
	if other < 0 {
		return 0, false
	}
	f.finds = make([]bool, len(f.role))
	for x := range f.role {
		budget.Check()
		a, legal := f.try(f.initial, int32(x))
		b, also := f.try(other, int32(x))
		if legal && also && a == b {
			f.role[x], n = role{kind: roleWrite, to: a}, n+1
		} else if legal && also && a != f.initial && b != other {
			return 0, false
		}
		f.finds[x] = !legal && !also
	}
	return n, true
}

// sort lists the updates that are known.
func (f *inferred) sort() {
	f.known, f.lost = f.known[:0], f.lost[:0]
	for x, r := range f.role {
		switch update := r.kind == roleWrite || r.kind == roleCas; {
		case update && f.info[x]:
			f.lost = append(f.lost, int32(x))
		case update:
			f.known = append(f.known, int32(x))
		}
	}
	n := len(f.known)
	byOut := slices.Clone(f.known)
	order.SortBy(f.known, f.in)
	order.SortBy(byOut, f.out)
	all := make([]int64, 4*n)
	f.ins, f.longest, f.outs, f.latest = all[:n], all[n:2*n], all[2*n:3*n], all[3*n:]
	longest, latest := int64(order.InNever), int64(order.InNever)
	for i, x := range f.known {
		y := byOut[i]
		longest, latest = max(longest, f.out[x]), max(latest, f.in[y])
		f.ins[i], f.longest[i], f.outs[i], f.latest[i] = f.in[x], longest, f.out[y], latest
	}
	f.over, f.called = 0, 0
	order.SortBy(f.lost, f.in)
	slices.Reverse(byOut)
	f.firsts, f.lasts = f.distinct(slices.Clone(f.lost)), f.distinct(byOut)
}

// distinct deletes the updates that leave the same state as an earlier one.
func (f *inferred) distinct(updates []int32) []int32 {
	f.states = f.states[:0]
	f.lists++
	return slices.DeleteFunc(updates, func(y int32) bool { return !f.add(f.role[y].to) })
}

// found lists the states that x may find.
func (f *inferred) found(x int32) []int32 {
	f.states = f.states[:0]
	f.lists++
	since := int64(order.InNever)
	if f.over = algo.CountLess(f.outs, f.over, f.in[x]); f.over > 0 {
		since = f.latest[f.over-1]
	} else {
		f.add(f.initial)
	}
	if f.out[x] == order.OutNever {
		for i := 0; i < len(f.lasts) && f.out[f.lasts[i]] >= since; i++ {
			f.add(f.role[f.lasts[i]].to)
		}
	} else {
		f.called = algo.CountLess(f.ins, f.called, f.out[x]+1)
		for i := f.called - 1; i >= 0 && f.longest[i] >= since; i-- {
			if y := f.known[i]; y != x && f.out[y] >= since {
				f.add(f.role[y].to)
			}
		}
	}
	for _, y := range f.firsts {
		if f.in[y] <= f.out[x] {
			f.add(f.role[y].to)
		}
	}
	f.effort -= len(f.states)
	return f.states
}

// add lists a state, and reports whether it is new to the list.
func (f *inferred) add(state int32) bool {
	for int(state) >= len(f.listed) {
		f.listed = append(f.listed, make([]int32, len(f.listed)+16)...)
	}
	if f.listed[state] == f.lists {
		return false
	}
	f.listed[state], f.states = f.lists, append(f.states, state)
	return true
}

// look guesses what x, which is no write, does; false: nothing that a register
// does.
func (f *inferred) look(x int32) bool {
	found := f.found(x)
	if f.effort < 0 {
		return false
	}
	var legal, illegal, changed int
	r := role{kind: roleNever}
	var not int32
	for _, s := range found {
		switch next, ok := f.try(s, x); {
		case !ok:
			illegal, not = illegal+1, s
		case next != s:
			changed, r = changed+1, role{kind: roleCas, from: s, to: next}
		default:
			if legal++; changed == 0 {
				r = role{kind: roleFind, from: s}
			}
			if f.finds[x] && changed == 0 && !f.info[x] { // the rest is left to prove
				f.role[x] = r
				return true
			}
		}
	}
	switch {
	case changed > 1 || changed == 1 && (legal > 0) != f.info[x] && len(found) > 1:
		return false
	case changed == 1 || legal == 0 || legal == 1 && illegal > 0 && !f.info[x]:
	case illegal == 0:
		r = role{kind: roleFree}
	case illegal == 1 && !f.info[x]:
		r = role{kind: roleAvoid, from: not}
	default:
		return false
	}
	f.role[x] = r
	return true
}

// prove reports whether every operation steps as guessed on all that it may
// find. Some of those states may be unreachable, so a panic of the model only fails the proof.
func (f *inferred) prove(b budget.Budget) (proved bool) {
	spec.Speculate(func() { proved = f.stepsAsGuessed(b) })
	return proved
}

func (f *inferred) stepsAsGuessed(b budget.Budget) bool {
	for x := range int32(len(f.role)) {
		if b.Check(); f.effort < 0 {
			return false
		}
		for _, s := range f.found(x) {
			next, ok := f.try(s, x)
			want, legal := f.role[x].step(s, f.info[x])
			if ok != legal || ok && next != want {
				return false
			}
		}
	}
	return true
}

// reads are the columns of a View that tell what is a read, and what is none
// but not worth placing.
func (f *inferred) reads() (read, idle []bool) {
	read, idle = make([]bool, len(f.role)), make([]bool, len(f.role))
	for x, r := range f.role {
		update := r.kind == roleWrite || r.kind == roleCas
		read[x], idle[x] = !update && !f.info[x], !update && f.info[x]
	}
	return read, idle
}

// none stands for a state that is never found.
func (f *inferred) none() int32 { return int32(len(f.listed)) }

// Demand implements spec.Tokens; what is held is the state.
func (f *inferred) Demand(op int32) int32 {
	if f.info[op] {
		return -1
	}
	return f.Want(op)
}

// Want implements spec.Tokens.
func (f *inferred) Want(op int32) int32 {
	switch r := f.role[op]; r.kind {
	case roleFind, roleCas:
		return r.from
	case roleNever:
		return f.none()
	}
	return -1
}

// Write implements spec.Tokens.
func (f *inferred) Write(op int32) int32 {
	if r := f.role[op]; r.kind == roleWrite || r.kind == roleCas {
		return r.to
	}
	return -1
}

// Observes implements spec.Tokens.
func (f *inferred) Observes(op int32) bool { return f.role[op].kind == roleAvoid }

// Avoid implements spec.Avoider.
func (f *inferred) Avoid(op int32) int32 {
	if r := f.role[op]; r.kind == roleAvoid {
		return r.from
	}
	return -1
}

// Held implements spec.Tokens.
func (f *inferred) Held(state int32) int32 { return state }

// Step implements spec.Machine by the guess alone.
func (f *inferred) Step(state, op int32) (int32, bool) { return f.role[op].step(state, f.info[op]) }

// Class implements spec.Classer.
func (f *inferred) Class(op int32) int32 {
	if r := f.role[op]; r.kind == roleWrite {
		return r.to
	}
	return -1 - op
}

// Describe implements spec.Describer.
func (f *inferred) Describe(state int32) string { return spec.DescribeState(f.Machine, state) }

// Bytes implements spec.Sizer. A search numbers no more states.
func (f *inferred) Bytes() int64 { return f.size }

// hopeless reports whether nothing that an answered operation may find is legal.
func (f *inferred) hopeless() bool {
	for x, r := range f.role {
		if r.kind == roleNever && !f.info[x] {
			return true
		}
	}
	return false
}

// step is what an operation of this role does, which has no answer if lost.
func (r role) step(state int32, lost bool) (next int32, ok bool) {
	switch r.kind {
	case roleWrite:
		return r.to, true
	case roleCas:
		if state == r.from {
			return r.to, true
		}
		return state, lost
	case roleFind:
		return state, state == r.from
	case roleAvoid:
		return state, state != r.from
	}
	return state, r.kind == roleFree
}
