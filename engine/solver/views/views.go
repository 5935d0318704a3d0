package views

import (
	"errors"
	"fmt"
	"slices"

	"pinyon/engine"
	"pinyon/engine/budget"
	"pinyon/engine/history"
	"pinyon/engine/order"
	"pinyon/engine/solver/internal/turn"
	"pinyon/engine/spec"
	"pinyon/internal/algo"
)

// Problem is what is decided.
type Problem struct {
	View    *history.View
	Machine func(v *history.View) (spec.Machine, error) // for the View or a Slice of it
	Hints   []order.Source                              // the hard order of the oracles, for SessionLevel
	// MayBeIdle selects the writes that may have changed nothing, and so have the position of an earlier write or of
	// another key. The hints do not keep a read from returning their values. It may be nil.
	MayBeIdle order.Filter
	Budget    budget.Budget
	Mute      bool // leave the explanation of a violation out
	// NoOrders leaves the orders of the processes out of a pass. Each can be as long as the history.
	NoOrders bool
}

// ErrModel is returned, wrapped, where a level needs to know which write a
// read saw and the model or the history does not let it.
var ErrModel = errors.New("the level needs a register-like model, in which each read names the value it saw and each update the value it writes")

// IsRegisterLike reports whether the causal levels and the session guarantees can check the whole
// history. Otherwise they return ErrModel, or leave some results unchecked.
func IsRegisterLike(p Problem) bool {
	_, err := readTokens(p)
	return err == nil && UncheckedResults(p) == nil
}

// UncheckedResults lists the operations whose results do not name the value that they saw. For
// example, a refused compare-and-set only says which value it did not see, and a delete that found its
// key only that there was one. Every level but PRAM takes the first for a read whose result was not
// recorded, and the second for a plain write. That allows more, so a violation stands, but a pass says
// nothing about these results.
func UncheckedResults(p Problem) (ops []int32) {
	m, err := p.Machine(p.View)
	if err != nil { // the check of the level returns that error
		return nil
	}
	tokens := spec.CapabilitiesOf(m).Tokens
	if tokens == nil {
		return nil
	}
	for x := range int32(len(p.View.Read)) {
		isRead := p.View.Read[x]
		if isRead && tokens.Observes(x) || !isRead && tokens.Write(x) < 0 && spec.ValueLeft(tokens, x) >= 0 {
			ops = append(ops, x)
		}
	}
	return ops
}

// UnexplainedResult returns one of the UncheckedResults that fits no state which the writes of its key can make, or -1.
// No level allows that.
func UnexplainedResult(p Problem) int32 {
	const enoughStates = 8 // a result that names no value fits nearly every state
	ops := UncheckedResults(p)
	if ops == nil {
		return -1
	}
	m, _ := p.Machine(p.View) // it has just worked
	byKey := p.View.Keys()
	statesOf := map[int32][]int32{}
	for _, x := range ops {
		key := p.View.Key[x]
		states := statesOf[key]
		if states == nil {
			states = []int32{m.Init(key)}
			for i := 0; i < len(states) && len(states) < enoughStates; i++ {
				for _, write := range byKey[key] {
					next, isLegal := m.Step(states[i], write)
					if isLegal && len(states) < enoughStates && !slices.Contains(states, next) {
						states = append(states, next)
					}
				}
			}
			statesOf[key] = states
		}
		fits := func(state int32) bool {
			_, isLegal := m.Step(state, x)
			return isLegal
		}
		if !p.View.Info[x] && len(states) < enoughStates && !slices.ContainsFunc(states, fits) {
			return x
		}
	}
	return -1
}

// answered reports whether any operation has an answer.
func answered(v *history.View) bool { return slices.Contains(v.Info, false) }

func vacuous(v *history.View) spec.Part {
	return spec.Part{Kind: spec.Vacuous, Ops: v.N, Reason: "no operation completed"}
}

