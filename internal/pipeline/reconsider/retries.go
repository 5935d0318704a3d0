package reconsider

import (
	"context"

	"pinyon/engine/spec"
	"pinyon/internal/pipeline/interpret"
	"pinyon/internal/pipeline/settings"
	"pinyon/internal/remark"
)

// The notices for a violation that passes after IgnoreAnswersToRetries, and after SeparateAttempts.
const (
	onlyAnswersNotice = "the history passes if the answers to retries are ignored, so each request may have taken " +
		"effect only once. A retry must get the result of the attempt that was applied. If the store may answer " +
		`"duplicate" or "already exists" instead, state that with --answer OP:RESULT=duplicate`
	appliedTwiceNotice = "the history passes if each attempt may take effect by itself, so the store seems to have " +
		"applied a retried request twice"
)

// otherRetries returns the first change that tests whether the store's treatment of retries explains a violation.
//
// Separate attempts also pass if the store has refused a retry, which then had no effect. So they show a second effect
// only if the history fails whatever the retries were told. They also lack session order, since a timeout ends a
// session, and so show nothing at a level that depends on that order.
func otherRetries(_ context.Context, a answer) []change {
	switch {
	case a.Input == nil || a.Input.Attempts == nil || a.Options.NoAdvice:
		return nil
	case len(a.Input.Repeated) > 0:
		return []change{a.changeOfRetries((*interpret.Input).IgnoreAnswersToRetries)}
	case !a.OrdersSessionsByTime():
		return nil
	}
	return []change{a.changeOfRetries((*interpret.Input).SeparateAttempts)}
}

func (a answer) changeOfRetries(edit func(*interpret.Input)) change {
	return change{edit: func(input *interpret.Input, o *settings.Options) error {
		edit(input)
		o.Definitions = a.Definitions
		return nil
	}}
}

// blameRetries adds the notice that the trial of otherRetries supports, if any.
func blameRetries(ctx context.Context, t trial) amendment {
	separate := t.other
	if len(t.first.Input.Repeated) > 0 {
		if t.disagrees() {
			return amendment{notices: remark.RetriesExplain.Notices(onlyAnswersNotice)}
		}
		if !t.first.OrdersSessionsByTime() {
			return amendment{}
		}
		separate, _ = t.first.checkAgain(ctx, t.first.changeOfRetries((*interpret.Input).SeparateAttempts))
	}
	if separate.Report.Verdict.Kind != spec.Consistent {
		return amendment{}
	}
	return amendment{notices: remark.RetriesExplain.Notices(appliedTwiceNotice)}
}
