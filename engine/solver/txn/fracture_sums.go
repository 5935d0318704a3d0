package txn

// This file finds the fractured reads of counters that the levels from MonotonicView to Causal allow.
//
// As with lists (fracture.go), a read counts as seeing one write: the last addition that its sum includes. If T1 adds 4
// to x and 9 to y, and T2 adds 1 to x, then a reader of x = 5 and y = 0 has read only from T2, and passes read atomic.
// But no set of whole transactions gives both numbers.
//
// Such a history can pass only by trying every commit order (package exhaustive), because counters.go finds passes at
// Prefix and stronger levels. So it has few transactions, and every set of them can be tried.

import (
	"slices"

	"pinyon/engine/history"
	"pinyon/engine/spec"
)

// maxSumTransactions is the greatest number of transactions whose subsets FindFracturedSum tries.
const maxSumTransactions = 12

// FindFracturedSum looks for a transaction whose reads of counters are not the sums of one set of other transactions.
// At MonotonicView, the set may grow from one read to the next. key is that of the first read that no set explains.
// Nothing is found at a strength that is not meant to rule this out, or that does so by itself.
func (p Problem) FindFracturedSum() (reader int32, key history.Value, found bool) {
	if !p.Uses.Numbers || p.Strength < MonotonicView || p.Strength > Causal || len(p.Uses.Steps) > maxSumTransactions {
		return 0, history.Absent, false
	}
	cs := newCounters(p.Uses, true) // true: it does not matter what an addition found
	for x := range int32(len(p.Uses.Steps)) {
		if cell, found := p.firstUnexplainedSum(cs, x); found {
			return x, p.Uses.Key[cell], true
		}
	}
	return 0, history.Absent, false
}

// firstUnexplainedSum does the work of FindFracturedSum for the reads of the transaction x.
func (p Problem) firstUnexplainedSum(cs counters, x int32) (cell int32, found bool) {
	// A set of transactions is a bit mask. possible marks the sets that x may be seeing, given its reads so far.
	possible := make([]bool, 1<<len(p.Uses.Steps))
	for set := range possible {
		possible[set] = set&(1<<x) == 0
	}
	for i, s := range p.Uses.Steps[x] {
		if s.Kind != spec.CellRead || !cs.has(s.Cell) || cs[s.Cell].unsupported {
			continue
		}
		if p.Strength == MonotonicView {
			p.addSupersets(possible, x)
		}
		value, _ := boundedInt(s.Value)
		fromOthers := value - cs[s.Cell].initial - addedBy(p.Uses.Steps[x][:i], s.Cell)
		for set := range possible {
			possible[set] = possible[set] && p.addedBySet(set, s.Cell) == fromOthers
		}
		if !slices.Contains(possible, true) {
			return s.Cell, true
		}
	}
	return 0, false
}

// addSupersets marks each set that includes a marked one, unless it includes the transaction reader.
func (p Problem) addSupersets(marked []bool, reader int32) {
	for set := range marked {
		for y := range int32(len(p.Uses.Steps)) {
			if marked[set] && y != reader {
				marked[set|1<<y] = true
			}
		}
	}
}

// addedBySet returns what the transactions in a set add to a cell.
func (p Problem) addedBySet(set int, cell int32) (sum int64) {
	for y, steps := range p.Uses.Steps {
		if set&(1<<y) != 0 {
			sum += addedBy(steps, cell)
		}
	}
	return sum
}

// addedBy returns what some steps add to a cell.
func addedBy(steps []spec.CellUse, cell int32) (sum int64) {
	for _, s := range steps {
		if s.Kind == spec.CellAdd && s.Cell == cell {
			n, _ := boundedInt(s.Value)
			sum += n
		}
	}
	return sum
}