// Pram decides PRAM (Lipton and Sandberg, 1988): for each process there is an
// order of all updates and its own reads that keeps the order of every process
// and is legal.
func Pram(p Problem) (spec.Part, error) {
	v := p.View
	if v.Read == nil {
		return spec.Part{}, spec.ErrCannotTell
	}
	if !answered(v) {
		return vacuous(v), nil
	}
	return pramView(p).eachProcess()
}

func pramView(p Problem) view {
	v := p.View
	return view{
		Problem: p,
		members: func(first, end int32) []bool {
			members, needed := make([]bool, v.N), first == 0 // if they read nothing, any other view holds theirs
			for x, process := range v.Process {
				members[x] = !v.Read[x] || first <= process && process < end
				needed = needed || members[x] && v.Read[x]
			}
			if !needed {
				return nil
			}
			return members
		},
		impossible: func(process int32) *spec.Proof { return pramProof(p, process) },
	}
}

// view describes the operations that one process must be able to order, which are called its members.
type view struct {
	Problem
	// members marks the operations in the views of the processes from first to before
	// end. It returns nil if they need no order.
	members func(first, end int32) []bool
	// edges, if set, adds hard order to the sessions of sub, the Slice of the members keep.
	edges func(keep []int32, sub *history.View) order.Source
	// causes is set if all members happened, even pending ones. It reports whether x
	// happened only where it saw what it demands. Otherwise a pending one may be left out.
	causes     func(x int32) bool
	impossible func(process int32) *spec.Proof
	alone      bool // a legal order for several processes may hold none for each of them
}

// eachProcess decides, process by process, whether the members of its view have a legal
// order. If there are many, it gallops over those that one order can serve together.
func (w view) eachProcess() (spec.Part, error) {
	v := w.View
	whole, processes := spec.Part{Kind: spec.Consistent, Ops: v.N, Engine: "views"}, int32(len(v.ProcessName))
	for first, many := int32(0), int32(1); first < processes; {
		w.Budget.Check()
		turn.AfterScan(&w.Budget, v.N)
		end := min(first+many, processes)
		part, err := w.decide(first, end)
		switch whole.States += part.States; {
		case err == nil && (part.Kind == spec.Consistent || part.Kind == spec.Vacuous):
			whole.Views, first = append(whole.Views, w.project(part.Witness, first, end)...), end
			if int(processes) > fewSessions && !w.alone {
				many *= 2
			}
		case end-first > 1:
			many = max(1, (end-first)/4)
		case err != nil:
			return whole, err
		default:
			part.States, part.Ops, part.Engine, part.Process = whole.States, v.N, "views", v.ProcessName[first]
			if part.Kind == spec.Violation && !isPattern(part.Proof) {
				part.Proof = better(w.proof(first), part.Proof)
			}
			return part, nil
		}
	}
	return whole, nil
}

// project returns the orders of the processes from first to before end, as line has them.
func (w view) project(line []int32, first, end int32) (orders []spec.ViewOrder) {
	for process := first; process < end && !w.NoOrders; process++ {
		w.Budget.Check()
		turn.AfterScan(&w.Budget, w.View.N)
		if members := w.members(process, process+1); members != nil {
			own := slices.DeleteFunc(slices.Clone(line), func(x int32) bool { return !members[x] })
			orders = append(orders, spec.ViewOrder{Process: w.View.ProcessName[process], Order: slices.Clone(own)})
		}
	}
	return orders
}

// patience is how many states, for each operation, a search may take before a
// proof is tried in its stead. A variable for tests.
var patience = 20

// decide looks for one order that serves the processes from first to before end. For
// several, it looks only briefly. For one, if the search takes long, it tries to prove
// that it is in vain.
func (w view) decide(first, end int32) (spec.Part, error) {
	members := w.members(first, end)
	if members == nil {
		return spec.Part{Kind: spec.Vacuous}, nil
	}
	if end-first > 1 {
		return w.search(members, w.Budget.Share(int64(2*w.View.N)), true)
	}
	short := w.Budget.Share(int64(max(1, patience*len(marked(members)))))
	part, err := w.search(members, short, false)
	if err != nil || part.Budget != budget.States || short.States == w.Budget.States {
		return part, err
	}
	if proof := w.proof(first); isPattern(proof) {
		return spec.Part{Kind: spec.Violation, Proof: proof, States: part.States}, nil
	}
	return w.search(members, w.Budget, false)
}

