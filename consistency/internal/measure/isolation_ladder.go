package measure

// This file checks a history of transactions at every isolation level, for --level all. A pass at one level
// implies a pass at all weaker ones, and a violation implies one at all stronger levels. So only a few levels are
// really checked, and the other verdicts are derived.

import (
	"context"
	"slices"

	"pinyon/consistency/internal/levels"
	"pinyon/consistency/internal/question"
	"pinyon/consistency/internal/strategy"
	"pinyon/engine/solver/txn"
	"pinyon/engine/spec"
	"pinyon/internal/phrase"
)

// firstAsked are checked before the other levels, because their verdicts tend to imply the most others.
var firstAsked = []string{
	"strong-session-serializable", "strict-serializable", "strong-snapshot-isolation", "read-atomic",
	"strong-session-snapshot-isolation", "transactional-prefix",
}

// ClimbIsolation is Climb for the isolation levels alone. It fills in Rungs, in the order of txn.Levels with
// stronger levels first, and Strongest: the levels that hold, and that no other such level implies. known are
// verdicts that the caller already has.
func ClimbIsolation(ctx context.Context, s *spec.Subject, o strategy.Options, known ...Rung) (*Ladder, error) {
	return climbIsolation(s, o, known, func(level string, o strategy.Options) (Rung, error) {
		return checkRung(ctx, s, level, o)
	})
}

// ClimbIsolationBriefly implements consistency.ClimbIsolationBriefly.
func ClimbIsolationBriefly(
	ctx context.Context, s *spec.Subject, o strategy.Options, allowance int64, known ...Rung,
) (*Ladder, error) {
	withoutSearch := 2000 + int64(s.View.N)
	return climbIsolation(s, o, known, func(level string, o strategy.Options) (Rung, error) {
		o.MaxStates = min(o.MaxStates, withoutSearch+allowance/2)
		r, err := checkRung(ctx, s, level, o)
		allowance = max(0, allowance-r.States)
		return r, err
	})
}

func isolationLevels() []string {
	return phrase.Each(txn.Levels, func(l txn.Level) string { return l.Name })
}

// climbIsolation is ClimbIsolation, with the function that checks one level.
func climbIsolation(
	s *spec.Subject, o strategy.Options, known []Rung, check func(level string, o strategy.Options) (Rung, error),
) (*Ladder, error) {
	// SmallestT is the least bound on staleness that holds, and -1 says that none was found. A rung with an empty
	// Level has no verdict yet.
	l := &Ladder{SmallestT: -1, Rungs: make([]Rung, len(txn.Levels))}
	implies := levels.Implies
	if len(o.Oracles) > 0 && !s.Transactional {
		implies = levels.ImpliesWithOracles
	}
	if len(o.Oracles) > 0 && s.View.Hints["start_ts"] != nil {
		implies = withStartTimestamps(implies)
	}
	for _, r := range known {
		l.recordIsolationVerdict(implies, r)
	}
	names := isolationLevels()
	o.Mute = true
	o.Engine = "" // auto, since the other engines do not support the weaker isolation levels
	for _, name := range slices.Concat(firstAsked, names) {
		i := slices.Index(names, name)
		if l.Rungs[i].Level != "" || txn.Levels[i].Binding == txn.RealTime && s.View.NoRealTime() {
			continue
		}
		// Without scans, repeatable read is serializability, which is checked before it.
		if serial := l.Rungs[slices.Index(names, "serializable")]; name == levels.RepeatableRead && !levels.HasScans(s) {
			r := serial
			r.Level = name
			r.By = serial.Level
			r.States = 0
			l.recordIsolationVerdict(implies, r)
			continue
		}
		r, err := check(name, o)
		if err != nil {
			return nil, err
		}
		l.recordIsolationVerdict(implies, r)
	}
	// The levels that are left need real time, and the history has no times. In txn.Levels, each of them is
	// followed by the same level without real time.
	for i, r := range l.Rungs {
		if r.Level != "" {
			continue
		}
		l.Rungs[i] = Rung{Level: names[i], Kind: spec.Vacuous, Reason: question.NoTimesReason}
		if l.Rungs[i+1].Kind == spec.Unknown {
			l.Rungs[i].Kind = spec.Unknown
		}
	}
	l.fillStrongest()
	return l, nil
}

