package settings

// This file has the options of a check, validates them, and resolves the names in them to a model, a level and
// oracles. Package pinyon converts its public Options to these. Messages name an option by its flag, except where
// only a Go program can have set it.

import (
	"cmp"
	"errors"
	"fmt"
	"maps"
	"slices"
	"strings"
	"time"

	"pinyon/consistency"
	"pinyon/engine/history"
	"pinyon/engine/history/importers"
	"pinyon/engine/history/importers/table"
	"pinyon/engine/history/suggest"
	"pinyon/engine/order"
	"pinyon/engine/spec"
	"pinyon/internal/phrase"
	"pinyon/internal/pipeline/definitions"
	"pinyon/internal/pipeline/errs"
	"pinyon/internal/pipeline/hints"
	"pinyon/internal/pipeline/internal/require"
	guessed "pinyon/internal/reading"
	"pinyon/internal/remark"
)

// Options are pinyon.Options, which describes each in full, grouped by the step that reads them. A zero field
// leaves the choice to the header of the history, and then to a default.
type Options struct {
	// The definitions, by name or as the path of a YAML file.
	Model, Level string
	MaxStaleness string // a bound such as "2s" or "3", in place of Level
	Oracles      []string
	Require      []string        // conditions for a pass, such as "ok(put) > 100"
	Durable      bool            // a lost write is a violation
	Allow        []string        // the codes of the warnings that a verdict may have
	Definitions  definitions.Set // definitions that are already loaded; they win over the names

	// How to read the file. Together lists more files of the same run, to be merged with it.
	Parse    importers.Options
	Together []string

	// The reading rules. Ignore names operations to leave out.
	Init                            history.Value
	InitUnknown                     bool
	Ignore                          []string
	NilRead, FailCas, Numeric, Ties string
	ClockError                      *time.Duration
	Answers                         string // what results mean; see reading.ParseAnswers
	// ExactAnswers says that Pinyon itself has encoded the results, so that they need no guess.
	ExactAnswers bool
	// PendingExpires limits how late a pending operation takes effect. A negative value removes the header's limit.
	PendingExpires time.Duration
	Sessions       string // see history.Header.Sessions
	// Unfinished says that the history is still being written, so that a call without a completion has not timed out.
	Unfinished bool

	Engine    consistency.Options // the budget and the algorithm; EngineOptions adds the oracles and the key
	Key       *string             // if not nil, only this key is checked
	Anomalies bool                // count the anomalies by kind
	Staleness bool                // measure how stale the reads were
	NoAdvice  bool                // suggest no relaxed model, other initial value or stricter level
	// Following says that the caller has set options that only package follow takes, which is an error here.
	Following bool

	// ViolationFound, if set, gets a violation as soon as it is known, if other work will delay the result.
	ViolationFound func(*spec.Verdict)

	Verifying   bool             // a proof is being verified, which supplies the level and the oracles
	ClockByNode map[string]int64 // the clock error of each node in nanoseconds, from a proof

	// Resume, if set, replaces the Subject just before the check. Package follow uses it to start the keys in the
	// states that discarded operations left.
	Resume func(*spec.Subject) *spec.Subject

	// EarlierGuess is set for a window of a growing history. It holds what the discarded operations
	// said about the oracles that may be guessed, and is not changed by a check.
	EarlierGuess *hints.OracleGuess
	// FirstCall is the recorded time at which such a history began, or nil if the window still has that call.
	FirstCall *int64
	// IsRound says that the history is one of the many rounds of a stress test, which itself says how much it has tested.
	IsRound bool
	// IsPart says that the caller settles the verdict, since only it knows which warnings hold for the whole history.
	IsPart bool

	Converting     bool      // the history is to be written, and may later be merged, or checked under other options
	SeeksViolation bool      // a check follows, which refuses a disputed result unless it finds one
	TriesUnits     bool      // the check itself finds out whether the unit of the times matters
	Started        time.Time // when the history had been read
}

// Policy returns what the user has said about warnings.
func (o *Options) Policy() remark.Policy { return remark.PolicyOf(o.Require, o.Allow) }

// Refuses reports whether a warning of this kind keeps a history from passing.
func (o *Options) Refuses(kind remark.Kind) bool { return o.Policy().Refuses(kind) }

// SearchAsRequired lets a search use the whole budget, if the warning that it leaves when it gives up would be refused.
func (o *Options) SearchAsRequired() {
	o.Engine.Exhaustive = true
	o.Engine.ExhaustiveFor = o.Policy().RefusesCode
}

