package pinyon

import (
	"io"
	"slices"
	"strings"
	"time"

	"pinyon/consistency"
	"pinyon/engine/history"
	"pinyon/engine/history/importers"
	"pinyon/engine/history/suggest"
	"pinyon/engine/order"
)

// Options say how to read and check a history. They mirror the flags of pinyon
// check, and errors refer to them by those flags. The zero value checks a
// history against what its header claims.
type Options struct {
	// What to check against. Each name is a built-in one or the path of a YAML file.

	Model   string   // may also name an analysis, or several: "inode/*=extent, dir/*=namespace"; see models.Rule
	Level   string   // default "linearizable"; "all" also reports every other level
	Oracles []string // "none" turns off the header's oracles
	// Definitions gives any of the three as Go values, which override the names.
	Definitions Definitions
	// Require lists what must have happened for a pass, such as "ok(put) > 100" or
	// "ok during faults". A history that falls short is Vacuous.
	Require []string

	// How to parse a file.

	Format string    // see importers.Formats; default: detected
	Map    string    // the columns of a table, see importers.ParseMapping
	Keyed  string    // whether values are [key value]: "auto", "yes" or "no"
	Order  string    // what orders events: "file" or "time"
	Strict bool      // reject a process that continues after a pending operation
	Stdin  io.Reader // what the path "-" reads; default os.Stdin

	// Together lists more files of the same run, which are merged by their times.
	Together []string

	// How to decode recorded values.

	Init        history.Value // the initial value
	InitUnknown bool          // --init unknown: the objects may start in any state
	Ignore      []string      // names of operations to leave out; * matches any string
	Async       bool          // accept a process with several calls in flight
	NilRead     string        // what a read of null means: "unknown" or "absent"
	FailCas     string        // what to do with a failed compare-and-set: "drop" or "observe"
	Numeric     string        // whether 1 and 1.0 are the same: "exact" or "equal"

	// How to compare times.

	Ties       string         // a return and a call at the same instant: "concurrent" or "precede"
	ClockError *time.Duration // e.g. new(5 * time.Millisecond)

	// How to run the check.

	Key       *string       // check only this key, e.g. new("k1")
	Engine    string        // "auto", "search", "sweep", "wing-gong" or "brute"
	NoSplit   bool          // never check keys separately
	Anomalies bool          // for transactions, also count all anomalies (Report.Census)
	FailFast  bool          // stop at the first violation in key order
	Budget    time.Duration // default consistency.DefaultTimeout; negative: no limit
	MaxStates int64         // per key; default: no limit
	MaxMemory int64         // in bytes; default consistency.DefaultMemory
	Workers   int           // default GOMAXPROCS
	Debug     bool          // verify that the model's steps do not modify their argument
	// Progress is called periodically, by one goroutine at a time.
	Progress func(consistency.Progress)

	verifying   bool             // a proof has the level and oracles
	clockByNode map[string]int64 // from a proof
	content     io.Reader        // from Follow: the file so far
}

// allLevels is the Level that reports every level. The verdict is that of the
// level the history claims.
const allLevels = "all"

