package transactions

// This file explains anomalies of transactions on tables, where a cell is a row and the value null means that the
// row does not exist. A scan that does not return a row has in effect read that row as absent or as not matching;
// such an implied read is a miss, and its txn.Access has Scan set. The sentences here speak of scans, inserts and
// deletes, where those of text.go speak of reads and writes. The Form of a step says whether it was
// recorded as an insert, a delete, or a plain read or write.

import (
	"fmt"
	"slices"

	"pinyon/consistency/anomaly/internal/cores"
	"pinyon/consistency/anomaly/internal/origins"
	"pinyon/consistency/anomaly/internal/story"
	"pinyon/consistency/anomaly/internal/wording"
	"pinyon/engine/history"
	"pinyon/engine/solver/txn"
	"pinyon/engine/spec"
)

// rowName names a cell as a row: by its bare key if that is a string, and otherwise as in "key 3".
func rowName(e *cores.Explorer, cell int32) string {
	if key := e.Txns.Cells[cell].Key; key.Kind() == history.KindString {
		return wording.Clip(key.Label(), wording.MaxQuoted)
	}
	return story.CellName(e, cell)
}

// sayScan names a scan of x.
func sayScan(s *story.Story, x int32, scan *spec.Scan) string {
	return s.TxnRef(x) + "'s scan of " + wording.Clip(scan.Range.String(), 2*wording.MaxQuoted)
}

// formOf returns the Form of the last write of a cell by x.
func formOf(e *cores.Explorer, x, cell int32) spec.CellForm {
	for _, step := range slices.Backward(e.Steps[x]) {
		if step.Cell == cell && step.Kind == spec.CellWrite {
			return step.Form
		}
	}
	return spec.PlainForm
}

// sayChange says what x did to a row, to follow "which T2" or "which T2 had".
func sayChange(s *story.Story, x, cell int32) string {
	switch v := s.Explorer.Txns.Cells[cell].WriteBy(x).Value; {
	case v == history.Null:
		return "deleted"
	case formOf(s.Explorer, x, cell) == spec.InsertForm:
		return "inserted"
	default:
		return "set to " + wording.ValueText(v)
	}
}

// sayFinding says what the read r found or did not find, as in "T1 did not find a".
func sayFinding(s *story.Story, r *txn.Access) string {
	step := &s.Explorer.Steps[r.Txn][r.Step]
	row := rowName(s.Explorer, r.Cell)
	switch {
	case r.Scan != nil:
		return sayScan(s, r.Txn, r.Scan) + " did not find " + row
	case step.Kind == spec.CellScan:
		return fmt.Sprintf("%s found %s = %s", sayScan(s, r.Txn, s.Explorer.Uses.ScanOf(step)), row, wording.ValueText(r.Value))
	case step.Form == spec.DeleteForm:
		return s.TxnRef(r.Txn) + "'s delete did not find " + row
	case r.Value == history.Null:
		return s.TxnRef(r.Txn) + " did not find " + row
	}
	return fmt.Sprintf("%s read %s = %s", s.TxnRef(r.Txn), row, wording.ValueText(r.Value))
}

