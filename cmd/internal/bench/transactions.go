package bench

// This file defines two suites of histories in which one operation touches several keys or depends on many
// others. "transactions" has transactions on registers, lists and bank accounts, and sums of a counter. "scans"
// has transactions that read ranges of a table.

import (
	"fmt"

	"pinyon/bench/gen"
)

// transactionCases returns the suite "transactions". Each shape is measured as generated, with one stale read,
// and with one lost update. The cases at the end are hard for other reasons: repeated values, and counters.
func transactionCases() (cases []benchCase) {
	add := func(name string, s gen.Shape) { cases = append(cases, shaped("transactions", name, s)) }
	for _, s := range []gen.Shape{
		{Model: "rw-register", Keys: 10, Crash: .25},
		{Model: "list-append", Keys: 10},
		{Model: "list-append", Keys: 10, Crash: .25},
		{Model: "bank", Keys: 8, Reads: .5},
		{Model: "bank", Keys: 8, Reads: .5, Crash: .02},
	} {
		for _, ops := range []int{1000, 10_000} {
			s.Ops = ops
			s.Clients = 20
			stale := s
			lost := s
			stale.Stale = true
			lost.Lost = true
			name := fmt.Sprintf("%s, %.0f %% pending, operations %d, ", s.Model, 100*s.Crash, s.Ops)
			add(name+"consistent", s)
			add(name+"one stale read", stale)
			add(name+"one lost update", lost)
		}
	}
	add("rw-register, 5 values, 25 % pending, operations 1000",
		gen.Shape{Model: "rw-register", Clients: 20, Ops: 1000, Keys: 10, Values: 5, Crash: .25})
	// A burst is n concurrent additions, followed by a read of their sum. To find out which of the pending
	// additions took effect, the checker has to solve a subset-sum problem. Look chooses that kind of read, and
	// Stale makes its result impossible.
	for _, n := range []int{40, 60} {
		name := fmt.Sprintf("counter, %d different additions, half pending, ", n)
		add(name+"consistent", gen.Shape{Model: "counter", Burst: n, Look: "sum"})
		add(name+"wrong sum", gen.Shape{Model: "counter", Burst: n, Look: "sum", Stale: true})
	}
	return cases
}

// scanCases returns the suite "scans". Each transaction scans about 8 rows (Scans), and inserts or deletes one
// or two; Deletes is the share of deletions. A planted phantom is a write skew in which a scan misses a row
// that another transaction inserts. Serializability forbids that, and snapshot isolation allows it.
func scanCases() (cases []benchCase) {
	for _, keys := range []int{10_000, 100_000} {
		s := gen.Shape{Model: "rw-register", Clients: 20, Ops: 100_000, Keys: keys, Scans: 8, Deletes: .3, Crash: .01}
		withPhantom := s
		snapshots := s
		withPhantom.Phantom = true
		// The simulated store gives snapshot isolation, instead of running transactions one at a time.
		snapshots.Isolation = "snapshot"
		add := func(level, what string, s gen.Shape) {
			c := shaped("scans", fmt.Sprintf("%d keys, %s, %s", keys, what, level), s)
			c.job.Level = level
			cases = append(cases, c)
		}
		add("serializable", "a serial store", s)
		add("serializable", "one phantom", withPhantom)
		add("snapshot-isolation", "one phantom", withPhantom)
		add("snapshot-isolation", "a store with snapshots", snapshots)
	}
	return cases
}
