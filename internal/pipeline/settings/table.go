package settings

// This file has the table of all settings: the fields of pinyon.Options and of a history's header. Each belongs to a
// topic, and takers.go says which topics each way in and each kind of check takes. A test fails for a field
// that has no row here.

import (
	"cmp"
	"slices"
	"strings"

	"pinyon/engine/history"
	"pinyon/internal/algo"
	"pinyon/internal/phrase"
	"pinyon/internal/pipeline/definitions"
	guessed "pinyon/internal/reading"
	"pinyon/internal/remark"
)

// topics is a set of topics. The settings of one topic are always taken together.
type topics uint

const (
	aboutFiles        topics = 1 << iota // how to parse a file
	aboutValues                          // how to decode recorded values
	aboutIgnoring                        // which operations to leave out
	aboutTimes                           // how to compare times
	aboutTimeouts                        // how late a pending operation can take effect
	aboutSessions                        // whether a timeout ends a session
	aboutLevel                           // the level and the oracles that the options name
	aboutClaim                           // those that the header names
	aboutNoOracles                       // turning off the header's oracles
	aboutKey                             // checking only one key
	aboutMeasurements                    // what to find out beside the verdict
	aboutRequirements                    // what must have happened for a pass
	aboutDurability                      // whether the final reads must have every write
	aboutSearch                          // how to search for an order
	aboutFollowing                       // how to follow a growing history
)

// given is what the user has said about a check.
type given struct {
	*Options                 // with its Definitions loaded
	header   *history.Header // as the history has it, before options and defaults were written into it
}

// setting is a row of the table. A field has several rows if its values belong to different topics.
type setting struct {
	field string // in Go
	shown string // its flag, or its place in a file
	topic topics
	// isSet reports whether the setting asks for something. It does not if it has its neutral value, or if it is a
	// field of the header that an option overrides.
	isSet func(g given) bool
}

var settings = []setting{
	{"Options.Ties", "--ties", aboutTimes, func(g given) bool { return g.Ties != "" }},
	{"Options.ClockError", "--clock-error", aboutTimes, func(g given) bool {
		return g.ClockError != nil && *g.ClockError != 0
	}},
	{"Header.ClockError", "the header's clock_error", aboutTimes, func(g given) bool {
		e := g.header.ClockError
		return g.ClockError == nil && (e.All != 0 || e.ByNode != nil) && !IsOfRun(g.header)
	}},
	{"Options.PendingExpires", "--pending-expires", aboutTimeouts, func(g given) bool { return g.PendingExpires > 0 }},
	{"Header.PendingExpires", "the header's pending_expires", aboutTimeouts,
		func(g given) bool { return g.PendingExpires == 0 && g.header.PendingExpires > 0 }},
	{"Options.Sessions", "--sessions client", aboutSessions,
		func(g given) bool { return g.Sessions == history.SessionsByClient }},
	{"Header.Sessions", "the header's sessions", aboutSessions, func(g given) bool {
		return g.Sessions == "" && g.header.Sessions == history.SessionsByClient && !IsOfRun(g.header)
	}},

	{"Options.Format", "--format", aboutFiles, func(g given) bool { return g.Parse.Format != "" }},
	{"Options.Map", "--map", aboutFiles, func(g given) bool { return g.Parse.Map != "" }},
	{"Options.Keyed", "--keyed", aboutFiles, func(g given) bool { return cmp.Or(g.Parse.Keyed, "auto") != "auto" }},
	{"Options.Order", "--order", aboutFiles, func(g given) bool { return g.Parse.Order != "" }},
	{"Options.Strict", "--strict", aboutFiles, func(g given) bool { return g.Parse.Strict }},
	{"Options.Stdin", "standard input", aboutFiles, func(g given) bool { return g.Parse.Stdin != nil }},
	{"Options.Together", "--together", aboutFiles, func(g given) bool { return len(g.Together) > 0 }},

	{"Options.Model", "--model", aboutValues, func(g given) bool { return g.Definitions.HasModel() }},
	{"Options.Init", "--init", aboutValues, func(g given) bool { return g.Init != history.Absent }},
	{"Options.Numeric", "--numeric", aboutValues, func(g given) bool { return g.Numeric == "equal" }},
	{"Options.NilRead", "--nil-read", aboutValues, func(g given) bool { return g.NilRead == "unknown" }},
	{"Header.NilRead", "the header's nil_read", aboutValues,
		func(g given) bool { return g.NilRead == "" && g.header.NilRead == "unknown" }},
	{"Options.FailCas", "--fail-cas", aboutValues, func(g given) bool { return g.FailCas == "observe" }},
	{"Header.FailCas", "the header's fail_cas", aboutValues,
		func(g given) bool { return g.FailCas == "" && g.header.FailCas == "observe" }},
	{"Options.Answers", "--answer", aboutValues, func(g given) bool { return g.Answers != "" }},
	{"Header.Answers", "the header's answers", aboutValues,
		func(g given) bool { return guessed.Rewrites(g.header.Answers) }},
	{"Options.InitUnknown", "--init unknown", aboutValues, func(g given) bool { return g.InitUnknown }},
	{"Header.InitialUnknown", "the header's initial_unknown", aboutValues,
		func(g given) bool { return g.header.InitialUnknown }},
	{"Options.Async", "--async", aboutValues, func(g given) bool { return g.Parse.Async }},

	{"Options.MaxStaleness", "--max-staleness", aboutLevel, func(g given) bool { return g.MaxStaleness != "" }},
	{"Options.Level", "--level", aboutLevel, func(g given) bool { return g.Definitions.Level.Name != "" }},
	{"Options.Oracles", "--oracle", aboutLevel, func(g given) bool { return len(g.Definitions.Oracles) > 0 }},
	{"Options.Oracles", "--oracle none", aboutNoOracles,
		func(g given) bool { return g.Definitions.Oracles != nil && len(g.Definitions.Oracles) == 0 }},
	{"Header.Level", "the header's level", aboutClaim,
		func(g given) bool { return g.header.Level != "" && g.Definitions.Level.Name == "" && g.standsByClaim() }},
	{"Header.Oracles", "the header's oracle", aboutClaim, func(g given) bool {
		namesOne := slices.ContainsFunc(g.header.Oracles, func(name string) bool { return name != "none" })
		return namesOne && g.Definitions.Oracles == nil && g.standsByClaim()
	}},

	{"Options.Level", "--level all", aboutMeasurements, func(g given) bool { return g.Level == definitions.AllLevels }},
	{"Options.Staleness", "--staleness", aboutMeasurements, func(g given) bool { return g.Staleness }},
	{"Options.Anomalies", "--anomalies", aboutMeasurements, func(g given) bool { return g.Anomalies }},
	{"Options.Require", "--require", aboutRequirements,
		func(g given) bool { return !algo.All(g.Require, remark.IsComplete) }}, // every check can be complete
	{"Options.Allow", "--allow", aboutRequirements, func(given) bool { return false }}, // every check can have warnings
	{"Options.Durable", "--durable", aboutDurability, func(g given) bool { return g.Durable }},
	{"Options.Key", "--key", aboutKey, func(g given) bool { return g.Key != nil }},
	{"Options.Ignore", "--ignore", aboutIgnoring, func(g given) bool { return len(g.Ignore) > 0 }},

	{"Options.Engine", "--engine", aboutSearch, func(g given) bool { return cmp.Or(g.Engine.Engine, "auto") != "auto" }},
	{"Options.NoSplit", "--split never", aboutSearch, func(g given) bool { return g.Engine.NoSplit }},

	{"Options.Following", "an option of --follow", aboutFollowing, func(g given) bool { return g.Following }},
}