// tableClause states an edge that follows from a read, if a scan, an insert or a delete is involved. Otherwise it
// returns "", as it does for a counter, and for a list or set (a cell that Grows).
func tableClause(s *story.Story, edge *txn.Edge) string {
	e := s.Explorer
	r := edge.Read
	cell := edge.Cell
	if r == nil || e.Txns.Cells[cell].Grows || e.IsCounter(cell) {
		return ""
	}
	step := &e.Steps[r.Txn][r.Step]
	if step.Kind != spec.CellScan && step.Form == spec.PlainForm && formOf(e, edge.From, cell) == spec.PlainForm &&
		formOf(e, edge.To, cell) == spec.PlainForm {
		return ""
	}
	did := func(x int32) string { return s.TxnRef(x) + " " + sayChange(s, x, cell) }
	had := func(source int32) string {
		if r.Value != history.Null && formOf(e, source, cell) == spec.PlainForm {
			return s.TxnRef(source) + " had written"
		}
		return s.TxnRef(source) + " had " + sayChange(s, source, cell)
	}
	switch found := sayFinding(s, r); {
	case edge.Kind == txn.Saw:
		return found + ", which " + had(edge.From)
	case edge.Kind == txn.Overwrote:
		return fmt.Sprintf("%s, which %s, so that came after %s's change to it", found, had(edge.To), s.TxnRef(edge.From))
	// The remaining cases are Missed edges. Because is the path from which the edge follows. With Lasted, it ends
	// at a later transaction that still saw the missed write. Otherwise it starts at the source of the read, and
	// is empty if the read saw the initial state.
	case edge.Lasted:
		return fmt.Sprintf("%s, which %s, and which %s still found after %s",
			found, did(edge.To), s.TxnRef(edge.Because[len(edge.Because)-1].To), s.TxnRef(edge.From))
	case edge.Because != nil:
		return fmt.Sprintf("%s, which %s and %s later", found, had(edge.Because[0].From), did(edge.To))
	case r.Value != history.Null:
		return fmt.Sprintf("%s, the initial row, which %s", found, did(edge.To))
	default:
		return found + ", which " + did(edge.To)
	}
}

// tellScanFlaw returns the story of a scan that is impossible in any order. Misreported means that its result is
// malformed, and Scan.Fault then says how. In the other cases it failed to return a row that its own transaction
// had written or read, or an initial row that no committed transaction removed. f.Txn made the scan, and f.Other
// is the second transaction involved, or f.Txn again.
func tellScanFlaw(e *cores.Explorer, f *txn.Flaw) *story.Story {
	aborted := f.Kind == txn.Unwritten && e.Uses.Aborted(f.Cell, f.Value)
	var s *story.Story
	if aborted {
		s = abortedRead(e, f.Txn, f.Cell, f.Value)
	}
	if s == nil {
		s = newTxnStory(e, txn.Shape{Flaw: f.Kind, Aborted: aborted, Phantom: true}, f.Txn, f.Other, f.Txn)
		s.LinkInOrder()
	}
	s.Cells = []int32{f.Cell}
	scan := sayScan(s, f.Txn, f.Scan)
	who := s.TxnRef(f.Txn)
	value := wording.ValueText(f.Value)
	missed := scan + " did not find " + rowName(e, f.Cell)
	// hid says what an intermediate or a failed write did that would have hidden the row.
	hid := "set it to " + value
	if f.Value == history.Null {
		hid = "deleted it"
	}
	switch {
	case f.Kind == txn.Misreported:
		s.Conclusion = scan + " " + f.Scan.Fault + "."
	case f.Kind == txn.Internal:
		s.Conclusion = fmt.Sprintf("%s, although %s itself had written %s there.", missed, who, value)
	case f.Kind == txn.Unrepeatable:
		s.Conclusion = fmt.Sprintf("%s, but %s found it with the value %s in another step: a phantom read.",
			missed, who, value)
	case f.Kind == txn.Intermediate:
		s.Conclusion = fmt.Sprintf("%s. %s %s, but that was not the final result of its transaction.",
			missed, s.TxnRef(f.Other), hid)
	case s.Failed != nil:
		s.Conclusion = fmt.Sprintf("%s, and only a transaction that %s %s.", missed, origins.SayFailure(e.Case, s.Failed.At), hid)
	case aborted:
		s.Conclusion = fmt.Sprintf("%s, and only a transaction that was recorded as failed %s.", missed, hid)
	default:
		s.Conclusion = fmt.Sprintf("%s, which had the value %s from the start, "+
			"and which no other transaction removed from its rows.", missed, wording.ValueText(e.Txns.Cells[f.Cell].Initial))
	}
	return s
}
