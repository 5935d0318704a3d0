package question

// This file applies exact positions under a user's validity, which may accept a result that the model refuses. There is
// one rule for leaders and followers: a read fits the state of its position if the model or the validity accepts it
// there. Besides, the validity alone judges each operation at its own place in the order.

import (
	"context"
	"math"

	"pinyon/consistency/internal/levels"
	"pinyon/engine/history"
	"pinyon/engine/spec"
	"pinyon/internal/algo"
)

// canAskValidity reports whether it is known which reads the level's validity would excuse in another place than their
// own. A Watcher cannot be asked, since its answer depends on the operations that the search has placed.
func (q *Question) canAskValidity() bool {
	ctx, cancel := context.WithCancel(context.Background())
	defer cancel()
	p, mayExcuse := q.modelForPositions(ctx, q.View).(*pairedMachine)
	return !mayExcuse || spec.CapabilitiesOf(spec.WithoutSets(p.second)).Watcher == nil
}

// modelForPositions returns the deterministic machine that says whether a read of v fits the state of its position.
func (q *Question) modelForPositions(ctx context.Context, v *history.View) spec.Machine {
	plain := spec.Deterministic(q.PlainMachines(ctx, v)())
	if !q.Level.HasOwnValidity || q.placed.omitsLeaders {
		return plain
	}
	model := q.PlainMachines(ctx, v)()
	judged, err := q.underValidity(model, v) // the search asks for the same machine, and reports any error
	if err != nil || levels.OnlyCountsMisses(spec.WithoutSets(judged), model) {
		return plain
	}
	return &pairedMachine{first: plain, second: judged, isRead: v.Read}
}

// mayLeaveUnchanged is spec.MayLeaveUnchanged for a modelForPositions. What a validity remembers is no part of the key.
func mayLeaveUnchanged(m spec.Machine, state, op, next int32) bool {
	if p, isPaired := m.(*pairedMachine); isPaired {
		before := p.states.pairs[state]
		after := p.states.pairs[next]
		if after[0] == lostTrack {
			return spec.MayLeaveUnchanged(p.second, before[1], op, after[1])
		}
		return spec.MayLeaveUnchanged(p.first, before[0], op, after[0])
	}
	return spec.MayLeaveUnchanged(m, state, op, next)
}

// pairedMachine steps two deterministic machines side by side.
type pairedMachine struct {
	first, second spec.Machine
	// needsBoth says that a step must be legal in both. Otherwise one is enough.
	needsBoth       bool
	isRead          []bool
	states, classes pairNumbers
}

// lostTrack is the state of a machine that has refused a write which the other has taken. It accepts nothing more.
const lostTrack = math.MinInt32

// pairNumbers gives each pair its index in pairs.
type pairNumbers struct {
	pairs   [][2]int32
	numbers map[[2]int32]int32
}

func (p *pairNumbers) of(first, second int32) int32 {
	pair := [2]int32{first, second}
	if p.numbers == nil {
		p.numbers = map[[2]int32]int32{}
	}
	number, isNew := algo.Number(p.numbers, pair)
	if isNew {
		p.pairs = append(p.pairs, pair)
	}
	return number
}

// Init implements spec.Machine.
func (m *pairedMachine) Init(key int32) int32 {
	return m.states.of(m.first.Init(key), m.second.Init(key))
}

// Step implements spec.Machine.
func (m *pairedMachine) Step(state, op int32) (int32, bool) {
	pair := m.states.pairs[state]
	isLegal := false
	for i, machine := range []spec.Machine{m.first, m.second} {
		if pair[i] == lostTrack {
			continue
		}
		switch next, fits := machine.Step(pair[i], op); {
		case fits:
			pair[i] = next
			isLegal = true
		case m.needsBoth:
			return state, false
		case !m.isRead[op]:
			pair[i] = lostTrack
		}
	}
	return m.states.of(pair[0], pair[1]), isLegal
}

// Class implements spec.Classer.
func (m *pairedMachine) Class(op int32) int32 {
	return m.classes.of(spec.ClassOf(m.first, op), spec.ClassOf(m.second, op))
}

// Bytes implements spec.Sizer.
func (m *pairedMachine) Bytes() int64 {
	const bytesPerState = 40
	return spec.BytesOf(m.first) + spec.BytesOf(m.second) + bytesPerState*int64(len(m.states.pairs))
}
