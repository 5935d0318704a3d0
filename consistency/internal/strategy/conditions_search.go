package strategy

// This file has the search for an order that meets the conditions of conditions.go. It is the engine's general search,
// on a machine whose state is that of all monitors. A condition may span keys, so the machine presents all keys as one
// object.

import (
	"encoding/binary"
	"slices"

	"pinyon/consistency/internal/question"
	"pinyon/engine"
	"pinyon/engine/budget"
	"pinyon/engine/history"
	"pinyon/engine/order"
	"pinyon/engine/spec"
	"pinyon/internal/algo"
	"pinyon/internal/phrase"
)

// statesForAttempt returns the share of states for an attempt on n operations that may fail. It is enough for a search
// that seldom backtracks.
func statesForAttempt(n int) int64 { return 10_000 + 20*int64(n) }

// searchWithConditions decides the subhistory t, which has the rules r and the monitors start. Operations in the result
// are positions in r.View. Unless mayBeEager is set, it also tries to place a read later than it fits.
func (c *checker) searchWithConditions(
	b budget.Budget, t task, r *order.Rules, start question.Monitors, mayBeEager bool,
) (spec.Part, error) {
	v := r.View
	job, err := c.engineTask(b, r)
	if err != nil {
		return spec.Part{}, err
	}
	oneObject := *v
	oneObject.Key = make([]int32, v.N)
	problem := engine.Problem{View: &oneObject, Soft: ascendingNumbers(r), Eager: job.Eager && mayBeEager}
	if problem.Graph = order.NewGraph(v.N, r.Hard, v.Info, v.Call, b.Stopped); problem.Graph == nil {
		b.Check()
	}
	part := spec.Part{Engine: ConditionsEngine}
	// At a dead end, the search tries ever longer runs of pending writes, and uses up some that it needs later. Short
	// runs are nearly always enough for a pass, so they are tried first.
	for _, maxRun := range []int{1, 2} {
		if c.subject.Unanswered <= maxRun {
			break
		}
		limited := append(start.Clone(), &pendingRuns{view: v, limit: maxRun})
		problem.Machine = newMonitoredMachine(v, job.Machine, limited).forSearch()
		result := engine.Search(problem, b.Share(statesForAttempt(v.N)))
		part.States += result.States
		if result.Kind == spec.Consistent {
			part.Witness = result.Witness
			return part, nil
		}
	}
	machine := newMonitoredMachine(v, job.Machine, start)
	problem.Machine = machine.forSearch()
	result := engine.Search(problem, b)
	b.Note(result.Budget)
	part.Kind = result.Kind
	part.States += result.States
	part.Witness = result.Witness
	part.Budget = result.Budget
	part.Placed = len(result.Deepest)
	if result.Kind == spec.Violation {
		text := func(x int32) string { return `"` + phrase.Printable(c.subject.ShownText(c.whole[t.keep[x]])) + `"` }
		part.Proof = machine.explainDeadEnd(problem, result.Deepest, text)
	}
	return part, nil
}

// ascendingNumbers returns soft order that tries the lower number first, for the keys whose numbers restart. Hard order
// says little about those.
func ascendingNumbers(r *order.Rules) []order.Source {
	soft := slices.Clip(r.Soft)
	for _, n := range r.Numberings {
		if !n.Restarts {
			continue
		}
		clock := &order.Clock{In: n.Place, Out: slices.Clone(n.Place), Within: r.View.Key}
		for op, place := range n.Place {
			if place == order.InNever {
				clock.Out[op] = order.OutNever
			}
		}
		soft = append(soft, order.Source{Relation: clock})
	}
	return soft
}

// explainDeadEnd returns the proof of a violation whose longest order is deepest. It names the first completed
// operation to return that could come next, if a condition did not refuse it. An operation that the model refuses too
// is named only if there is no other, since it may just be waiting for that one.
func (m *monitoredMachine) explainDeadEnd(p engine.Problem, deepest []int32, text func(int32) string) *spec.Proof {
	frontier := p.Graph.NewFrontier()
	watcher := spec.CapabilitiesOf(m.model).Watcher
	if watcher != nil {
		watcher.Restart()
	}
	state := m.Init(0)
	for _, op := range deepest {
		state, _ = m.Step(state, op)
		frontier.Place(op)
		if watcher != nil {
			watcher.Placed(op)
		}
	}
	proof := &spec.Proof{Kind: spec.ProofExhausted}
	model := m.states[state][0]
	conditions := m.states[state][1:]
	for _, op := range order.ByReturn(p.View) {
		if !frontier.Ready(op) {
			continue
		}
		_, isLegal := model.Clone().Admit(op)
		for _, condition := range conditions {
			obstacle, ok := condition.Clone().Admit(op)
			if ok || !isLegal && proof.Finding != nil {
				continue
			}
			finding := condition.Explain(op, obstacle, text)
			finding.Text = "no order of the operations fits both their results and their hints. " +
				"In the longest order found, " + finding.Text
			proof.Finding = &finding
			proof.Ops = slices.Compact([]int32{obstacle, op})
			if isLegal {
				return proof
			}
		}
	}
	return proof
}

