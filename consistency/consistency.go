package consistency

import (
	"context"
	"errors"
	"time"

	"pinyon/engine/history"
	"pinyon/engine/order"
	"pinyon/engine/solver/converge"
	"pinyon/engine/solver/txn"
	"pinyon/engine/solver/views"
	"pinyon/engine/spec"
)

// A Level is a named consistency guarantee: which operations must precede which, and which sequences are legal.
// Get a built-in one from [LookupLevel], or define your own by setting at least Name and Order.
type Level struct {
	Name string // with its parameters: "bounded-staleness:k=3"
	// Order adds the level's hard (and soft) order for the operations of v.
	Order func(v *history.View, r *order.Rules) error
	// Validity is what a legal sequence is; by default, each output must fit the model.
	Validity spec.Validity
	// Local: a history is allowed exactly when each key's part is, so it may be
	// split by key. A level that is not local is never split.
	Local bool

	// For `pinyon levels` and docs/reference/levels.md.
	Doc      string // the definition
	Source   string // paper, section
	WhyLocal string // the reason for Local

	timed    bool           // a bound in time: times must run forwards even where lines are the clock
	views    decideViews    // a level without a single order
	evidence views.Evidence // what a linearization turns into at such a level
	// A level per operation: what each is promised, and the text of its file.
	entitled func(v *history.View, i int32) Entitlement
	text     string

	settling *converge.Settling // which reads the level eventual compares; nil at other levels

	isolation *txn.Level // what the level means for transactions, or nil
	notice    string     // for every verdict

	bound          *history.Lag // on how far a read lags behind its key, or nil
	isMaxStaleness bool         // it is MaxStaleness

	// window is set if a read may see any of the last few versions; see hinted_reads.go.
	window *versionWindow
	// freeReads marks the reads that may return anything, or is nil if the level has none.
	freeReads func(v *history.View) []bool

	all    []Level // a level that is all of these, each with an order of its own
	spans  bool    // the validity counts over all keys: orders of single keys do not merge
	prefix bool    // a cut of an allowed history is allowed, so the first bad return exists

	_ struct{}
}

// Options tune a check; the zero value uses the defaults.
type Options struct {
	Oracles    []order.Oracle
	Engine     string        // "" or "auto", "search" (or "sweep"), "wing-gong", "brute"
	MaxStates  int64         // 0: no limit; per key at levels that are split
	MaxMemory  int64         // bytes; 0: half of what the machine or its cgroup allows
	Timeout    time.Duration // 0: 60 s; negative: none
	Workers    int           // 0: GOMAXPROCS
	NoSplit    bool          // one verdict for all keys, whatever the level; engines but auto then look at no key alone
	FailFast   bool          // stop at the first violation in key order
	OnlyKey    string        // check this key only ("" all); see HasOnlyKey
	HasOnlyKey bool
	Debug      bool // check that steps leave their argument alone
	Mute       bool // verdicts and proofs alone, no explanations, which can take longer than the verdict
	NoAdvice   bool // after a pass, skip the further checks that can only add a notice about a stricter level
	// Progress, where set, is called now and then from one goroutine.
	Progress func(Progress)
	// Known, where set, is a verdict of CheckSubject for the same history and options, at a
	// built-in level. Climb and CountAnomalies do not repeat that check.
	Known *spec.Verdict
	// Stricter, where set, is a verdict of CheckSubject for the same history and level, under oracles that allow no
	// more than these do. If keys are decided apart, those that passed there are not checked again.
	Stricter *spec.Verdict

	ladder *Ladder // the check is for a rung of it, and needs no evidence

	_ struct{}
}

// Progress is how far a check has come.
type Progress struct {
	PartsDone, Parts int
	States           int64
	Memory           int64 // bytes held by searches
	Elapsed          time.Duration
}

// Check decides whether h was possible under m at level. An error means that there is no
// verdict: the history is malformed, the model or the level is unusable, a user's function
// panicked, or an oracle failed.
func Check[S, In, Out any](ctx context.Context, h *history.Of[In, Out], m spec.Model[S, In, Out], level Level, o Options) (*spec.Verdict, error) {
	if h == nil {
		return nil, errors.New("the history is nil")
	}
	view, err := history.ValidView(h)
	if err != nil {
		return nil, err
	}
	s, err := spec.EraseView(h, view, m)
	if err != nil {
		return nil, err
	}
	return CheckSubject(ctx, s, level, o)
}

// HasSingleOrder reports whether l asks for one order of the operations, which includes the commit order of an
// isolation level. A level such as causal does not, because its processes may see different orders.
func (l Level) HasSingleOrder() bool { return l.views == nil && !l.IsEventual() }
