package consistency

import (
	"context"
	"errors"
	"slices"
	"strings"
	"time"

	"pinyon/engine/order"
	"pinyon/engine/solver/txn"
	"pinyon/engine/solver/views"
	"pinyon/engine/spec"
	"pinyon/internal/algo"
	"pinyon/internal/phrase"
)

// implications are pairs of levels: whatever the first allows, the second
// allows. A test holds them to random histories.
var implications = [][2]string{
	{"linearizable", "regular-sequential"},
	{"linearizable", "ordered-sequential"},
	{"linearizable", "regular"},
	{"regular-sequential", "real-time-writes"},
	{"ordered-sequential", "real-time-writes"},
	{"ordered-sequential", "timeline"},
	{"real-time-writes", "sequential"},
	{"real-time-writes", "prefix-linearizable"},
	{"sequential", "prefix-sequential"},
	{"sequential", "per-key-sequential"},
	{"sequential", "causal-memory"},
	{"sequential", "causal-convergence"},
	{"causal-memory", "causal"},
	{"sequential", "pram"}, // causal-memory allows two cas from one value, in two views
	{"causal-convergence", "causal"},
	{"causal-convergence", sessionName},
	{sessionName, "read-your-writes+monotonic-writes"},
	{sessionName, "monotonic-reads"},
	{sessionName, "writes-follow-reads"},
	{"read-your-writes+monotonic-writes", "read-your-writes"},
	{"read-your-writes+monotonic-writes", "monotonic-writes"},
	{"causal", "writes-follow-reads"},
	{"pram", "monotonic-writes"},
	{"per-key-sequential", "read-your-writes"},
	{"per-key-sequential", "monotonic-reads"},
	{"writes-follow-reads", "monotonic-writes"},
	{"regular", "safe"},
	{"regular", "regular-weak"},
	{"regular", "timeline"},
	{"timeline", "prefix-linearizable"},
}

// Implications lists pairs of levels in which the first implies the second. It leaves out the
// pairs that follow from others.
func Implications() [][2]string { return slices.Clone(implications) }

// Implies reports whether the level weaker allows every history that the level stronger allows.
func Implies(stronger, weaker string) bool {
	if stronger == weaker {
		return true
	}
	if IsIsolation(stronger) && IsIsolation(weaker) {
		return txn.LevelNamed(stronger).Implies(*txn.LevelNamed(weaker))
	}
	if strings.Contains(stronger+weaker, "+") { // the list has only one conjunction of several
		if more, fewer := guaranteesOf(stronger), guaranteesOf(weaker); fewer != 0 && fewer&^more == 0 {
			return true
		}
	}
	return slices.ContainsFunc(implications, func(p [2]string) bool { return p[0] == stronger && Implies(p[1], weaker) })
}

// Ladder is what every level says of one history.
type Ladder struct {
	Rungs []Rung
	// Strongest are the levels that allow the history and that no stronger one
	// with a verdict allows.
	Strongest []string
	// SmallestK is the least k for which bounded staleness by versions allows
	// it, SmallestT the least bound in time; 0 and -1: none was found, for the
	// reasons NoK and NoT.
	SmallestK int
	SmallestT time.Duration
	NoK, NoT  string
	// Oracles are the names of those that held for the bounds; Rung.Oracles says
	// it of the levels.
	Oracles []string
	// Staleness says how stale the reads were; nil: NoStaleness says why not.
	Staleness   *Staleness
	NoStaleness string
}

// Rung is one level's verdict.
type Rung struct {
	Level  string
	Kind   spec.Kind
	States int64
	// By names the level that settled it without a check.
	By string
	// Reason is why there is no verdict: a budget, a model that the level cannot
	// judge, or why nothing was tested.
	Reason string
	// Undecided: with a greater budget there may be a verdict.
	Undecided bool
	// Oracles are the names of those that the level was strengthened by.
	Oracles []string
}

// Climb checks s at every level that has no parameters, finds the smallest bounds in versions and
// in time at which bounded staleness holds, and measures how stale the reads were. For
// transactions, it also checks the isolation levels.
//
// The options apply to each check, but only levels that accept oracles get them. Staleness is
// measured by real time alone.
func Climb(ctx context.Context, s *spec.Subject, o Options) (*Ladder, error) {
	if s.Transactional {
		return climbTransactions(ctx, s, o)
	}
	l, err := climbSingleOperations(ctx, s, o)
	if err != nil || s.Groups == nil {
		return l, err
	}
	iso, err := ClimbIsolation(ctx, s, o) // for the transactions among the other operations
	if err != nil {
		return nil, err
	}
	l.Rungs, l.Strongest = append(l.Rungs, iso.Rungs...), append(l.Strongest, iso.Strongest...)
	return l, nil
}