// monitoredMachine is a machine for one object. Its state is that of some monitors, of which the first steps the model.
type monitoredMachine struct {
	view    *history.View
	model   spec.Machine
	classes map[[2]int32]int32 // numbers the pairs of a key and a class of the model
	states  []question.Monitors
	numbers map[string]int32 // of the states, by their bytes
	scratch []byte
	bytes   int64
}

// newMonitoredMachine returns the machine that refuses what the model or any of the monitors refuses. model is under
// the level's validity.
func newMonitoredMachine(v *history.View, model spec.Machine, start question.Monitors) *monitoredMachine {
	states := &modelStates{view: v, model: model, byKey: slices.Repeat([]int32{-1}, len(v.KeyName))}
	m := &monitoredMachine{view: v, model: model, classes: map[[2]int32]int32{}, numbers: map[string]int32{}}
	m.number(append(question.Monitors{states}, start...))
	return m
}

// forSearch returns m as a search must get it: as a Watcher if its model is one.
func (m *monitoredMachine) forSearch() spec.Machine {
	if watcher := spec.CapabilitiesOf(m.model).Watcher; watcher != nil {
		return &watchingMachine{m, watcher}
	}
	return m
}

// watchingMachine is a monitoredMachine whose model must be told which operations are placed.
type watchingMachine struct {
	*monitoredMachine
	spec.Watcher
}

// number returns the number of a state, which it may keep.
func (m *monitoredMachine) number(state question.Monitors) int32 {
	m.scratch = m.scratch[:0]
	for _, each := range state {
		m.scratch = each.AppendState(m.scratch)
	}
	n, known := m.numbers[string(m.scratch)]
	if !known {
		const overhead, growth = 200, 4 // rough: the bytes of a state in memory, compared with its compact form
		n = int32(len(m.states))
		m.numbers[string(m.scratch)] = n
		m.states = append(m.states, state)
		m.bytes += overhead + growth*int64(len(m.scratch))
	}
	return n
}

// Init implements spec.Machine.
func (m *monitoredMachine) Init(int32) int32 { return 0 }

// Step implements spec.Machine.
func (m *monitoredMachine) Step(state, op int32) (int32, bool) {
	next := m.states[state].Clone()
	if !next.Admit(op) {
		return 0, false
	}
	return m.number(next), true
}

// Class implements spec.Classer. Operations are alike if they have one key, and neither the model nor a monitor tells
// them apart.
func (m *monitoredMachine) Class(op int32) int32 {
	if slices.ContainsFunc(m.states[0], func(each question.Monitor) bool { return each.Distinguishes(op) }) {
		return -1 - op
	}
	class, _ := algo.Number(m.classes, [2]int32{m.view.Key[op], spec.ClassOf(m.model, op)})
	return class
}

// Bytes implements spec.Sizer.
func (m *monitoredMachine) Bytes() int64 { return m.bytes + spec.BytesOf(m.model) }

// modelStates is the model as a monitor.
type modelStates struct {
	view  *history.View
	model spec.Machine
	byKey []int32 // the state of each key, or -1 before its first operation
}

func (m *modelStates) Admit(op int32) (obstacle int32, ok bool) {
	key := m.view.Key[op]
	state := m.byKey[key]
	if state < 0 {
		state = m.model.Init(key)
	}
	if state, ok = m.model.Step(state, op); ok {
		m.byKey[key] = state
	}
	return op, ok
}

func (m *modelStates) Clone() question.Monitor {
	return &modelStates{view: m.view, model: m.model, byKey: slices.Clone(m.byKey)}
}

func (m *modelStates) AppendState(state []byte) []byte {
	for _, n := range m.byKey {
		state = binary.AppendVarint(state, int64(n))
	}
	return state
}

func (m *modelStates) Distinguishes(int32) bool { return false }

func (m *modelStates) Explain(int32, int32, func(int32) string) spec.Finding { return spec.Finding{} }

// pendingRuns limits how many pending writes may directly follow each other. It is no condition, and serves only to
// find a pass sooner.
type pendingRuns struct {
	view       *history.View
	limit, run int
}

func (m *pendingRuns) Admit(op int32) (obstacle int32, ok bool) {
	switch {
	case !m.view.Info[op]:
		m.run = 0
	case m.run == m.limit:
		return op, false
	default:
		m.run++
	}
	return -1, true
}

func (m *pendingRuns) Clone() question.Monitor         { return new(*m) }
func (m *pendingRuns) AppendState(state []byte) []byte { return append(state, byte(m.run)) }
func (m *pendingRuns) Distinguishes(op int32) bool     { return !m.view.Info[op] }

func (m *pendingRuns) Explain(int32, int32, func(int32) string) spec.Finding { return spec.Finding{} }
