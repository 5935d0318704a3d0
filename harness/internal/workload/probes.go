package workload

// This file has what the checks at the end of a run need from a workload: which of its operations show that a store
// serves, which can be repeated, and how to make one more read or write.

import (
	"cmp"
	"slices"

	"pinyon/engine/history"
)

// FinalReadRepeats reports whether the final read of a key is one operation that changes nothing, so that it can be
// repeated, and compared between nodes.
func (w *Workload) FinalReadRepeats() bool {
	f := w.Claim.Read
	if f == "" || slices.Contains(w.Claim.Generates, f) {
		return false
	}
	return w.WriteStep != "" || w.Role(f) == Reads && w.Name(f) != "events"
}

// ServiceOps says which operations of a workload's mix stand for each service.
type ServiceOps struct {
	Reads  []string
	Writes []string
	// MayRefuse says that the mix has no write which a working store must accept. It has only such as a
	// compare-and-set, or operations of which the harness knows nothing. A definite refusal then counts as served.
	MayRefuse bool
}

// ServiceOps sorts the operations of the mix.
func (w *Workload) ServiceOps() (ops ServiceOps) {
	var otherWrites []string
	for _, share := range w.mix {
		f := share.F
		if share.Parts == 0 {
			continue
		}
		onlyReads := w.Role(f) == Reads || w.Role(f) == LooksUp || f == "read"
		if onlyReads || f == w.Claim.Read {
			ops.Reads = append(ops.Reads, f)
		}
		if w.isPlainWrite(f) {
			ops.Writes = append(ops.Writes, f)
		} else if !onlyReads {
			otherWrites = append(otherWrites, f)
		}
	}
	if ops.Writes == nil {
		ops.Writes = otherWrites
		ops.MayRefuse = true
	}
	return ops
}

// isPlainWrite reports whether f is a write that a working store answers, if need be after a few attempts. The answer
// may be false, as for a lock that is taken.
func (w *Workload) isPlainWrite(f string) bool {
	switch {
	case slices.Contains(w.Claim.Generates, f):
		return false
	case w.WriteStep != "":
		return f == "txn" || f == "write"
	}
	return w.Role(f) == Writes || w.row.Name != "" && (f == "transfer" || f == "try-lock" || f == "acquire")
}

// IsReadOnlyTransaction reports whether op is a transaction without a step that writes.
func (w *Workload) IsReadOnlyTransaction(op Operation) bool {
	return w.WriteStep != "" && !w.Wrote(op, Result{})
}

// MayOverwrite reports whether the workload writes to a fixed set of keys, each of which a single operation reads.
func (w *Workload) MayOverwrite() bool {
	return w.FinalReadRepeats() && w.WriteStep == "" && w.pool == nil && w.row.finalReadOf == ""
}

// ProbingWrite makes an operation named f that writes. It uses key, unless the script has to choose its keys.
func (g *Generator) ProbingWrite(f string, key history.Value) (Operation, error) {
	if slices.Contains(g.Claim.Generates, f) {
		return g.generated(f, key)
	}
	op := g.script.nextOperation(f)
	for tries := 0; g.IsReadOnlyTransaction(op) && tries < 100; tries++ {
		op = g.script.nextOperation(f)
	}
	if g.MayOverwrite() && op.Key != history.Absent {
		op.Key = key
	}
	return op, nil
}

// ProbingRead makes an operation named f that reads.
func (g *Generator) ProbingRead(f string) (Operation, error) {
	if slices.Contains(g.Claim.Generates, f) {
		return g.generated(f, g.key(false))
	}
	return g.script.nextOperation(f), nil
}

// RetireKeys makes all further writes go to fresh keys. It returns false if the workload has a fixed set of keys.
func (w *Workload) RetireKeys() bool {
	if w.pool != nil {
		w.pool.retireAll()
	}
	return w.pool != nil
}

// DescribeKey names what the final read of a key reads, for messages.
func (w *Workload) DescribeKey(key int) string {
	return cmp.Or(w.row.finalReadOf, KeyName(key).Label())
}
