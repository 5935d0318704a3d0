package question

// This file completes the rule that no read sees a write which its own process makes later. The ownFutureMonitor looks
// only at the last write before the read. That is enough for a register, but a set keeps what earlier writes have added.

import (
	"fmt"
	"slices"

	"pinyon/engine/budget"
	"pinyon/engine/order"
	"pinyon/engine/spec"
	"pinyon/internal/algo"
	"pinyon/internal/remark"
)

// testOwnFuture leaves an order open if the state that a read sees depends on a later write of its own process.
// Another order may do without that, so it is no violation.
func (s *Subhistory) testOwnFuture(b budget.Budget, ops []int32) error {
	q := s.question
	if q.placed == nil || !q.placed.maySeeOwnFuture {
		return nil
	}
	v := s.Rules().View
	session := order.Session(v, nil, false)
	byKey := algo.Group(len(v.KeyName), ops, func(op int32) int32 { return v.Key[op] })
	for key := range byKey.Len() {
		ofKey := byKey.Of(key)
		var states []int32 // before each operation of the key; made at the first doubt
		var model spec.Machine
		// The reads since the last write see one state, which must do without the later writes of all their processes.
		var ownFuture []int // indexes into ofKey
		writesOf := map[int32][]int{}
		latestOf := map[int32]int32{} // by process: the write so far that it called last
		for i, op := range ofKey {
			process := v.Process[op]
			latest, hasWritten := latestOf[process]
			if !v.Read[op] {
				ownFuture = nil
				writesOf[process] = append(writesOf[process], i)
				if !hasWritten || v.Call[op] >= v.Call[latest] {
					latestOf[process] = op
				}
				continue
			}
			if !hasWritten || !session.Precedes(op, latest) {
				continue
			}
			for _, at := range writesOf[process] {
				if session.Precedes(op, ofKey[at]) {
					ownFuture = append(ownFuture, at)
				}
			}
			if model == nil {
				model = spec.Deterministic(q.PlainMachines(b.Context(), v)())
				states = statesAlong(b, model, model.Init(int32(key)), ofKey, nil)
			}
			first := slices.Min(ownFuture)
			isLeftOut := func(at int) bool { return slices.Contains(ownFuture, first+at) }
			isSame := false
			spec.Speculate(func() { // the model need not expect the states of another order
				without := statesAlong(b, model, states[first], ofKey[first:i], isLeftOut)
				isSame = without[len(without)-1] == states[i]
			})
			if !isSame {
				return &leftOpen{Reservation{
					Warning: remark.PositionsUnchecked,
					Kind:    spec.ClausePositions,
					What:    "a read was not kept from seeing a later write of its own process",
					Why: fmt.Sprintf("the pass rests on an execution in which %s takes effect before %s",
						q.Subject.Where(q.Whole[s.ops[latest]]), q.Subject.Where(q.Whole[s.ops[op]])),
				}}
			}
		}
	}
	return nil
}

// statesAlong returns the state before each of ops, and after the last. It skips the operations that are illegal, and
// those whose indexes isLeftOut selects. isLeftOut may be nil.
func statesAlong(b budget.Budget, model spec.Machine, state int32, ops []int32, isLeftOut func(int) bool) []int32 {
	states := []int32{state}
	for i, op := range ops {
		b.Check()
		if isLeftOut == nil || !isLeftOut(i) {
			if next, isLegal := model.Step(state, op); isLegal {
				state = next
			}
		}
		states = append(states, state)
	}
	return states
}
