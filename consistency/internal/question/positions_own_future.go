package question

// This file completes the rule that no read sees a write which its own process makes later. The ownFutureMonitor looks
// only at the last write before the read. That is enough for a register, but a set keeps what earlier writes have added.

import (
	"fmt"
	"slices"
	"sort"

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
		var model spec.Tryer
		// The reads since the last write see one state, which must do without the later writes of all their processes.
		ownFuture := map[int]bool{}   // indexes into ofKey
		writesOf := map[int32][]int{} // by process: the indexes of its writes so far, in the order of their calls
		for i, op := range ofKey {
			writes := writesOf[v.Process[op]]
			firstCalledFrom := func(time int64) int {
				return sort.Search(len(writes), func(k int) bool { return v.Call[ofKey[writes[k]]] >= time })
			}
			if !v.Read[op] {
				clear(ownFuture)
				writesOf[v.Process[op]] = slices.Insert(writes, firstCalledFrom(v.Call[op]+1), i)
				continue
			}
			if len(writes) == 0 {
				continue
			}
			latest := ofKey[writes[len(writes)-1]]
			if !session.Precedes(op, latest) {
				continue
			}
			tested := len(ownFuture)
			for _, at := range writes[firstCalledFrom(v.Call[op]):] {
				if session.Precedes(op, ofKey[at]) {
					ownFuture[at] = true
				}
			}
			if len(ownFuture) == tested { // an earlier read has shown that this state can do without them
				continue
			}
			if model == nil {
				model = spec.Trying(spec.Deterministic(q.PlainMachines(b.Context(), v)()))
				states = statesAlong(b, model, model.Init(int32(key)), ofKey)
			}
			isSame := false
			spec.Speculate(func() { // the model need not expect the states of another order
				isSame = endsAlikeWithout(b, model, ofKey[:i], states, ownFuture)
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

// statesAlong returns the state before each of ops, and after the last. It skips the operations that are illegal.
func statesAlong(b budget.Budget, model spec.Tryer, state int32, ops []int32) []int32 {
	states := append(make([]int32, 0, len(ops)+1), state)
	for _, op := range ops {
		b.Check()
		if next, isLegal := model.Try(state, op); isLegal {
			state = next
		}
		states = append(states, state)
	}
	return states
}

// endsAlikeWithout reports whether ops lead to the same state without those whose indexes are in leftOut, of which there
// must be some. states is the result of statesAlong.
func endsAlikeWithout(b budget.Budget, model spec.Tryer, ops, states []int32, leftOut map[int]bool) bool {
	indexes := algo.SortedKeys(leftOut)
	state := states[indexes[0]]
	for i := indexes[0]; i < len(ops); i++ {
		b.Check()
		if !leftOut[i] {
			if next, isLegal := model.Try(state, ops[i]); isLegal {
				state = next
			}
		}
		if i >= indexes[len(indexes)-1] && state == states[i+1] { // from here on, the two take the same steps
			return true
		}
	}
	return false
}
