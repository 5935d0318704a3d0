package remark

// This file words the warnings that several packages give.

import (
	"context"
	"errors"

	"pinyon/engine/spec"
)

// WarningOfCutProbe returns the warning for a pass whose model was still being probed when ctx ended.
func WarningOfCutProbe(ctx context.Context) spec.Remark {
	ranOut := "cancelled" // the names are those of package budget, which is in a higher layer
	brief := "the model was not probed, because the check was interrupted"
	advice := "Run the check to its end"
	if errors.Is(ctx.Err(), context.DeadlineExceeded) {
		ranOut = "time"
		brief = "the model was not probed, because the time budget ran out"
		advice = "Raise --budget"
	}
	return ModelNotProbed.About(ranOut).Warning(brief,
		brief+". So this pass may rest on a model that accepts any result, or that no call changes. "+advice)
}

// WarningOfNoChange returns the warning, of kind NoWrites or NothingChanged, that no result could show a write. brief
// says why.
func WarningOfNoChange(kind Kind, brief string) spec.Remark {
	return kind.Warning(brief, brief+", so the results were only compared with the initial state. "+
		"Check that the history has the writes, and that the store accepts them")
}
