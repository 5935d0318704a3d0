package reconsider

// This file lets an explanation try another initial value.

import (
	"cmp"
	"context"
	"slices"
	"strings"
	"sync"
	"time"

	"pinyon/engine/history"
	"pinyon/engine/spec"
	"pinyon/internal/phrase"
	"pinyon/internal/pipeline/decide"
	"pinyon/internal/pipeline/interpret"
	"pinyon/internal/pipeline/settings"
	"pinyon/models"
)

// recheckFromInitial returns the function anomaly.Recording.Restart. That
// function checks the history briefly from another initial value, or from an unknown one if initial is Absent. It
// returns the flag that would choose this value, whether the history then passes, and whether the check could be
// made at all.
//
// recheckFromInitial returns nil if the user has said what the store started with. To suggest another value would
// then only be a way to make the violation pass. It also returns nil if no advice is wanted.
func (a answer) recheckFromInitial() func(context.Context, history.Value) (string, bool, bool) {
	o := *a.Options
	if o.Init != history.Absent || a.Input.Claim.Initial != history.Absent || o.NoAdvice {
		return nil
	}
	if a.Definitions.Model.Traits.IsProgram() {
		return nil
	}
	if analysis, ok := a.Definitions.Model.Analysis(); ok && analysis.Initial == "" && analysis.Traits.OldData == nil {
		return nil // it takes no initial value
	}
	o.Engine.Progress = nil
	a.Options = &o
	var charging sync.Mutex // copies of a Result may be explained at the same time
	return func(ctx context.Context, initial history.Value) (flag string, passes, checked bool) {
		if strings.Contains(initial.Text(), `{"$sym"`) { // the JSON of an EDN symbol, which --init does not take
			return "", false, false
		}
		if initial == history.Absent && !mayShowOldData(&a.Result) {
			return "", false, false
		}
		// Decoding cannot be interrupted, so do not begin if there is no time for it.
		if end, ok := ctx.Deadline(); ok && time.Until(end) < a.DecodingTime {
			return "", false, false
		}
		charging.Lock()
		defer charging.Unlock()
		other, err := a.checkFromInitial(ctx, initial)
		if err != nil {
			return "", false, false
		}
		flag = "--init " + phrase.ShellWord(cmp.Or(history.Readable(initial.Text()), "unknown"))
		return flag, other.Report.Verdict.Kind == spec.Consistent, true
	}
}

// checkFromInitial checks the history from another initial value, or from an unknown one if that is Absent.
func (a answer) checkFromInitial(ctx context.Context, initial history.Value) (answer, error) {
	a.Options = new(*a.Options)
	a.Options.Started = time.Now() // an explanation may come long after the check, and has its own deadline
	return a.checkAgain(ctx, change{edit: func(input *interpret.Input, _ *settings.Options) error {
		input.Raw.Header.Initial = initial
		input.Raw.Header.InitialUnknown = initial == history.Absent
		return nil
	}})
}

// mayShowOldData reports whether an unknown start is worth suggesting. For a model, which has no findings, it
// always is. An unknown start makes the analysis of a message stream or of a watch more lenient in many ways, but
// truly explains only some kinds of finding, such as entries that nobody wrote. Traits.OldData names those kinds.
// A finding is Bad if it makes the history a violation, and is otherwise only worth knowing.
func mayShowOldData(r *decide.Result) bool {
	return r.Findings == nil || slices.ContainsFunc(r.Findings, func(f models.Finding) bool {
		return f.Bad && slices.Contains(r.Definitions.Model.Traits.OldData, f.Name)
	})
}
