package verify

// This file turns the scans of a transaction into ordinary reads, so that an execution can check them. The rows
// that a scan returned are reads already. Each other cell in its range becomes a miss: a read that fits any
// version which the scan would not have returned. For example, a scan of "value > 5" that omits key k must have
// seen a version of k that is null or at most 5.
//
// The file also lists the possible outcomes of deletes in pending transactions.

import (
	"context"
	"slices"

	"pinyon/engine/history"
	"pinyon/engine/spec"
)

// hasScans reports whether some transaction of s scans.
func hasScans(s *spec.Subject) bool {
	// The nil leaves out the operations of models without transactions.
	uses := s.Transactions(context.Background(), s.View, nil)
	return uses != nil && uses.Scans != nil
}

// rowMatcher returns a function that reports whether scan would return the cell if the cell held a given value.
func (e *execution) rowMatcher(scan *spec.Scan, cell int32) func(history.Value) bool {
	return func(v history.Value) bool { return v != history.Null && scan.Range.Matches(e.uses.Key[cell], v) }
}

// scanSeesOwnWrites reports whether scan returned every matching row that its own transaction had written before.
// own lists, by cell, the values of those writes in order.
func (e *execution) scanSeesOwnWrites(scan *spec.Scan, own map[int32][]history.Value) bool {
	for cell, values := range own {
		if e.uses.Misses(scan, cell) && e.rowMatcher(scan, cell)(values[len(values)-1]) {
			return false
		}
	}
	return true
}

// scanMissesRowRead reports whether r is a scan that missed a matching row which its transaction read at another
// step. found holds those reads. Under a rule that gives all reads of a key the same version, that is a violation
// whatever other transactions wrote.
func (e *execution) scanMissesRowRead(r *txnRead, found []spec.CellUse) bool {
	return r.Kind == spec.CellScan && slices.ContainsFunc(found, func(s spec.CellUse) bool {
		scan := e.uses.ScanOf(&r.CellUse)
		return e.uses.Misses(scan, s.Cell) && e.rowMatcher(scan, s.Cell)(s.Value) &&
			!slices.ContainsFunc(r.ownUpdates, func(w spec.CellUse) bool { return w.Cell == s.Cell })
	})
}

// readsOf returns the reads of t, with each scan replaced by its misses. A miss is left out if t had written the
// cell itself, or if a transaction that is not being checked may have removed the row or made it stop matching.
//
// Misses come last, since they have the most versions to choose from. Only under monotonicView does the order of
// reads matter, and there the misses take the place of their scan.
func (e *execution) readsOf(t *variant) []txnRead {
	var reads, misses []txnRead
	for _, r := range t.reads {
		if r.Kind != spec.CellScan {
			reads = append(reads, r)
			continue
		}
		scan := e.uses.ScanOf(&r.CellUse)
		written := map[int32]bool{}
		for _, s := range r.ownUpdates {
			written[s.Cell] = true
		}
		for cell := range e.uses.Missed(scan) {
			miss := txnRead{
				CellUse:    spec.CellUse{Kind: spec.CellRead, Cell: cell},
				step:       r.step,
				wouldMatch: e.rowMatcher(scan, cell),
			}
			// outsideValues has what the transactions that are not being checked wrote to the cell.
			if !written[cell] && !miss.explainedBy(e.outsideValues[cell]) {
				misses = append(misses, miss)
			}
		}
		if e.rule == monotonicView {
			reads = append(reads, misses...)
			misses = nil
		}
	}
	return append(reads, misses...)
}

// explainedBy reports whether the scan of the miss r would have omitted its cell for one of these values.
func (r *txnRead) explainedBy(values []history.Value) bool {
	return slices.ContainsFunc(values, func(v history.Value) bool { return !r.wouldMatch(v) })
}

// maxPendingDeletes is the most deletes in one pending transaction for which all combinations of outcomes are
// tried.
const maxPendingDeletes = 12

// possibleSteps returns each list of steps that transaction x may have performed. A delete in a pending
// transaction either wrote null, or found no row and so only read. The difference matters only from monotonicView
// to snapshotView, where a read may miss some writes but not all. With too many deletes, possibleSteps sets
// e.gaveUp.
func (e *execution) possibleSteps(x int32) [][]spec.CellUse {
	all := [][]spec.CellUse{e.uses.Steps[x]}
	for i, s := range e.uses.Steps[x] {
		if !e.uses.Pending[x] || s.Form != spec.DeleteForm || !s.MayMiss || e.rule < monotonicView || e.rule == latestVersion {
			continue
		}
		if len(all) == 1<<maxPendingDeletes {
			e.gaveUp = true
			break
		}
		for _, steps := range all {
			steps = slices.Clone(steps)
			steps[i].Kind = spec.CellRead // the delete found no row, so it is a read of null
			all = append(all, steps)
		}
	}
	return all
}
