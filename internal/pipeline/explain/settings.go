package explain

// This file reports the settings that had no effect, so that none is ignored in silence.

import (
	"pinyon/engine/history"
	"pinyon/engine/spec"
	"pinyon/internal/pipeline/decide"
	"pinyon/internal/pipeline/interpret"
	"pinyon/internal/pipeline/settings"
)

// ReportSettings ends a check that has a verdict, and reports each setting that it did not take. h is the header as
// the history has it.
func ReportSettings(r *decide.Result, o *settings.Options, h *history.Header) {
	r.Warn(WarnOfIdleSettings(r, o, h, r.Report.Subject.View)...)
}

// WarnOfIdleSettings returns a warning for each setting that has no effect on the check of v. It also takes such
// settings out of the rules that r reports as assumptions.
func WarnOfIdleSettings(
	r *decide.Result, o *settings.Options, h *history.Header, v *history.View,
) (warnings []spec.Remark) {
	warnings = r.KindOfCheck().WarnOfIdle(o, h, r.Definitions.Model.Name, v)
	if settings.WhyTimesAreIdle(v) != "" {
		r.Report.Rules.ClockError = interpret.ClockErrorText(history.ClockError{})
		r.Report.Rules.Ties = interpret.FormatDefaults(r.Report.Format).Ties.String()
	}
	return warnings
}