// proof is impossible, as far as the budget goes.
func (w view) proof(process int32) *spec.Proof {
	proof := tried(nil)
	w.Budget.Run(func() { proof = w.impossible(process) })
	return proof
}

// better is the proof by steps where there is one, and otherwise what the search
// says.
func better(steps, search *spec.Proof) *spec.Proof {
	if isPattern(steps) || search == nil || search.Kind != spec.ProofPattern {
		return steps
	}
	search.Kind = spec.ProofExhausted
	return search
}

// isPattern reports whether the proof is a pattern of these levels.
func isPattern(p *spec.Proof) bool {
	return p != nil && p.Kind == spec.ProofPattern && p.Name != ""
}

// marked lists the members.
func marked(members []bool) []int32 {
	return algo.Filter(algo.Identity(len(members)), func(x int32) bool { return members[x] })
}

// search asks the engine for an order of the members.
func (w view) search(members []bool, b budget.Budget, mute bool) (spec.Part, error) {
	keep := marked(members)
	sub := w.View.Slice(keep)
	m, err := w.Machine(sub)
	if err != nil {
		return spec.Part{}, err
	}
	session := order.Session(sub, nil, false) // while sub still says which operations are pending
	if w.causes != nil {
		m, sub = w.required(m, sub, keep)
	}
	rules := &order.Rules{View: sub, Hard: []order.Source{session}}
	if w.edges != nil {
		rules.Hard = append(rules.Hard, w.edges(keep, sub))
	}
	part, err := engine.Decide(engine.Task{Rules: rules, Machine: m, Eager: true, Budget: b, Focus: -1, Mute: mute || w.Mute, Acyclic: true})
	if err != nil {
		return part, fmt.Errorf("the view of one process: %w", err)
	}
	part.Translate(func(x int32) int32 { return keep[x] })
	return part, nil
}

// required makes the pending operations required, which then had their effect. It also lets the
// reads among the UncheckedResults return anything, because the write that one saw need not be
// among the members.
func (w view) required(m spec.Machine, sub *history.View, keep []int32) (spec.Machine, *history.View) {
	asked := *sub
	asked.Info = make([]bool, sub.N)
	e := &effective{Machine: m, Tokens: spec.CapabilitiesOf(m).Tokens, wants: map[int32]int32{}}
	e.unchecked = map[int32]bool{}
	for i, x := range keep {
		if w.causes(x) {
			e.wants[int32(i)] = e.Tokens.Want(int32(i))
		}
		if sub.Read[i] && e.Tokens.Observes(int32(i)) {
			e.unchecked[int32(i)] = true
		}
	}
	if len(e.wants) == 0 && len(e.unchecked) == 0 { // a plain write steps alike, completed or not
		return m, &asked
	}
	return e, &asked
}

// effective is a register-like Machine under which unanswered operations that
// want a value are legal only where it is held.
type effective struct {
	spec.Machine
	Tokens spec.Tokens // not embedded: a search must not draw conclusions from what it says of operations without an answer
	wants  map[int32]int32
	// unchecked marks the reads that are legal in any state.
	unchecked map[int32]bool
}

// Step implements spec.Machine.
func (e *effective) Step(state, op int32) (int32, bool) {
	if e.unchecked[op] {
		return state, true
	}
	if want, ok := e.wants[op]; ok && e.Tokens.Held(state) != want {
		return 0, false
	}
	return e.Machine.Step(state, op)
}

// Describe implements spec.Describer.
func (e *effective) Describe(state int32) string { return spec.DescribeState(e.Machine, state) }

// Bytes implements spec.Sizer.
func (e *effective) Bytes() int64 { return spec.BytesOf(e.Machine) }
