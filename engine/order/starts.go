package order

// This file describes hints that say when each transaction took its snapshot. Hard order cannot express that: it puts
// one transaction before another, but a transaction that writes has two moments, its start and its commit.

// Starts says of a Source that a transaction read the state after exactly the commits up to its start timestamp. All
// columns are by operation. Their numbers can be compared with each other, but not with those of the Source's relation.
type Starts struct {
	// Snapshot has the start timestamp of each transaction, or InNever. A snapshot holds the commits with a lower number,
	// and none with a higher one. Transactions with the same odd number have the same snapshot. An even number may be
	// that of the transaction's own commit, and other commits with that number may lie on either side.
	Snapshot []int64
	// EarliestCommit and LatestCommit are even numbers that bound the commit of each transaction that writes. They are
	// InNever and OutNever where nothing is known.
	EarliestCommit, LatestCommit []int64
	// DescribeSnapshot and DescribeCommit return a hint for people, such as "start_ts 5".
	DescribeSnapshot, DescribeCommit func(op int32) string

	_ struct{}
}

// slice returns the Starts of the operations keep. s may be nil.
func (s *Starts) slice(keep []int32) *Starts {
	if s == nil {
		return nil
	}
	return &Starts{
		Snapshot:         pick(s.Snapshot, keep),
		EarliestCommit:   pick(s.EarliestCommit, keep),
		LatestCommit:     pick(s.LatestCommit, keep),
		DescribeSnapshot: func(op int32) string { return s.DescribeSnapshot(keep[op]) },
		DescribeCommit:   func(op int32) string { return s.DescribeCommit(keep[op]) },
	}
}

// Starts returns the start timestamps that an oracle has given, or nil.
func (r *Rules) Starts() *Starts {
	for i := range r.Hard {
		if starts := r.Hard[i].Starts; starts != nil {
			return starts
		}
	}
	return nil
}