// recordIsolationVerdict stores the verdict r of an isolation level, and derives the verdicts that follow from it.
// Their field By names the level that was checked, and Oracles the oracles of that check. A rung that already has
// a verdict keeps it, unless it is Undecided: unknown for lack of budget.
func (l *Ladder) recordIsolationVerdict(implies func(stronger, weaker string) bool, r Rung) {
	at := txn.LevelNamed(r.Level)
	for i, other := range txn.Levels {
		switch rung := &l.Rungs[i]; {
		case at == nil || rung.Level != "" && !rung.Undecided:
		case other == *at:
			*rung = r
			rung.Level = at.Name
		case r.Kind == spec.Consistent && implies(at.Name, other.Name),
			r.Kind == spec.Violation && implies(other.Name, at.Name):
			*rung = Rung{Level: other.Name, Kind: r.Kind, By: at.Name, Oracles: r.Oracles, Unchecked: r.Unchecked}
		}
	}
}

// fewTransactions is the size up to which Climb also checks a history of transactions at the levels of single
// operations. Most of these need a search.
const fewTransactions = 30

// climbTransactions is Climb for a transactional model. The ladder has the levels of single operations, which take
// each transaction as one operation, and then the isolation levels.
func climbTransactions(ctx context.Context, s *spec.Subject, o strategy.Options) (*Ladder, error) {
	var known []Rung
	// The caller may already have the verdict of the default level, linearizable, which is strict-serializable by
	// another name.
	if knownVerdictAt(o, "linearizable") != nil && !s.View.NoRealTime() {
		r, _ := checkRung(ctx, s, "linearizable", o)
		known = append(known, r)
	}
	iso, err := ClimbIsolation(ctx, s, o, known...)
	if err != nil {
		return nil, err
	}
	const skipped = "not checked for this many transactions; ask for it with --level"
	// NoK, NoT and NoStaleness say why the ladder has no smallest bound on staleness in versions, none in time,
	// and no measurement of stale reads.
	l := &Ladder{SmallestT: -1, NoK: skipped, NoT: skipped, NoStaleness: skipped}
	// A strictly serializable history (the first rung) is cheap at any size, because that implies the other
	// levels.
	if s.View.N <= fewTransactions || iso.Rungs[0].Kind == spec.Consistent && o.Oracles == nil {
		if l, err = climbSingleOperations(ctx, s, o); err != nil {
			return nil, err
		}
	} else {
		for _, name := range levels.WithoutParameters() {
			r := Rung{Level: name, Kind: spec.Unknown, Reason: skipped}
			// Some of these levels are isolation levels by another name.
			if same := txn.LevelNamed(name); same != nil {
				r = Rung{Level: name, Kind: iso.verdictAt(same.Name), By: same.Name, Oracles: oracleNames(o)}
			}
			l.Rungs = append(l.Rungs, r)
		}
		l.fillStrongest()
	}
	l.Rungs = append(l.Rungs, iso.Rungs...)
	l.Strongest = append(l.Strongest, iso.Strongest...)
	return l, nil
}

// withStartTimestamps returns the implications that remain if hints say when each transaction took its snapshot. The
// serial levels ask nothing of that snapshot but its reads. They allow two writers of one key to overlap, for example, and
// snapshot isolation does not.
func withStartTimestamps(implies func(stronger, weaker string) bool) func(stronger, weaker string) bool {
	return func(stronger, weaker string) bool {
		from := txn.LevelNamed(stronger)
		to := txn.LevelNamed(weaker)
		if from == nil || to == nil || from.Strength < txn.Repeatable {
			return implies(stronger, weaker)
		}
		limitsSnapshots := to.Strength == txn.Snapshot || to.Strength == txn.Prefix && to.Name != "transactional-prefix"
		return !limitsSnapshots && implies(stronger, weaker)
	}
}
