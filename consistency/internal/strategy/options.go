package strategy

import (
	"cmp"
	"context"
	"runtime"
	"time"

	"pinyon/consistency/internal/levels"
	"pinyon/consistency/internal/question"
	"pinyon/engine/budget"
	"pinyon/engine/history"
	"pinyon/engine/order"
	"pinyon/engine/spec"
)

// Options tune a check; the zero value uses the defaults.
type Options struct {
	Oracles    []order.Oracle
	Engine     string        // "" or "auto", "search", "wing-gong", "brute"
	MaxStates  int64         // 0: no limit; per key at levels that are split
	MaxMemory  int64         // bytes; 0: half of what the machine or its cgroup allows
	Timeout    time.Duration // 0: 60 s; negative: none
	Workers    int           // 0: GOMAXPROCS, but at least 64 for a model program with batches
	NoSplit    bool          // one verdict for all keys, whatever the level; engines but auto then look at no key alone
	FailFast   bool          // stop at the first violation in key order
	OnlyKey    string        // check this key only ("" all); see HasOnlyKey
	HasOnlyKey bool
	Debug      bool // check that steps leave their argument alone
	Mute       bool // verdicts and proofs alone, no explanations, which can take longer than the verdict
	NoAdvice   bool // after a pass, skip the further checks that can only add a notice about a stricter level
	// Allow is only for Check. It has the codes of the warnings with which a history may pass.
	Allow []string
	// Exhaustive lets a search use the whole budget where it would otherwise give up, and leave the pass with a
	// warning that something was not checked. If the budget runs out, the verdict is unknown.
	Exhaustive bool
	// ExhaustiveFor, where set, limits Exhaustive to the searches that may remove a warning for whose code it returns true.
	ExhaustiveFor func(code string) bool
	// Progress, where set, is called now and then from one goroutine.
	Progress func(Progress)
	// Known, where set, is a verdict of CheckSubject for the same history and options, at a
	// built-in level. Climb and CountAnomalies do not repeat that check.
	Known *spec.Verdict
	// Stricter, where set, is a verdict of CheckSubject for the same history and level, under oracles that allow no
	// more than these do. If keys are decided apart, those that passed there are not searched again. Their orders are
	// tested first, so any other verdict on this history only wastes that test.
	Stricter *spec.Verdict

	// VariantAt is only for Climb, and may be nil. It returns the history under a variant of the model that suits a
	// level and its oracles better, or nil. A variant that the level refuses with ErrLearns is not used.
	VariantAt func(level string, oracles []order.Oracle) *spec.Subject

	// Bound is only for Climb, and may be nil. It adds the level max-staleness with this bound, alone and with its
	// session guarantees.
	Bound *history.Lag

	// See ForLadder.
	isRung, isNotLinearizable bool
	// See PreferringFreshReads.
	prefersFreshReads bool

	_ struct{}
}

// IsExhaustiveFor reports whether a search that may remove the warning with this code can use the whole budget.
func (o *Options) IsExhaustiveFor(code string) bool {
	return o.Exhaustive && (o.ExhaustiveFor == nil || o.ExhaustiveFor(code))
}

// Progress is how far a check has come.
type Progress struct {
	PartsDone, Parts int
	States           int64
	Memory           int64 // bytes held by searches
	Elapsed          time.Duration
	// Suspect is a sentence about the latest spec.Suspect of a key that is still undecided, or "".
	Suspect string
	// Purpose is "" unless this is a further check, which Pinyon makes by itself. It then completes "checking again, ".
	Purpose string
}

// DefaultTimeout, 60 seconds, is the time limit of a check whose Options set none.
const DefaultTimeout = 60 * time.Second

// ForLadder returns o for one of many checks of a history, at different levels, which need no evidence.
func ForLadder(o Options, isNotLinearizable bool) Options {
	o.Mute = true
	o.isRung = true
	o.isNotLinearizable = isNotLinearizable
	return o
}

// PreferringFreshReads returns o for a check at max-staleness whose bound may be far greater than most reads need. In
// place of trying linearizability, the check first looks for an order whose reads miss few writes.
func PreferringFreshReads(o Options) Options {
	o.prefersFreshReads = true
	o.isNotLinearizable = true
	return o
}

// ExpectingViolation returns o for a check at max-staleness that tries neither of those two ways to a quick pass.
func ExpectingViolation(o Options) Options {
	o.prefersFreshReads = false
	o.isNotLinearizable = true
	return o
}

// WithDefaults returns o with a default in each limit that is not set.
func WithDefaults(o Options) Options {
	if !o.HasOnlyKey {
		o.OnlyKey = ""
	}
	if o.Workers <= 0 {
		o.Workers = runtime.GOMAXPROCS(0)
	}
	o.MaxMemory = cmp.Or(o.MaxMemory, budget.DefaultLimit)
	o.Timeout = cmp.Or(o.Timeout, DefaultTimeout)
	return o
}

// Start separates the options that give a check its meaning from its limits. It builds the question from the first,
// and starts a budget with the second. Unless there is an error, the caller must call end.
func Start(
	ctx context.Context, s *spec.Subject, level levels.Level, o Options,
) (q *question.Question, b budget.Budget, end func(), err error) {
	started := time.Now()
	o = WithDefaults(o)
	terms := question.Terms{Subject: s, Level: level, Oracles: o.Oracles, Debug: o.Debug}
	terms.Stop = func() bool { return ctx.Err() != nil || o.Timeout > 0 && time.Since(started) > o.Timeout }
	if o.HasOnlyKey {
		terms.OnlyKey = new(o.OnlyKey)
	}
	if q, err = question.New(terms); err != nil {
		return nil, b, nil, err
	}
	left := o.Timeout
	if left > 0 { // the level and the oracles have taken some
		left = max(left-time.Since(started), time.Nanosecond)
	}
	b, end = budget.Start(ctx, left, o.MaxStates, o.MaxMemory)
	b.SetStepWork(s.StepWork())
	return q, b, end, nil
}
