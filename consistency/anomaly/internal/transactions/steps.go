package transactions

// This file writes the steps of the transactions in a story. A transaction may have hundreds of steps, of which
// the anomaly needs two or three. BriefText gives the short text for a drawing, such as "txn read x = 1, ..".
// Package anomaly makes a longer list from RecordedSteps. stepsOf finds the steps that a link joins.

import (
	"slices"
	"strings"

	"pinyon/consistency/anomaly/internal/cores"
	"pinyon/consistency/anomaly/internal/opset"
	"pinyon/consistency/anomaly/internal/story"
	"pinyon/engine/history"
	"pinyon/engine/solver/txn"
	"pinyon/engine/spec"
	"pinyon/internal/algo"
	"pinyon/internal/phrase"
)

const (
	// MaxWholeTxnText is the length in bytes up to which a transaction's text is shown whole.
	MaxWholeTxnText = 32
	// MaxSteps is the number of steps up to which all are listed.
	MaxSteps = 8
)

// BriefText writes the steps of the transaction x on the cells that the story is about, and ".." for the other
// steps. If x has no step on these cells, it shows the writes that x supplied to the other transactions.
func BriefText(s *story.Story, x int32) string {
	all := RecordedSteps(s.Explorer.Steps[x])
	shown := stepsOn(s, all, s.Cells)
	if shown == nil {
		shown = suppliedWrites(s, x, all)
	}
	// A scan of up to 2 rows is written in full.
	words := algo.Map(shown, func(step recordedStep) string { return step.Text(s.Explorer.Uses, 2, s.Cells) })
	if len(words) < len(all) {
		words = append(words, "..")
	}
	return "txn " + strings.Join(words, ", ")
}

// stepsOn returns the steps that touch one of the cells, or nil.
func stepsOn(s *story.Story, steps []recordedStep, cells []int32) (on []recordedStep) {
	return algo.Filter(steps, func(step recordedStep) bool {
		return slices.ContainsFunc(cells, func(cell int32) bool { return step.touches(s.Explorer.Uses, cell) })
	})
}

// suppliedWrites returns up to two of the first steps of x that write a cell which another transaction of the
// story touches.
func suppliedWrites(s *story.Story, x int32, steps []recordedStep) (writes []recordedStep) {
	const most = 2
	const maxExamined = 64
	var others []recordedStep
	for _, y := range opset.Without(opset.Last(s.Ops, cores.MaxOps), []int32{x}) {
		others = append(others, RecordedSteps(s.Explorer.Steps[y])...)
	}
	for _, step := range steps[:min(len(steps), maxExamined)] {
		if len(writes) < most && step[0].Kind.Updates() && stepsOn(s, others, []int32{step[0].Cell}) != nil {
			writes = append(writes, step)
		}
	}
	return writes
}

// recordedStep is a step as its client made it: one use of a cell, or a scan followed by a read of each row that
// it returned.
type recordedStep []spec.CellUse

// RecordedSteps groups the uses of one transaction into steps. A use of RowForm is a row of the preceding scan.
// CellRestZero, the implied read of 0 from all other counters, is not a step of its own.
func RecordedSteps(uses []spec.CellUse) (steps []recordedStep) {
	for i, use := range uses {
		switch last := len(steps) - 1; {
		case use.Form == spec.RowForm:
			steps[last] = steps[last][:len(steps[last])+1]
		case use.Kind != spec.CellRestZero:
			steps = append(steps, uses[i:i+1])
		}
	}
	return steps
}

// misses reports whether s is a scan that covers the cell and did not return it.
func (s recordedStep) misses(uses *spec.CellUses, cell int32) bool {
	return s[0].Kind == spec.CellScan && uses.Misses(uses.ScanOf(&s[0]), cell)
}

// touches reports whether s reads, writes or misses the cell.
func (s recordedStep) touches(uses *spec.CellUses, cell int32) bool {
	return s.misses(uses, cell) || slices.ContainsFunc(s, func(use spec.CellUse) bool { return use.Cell == cell })
}