// takenByAll are the remaining fields, which every check accepts without remark.
var takenByAll = []string{
	// These limit or watch the work. A check that has no use for one still does all that was asked.
	"Options.Budget", "Options.MaxMemory", "Options.Workers", "Options.FailFast", "Options.NoAdvice", "Options.Debug",
	"Options.MaxStates", "Options.Progress", "Options.ViolationFound",
	// The rows of the model, the level and the oracles cover this.
	"Options.Definitions",
	// A Go model overrides these, as an option does.
	"Header.Model", "Header.Initial",
	// Pinyon writes these to keep the defaults of a format.
	"Header.Ties", "Header.HasTies", "Header.Completions", "Header.NilReadAssumed", "Header.LiteralKeys",
	"Header.LacksVersions", "Header.ConvertedFrom", "Header.UnitAssumed", "Header.Untimed", "Header.OrderAssumed",
	"Header.SplitAtTimeouts", "Header.AppliedAnswers",
	// These only describe the recording.
	"Header.Nodes", "Header.Seed", "Header.Source", "Header.Started", "Header.TimeOrigin",
}

// SettingFields lists the fields that the table knows, such as "Options.Level" and "Header.Level".
func SettingFields() []string {
	return append(phrase.Each(settings, func(s setting) string { return s.field }), takenByAll...)
}

// standsByClaim reports whether the user meant the header's level and oracles for the model that is checked. A run
// writes those of the store whatever the model, and otherwise they belong to the header's own model.
func (g given) standsByClaim() bool {
	hasOtherModel := g.Definitions.HasModel() && g.header.Model != "" && g.header.Model != g.Definitions.Model.Name
	return !hasOtherModel && !IsOfRun(g.header)
}

// IsOfRun reports whether the test harness wrote the header.
func IsOfRun(h *history.Header) bool { return strings.HasPrefix(h.Source, "pinyon run:") }
