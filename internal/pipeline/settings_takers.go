package pipeline

// This file says which settings each way in and each kind of check takes, and reports the others, so that none is
// ignored in silence. A setting that is not taken is an error. It is only a warning where earlier releases accepted it.

import (
	"cmp"
	"strings"

	"pinyon/engine/history"
	"pinyon/engine/spec"
	"pinyon/internal/pipeline/errs"
	"pinyon/internal/remark"
)

// Taker is a way in which a history reaches a check, or a kind of check.
type Taker struct {
	name  string
	takes topics
	// tolerates has the topics that it accepts, although they have no effect.
	tolerates topics
}

const (
	// aboutReading are the topics that make a history of a file, and aboutChecking those that ask a question about it.
	aboutReading  = aboutFiles | aboutValues | aboutIgnoring | aboutTimes | aboutTimeouts
	aboutChecking = aboutLevel | aboutClaim | aboutNoOracles | aboutKey | aboutMeasurements | aboutRequirements |
		aboutSearch | aboutTimeouts
)

// The ways in.
var (
	fromFile   = Taker{name: "a file", takes: aboutReading | aboutChecking}
	fromMemory = Taker{name: "a history in memory", takes: aboutValues | aboutIgnoring | aboutTimes | aboutChecking}
	fromGo     = Taker{name: "a typed history", takes: aboutTimes | aboutChecking}
	// FromRecorder takes nothing about times, since a recorder orders its events by a counter.
	FromRecorder = Taker{name: "a recorder", takes: aboutChecking}
	// FromWindows is how package follow checks a growing history while it discards old operations. With any other
	// setting, it keeps the whole history, and checks that as a file or in memory.
	FromWindows = Taker{
		name: "a window of a growing history",
		takes: aboutFiles | aboutValues | aboutTimes | aboutLevel | aboutClaim | aboutNoOracles |
			aboutSearch | aboutTimeouts | aboutFollowing,
	}
	// FromProof is the verification of a proof, which decides the level and the oracles, and covers every key.
	FromProof = Taker{
		name:      "a proof",
		takes:     aboutReading | aboutClaim,
		tolerates: aboutMeasurements | aboutRequirements | aboutSearch,
	}
)

// The kinds of check.
var (
	byModel    = Taker{name: "a model", takes: aboutReading | aboutChecking}
	byAnalysis = Taker{
		name:      "an analysis, which has its own rules instead of a level, oracles and a search",
		takes:     aboutReading | aboutNoOracles | aboutKey | aboutRequirements,
		tolerates: aboutClaim | aboutSearch,
	}
)

// firstRefused returns the first setting in use that t neither takes nor tolerates, or nil. h may be nil.
func (t Taker) firstRefused(o *Options, h *history.Header) *setting {
	for i, s := range settings {
		if s.topic&(t.takes|t.tolerates) == 0 && s.isSet(given{o, cmp.Or(h, &history.Header{})}) {
			return &settings[i]
		}
	}
	return nil
}

// Refuse returns an error for the first setting, of o or of the header h, that the way in t does not accept. h may be
// nil. The error names a field, since only a Go program can get it.
func (t Taker) Refuse(o *Options, h *history.Header) error {
	if s := t.firstRefused(o, h); s != nil {
		return errs.Usagef("%s does not apply to %s; remove it or use CheckFile", s.field, t.name)
	}
	return nil
}

// RefusedFlag returns the flag of the first option that t does not accept, or "".
func (t Taker) RefusedFlag(o *Options) string {
	if s := t.firstRefused(o, nil); s != nil {
		return s.shown
	}
	return ""
}

// kindOfCheck returns the Taker for the model of r.
func (r *Result) kindOfCheck() Taker {
	if _, ok := r.Definitions.Model.Analysis(); ok {
		return byAnalysis
	}
	return byModel
}

// refuseSettings returns an error for the first option that the kind of check does not accept.
func (r *Result) refuseSettings(o *Options) error {
	kind := r.kindOfCheck()
	if flag := kind.RefusedFlag(o); flag != "" {
		return errs.Usagef("%s cannot be used here: model %s is %s", flag, r.Definitions.Model.Name, kind.name)
	}
	return nil
}

// reportSettings ends a check that has a verdict, and reports each setting that it did not take. h is the header as
// the history has it.
func (r *Result) reportSettings(o *Options, h *history.Header) {
	r.warn(r.noteIdleSettings(o, h, r.Report.Subject.View)...)
}

// noteIdleSettings returns a warning for each setting that has no effect on the check of v. It also takes such settings
// out of the rules that r reports as assumptions.
func (r *Result) noteIdleSettings(o *Options, h *history.Header, v *history.View) (warnings []spec.Warning) {
	for _, s := range settings {
		if !s.isSet(given{o, h}) {
			continue
		}
		if why := r.whyIdle(s, v); why != "" {
			brief := s.shown + " had no effect"
			// A model or an oracle that reads the times still allows for their error.
			if strings.HasSuffix(s.field, ".ClockError") && v.Order == history.ByLine && !v.Untimed {
				brief += " on the order of events"
			}
			warnings = append(warnings, remark.SettingUnused.About(s.shown).Warning(brief, brief+", because "+why))
		}
	}
	if whyTimesAreIdle(v) != "" {
		r.Report.Rules.ClockError = clockErrorText(history.ClockError{})
		r.Report.Rules.Ties = formatDefaults(r.Report.Format).Ties.String()
	}
	return warnings
}

// whyIdle says why s has no effect on the check of v, and what to do about it. It returns "" if s may have one.
func (r *Result) whyIdle(s setting, v *history.View) string {
	switch kind := r.kindOfCheck(); {
	case s.topic&kind.takes == 0:
		return "model " + r.Definitions.Model.Name + " is " + kind.name + "; remove the setting, or choose another model"
	case s.topic == aboutTimes:
		return whyTimesAreIdle(v)
	}
	return ""
}

// whyTimesAreIdle is whyIdle for the settings that say how to compare times.
func whyTimesAreIdle(v *history.View) string {
	switch {
	case v.NoRealTime(), v.Order == history.ByLine && v.Untimed:
		return "the history has no times; remove the setting, or record the time of each call and return"
	case v.Order == history.ByLine:
		return "the events are ordered by their lines in the file; to order them by their times, use --order time"
	}
	return ""
}
