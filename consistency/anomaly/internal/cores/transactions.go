package cores

// This file makes cores of transactions.
//
// The suppliers of a transaction are the transactions whose writes it may have read. A core of transactions is
// faithful if it has the suppliers of every read that is checked, because leaving the rest out of a linearization
// changes no result. Suppliers have suppliers in turn, often back to the start of the history. To keep the core
// small, a supplier is made pending, so that its own reads are not checked. For example, if T2 and T3 both read
// T1's write of x and both write x, the core of this lost update is T2, T3 and T1, whatever T1 read.

import (
	"slices"

	"pinyon/consistency/anomaly/internal/opset"
	"pinyon/engine/solver/txn"
	"pinyon/engine/spec"
	"pinyon/internal/algo"
)

// suppliers lists the transactions whose writes x may have seen: the possible sources of its reads of registers,
// and the writers of each element that it read from a list or set (a cell that Grows).
func (e *Explorer) suppliers(x int32) (ops []int32) {
	for _, r := range e.Txns.Reads[x] {
		c := &e.Txns.Cells[r.Cell]
		if !c.Grows {
			ops = append(ops, e.SourcesOf(r)...)
		}
		for _, v := range r.List {
			for _, w := range c.Writers(v) {
				ops = append(ops, w.Txn)
			}
		}
	}
	return ops
}

// SourcesOf lists the transactions whose write the read r of a register may have seen.
func (e *Explorer) SourcesOf(r *txn.Access) []int32 {
	// Candidates are the writes whose value fits r, and Sources keeps those that hard order allows.
	sources, _ := e.Txns.Sources(r, e.TxnOrder(), e.Txns.Cells[r.Cell].Candidates(r))
	return opset.Without(sources, []int32{txn.Initial})
}

// WithSuppliers returns ops with their suppliers, the suppliers of those, and so on. If the result is small, it
// also includes the transactions that deleted rows which its scans did not find.
func (e *Explorer) WithSuppliers(ops []int32) (all []int32) {
	seen := map[int32]bool{}
	for queue := slices.Clone(ops); len(queue) > 0; queue = queue[1:] {
		if x := queue[0]; !seen[x] {
			seen[x] = true
			all = append(all, x)
			queue = append(queue, e.suppliers(x)...)
		}
	}
	all = opset.Union(all)
	if len(all) <= MaxExamined {
		if more := e.withDeleters(all, all); len(more) > len(all) {
			return e.WithSuppliers(more)
		}
	}
	return all
}

// CoreWithSuppliers returns the core of the seeds and their direct suppliers. A supplier that has reads counts as
// pending, so that it needs no suppliers of its own.
func (e *Explorer) CoreWithSuppliers(seeds []int32) Core {
	c := Core{Seeds: opset.Union(seeds), IsTrimmed: true}
	for _, x := range seeds {
		c.Ops = append(c.Ops, e.suppliers(x)...)
	}
	// Add the transactions that may have removed a row which the core has, but which a scan of a seed did not
	// find.
	c.Ops = e.withDeleters(seeds, opset.Union(c.Ops, seeds))
	c.InFlight = algo.Filter(opset.Without(c.Ops, c.Seeds),
		func(x int32) bool { return len(e.Txns.Reads[x]) > 0 || e.hasScan(x) })
	return c
}

// AcceptSeeds reports whether the seeds with their suppliers are a violation, and if so makes them the core. If
// suppliers cannot be listed, the core is the whole pool, which is known to be a violation.
func (e *Explorer) AcceptSeeds(seeds []int32) bool {
	if e.SourcesUnknown() {
		e.Core = Core{Ops: e.Pool, Seeds: opset.Union(seeds), IsWhole: true}
		return true
	}
	c := e.CoreWithSuppliers(seeds)
	if len(c.Ops) <= MaxOps/2 && len(e.WithSuppliers(seeds)) == len(c.Ops) {
		// The core is small and lacks no supplier, so all its transactions can be drawn with their results.
		c.InFlight = nil
	}
	return e.Accept(c)
}

// AcceptFlaw is AcceptSeeds for the transactions that show a flaw. If those do not make a violation, it tries just
// the reader (Txn) and the second transaction of the flaw (Other).
func (e *Explorer) AcceptFlaw(f *txn.Flaw) bool {
	return e.AcceptSeeds(opset.Last(e.Txns.Involved(f), MaxOps)) || e.AcceptSeeds([]int32{f.Txn, f.Other})
}

// withDeleters completes a core for the scans of the seeds. If ops or the initial state have a row that such a
// scan did not find, it adds the transactions that may have removed the row. Without them, the scan would look
// wrong in the core even if it was right. It repeats until nothing is added.
func (e *Explorer) withDeleters(seeds, ops []int32) []int32 {
	for known := 0; known < len(ops) && e.Uses.Scans != nil; {
		var more []int32
		for _, x := range seeds {
			// MissesOf lists the misses of x for which ops or the initial state have a row. The possible sources
			// of such a miss are the transactions that removed the row.
			for _, r := range e.Txns.MissesOf(x, ops) {
				more = append(more, e.SourcesOf(r)...)
			}
		}
		known = len(ops)
		ops = opset.Union(ops, more)
	}
	return ops
}

// hasScan reports whether the transaction x has a scan.
func (e *Explorer) hasScan(x int32) bool {
	return slices.ContainsFunc(e.Steps[x], func(s spec.CellUse) bool { return s.Kind == spec.CellScan })
}
