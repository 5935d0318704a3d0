package proofs

// This file explains a transaction that cannot have had the snapshot at its start timestamp.

import (
	"fmt"
	"slices"

	"pinyon/consistency/anomaly/internal/cores"
	"pinyon/consistency/anomaly/internal/story"
	"pinyon/engine/history"
	"pinyon/engine/order"
	"pinyon/engine/solver/txn"
	"pinyon/internal/algo"
	"pinyon/internal/phrase"
)

// wrongSnapshots tells a proof that has Starters.
func wrongSnapshots(e *cores.Explorer) *story.Story {
	starts := (&order.Rules{Hard: e.Hard}).Starts()
	ops := algo.SortedFunc(e.Proof.Ops, e.ByCall)
	e.WidenUntilViolation(e.Proof.Ops)
	s := story.New(e, e.Proof.Finding.Name, e.Proof.Starters[0], ops...)
	say := func(format string, args ...any) { s.Context = append(s.Context, fmt.Sprintf(format, args...)) }
	for _, reader := range e.Proof.Starters {
		say("%s has %s, so it must see exactly the commits up to then.", s.Label(reader), starts.DescribeSnapshot(reader))
		for _, writer := range ops {
			commit := starts.LatestCommit[writer]
			if writer == reader || commit == order.OutNever || commit == starts.Snapshot[reader] {
				continue
			}
			verb := "must see"
			if commit > starts.Snapshot[reader] {
				verb = "must not see"
			}
			say("It %s %s (%s)%s.", verb, s.Label(writer), starts.DescribeCommit(writer), sharedKeys(e.View, writer, reader))
		}
	}
	isolation := txn.LevelNamed(e.Case.Level.Name)
	for i, first := range ops {
		for _, second := range ops[i+1:] {
			if keys := keysOfBothWriters(e.View, first, second); isolation != nil && isolation.Strength == txn.Snapshot && keys != "" {
				say("%s and %s both wrote %s, so one of them must see the other.", s.Label(first), s.Label(second), keys)
			}
			if link := e.Reason(first, second); link != nil && !link.Hint && slices.Contains(e.Proof.Starters, second) {
				say("%s precedes %s by %s.", s.Label(first), s.Label(second), link.Name)
			}
		}
	}
	for _, x := range ops {
		if starts.LatestCommit[x] == order.OutNever && starts.EarliestCommit[x] != order.InNever {
			say("%s has %s, so it did not commit before then.", s.Label(x), starts.DescribeSnapshot(x))
		}
	}
	s.Conclusion = "No order of the commits fits both that and what was read."
	return s
}

// sharedKeys returns a clause that names the keys which one transaction wrote and the other read, or "".
func sharedKeys(v *history.View, writer, reader int32) string {
	written, read := v.Effect(writer).OnCells, v.Effect(reader).OnCells
	if written == nil || read == nil {
		return ""
	}
	keys := algo.Filter(written.Written, func(key history.Value) bool { return slices.Contains(read.Read, key) })
	if len(keys) == 0 {
		return ""
	}
	return ", which wrote " + keyNames(keys)
}

// keysOfBothWriters names the keys that two transactions both wrote, or returns "".
func keysOfBothWriters(v *history.View, a, b int32) string {
	ofA := v.Effect(a).Keys
	ofB := v.Effect(b).Keys
	if ofA == nil || ofB == nil || v.Key[a] != v.Key[b] {
		return ""
	}
	keys := algo.Filter(ofA.Written.Named, func(key history.Value) bool { return slices.Contains(ofB.Written.Named, key) })
	if len(keys) == 0 {
		return ""
	}
	return keyNames(slices.Compact(algo.SortedFunc(keys, history.Compare)))
}

func keyNames(keys []history.Value) string {
	return phrase.And(algo.Map(keys, func(key history.Value) string { return "key " + key.Label() }))
}