// Validate checks everything but the names of definitions.
func (o *Options) Validate() error {
	// --keyed says whether recorded values are pairs [key value], and --engine forces one algorithm.
	for _, c := range []struct{ flag, value, allowed string }{
		{"keyed", ParseKeyed(o.Parse.Keyed).Pairs, "auto, yes, no, field, field:NAME"},
		{"order", o.Parse.Order, "file, time"},
		{"nil-read", o.NilRead, "unknown, absent"},
		{"fail-cas", o.FailCas, "drop, observe"},
		{"numeric", o.Numeric, "exact, equal"},
		{"ties", o.Ties, "concurrent, precede"},
		{"sessions", o.Sessions, "client, process"},
		{"engine", o.Engine.Engine, "auto, search, wing-gong, brute"},
	} {
		if c.value != "" && !slices.Contains(strings.Split(c.allowed, ", "), c.value) {
			return errs.Usagef("--%s: invalid value %q; expected one of %s", c.flag, c.value, c.allowed)
		}
	}
	if o.Engine.MaxStates < 0 || o.Engine.MaxMemory < 0 || o.Engine.Workers < 0 ||
		o.ClockError != nil && *o.ClockError < 0 {
		return errs.Usagef("--max-states, --max-memory, --workers and --clock-error must not be negative")
	}
	for _, text := range o.Require {
		if err := require.Validate(text); err != nil {
			return err
		}
	}
	if err := remark.ValidateAllowed(o.Allow); err != nil {
		return errs.Usagef("%v", err)
	}
	if _, err := guessed.ParseAnswers(o.Answers); err != nil {
		return errs.Usagef("--answer: %v", err)
	}
	if o.Following {
		return errs.Usagef("Options.Following applies only to Follow")
	}
	if o.InitUnknown && o.Init != history.Absent {
		return errs.Usagef("Options.Init and Options.InitUnknown cannot be used together")
	}
	// --map assigns the columns of a table to the parts of an operation, or only renames operations.
	m, err := table.MappingOf(o.Parse)
	if err != nil && !errors.Is(err, table.ErrIncomplete) { // reading refuses that, and a draft completes it
		return errs.Usagef("--map: %v", err)
	}
	if o.Parse.Format == "" {
		return nil
	}
	if m.HasColumns() && o.Parse.Format != "table" {
		return errs.Usagef("--map requires the format table, not %s", o.Parse.Format)
	}
	formats := phrase.Each(importers.Formats(), func(f importers.FormatInfo) string { return f.Name })
	if !slices.Contains(formats, o.Parse.Format) {
		return errs.Usagef("--format: unknown format %q; %s", o.Parse.Format,
			DidYouMean(o.Parse.Format, formats, "expected one of "+strings.Join(formats, ", ")))
	}
	return nil
}

// EngineOptions returns the engine's options for checking v. It returns an error if Options.Key names no key of v.
func (o *Options) EngineOptions(v *history.View, oracles []order.Oracle) (consistency.Options, error) {
	c := o.Engine
	c.Oracles = oracles
	c.NoAdvice = o.NoAdvice
	if o.Key == nil {
		return c, nil
	}
	key := *o.Key
	c.OnlyKey, c.HasOnlyKey = FindKey(key, v.KeyName)
	if c.HasOnlyKey {
		return c, nil
	}
	return c, errs.Usagef("--key: no operation has the key %q; %s", key, DidYouMean(key, v.KeyName, "-v lists the keys"))
}

// DidYouMean suggests the known word that is closest to a mistyped one, or returns otherwise if none is close.
func DidYouMean(word string, known []string, otherwise string) string {
	if near := suggest.Closest(word, known); near != "" {
		return "did you mean " + near + "?"
	}
	return otherwise
}

// Resolve validates the options and loads the definitions that they name. Unless h is nil, it takes the rest from
// h's header.
func (o Options) Resolve(h *history.About) (definitions.Set, error) {
	d := o.Definitions
	// Files has the names of the YAML files that were loaded. Fill adds to it, so it is copied.
	d.Files = map[string]string{}
	maps.Copy(d.Files, o.Definitions.Files)
	// "all" is not a level. The verdict is then for the level of the header, or the default.
	if o.Level == definitions.AllLevels {
		o.Level = ""
	}
	// setStalenessLevel turns MaxStaleness into the name of a level, in o.Level.
	err := cmp.Or(o.Validate(), o.setStalenessLevel())
	if err == nil {
		// Fill loads each definition that d still lacks. Its last argument is the history whose header gave the
		// names, if any.
		err = d.Fill(o.Model, o.Level, o.Oracles, nil)
	}
	if err == nil && h != nil {
		err = d.Fill(h.Header.Model, cmp.Or(h.Header.Level, "linearizable"), h.Header.Oracles, h)
	}
	return d, err
}

// Title names the history at path, with the files of Options.Together.
func (o *Options) Title(path string) string {
	if len(o.Together) > 2 {
		return fmt.Sprintf("%s + %d more files", path, len(o.Together))
	}
	return strings.Join(append([]string{path}, o.Together...), " + ")
}

// FindKey returns the name among known that the user's key means. A history names a key by its label, a short text
// for its value. The user's text may be that label, another spelling of the same value, a string without its
// quotes, or the label as reports print it.
func FindKey(key string, known []string) (string, bool) {
	for _, name := range []string{key, history.ParseLabel(key).Label(), history.String(key).Label()} {
		if slices.Contains(known, name) {
			return name, true
		}
	}
	if i := slices.IndexFunc(known, func(name string) bool { return history.Readable(name) == key }); i >= 0 {
		return known[i], true
	}
	return "", false
}

// setStalenessLevel joins Options.MaxStaleness with any session guarantees in Options.Level, and sets that field to the
// name of the resulting level.
func (o *Options) setStalenessLevel() error {
	if o.MaxStaleness == "" {
		return nil
	}
	level, err := consistency.MaxStaleness(o.MaxStaleness)
	if err != nil {
		return errs.Usagef("--max-staleness: %v", err)
	}
	if o.Level != "" {
		level, err = consistency.MaxStaleness(o.MaxStaleness + "+" + o.Level)
	}
	if given := o.Definitions.Level.Name; err != nil || given != "" && given != level.Name {
		return errs.Usagef("--max-staleness takes the place of the level; it cannot be used with --level, " +
			"unless that is monotonic-reads, read-your-writes or both")
	}
	o.Level = level.Name
	return nil
}
