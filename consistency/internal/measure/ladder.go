package measure

import (
	"context"
	"errors"
	"slices"
	"strings"
	"time"

	"pinyon/consistency/internal/levels"
	"pinyon/consistency/internal/question"
	"pinyon/consistency/internal/strategy"
	"pinyon/engine/order"
	"pinyon/engine/solver/views"
	"pinyon/engine/spec"
	"pinyon/internal/phrase"
	"pinyon/internal/remark"
)

// Ladder is what every level says of one history.
type Ladder struct {
	Rungs []Rung
	// Strongest are the levels that allow the history and that no stronger one
	// with a verdict allows.
	Strongest []string
	// Swapped is the notice that the level session holds only if writes ignore real time, or "".
	Swapped string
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
	// Unchecked says what the pass has left unchecked, or is "".
	Unchecked string
	// Undecided: with a greater budget there may be a verdict.
	Undecided bool
	// Oracles are the names of those that the level was strengthened by.
	Oracles []string
}

// Climb implements consistency.Climb.
func Climb(ctx context.Context, s *spec.Subject, o strategy.Options) (*Ladder, error) {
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

// LevelsToClimb implements consistency.LevelsToClimb.
func LevelsToClimb(s *spec.Subject) []string {
	if s.Transactional || s.Groups != nil {
		return append(levels.WithoutParameters(), isolationLevels()...)
	}
	return levels.WithoutParameters()
}

func climbSingleOperations(ctx context.Context, s *spec.Subject, o strategy.Options) (*Ladder, error) {
	l := &Ladder{SmallestT: -1, Oracles: oracleNames(o)}
	names := levels.WithoutParameters()
	// A bound implies timeline, which is much harder to check.
	names = slices.Insert(names, slices.Index(names, "timeline"), levels.WithBound(o.Bound)...)
	for _, name := range names {
		rung, err := l.ask(ctx, s, name, o)
		if err != nil {
			return nil, err
		}
		l.Rungs = append(l.Rungs, rung)
	}
	l.fillStrongest()
	l.findSwapped(ctx, s, o)
	if err := l.measure(ctx, s, o); err != nil {
		return nil, err
	}
	return l, l.bounds(ctx, s, o)
}

// findSwapped fills in Swapped. The checks of the rungs give no notices.
func (l *Ladder) findSwapped(ctx context.Context, s *spec.Subject, o strategy.Options) {
	if l.verdictAt("session") != spec.Consistent || l.verdictAt("real-time-writes") == spec.Consistent {
		return
	}
	session, _ := levels.LookupLevel("session")
	if v, err := strategy.CheckSubject(ctx, s, session, o); err == nil {
		if i := slices.IndexFunc(v.Remarks, remark.WritesAgainstTime.Is); i >= 0 {
			l.Swapped = v.Remarks[i].Text
		}
	}
}

func oracleNames(o strategy.Options) []string {
	return phrase.Each(o.Oracles, func(o order.Oracle) string { return o.Name })
}

// measure fills in the staleness, or why there is none.
func (l *Ladder) measure(ctx context.Context, s *spec.Subject, o strategy.Options) (err error) {
	if s.View.NoRealTime() {
		l.NoStaleness = question.NoTimesReason
		return nil
	}
	o.Oracles = nil // the search for the smallest bounds starts from these ages, and not every bound takes an oracle
	l.Staleness, err = MeasureStaleness(ctx, s, o)
	if errors.Is(err, ErrNoSight) || errors.Is(err, spec.ErrCannotTell) || err != nil && ctx.Err() != nil {
		l.NoStaleness, err = err.Error(), nil
	}
	return err
}

func (l *Ladder) ask(ctx context.Context, s *spec.Subject, name string, o strategy.Options) (Rung, error) {
	r := Rung{Level: name}
	if l.verdictAt("linearizable") == spec.Vacuous && !s.View.NoRealTime() { // the first rung; no weaker one tests more
		r.Kind, r.Reason = spec.Vacuous, l.Rungs[0].Reason
		return r, nil
	}
	level, _ := levels.LookupLevel(name)
	plain := len(o.Oracles) == 0 || !level.TakesOracles()
	if plain && !o.HasOnlyKey { // what one key alone allows implies nothing
		for _, done := range l.Rungs {
			if done.Kind == spec.Consistent && (levels.Implies(done.Level, name) || levels.ImpliesByPromise(done.Level, name)) {
				r.Kind, r.By = spec.Consistent, done.Level
				if len(done.Oracles) == 0 { // this rung has none, so it does not matter what an oracle has left out
					r.Unchecked = done.Unchecked
				}
				return r, nil
			}
		}
	}
	o = strategy.ForLadder(o, l.verdictAt("linearizable") == spec.Violation)
	return checkRung(ctx, s, name, o)
}

// checkRung checks one level; a level that cannot judge this model is a rung
// without a verdict.
func checkRung(ctx context.Context, s *spec.Subject, name string, o strategy.Options) (Rung, error) {
	r := Rung{Level: name, Kind: spec.Unknown}
	level, err := levels.LookupLevel(name)
	if err != nil {
		return r, err
	}
	if !level.TakesOracles() {
		o.Oracles = nil
	}
	r.Oracles = oracleNames(o)
	v := knownVerdictAt(o, name)
	if v == nil {
		v, err = checkBestVariant(ctx, s, level, o)
	}
	switch {
	case errors.Is(err, views.ErrModel), errors.Is(err, spec.ErrCannotTell), errors.Is(err, question.ErrLearns):
		r.Reason = strings.TrimPrefix(err.Error(), "level "+name+": ")
		return r, nil
	case err != nil:
		return r, err
	}
	// Such a pass does not show that the level holds, and other rungs would be derived from it.
	if question.LeavesResultsUnchecked(v) {
		r.Reason = "no violation was found, but " + question.UncheckedBrief
		return r, nil
	}
	if remark.RowCountsMissing.In(v.Remarks) { // nor does such a violation show that it fails
		r.Reason = "it fails if each delete and update found its row, which some do not say"
		return r, nil
	}
	if v.Kind == spec.Consistent {
		// A limit on pending writes is meant only for the levels with real time.
		isMet := func(c spec.Clause) bool { return c.Unchecked == "" || c.Kind == spec.ClauseExpiry }
		open := slices.DeleteFunc(slices.Clone(v.Clauses), isMet)
		r.Unchecked = phrase.Join(open, "; ", func(c spec.Clause) string { return c.Unchecked })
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

// checkBestVariant checks the subject that o.VariantAt chooses, or else s.
func checkBestVariant(
	ctx context.Context, s *spec.Subject, level levels.Level, o strategy.Options,
) (*spec.Verdict, error) {
	if o.VariantAt != nil {
		if variant := o.VariantAt(level.Name, o.Oracles); variant != nil {
			if v, err := strategy.CheckSubject(ctx, variant, level, o); !errors.Is(err, question.ErrLearns) {
				return v, err
			}
		}
	}
	return strategy.CheckSubject(ctx, s, level, o)
}

// knownVerdictAt returns Known if it is of this level.
func knownVerdictAt(o strategy.Options, level string) *spec.Verdict {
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
		implies := levels.Implies
		if len(r.Oracles) > 0 {
			implies = levels.ImpliesWithOracles
		}
		if !slices.ContainsFunc(l.Rungs, func(o Rung) bool {
			equal := levels.Implies(r.Level, o.Level) && !slices.Contains(l.Strongest, o.Level) // of equal levels, the first is named
			isStronger := implies(o.Level, r.Level) || levels.ImpliesByPromise(o.Level, r.Level)
			return o.Kind == spec.Consistent && !equal && len(o.Oracles) >= len(r.Oracles) && isStronger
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