// validate checks everything but the names of definitions.
func (o *Options) validate() error {
	for _, c := range []struct{ flag, value, allowed string }{
		{"keyed", o.Keyed, "auto, yes, no"},
		{"order", o.Order, "file, time"},
		{"nil-read", o.NilRead, "unknown, absent"},
		{"fail-cas", o.FailCas, "drop, observe"},
		{"numeric", o.Numeric, "exact, equal"},
		{"ties", o.Ties, "concurrent, precede"},
		{"engine", o.Engine, "auto, search, sweep, wing-gong, brute"},
	} {
		if c.value != "" && !slices.Contains(strings.Split(c.allowed, ", "), c.value) {
			return usagef("--%s: invalid value %q; expected one of %s", c.flag, c.value, c.allowed)
		}
	}
	if o.MaxStates < 0 || o.MaxMemory < 0 || o.Workers < 0 || o.ClockError != nil && *o.ClockError < 0 {
		return usagef("--max-states, --max-memory, --workers and --clock-error must not be negative")
	}
	for _, text := range o.Require {
		if _, err := parseRequirement(text); err != nil {
			return err
		}
	}
	if o.InitUnknown && o.Init != history.Absent {
		return usagef("Options.Init and Options.InitUnknown cannot be used together")
	}
	if o.Map != "" {
		m, err := importers.ParseMapping(o.Map)
		if err != nil {
			return usagef("--map: %v", err)
		}
		if m.HasColumns() && o.Format != "" && o.Format != "table" {
			return usagef("--map requires the format table, not %s", o.Format)
		}
	}
	if o.Format == "" {
		return nil
	}
	formats := names(importers.Formats(), func(f importers.FormatInfo) string { return f.Name })
	if !slices.Contains(formats, o.Format) {
		return usagef("--format: unknown format %q; %s", o.Format, didYouMean(o.Format, formats, "expected one of "+strings.Join(formats, ", ")))
	}
	return nil
}

// setting is an option and whether it is in use.
type setting struct {
	name string
	set  bool
}

// parsing lists the settings that need a file.
func (o *Options) parsing() []setting {
	return []setting{
		{"Options.Format", o.Format != ""}, {"Options.Map", o.Map != ""}, {"Options.Keyed", o.Keyed != "" && o.Keyed != "auto"},
		{"Options.Order", o.Order != ""}, {"Options.Strict", o.Strict}, {"Options.Stdin", o.Stdin != nil},
		{"Options.Together", len(o.Together) > 0},
	}
}

// decoding lists the settings that need recorded values.
func (o *Options) decoding(h *history.Header) []setting {
	return []setting{
		{"Options.Model", o.Definitions.hasModel()}, {"Options.Init", o.Init != history.Absent}, {"Options.Numeric", o.Numeric == "equal"},
		{"Options.NilRead", o.NilRead == "unknown"}, {"Header.NilRead", o.NilRead == "" && h.NilRead == "unknown"},
		{"Options.FailCas", o.FailCas == "observe"}, {"Header.FailCas", o.FailCas == "" && h.FailCas == "observe"},
		{"Options.InitUnknown", o.InitUnknown}, {"Header.InitialUnknown", h.InitialUnknown}, {"Options.Ignore", len(o.Ignore) > 0},
		{"Options.Async", o.Async},
	}
}

// unsupported rejects a setting that would otherwise be silently ignored.
func unsupported(what string, settings []setting) error {
	for _, s := range settings {
		if s.set {
			return usagef("%s does not apply to %s; remove it or use CheckFile", s.name, what)
		}
	}
	return nil
}

// engine returns the engine's options for checking v.
func (o *Options) engine(v *history.View, oracles []order.Oracle) (consistency.Options, error) {
	c := consistency.Options{
		Oracles: oracles, Engine: o.Engine, MaxStates: o.MaxStates, MaxMemory: o.MaxMemory, Timeout: o.Budget,
		Workers: o.Workers, NoSplit: o.NoSplit, FailFast: o.FailFast, Debug: o.Debug, Progress: o.Progress,
	}
	if o.Key == nil {
		return c, nil
	}
	key := *o.Key
	if c.OnlyKey, c.HasOnlyKey = findKey(key, v.KeyName); c.HasOnlyKey {
		return c, nil
	}
	return c, usagef("--key: no operation has the key %q; %s", key, didYouMean(key, v.KeyName, "-v lists the keys"))
}

func didYouMean(word string, known []string, otherwise string) string {
	if near := suggest.Closest(word, known); near != "" {
		return "did you mean " + near + "?"
	}
	return otherwise
}

func names[T any](list []T, name func(T) string) (all []string) {
	for _, x := range list {
		all = append(all, name(x))
	}
	return all
}
