package txn

// A counter that only grows has each value once. From Snapshot on, a transaction that
// adds to it has seen its latest version. If it also reads the counter, it therefore
// replaces one known value with another, as if it wrote a register.

import (
	"slices"

	"pinyon/engine/history"
	"pinyon/engine/spec"
)

// maxCount keeps the sums of one transaction from overflowing.
const maxCount = 1 << 40

// AsRegisters rewrites the steps on counters. Unless the result is exact, it lacks the
// additions that came without a read, and the reads that depend on them. A violation
// of the result from Snapshot on is one of the history. It is nil unless all counters
// only grow.
func AsRegisters(uses *spec.CellUses) (registers *spec.CellUses, exact bool) {
	own := *uses
	own.Numbers, own.Steps = false, make([][]spec.CellUse, len(uses.Steps))
	blind := map[int32]bool{}
	for x, steps := range uses.Steps {
		now, ok := startValues(steps)
		if !ok {
			return nil, false
		}
		for _, s := range steps {
			n, _ := s.Value.Int64()
			switch was, known := now[s.Cell]; {
			case !known:
				blind[s.Cell] = true
				continue
			case s.Kind == spec.CellAdd:
				s.Kind, s.Value = spec.CellRead, history.Int(was)
				own.Steps[x] = append(own.Steps[x], s)
				s.Kind, s.Value, now[s.Cell] = spec.CellWrite, history.Int(was+n), was+n
			}
			own.Steps[x] = append(own.Steps[x], s)
		}
	}
	by := registerWriters(&own)
	for x := range own.Steps {
		own.Steps[x] = slices.DeleteFunc(own.Steps[x], func(s spec.CellUse) bool {
			_, known := by[written{s.Cell, s.Value}]
			return blind[s.Cell] && !known && s.Value != own.Initial[s.Cell]
		})
	}
	own.Aborted = func(int32, history.Value) bool { return false } // they name amounts, not values
	return &own, len(blind) == 0
}

// startValues returns what each counter that the steps read held before them.
func startValues(steps []spec.CellUse) (start map[int32]int64, ok bool) {
	start, added := map[int32]int64{}, map[int32]int64{}
	for _, s := range steps {
		n, ok := s.Value.Int64()
		switch _, known := start[s.Cell]; {
		case !ok || n > maxCount || n < -maxCount:
			return nil, false
		case s.Kind == spec.CellAdd && n > 0:
			added[s.Cell] += n
		case s.Kind != spec.CellRead:
			return nil, false
		case !known:
			start[s.Cell] = n - added[s.Cell]
		}
	}
	return start, true
}
