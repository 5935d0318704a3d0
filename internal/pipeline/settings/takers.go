package settings

// This file says which settings each way in and each kind of check takes. A setting that is not taken is an error, or
// a warning if it is in the header of a history that an analysis checks.

import (
	"cmp"
	"slices"
	"strings"

	"pinyon/engine/history"
	"pinyon/engine/spec"
	"pinyon/internal/pipeline/errs"
	"pinyon/internal/remark"
)

// Taker is a way in which a history reaches a check, or a kind of check.
type Taker struct {
	Name  string
	takes topics
}

const (
	// aboutReading are the topics that make a history of a file, and aboutChecking those that ask a question about it.
	aboutReading  = aboutFiles | aboutValues | aboutIgnoring | aboutTimes | aboutTimeouts
	aboutChecking = aboutLevel | aboutClaim | aboutNoOracles | aboutKey | aboutMeasurements | aboutRequirements |
		aboutSearch | aboutTimeouts | aboutSessions | aboutDurability
)

// The ways in.
var (
	FromFile   = Taker{Name: "a file", takes: aboutReading | aboutChecking}
	FromMemory = Taker{Name: "a history in memory", takes: aboutValues | aboutIgnoring | aboutTimes | aboutChecking}
	FromGo     = Taker{Name: "a typed history", takes: aboutTimes | aboutChecking}
	// FromRecorder takes nothing about times, since a recorder orders its events by a counter. Nor does it take
	// durability, since it explains a violation by its operations.
	FromRecorder = Taker{Name: "a recorder", takes: aboutChecking &^ aboutDurability}
	// FromWindows is how package follow checks a growing history while it discards old operations. With any other
	// setting, it keeps the whole history, and checks that as a file or in memory.
	FromWindows = Taker{
		Name: "a window of a growing history",
		takes: aboutFiles | aboutValues | aboutTimes | aboutLevel | aboutClaim | aboutNoOracles |
			aboutSearch | aboutTimeouts | aboutSessions | aboutFollowing,
	}
	// FromProof is the verification of a proof, which decides the level and the oracles, and covers every key.
	FromProof = Taker{Name: "a proof", takes: aboutReading | aboutClaim | aboutSessions}
)

// The kinds of check.
var (
	ByModel    = Taker{Name: "a model", takes: aboutReading | aboutChecking}
	ByAnalysis = Taker{
		Name:  "an analysis, which has its own rules instead of a level, oracles and a search",
		takes: aboutReading | aboutNoOracles | aboutKey | aboutRequirements | aboutSessions | aboutDurability,
	}
)

// firstRefused returns the first setting in use that t does not take, or nil. h may be nil.
func (t Taker) firstRefused(o *Options, h *history.Header) *setting {
	for i, s := range settings {
		if s.topic&t.takes == 0 && s.isSet(given{o, cmp.Or(h, &history.Header{})}) {
			return &settings[i]
		}
	}
	return nil
}

// Refuse returns an error for the first setting, of o or of the header h, that the way in t does not accept. h may be
// nil. The error names a field, since only a Go program can get it.
func (t Taker) Refuse(o *Options, h *history.Header) error {
	if s := t.firstRefused(o, h); s != nil {
		return errs.Usagef("%s does not apply to %s; remove it or use CheckFile", s.field, t.Name)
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

// WarnOfIdle returns a warning for each setting, of o or of the header h, that has no effect on a check of the kind t.
func (t Taker) WarnOfIdle(o *Options, h *history.Header, model string, v *history.View) (warnings []spec.Remark) {
	for _, s := range settings {
		if !s.isSet(given{o, h}) {
			continue
		}
		if why := t.whyIdle(s, model, v); why != "" {
			brief := s.shown + " had no effect"
			// A model or an oracle that reads the times still allows for their error.
			if strings.HasSuffix(s.field, ".ClockError") && v.Order == history.ByLine && !v.Untimed {
				brief += " on the order of events"
			}
			// A header is written for every check of its history. A setting about the search asks for no result, and
			// one about times is idle only if something else gives the order of the events.
			isExcused := strings.HasPrefix(s.field, "Header.") || s.topic == aboutSearch || s.topic == aboutTimes
			kind := remark.SettingUnused.About(s.shown).ExcusedIf(isExcused)
			warnings = append(warnings, kind.Warning(brief, brief+", because "+why))
		}
	}
	return warnings
}

// whyIdle says why s has no effect on the check of v, and what to do about it. It returns "" if s may have one.
func (t Taker) whyIdle(s setting, model string, v *history.View) string {
	switch {
	// An analysis takes the setting about sessions only because the proof of a run may have it.
	case s.topic&t.takes == 0, s.topic == aboutSessions && t == ByAnalysis:
		return "model " + model + " is " + t.Name + "; remove the setting, or choose another model"
	case s.topic == aboutTimes:
		return WhyTimesAreIdle(v)
	case s.topic == aboutSessions && !v.NamesClients() && beginsProcessAfterTimeout(v):
		return "the history does not say which process continues one that timed out; " +
			"give both the same name, or in the native format the same client"
	}
	return ""
}

// beginsProcessAfterTimeout reports whether some process makes its first call after a pending call of another.
func beginsProcessAfterTimeout(v *history.View) bool {
	firstTimeout := int64(history.Never)
	firstCall := slices.Repeat([]int64{history.Never}, len(v.ProcessName))
	for x, process := range v.Process {
		firstCall[process] = min(firstCall[process], v.Call[x])
		if v.Info[x] {
			firstTimeout = min(firstTimeout, v.Call[x])
		}
	}
	return slices.ContainsFunc(firstCall, func(call int64) bool { return call > firstTimeout && call != history.Never })
}

// WhyTimesAreIdle is whyIdle for the settings that say how to compare times.
func WhyTimesAreIdle(v *history.View) string {
	switch {
	case v.NoRealTime(), v.Order == history.ByLine && v.Untimed:
		return "the history has no times; remove the setting, or record the time of each call and return"
	case v.Order == history.ByLine:
		return "the events are ordered by their lines in the file; to order them by their times, use --order time"
	}
	return ""
}