func climbSingleOperations(ctx context.Context, s *spec.Subject, o Options) (*Ladder, error) {
	l := &Ladder{SmallestT: -1, Oracles: oracleNames(o)}
	for _, name := range levelsWithoutParameters() {
		rung, err := l.ask(ctx, s, name, o)
		if err != nil {
			return nil, err
		}
		l.Rungs = append(l.Rungs, rung)
	}
	l.fillStrongest()
	if err := l.measure(ctx, s, o); err != nil {
		return nil, err
	}
	return l, l.bounds(ctx, s, o)
}

func oracleNames(o Options) []string {
	return phrase.Each(o.Oracles, func(o order.Oracle) string { return o.Name })
}

// measure fills in the staleness, or why there is none.
func (l *Ladder) measure(ctx context.Context, s *spec.Subject, o Options) (err error) {
	if s.View.NoRealTime() {
		l.NoStaleness = noTimesReason
		return nil
	}
	o.Oracles = nil // the search for the smallest bounds starts from these ages, and not every bound takes an oracle
	l.Staleness, err = MeasureStaleness(ctx, s, o)
	if errors.Is(err, ErrNoSight) || errors.Is(err, spec.ErrCannotTell) || err != nil && ctx.Err() != nil {
		l.NoStaleness, err = err.Error(), nil
	}
	return err
}

// levelsWithoutParameters are the levels without parameters, stronger ones first.
func levelsWithoutParameters() (names []string) {
	for _, f := range singleFamilies {
		if f.params == "" {
			names = append(names, f.name)
		}
	}
	algo.SortStableFunc(names, func(a, b string) int { return reach(b) - reach(a) })
	return names
}

// reach counts the levels that a level implies.
func reach(name string) (n int) {
	for _, f := range singleFamilies {
		if Implies(name, f.name) {
			n++
		}
	}
	return n
}

func (l *Ladder) ask(ctx context.Context, s *spec.Subject, name string, o Options) (Rung, error) {
	r := Rung{Level: name}
	if l.verdictAt("linearizable") == spec.Vacuous && !s.View.NoRealTime() { // the first rung; no weaker one tests more
		r.Kind, r.Reason = spec.Vacuous, l.Rungs[0].Reason
		return r, nil
	}
	level, _ := LookupLevel(name)
	plain := len(o.Oracles) == 0 || !level.takesOracles()
	if plain && !o.HasOnlyKey { // what one key alone allows implies nothing
		for _, done := range l.Rungs {
			if done.Kind == spec.Consistent && Implies(done.Level, name) {
				r.Kind, r.By = spec.Consistent, done.Level
				return r, nil
			}
		}
	}
	o.Mute, o.ladder = true, l
	return checkRung(ctx, s, name, o)
}

// checkRung checks one level; a level that cannot judge this model is a rung
// without a verdict.
func checkRung(ctx context.Context, s *spec.Subject, name string, o Options) (Rung, error) {
	r := Rung{Level: name, Kind: spec.Unknown}
	level, err := LookupLevel(name)
	if err != nil {
		return r, err
	}
	if !level.takesOracles() {
		o.Oracles = nil
	}
	r.Oracles = oracleNames(o)
	v := o.knownVerdictAt(name)
	if v == nil {
		v, err = CheckSubject(ctx, s, level, o)
	}
	switch {
	case errors.Is(err, views.ErrModel), errors.Is(err, spec.ErrCannotTell), errors.Is(err, ErrLearns):
		r.Reason = strings.TrimPrefix(err.Error(), "level "+name+": ")
		return r, nil
	case err != nil:
		return r, err
	}
	if r.Reason = level.Misplaced(s.View, v); r.Reason != "" {
		return r, nil
	}
	// A rung has no warnings, and other rungs are derived from a pass.
	if LeavesResultsUnchecked(v) {
		r.Reason = "no violation was found, but " + uncheckedBrief
		return r, nil
	}
	r.Kind, r.Undecided = v.Kind, v.Kind == spec.Unknown
	for _, p := range v.Parts {
		r.States += p.States
		if (p.Kind == spec.Unknown || v.Kind == spec.Vacuous) && r.Reason == "" {
			r.Reason = p.Reason
		}
	}
	return r, nil
}

// knownVerdictAt returns Known if it is of this level.
func (o Options) knownVerdictAt(level string) *spec.Verdict {
	if o.Known == nil || o.Known.Level != strings.Join(append(oracleNames(o), level), "-") {
		return nil
	}
	return o.Known
}

func (l *Ladder) fillStrongest() {
	for _, r := range l.Rungs {
		if r.Kind != spec.Consistent {
			continue
		}
		if !slices.ContainsFunc(l.Rungs, func(o Rung) bool {
			equal := Implies(r.Level, o.Level) && !slices.Contains(l.Strongest, o.Level) // of equal levels, the first is named
			return o.Kind == spec.Consistent && !equal && len(o.Oracles) >= len(r.Oracles) && Implies(o.Level, r.Level)
		}) {
			l.Strongest = append(l.Strongest, r.Level)
		}
	}
}

// verdictAt is the verdict of a level.
func (l *Ladder) verdictAt(level string) spec.Kind {
	for _, r := range l.Rungs {
		if r.Level == level {
			return r.Kind
		}
	}
	return spec.Unknown
}
