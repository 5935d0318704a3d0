package measure

// This file says what became of the pending writes in the order of a pass: which of them it has, and where. It reads
// that off the witness after the check, so it does not depend on the strategy, and costs nothing unless a report asks.

import (
	"context"
	"slices"

	"pinyon/consistency/internal/levels"
	"pinyon/consistency/internal/question"
	"pinyon/engine/history"
	"pinyon/engine/order"
	"pinyon/engine/solver/walk"
	"pinyon/engine/spec"
)

// Placements says what the order of a pass does with the pending writes. It describes one valid order. Another may have
// other pending writes, or have them elsewhere.
type Placements struct {
	// Placed has the pending writes that take effect, in that order. If the history was split, it goes key by key.
	Placed []Placement
	// LeftOut counts the pending writes that never take effect.
	LeftOut int
}

// Placement says where a pending write stands in the order of a pass. Operations are positions in the subject's View.
type Placement struct {
	Op int32
	// After and Before are the nearest completed operations on the same key, which Op follows and precedes. Each is -1
	// if there is none.
	After, Before int32
	// First and Last are the lowest and the highest position in the store's log that the write can have in this order.
	// Each is nil if nothing sets such a limit, as when no oracle says that each write has a position of its own.
	First, Last *int64
}

// PlacePendingWrites returns what became of the pending writes in v, the verdict on s at the level with the oracles.
// The result is nil if v is no pass, if no write is pending, or if the pass comes without a single order.
func PlacePendingWrites(s *spec.Subject, v *spec.Verdict, level levels.Level, oracles []order.Oracle) *Placements {
	if v.Kind != spec.Consistent || !slices.Contains(s.View.Info, true) {
		return nil
	}
	pending, hasOrder := countPendingWrites(s.View, v.Parts)
	if !hasOrder || pending == 0 {
		return nil
	}
	placed := placementsIn(s.View, v.Parts)
	if len(placed) > 0 && len(oracles) > 0 {
		addLogPositions(placed, s, v.Parts, level, oracles)
	}
	return &Placements{Placed: placed, LeftOut: pending - len(placed)}
}

func isPendingWrite(v *history.View, op int32) bool {
	return v.Info[op] && (v.Idle == nil || !v.Idle[op])
}

// countPendingWrites counts the pending writes of the parts, which may cover only one key of v. hasOrder says that the
// witnesses have all completed operations of the parts.
func countPendingWrites(v *history.View, parts []spec.Part) (pending int, hasOrder bool) {
	coversAll := false
	isChecked := map[string]bool{}
	unordered := 0
	for i := range parts {
		coversAll = coversAll || parts[i].Ops == v.N
		isChecked[parts[i].Key] = true
		for _, op := range parts[i].Witness {
			if !v.Info[op] {
				unordered--
			}
		}
	}
	for op := range int32(v.N) {
		switch {
		case !coversAll && !isChecked[v.KeyName[v.Key[op]]]:
		case !v.Info[op]:
			unordered++
		case isPendingWrite(v, op):
			pending++
		}
	}
	return pending, unordered == 0
}

// placementsIn lists the pending writes in the witnesses of the parts, with their neighbors.
func placementsIn(v *history.View, parts []spec.Part) (placed []Placement) {
	lastCompleted := slices.Repeat([]int32{-1}, len(v.KeyName))
	sinceThen := make([][]int, len(v.KeyName)) // by key: the indexes in placed of the writes after lastCompleted
	for i := range parts {
		for _, op := range parts[i].Witness {
			key := v.Key[op]
			if isPendingWrite(v, op) {
				sinceThen[key] = append(sinceThen[key], len(placed))
				placed = append(placed, Placement{Op: op, After: lastCompleted[key], Before: -1})
			} else if !v.Info[op] {
				for _, index := range sinceThen[key] {
					placed[index].Before = op
				}
				sinceThen[key] = sinceThen[key][:0]
				lastCompleted[key] = op
			}
		}
	}
	return placed
}

// logGap is the pending writes that an order has between two neighboring operations with positions in one log.
type logGap struct {
	// The writes can have the free positions whose counts (order.Log.FreeUpTo) are above from, and at most upTo. Each
	// is order.InNever if the order has no operation with a position on that side.
	from, upTo int64
	writes     []*Placement
}

// addLogPositions sets First and Last in placed, which is the result of placementsIn.
func addLogPositions(placed []Placement, s *spec.Subject, parts []spec.Part, level levels.Level, oracles []order.Oracle) {
	v := s.View
	_, hints, err := question.OrderWith(level, v, oracles)
	log := walk.LogOf(hints)
	if err != nil || log == nil || !log.OwnPositions {
		return
	}
	occupies := question.OccupationTest(s, hints, log, func() spec.Machine {
		return s.Machine(context.Background(), v, false)
	})
	for i := range parts {
		gaps := map[int32]*logGap{} // the latest gap of each log, by key or under 0
		for _, op := range parts[i].Witness {
			name := v.Key[op]
			if log.AllKeys() {
				name = 0
			}
			if gaps[name] == nil {
				gaps[name] = &logGap{from: order.InNever, upTo: order.InNever}
			}
			gap := gaps[name]
			needsItsPosition := occupies(op)
			if isPendingWrite(v, op) {
				if log.Need(op) == order.NeedsAny {
					gap.writes = append(gap.writes, &placed[0])
				}
				placed = placed[1:]
			} else if free := log.FreeUpTo(op); free != order.InNever {
				gap.upTo = free
				if needsItsPosition {
					gap.upTo--
				}
				gap.setPositions(v, log)
				*gap = logGap{from: free, upTo: order.InNever}
			}
		}
		for _, gap := range gaps {
			gap.setPositions(v, log)
		}
	}
}

// setPositions gives each write of the gap the range of positions that leaves room for the others.
func (g *logGap) setPositions(v *history.View, log *order.Log) {
	count := int64(len(g.writes))
	if g.from != order.InNever && g.upTo != order.InNever && g.upTo-g.from < count {
		return // the level does not require its order to fit the log, as a commit order need not
	}
	for i, write := range g.writes {
		key := v.Key[write.Op]
		earlier := int64(i)
		later := count - 1 - earlier
		if g.from != order.InNever {
			write.First = new(log.FreePosition(key, g.from+earlier+1))
		}
		if g.upTo != order.InNever {
			write.Last = new(log.FreePosition(key, g.upTo-later))
		}
	}
}
