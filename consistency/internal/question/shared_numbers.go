package question

// This file is about a history that is split although its keys draw their numbers from one sequence, as at the level
// max-staleness. The order of each key may then meet the conditions, while two keys use one number.

import (
	"cmp"
	"slices"

	"pinyon/engine/budget"
	"pinyon/engine/order"
	"pinyon/engine/solver/walk"
	"pinyon/engine/spec"
	"pinyon/internal/algo"
)

// BrokenAcrossKeys returns the conditions that the witnesses of the keys do not meet together. keys has a pass, or a
// vacuous verdict, for each key. Call it within b.Run.
func (q *Question) BrokenAcrossKeys(b budget.Budget, keys []spec.Part) (broken []Reservation) {
	if len(keys) < 2 || !q.NeedsLegalOrder() {
		return nil
	}
	for _, c := range q.clauses {
		if c.holdsAcrossKeys != nil && !c.holdsAcrossKeys(b, q, keys) {
			const why = "each key passes alone, but a brief search could not tell whether the keys fit together"
			broken = append(broken, c.reservation(why))
		}
	}
	return broken
}

// numbersAreUnique reports whether no two keys need the same number for a change.
func numbersAreUnique(b budget.Budget, q *Question, keys []spec.Part) bool {
	for _, n := range q.Rules.Numberings {
		if !n.AllKeys || !n.Unique {
			continue
		}
		m := newNumberingMonitor(n, q.Rules, q.Subject, q.PlainMachines(b.Context(), q.View)())
		owners := map[int64]int32{} // by place
		for i := range keys {
			for _, op := range keys[i].Witness {
				if _, ok := m.Admit(op); !ok {
					return false
				}
				if m.lastOwner != op {
					continue
				}
				if other, isTaken := owners[n.Place[op]]; isTaken && !q.View.Siblings(other, op) {
					return false
				}
				owners[n.Place[op]] = op
			}
		}
	}
	return true
}

// logHasRoom reports whether the pending writes of all keys can have different free positions.
func logHasRoom(b budget.Budget, q *Question, keys []spec.Part) bool {
	for i := range q.Rules.Logs {
		log := &q.Rules.Logs[i]
		if !log.AllKeys() || !log.OwnPositions {
			continue
		}
		occupies := OccupationTest(q.Subject, q.Rules, log, q.PlainMachines(b.Context(), q.View))
		bounds := walk.BoundsOf(q.Rules, log)
		var demands []demand
		for k := range keys {
			demands = appendDemands(demands, log, keys[k].Witness, bounds, occupies)
		}
		if !canMeet(demands) {
			return false
		}
	}
	return true
}

// demand asks for one free position in a range. Positions are counted as by order.Log.FreeUpTo.
type demand struct{ first, last int64 }

// appendDemands appends what the order of one key needs of the log. The bounds matter for a pending write whose own
// hint orders it against other keys.
func appendDemands(
	demands []demand, log *order.Log, ops []int32, bounds *walk.Bounds, occupies func(int32) bool,
) []demand {
	limits := make([]int64, len(ops)) // the last free position that each operation can take
	limit := int64(order.OutNever)
	for i, op := range slices.Backward(ops) {
		_, most := bounds.Of(op)
		limit = min(limit, most)
		limits[i] = limit
	}
	passed := int64(order.InNever)
	for i, op := range ops {
		least, _ := bounds.Of(op)
		passed = max(passed, least)
		if occupies(op) {
			demands = append(demands, demand{first: least, last: least})
		}
		if log.Need(op) == order.NeedsAny {
			demands = append(demands, demand{first: passed + 1, last: limits[i]})
		}
	}
	return demands
}

// canMeet reports whether each demand can get a position of its own. It serves the earliest deadline first.
func canMeet(demands []demand) bool {
	algo.SortFunc(demands, func(a, b demand) int { return cmp.Compare(a.first, b.first) })
	var deadlines algo.Heap
	for position := int64(0); len(demands) > 0 || len(deadlines) > 0; position++ {
		if len(deadlines) == 0 {
			position = demands[0].first
		}
		for len(demands) > 0 && demands[0].first <= position {
			deadlines.Push(demands[0].last, 0)
			demands = demands[1:]
		}
		if deadlines[0].Key < position {
			return false
		}
		deadlines.Pop()
	}
	return true
}