// Text writes a step. If a scan returned more than the given number of rows, only the rows in cells are written,
// unless the scan's result is malformed (Scan.Fault). Of a long list, only the end is written. Scans and the steps
// on registers are written by CellStep.Text, whose argument true includes the result. Form is the kind of statement
// that a step came from, such as a delete.
func (s recordedStep) Text(uses *spec.CellUses, rows int, cells []int32) string {
	const shown = 2 // elements at the end of a list
	use := &s[0]
	step := spec.CellStep{Kind: use.Kind, Form: use.Form, Value: use.Value}
	if use.Kind == spec.CellScan {
		step.Range = uses.ScanOf(use).Range
		for _, row := range s[1:] {
			if len(s[1:]) <= rows || uses.ScanOf(use).Fault != "" || slices.Contains(cells, row.Cell) {
				step.Rows = append(step.Rows, spec.Row{Key: uses.Key[row.Cell], Value: row.Value})
			}
		}
		switch text := step.Text(true); len(step.Rows) {
		case len(s[1:]):
			return text
		case 0:
			return strings.TrimSuffix(text, "{}") + phrase.Count(len(s[1:]), "row")
		default:
			return strings.TrimSuffix(text, "}") + ", ..}"
		}
	}
	step.Key = uses.Key[use.Cell]
	switch use.Kind {
	case spec.CellRead, spec.CellWrite:
		return step.Text(true)
	case spec.CellAppend:
		return "append " + use.Value.Label() + " to " + step.Key.Label()
	case spec.CellAdd, spec.CellInsert:
		return "add " + use.Value.Label() + " to " + step.Key.Label()
	}
	list := use.List
	var elems []string
	if len(list) > shown+1 {
		elems = []string{".."}
		list = list[len(list)-shown:]
	}
	elems = append(elems, algo.Map(list, history.Value.Label)...)
	return "read " + step.Key.Label() + " = [" + strings.Join(elems, " ") + "]"
}

// stepsOf returns the step of edge.From and the step of edge.To that a dependency joins, counted from 1.
func stepsOf(e *cores.Explorer, edge *txn.Edge) [2]int {
	switch edge.Kind {
	case txn.Saw:
		return [2]int{writingStep(e, edge.From, edge.Cell), readingStep(e, edge.Read)}
	case txn.Missed:
		return [2]int{readingStep(e, edge.Read), writingStep(e, edge.To, edge.Cell)}
	}
	return [2]int{writingStep(e, edge.From, edge.Cell), writingStep(e, edge.To, edge.Cell)}
}

// writingStep returns the number, from 1, of the last write of x to a register, or of its first addition to a
// list, set or counter. It returns 0 if there is none.
func writingStep(e *cores.Explorer, x, cell int32) (n int) {
	for i, step := range RecordedSteps(e.Steps[x]) {
		if use := step[0]; use.Cell == cell && use.Kind.Updates() && (n == 0 || use.Kind == spec.CellWrite) {
			n = i + 1
		}
	}
	return n
}

// readingStep returns the number, from 1, of the step that made the read r. For a miss, that is its scan.
// Otherwise it is the first read of the cell with the result of r, or else the first read of the cell.
func readingStep(e *cores.Explorer, r *txn.Access) int {
	steps := RecordedSteps(e.Steps[r.Txn])
	if r.Scan != nil {
		// r.Step is the index of the scan among the uses, where each row of an earlier scan counts too.
		return len(RecordedSteps(e.Steps[r.Txn][:r.Step+1]))
	}
	reads := func(found func(spec.CellUse) bool) int {
		return 1 + slices.IndexFunc(steps, func(step recordedStep) bool {
			return slices.ContainsFunc(step,
				func(use spec.CellUse) bool { return use.Cell == r.Cell && !use.Kind.Updates() && found(use) })
		})
	}
	if n := reads(func(use spec.CellUse) bool { return use.Value == r.Value && slices.Equal(use.List, r.List) }); n > 0 {
		return n
	}
	return reads(func(spec.CellUse) bool { return true })
}
