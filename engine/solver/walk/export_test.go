package walk

// RefutesWhenRelaxed runs the relaxed search alone, which Run starts only on large problems.
func RefutesWhenRelaxed(p Problem) bool {
	w := New(p)
	for w.mayRefute {
		if w.stepRelaxed() {
			return true
		}
	}
	return false
}

// Range returns the least and the greatest cursor at which op can be placed.
func (b *Bounds) Range(op int32) (low, high int64) { return b.low[op], b.high[op] }

// The cursors of an operation that nothing bounds.
const BeforeLog, AfterLog = beforeLog, afterLog
