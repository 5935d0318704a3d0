package anomaly

import (
	"slices"

	"pinyon/consistency/anomaly/internal/opset"
	"pinyon/consistency/anomaly/internal/story"
	"pinyon/consistency/anomaly/internal/transactions"
	"pinyon/engine/history"
	"pinyon/engine/spec"
	"pinyon/internal/phrase"
)

// addSteps gives the transactions of the finished Anomaly a their steps, and their labels: the short names by which
// its sentences refer to them.
func addSteps(s *story.Story, a *Anomaly) {
	e := s.Explorer
	shown := a.Ops
	if s.Failed != nil {
		// The failed transaction is a.Ops[0]. Its steps are only in the history that includes failed
		// operations. In a slice of that history with only this transaction, its position is 0 too.
		if all := s.Failed.Subject; e.Uses != nil {
			a.listSteps(0, spec.CellsOf(all.Machine(e.Context, all.View.Slice([]int32{s.Failed.Position}), false)), 0, nil)
		}
		a.Ops[0].Label = s.FailedLabel()
		shown = shown[1:]
	}
	for i, x := range opset.Last(s.Ops, len(shown)) {
		shown[i].Label = s.Label(x)
		a.listSteps(len(a.Ops)-len(shown)+i, e.Uses, x, s.Cells)
	}
}

// listSteps sets a.Ops[row].Steps from the steps of the transaction x in uses. cells are the cells that the story
// is about. A step that a link needs is always listed. The other steps are left out of a long transaction, as are
// the reads of one that counts as pending (InFlight). It then renumbers the links' FromStep and ToStep to match
// the list.
func (a *Anomaly) listSteps(row int, uses *spec.CellUses, x int32, cells []int32) {
	if uses == nil {
		return
	}
	// ends point to the step numbers, in the links, that refer to this transaction.
	var ends []*int
	for i := range a.Links {
		l := &a.Links[i]
		if l.From == row {
			ends = append(ends, &l.FromStep)
		}
		if l.To == row {
			ends = append(ends, &l.ToStep)
		}
	}
	op := &a.Ops[row]
	all := transactions.RecordedSteps(uses.Steps[x])
	skipped := 0
	skip := func() {
		if skipped > 0 {
			op.Steps = append(op.Steps, "("+phrase.Count(skipped, "more step")+")")
			skipped = 0
		}
	}
	// listed maps the number of a step to its number in op.Steps. Both count from 1, and 0 means the whole
	// transaction.
	listed := make([]int, len(all)+1)
	for i, step := range all {
		linked := slices.ContainsFunc(ends, func(end *int) bool { return *end == i+1 })
		if !linked && (len(all) > transactions.MaxSteps && (ends != nil || i >= transactions.MaxSteps) ||
			op.InFlight && !step[0].Kind.Updates()) {
			skipped++
			continue
		}
		skip()
		op.Steps = append(op.Steps, history.Readable(step.Text(uses, transactions.MaxSteps, cells)))
		listed[i+1] = len(op.Steps)
	}
	skip()
	for _, end := range ends {
		*end = listed[*end]
	}
}
