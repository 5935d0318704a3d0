package pinyon

import (
	"io"
	"time"

	"pinyon/consistency"
	"pinyon/consistency/report"
	"pinyon/engine/history"
	"pinyon/engine/history/importers"
	"pinyon/engine/spec"
	"pinyon/internal/algo"
	"pinyon/internal/pipeline"
	"pinyon/internal/pipeline/follow"
)

// Options say how to read and check a history. They mirror the flags of pinyon
// check, and errors refer to them by those flags. The zero value checks a
// history against what its header claims.
type Options struct {
	// What to check against. Each name is a built-in one or the path of a YAML file.

	Model   string   // may also name an analysis, or several: "inode/*=extent, dir/*=namespace"; see models.Rule
	Level   string   // default "linearizable"; "all" also reports every other level
	Oracles []string // "none" turns off the header's oracles
	// MaxStaleness takes the place of Level, which may only add monotonic-reads, read-your-writes or both.
	// No read may be further behind the acknowledged
	// writes of its key than a duration ("200ms"), a number of writes ("3"), or either ("3,200ms").
	MaxStaleness string
	// Definitions gives any of the three as Go values, which override the names.
	Definitions Definitions
	// Durable makes it a violation if the final reads show that an acknowledged write was lost, even if the level allows
	// that. If they cannot show whether one was, a pass is Vacuous. Follow and recorders refuse it.
	Durable bool
	// Require lists what must have happened for a pass, such as "ok(put) > 100" or
	// "ok during faults". A history that falls short is Vacuous. "complete" also refuses the warnings
	// that otherwise leave a pass alone.
	Require []string
	// Allow has the codes of the warnings to accept, such as "gaps-unchecked". Any other warning that a part of the
	// question was not checked makes a pass Vacuous. One that the verdict depends on something that only the user knows
	// gives an error, of the class ErrMalformed. docs/reference/warnings.md lists the codes.
	Allow []string

	// How to parse a file.

	Format string    // see importers.Formats; default: detected
	Map    string    // the columns of a table, see Mapping in package importers/table
	Keyed  string    // whether values are [key value]: "auto", "yes", "no", or "field" or "field:NAME" for a field of Jepsen's events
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
	Answers     string        // what results mean, as for --answer: "try-lock:0=ok,*=refused"
	Numeric     string        // whether 1 and 1.0 are the same: "exact" or "equal"

	// How to compare times.

	Ties       string         // a return and a call at the same instant: "concurrent" or "precede"
	ClockError *time.Duration // e.g. new(5 * time.Millisecond)
	// PendingExpires assumes that a pending operation, such as a write that timed out, takes effect within this time
	// of its call or never. That makes many histories decidable, but too short a limit blames a correct store.
	// Default: the header's limit, or none; negative: none.
	PendingExpires time.Duration

	// Sessions says whether a timeout ends a session. With "process", the default, it does. With "client", a client's
	// completed calls stay in order across its timeouts.
	Sessions string

	// How to run the check.

	Key       *string       // check only this key, e.g. new("k1")
	Engine    string        // "auto", "search", "wing-gong" or "brute"
	NoSplit   bool          // never check keys separately
	Anomalies bool          // for transactions, also count all anomalies (Report.Census)
	Staleness bool          // also measure how far the reads were behind (Report.Staleness)
	FailFast  bool          // stop at the first violation in key order
	NoAdvice  bool          // skip the checks that only add advice, such as another initial value or a stricter level
	Budget    time.Duration // default consistency.DefaultTimeout; negative: no limit
	MaxStates int64         // per key; default: no limit
	MaxMemory int64         // in bytes; default consistency.DefaultMemory
	Workers   int           // default GOMAXPROCS
	Debug     bool          // verify that the model's steps do not modify their argument
	// Progress is called periodically, by one goroutine at a time.
	Progress func(consistency.Progress)
	// ViolationFound is called as soon as a violation is known, if Anomalies, Staleness or the level "all" ask for
	// more work before the result. It is not called at the same time as Progress.
	ViolationFound func(*spec.Verdict)

	Following Following // only for Follow
}

// Resolve validates the options and loads the definitions they name. Unless h is
// nil, it takes the rest from h's header, whose YAML files must be next to
// h.Path. Checks call it themselves; use it to fail before expensive work.
func (o Options) Resolve(h *history.About) (Definitions, error) {
	d, err := o.internal().Resolve(h)
	return publicDefinitions(d), err
}

// Following has the options of Follow. The functions are called by its goroutine.
type Following struct {
	// KeepGoing carries on after a violation. The result is then the first one.
	KeepGoing bool
	// PendingExpires is the default of Options.PendingExpires. It also assumes that no file
	// is further behind the others than this, or than a minute if that is longer. 0: nothing is assumed.
	PendingExpires time.Duration
	// Violation is called for each violation that does not end the check: under KeepGoing,
	// and, with certain false, if later lines may still explain it.
	Violation func(r *Result, certain bool)
	// Totals is called after each check. If it is set, the lags of reads are measured too.
	Totals func(*report.Stream)

	_ struct{}
}

func (f Following) internal(notice func(string)) follow.Options {
	o := follow.Options{KeepGoing: f.KeepGoing, PendingExpires: f.PendingExpires, Notice: notice, Totals: f.Totals}
	if f.Violation != nil {
		o.Violation = func(r *pipeline.Result, certain bool) { f.Violation(publicResult(r), certain) }
	}
	return o
}

// internal sorts the options by who reads them.
func (o Options) internal() pipeline.Options {
	return pipeline.Options{
		Model: o.Model, Level: o.Level, Oracles: o.Oracles, Definitions: o.Definitions.internal(), Require: o.Require,
		Allow: o.Allow, Durable: o.Durable,
		Parse:    importers.Options{Format: o.Format, Map: o.Map, Keyed: o.Keyed, Order: o.Order, Strict: o.Strict, Async: o.Async, Stdin: o.Stdin},
		Together: o.Together, Init: o.Init, InitUnknown: o.InitUnknown, Ignore: o.Ignore, Answers: o.Answers,
		NilRead: o.NilRead, FailCas: o.FailCas, Numeric: o.Numeric, Ties: o.Ties, ClockError: o.ClockError,
		Following: o.Following.KeepGoing || o.Following.PendingExpires != 0 || o.Following.Violation != nil || o.Following.Totals != nil,
		Key:       o.Key, Anomalies: o.Anomalies, MaxStaleness: o.MaxStaleness, Staleness: o.Staleness,
		NoAdvice: o.NoAdvice, ViolationFound: o.ViolationFound, PendingExpires: o.PendingExpires, Sessions: o.Sessions,
		Engine: consistency.Options{
			Engine: o.Engine, NoSplit: o.NoSplit, FailFast: o.FailFast, Workers: o.Workers, Debug: o.Debug, Progress: o.Progress,
			Timeout: o.Budget, MaxStates: o.MaxStates, MaxMemory: o.MaxMemory,
		},
	}
}

func internalOptions(list []Options) []pipeline.Options {
	return algo.Map(list, Options.internal)
}
