package brute

import (
	"context"
	"errors"
	"fmt"
	"slices"
	"strings"

	"pinyon/engine/history"
	"pinyon/engine/spec"
	"pinyon/internal/leveldef"
)

// MaxViewOps is the greatest number of operations for which every choice of
// what was seen and every order is tried.
const MaxViewOps = 12

// ErrNotRegister is returned for a model or an operation that does not name the
// value that it sees or leaves.
var ErrNotRegister = errors.New("the history is not register-like: an operation does not name what it sees or leaves")

// viewLevels are the levels that are not about one order, each with the
// question that it asks.
var viewLevels = map[string]func(r *registers) bool{
	"regular-weak":       (*registers).weak,
	"pram":               (*registers).pram,
	"causal":             some(causal),
	"causal-memory":      someWhole(causal, causalMemory),
	"causal-convergence": some(causalConvergence),
}

// DecideViews reports whether s is consistent at a level without a single
// order: pram, causal, causal-memory, causal-convergence, or session
// guarantees. Except at pram, the model must be register-like: a read
// names the value that it saw, a write the value that it leaves, a cas both (it succeeded, or got no
// answer). A read whose result names no value, such as a refused cas, may have seen
// anything. Every choice is tried: which of the unanswered updates happened,
// which of the writes of its value each read and cas saw, and every order.
func DecideViews(s *spec.Subject, level string) (consistent bool, err error) {
	if decide, ok := viewLevels[level]; ok {
		return decideViews(s, level, decide)
	}
	return ReadHints{}.DecideSession(s, level, nil)
}

// ReadHints is what the oracles say about reads, beyond their order. Each function may be nil.
type ReadHints struct {
	// Saw reports whether the read saw the write, or a later one.
	Saw func(write, read int32) bool
	// Names reports whether the read saw that very write.
	Names func(write, read int32) bool
	// MayBeIdle selects the writes that need not come before the reads that returned their values.
	MayBeIdle func(write int32) bool
}

// DecideSession is DecideViews for session guarantees under one order of the writes: one, several joined by +, or
// "session" for all. extra is the order of the oracles, or nil.
func (h ReadHints) DecideSession(s *spec.Subject, level string, extra func(a, b int32) bool) (bool, error) {
	chosen := strings.Split(level, "+")
	if level == "session" {
		chosen = guarantees
	}
	if slices.ContainsFunc(chosen, func(name string) bool { return !slices.Contains(guarantees, name) }) {
		return false, fmt.Errorf("level %q has no definition here", level)
	}
	return decideViews(s, level, func(r *registers) bool {
		hinted := func(a, b int32) bool { return extra != nil && a != b && extra(a, b) }
		return some(func(c *choice) bool { return c.arbitrated(chosen, hinted, h) })(r)
	})
}

func decideViews(s *spec.Subject, level string, decide func(r *registers) bool) (consistent bool, err error) {
	switch {
	case s.View.N > MaxViewOps:
		return false, fmt.Errorf("%w: %d, at most %d", ErrTooLarge, s.View.N, MaxViewOps)
	case s.View.Read == nil:
		return false, spec.ErrCannotTell
	}
	defer catch(&err)
	r := newRegisters(s)
	if level != "pram" {
		if err := r.nameValues(); err != nil {
			return false, err
		}
	}
	// This level replays the updates, and so cannot ignore a condition of one that names no value.
	isConditional := func(x int32) bool { return r.values.Write(x) < 0 }
	if level == "causal-memory" && slices.ContainsFunc(r.updates, isConditional) {
		return false, ErrNotRegister
	}
	if consistent = decide(r); r.work > maxWork {
		return false, errWork
	}
	return consistent, nil
}

// nobody stands for the initial value where a write is asked for.
const nobody = int32(-1)

// registers is a history of register-like objects.
type registers struct {
	n       int32
	view    *history.View
	machine spec.Machine
	object  object // over machine
	work    int    // states and choices tried
	values  spec.Tokens
	session *leveldef.Relation
	updates []int32 // answered writes and cas, and those without an answer
	looks   []bool  // whether it saw something: answered reads, and cas
}

