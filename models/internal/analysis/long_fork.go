package analysis

import (
	"cmp"
	"strings"

	"pinyon/engine/history"
	"pinyon/engine/spec"
	"pinyon/internal/algo"
	"pinyon/internal/traits"
	"pinyon/models/internal/decode"
)

// TxnSteps is how the model rw-register decodes a transaction.
type TxnSteps struct {
	// Ops returns the table of operations. note ends the description of the output.
	Ops func(note string, aliases ...string) []decode.Operation[history.Literal, history.Literal]
	// Parse appends the steps of a valid transaction, whose reads have their results if filled is true.
	Parse func(steps []spec.CellStep, txn history.Literal, filled bool) []spec.CellStep
}

// longFork is Jepsen's long-fork: an anomaly of parallel snapshot isolation,
// in which two reads see two writes in opposite orders.
func longFork(txns TxnSteps) Analysis {
	return perKey(Analysis{
		Name: "long-fork",
		Doc: "Transactions that read several write-once keys. Of two that read the same keys, one must see everything the other sees. " +
			"A key that has two values is left out, and a pass is then unknown.",
		Traits: traits.Of{Inference: traits.Inference{Checker: ":early-read", Ties: []traits.Tie{
			{Stage: traits.ByConvention, YieldsTo: traits.AnyOther, If: func(h *history.Raw) bool { return uses(h, "txn") }}, // its workload calls them read and write
		}}},
	}, txns.Ops("; null: not written yet"), func(b *object[history.Literal, history.Literal]) { judgeLongFork(b, txns) })
}

// snapshot is what one transaction read: keys in order, and which of them it
// saw written.
type snapshot struct {
	op   int
	keys []history.Value
	saw  []bool
	n    int // how many it saw
}

func judgeLongFork(b *object[history.Literal, history.Literal], txns TxnSteps) {
	var snapshots []snapshot
	twice := history.Absent
	value := map[history.Value]history.Value{} // Absent for a key with several
	for _, i := range b.ops {
		if !b.known(i) {
			continue
		}
		s, again := readSnapshot(i, txns.Parse(nil, b.Ops[i].Out, true), value)
		twice = cmp.Or(twice, again)
		if len(s.keys) >= 2 {
			snapshots = append(snapshots, s)
		}
	}
	groups := algo.GroupBy(snapshots, func(s snapshot) string { return history.Array(s.keys...).Text() })
	if len(groups) == len(snapshots) {
		b.settle(spec.Vacuous, "no two completed transactions read the same two or more keys")
	}
	if twice != history.Absent {
		b.settle(spec.Unknown, "key "+twice.Label()+" has two values, but this analysis needs keys that are written once")
	}
	for _, group := range groups {
		forks(b, group, value)
	}
}

// readSnapshot returns what a transaction read, and a key under which it saw
// another value than an earlier one, else history.Absent.
func readSnapshot(i int, steps []spec.CellStep, value map[history.Value]history.Value) (s snapshot, twice history.Value) {
	s.op = i
	algo.SortStableFunc(steps, func(x, y spec.CellStep) int { return history.Compare(x.Key, y.Key) })
	for k, m := range steps {
		if m.Kind.Updates() || k > 0 && steps[k-1].Key == m.Key {
			return snapshot{}, twice // only pure reads of distinct keys compare
		}
		saw := m.Value != history.Null
		if saw {
			if v, known := value[m.Key]; known && v != m.Value {
				twice, m.Value = cmp.Or(twice, m.Key), history.Absent
			}
			value[m.Key] = m.Value
		}
		s.keys, s.saw = append(s.keys, m.Key), append(s.saw, saw)
	}
	return s, twice
}

// forks reports reads of one group that do not see one another's past. What
// they saw must be a chain of sets; sorted by size it is one exactly when each
// holds the one before it.
func forks(b *object[history.Literal, history.Literal], group []snapshot, value map[history.Value]history.Value) {
	for k := range group {
		s := &group[k]
		for i, key := range s.keys {
			if s.saw[i] = s.saw[i] && value[key] != history.Absent; s.saw[i] {
				s.n++
			}
		}
	}
	algo.SortStableFunc(group, func(x, y snapshot) int { return cmp.Compare(x.n, y.n) })
	for k := 1; k < len(group); k++ {
		x, y := group[k-1], group[k]
		var onlyX, onlyY []string
		for i, key := range x.keys {
			switch {
			case x.saw[i] && !y.saw[i]:
				onlyX = append(onlyX, key.Label())
			case y.saw[i] && !x.saw[i]:
				onlyY = append(onlyY, key.Label())
			}
		}
		if len(onlyX) > 0 {
			b.report(true, "long fork", []int{x.op, y.op}, "%s saw the write of %s but not of %s, and %s saw the opposite",
				b.h.Where(x.op), strings.Join(onlyX, ", "), strings.Join(onlyY, ", "), b.h.Where(y.op))
		}
	}
}
