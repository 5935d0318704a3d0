package recorder

// This file handles the stress tester's calls that the model does not know (Op.Unmodeled), such as Len or a
// compaction. They run as steps of a scenario, since they may provoke a bug in other calls. But they are removed
// from the history before it is checked.

import (
	"slices"

	"pinyon/engine/history"
)

// BackgroundKind returns the kind of step that runs an action without a visible effect, such as a compaction.
// offered says whether the object has such an action.
func BackgroundKind(offered bool, action func(object any) error) StepKind {
	step := SingleCall(Op{F: "background", Unmodeled: true}, func(object any) (history.Value, error) {
		return history.Absent, NoEffect(action(object))
	})
	return StepKind{Name: "Background", Implemented: offered, Generate: func(*Generator) Step { return step }}
}

// modeled returns the calls of r that the checker sees. An index of an operation in the checker's results refers
// to this list.
func (r round) modeled() round {
	unmodeled := func(op loggedOp[*Op, result]) bool { return op.in.Unmodeled }
	if !slices.ContainsFunc(r, unmodeled) {
		return r
	}
	return slices.DeleteFunc(slices.Clone(r), unmodeled)
}

// dropUnmodeled removes the unmodeled operations of h from records, which holds the same operations, encoded.
func dropUnmodeled(h *history.Of[*Op, result], records *history.Records) {
	if !slices.ContainsFunc(h.Ops, func(op history.Op[*Op, result]) bool { return op.In.Unmodeled }) {
		return
	}
	all := records.Ops
	records.Ops = nil
	records.Origins = nil
	for i, op := range h.Ops {
		if !op.In.Unmodeled {
			records.Ops = append(records.Ops, all[i])
			records.Origins = append(records.Origins, h.Origins[i])
		}
	}
}