func newRegisters(s *spec.Subject) *registers {
	v := s.View
	sessions, _ := leveldef.Define("sequential") // its order is the session order
	order := leveldef.NewRelation(v.N, func(a, b int32) bool { return sessions.Holds(v, a, b) })
	r := &registers{n: int32(v.N), view: v, machine: s.Machine(context.Background(), v, false), session: order}
	r.object = objectFor(r.machine, v, 0)
	r.updates = r.where(func(x int32) bool { return !v.Read[x] && (v.Idle == nil || !v.Idle[x]) })
	return r
}

// where lists the operations for which is holds.
func (r *registers) where(is func(x int32) bool) (ops []int32) {
	for x := range r.n {
		if is(x) {
			ops = append(ops, x)
		}
	}
	return ops
}

// nameValues finds out which operations see a value, or fails with ErrNotRegister.
func (r *registers) nameValues() error {
	v := r.view
	r.looks = make([]bool, v.N)
	var named bool
	if r.values, named = r.machine.(spec.Tokens); !named {
		return ErrNotRegister
	}
	for x := range r.n {
		switch {
		case v.Read[x]:
			r.looks[x] = true
		case slices.Contains(r.updates, x):
			r.looks[x] = r.values.Want(x) >= 0
			uncertain := !v.Info[x] && r.looks[x] && r.values.Demand(x) < 0 // a cas whose answer was not recorded
			if spec.ValueLeft(r.values, x) < 0 || uncertain {
				return ErrNotRegister
			}
		}
	}
	return nil
}

// left is the value that a write left, or the initial one.
func (r *registers) left(w, key int32) int32 {
	if w == nobody {
		return r.values.Held(r.machine.Init(key))
	}
	return spec.ValueLeft(r.values, w)
}

// fits reports whether x may have seen w. A read whose answer was not recorded
// may have seen anything.
func (r *registers) fits(x, w int32) bool {
	wanted := r.values.Want(x)
	if r.view.Read[x] {
		wanted = r.values.Demand(x)
	}
	return wanted < 0 || wanted == r.left(w, r.view.Key[x])
}

// pram: for every process some set of updates that holds all answered ones,
// together with the reads of the process, has an order that keeps every
// session and is legal.
func (r *registers) pram() bool {
	for p := range r.view.ProcessName {
		reads := r.where(func(x int32) bool { return r.view.Read[x] && r.view.Process[x] == int32(p) })
		if !r.someHappened(func(happened []int32) bool { return r.legalOrder(slices.Concat(happened, reads), r.session, r.object) }) {
			return false
		}
	}
	return true
}

// someHappened reports whether accept takes one of the sets of updates that
// hold all answered ones.
func (r *registers) someHappened(accept func(happened []int32) bool) bool {
	var try func(rest, chosen []int32) bool
	try = func(rest, chosen []int32) bool {
		if len(rest) == 0 {
			return accept(chosen)
		}
		x := rest[0]
		if r.view.Info[x] && try(rest[1:], chosen) {
			return true
		}
		return try(rest[1:], append(slices.Clone(chosen), x))
	}
	return try(r.updates, nil)
}

// spent counts one unit of work and reports whether it was one too many.
func (r *registers) spent() bool {
	r.work++
	return r.work > maxWork
}

// legalOrder reports whether members have an order that respects before and is
// legal for o. It remembers the sets and states from which there is none.
func (r *registers) legalOrder(members []int32, before *leveldef.Relation, o object) bool {
	type config struct {
		left   uint32
		states [MaxViewOps]int32 // at the position of each key's first operation
	}
	slot := func(x int32) int { return slices.Index(r.view.Key, r.view.Key[x]) }
	var start config
	for _, x := range members {
		start.left |= 1 << x
		start.states[slot(x)] = o.init(r.view.Key[x])
	}
	seen := map[config]bool{}
	var try func(c config) bool
	try = func(c config) bool {
		if c.left == 0 || seen[c] || r.spent() {
			return c.left == 0
		}
		seen[c] = true
		for _, x := range members {
			if c.left&(1<<x) == 0 || slices.ContainsFunc(members, func(m int32) bool { return c.left&(1<<m) != 0 && before.Has(m, x) }) {
				continue
			}
			next, ok := config{c.left &^ (1 << x), c.states}, false
			if next.states[slot(x)], ok = o.step(c.states[slot(x)], x); ok && try(next) {
				return true
			}
		}
		return false
	}
	return try(start)
}
