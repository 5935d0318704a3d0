package anomaly

// This file looks for a level that a history keeps, although it violates the one that was checked.

import (
	"context"
	"slices"

	"pinyon/consistency"
	"pinyon/consistency/anomaly/internal/cores"
	"pinyon/consistency/anomaly/internal/scope"
	"pinyon/engine/spec"
	"pinyon/internal/algo"
	"pinyon/internal/allowance"
)

// Holds returns a level that the whole history keeps, without its oracles: the
// strongest that a short check confirms, or "". a explains one of its violations.
// exact reports that every level above it was refuted. So "" without exact means
// that the search stopped early.
func (c *Case) Holds(ctx context.Context, a *Anomaly) (level string, exact bool) {
	v := c.Subject.View
	// The level eventual stands outside the hierarchy, so no level is weaker.
	if c.Level.Name == "" || c.Level.IsEventual() || a.Name == NeverWritten || a.Name == FailedWrite {
		return "", true
	}
	// Where only the steps of the model are known, each weaker level costs far more than the verdict did.
	if c.HardWithoutHints() || a.Facts != nil && v.N > 2*MaxOps {
		return "", false
	}
	if v.N > scope.MaxQuickOps ||
		v.N > scope.MaxQuickSearchOps && spec.CapabilitiesOf(c.Subject.Machine(ctx, v, false)).Tokens == nil {
		return "", false
	}
	if len(c.Oracles) > 0 && c.brief(ctx, c.Level, allowance.Glance) == spec.Consistent {
		return c.Level.Name, true
	}
	if len(v.KeyName) > 1 && slices.Contains(v.KeyName, a.Key) {
		c.failedKey = a.Key
	}
	undecided := 0
	effort := allowance.Glance
	for _, name := range weaker(c.Level.Name) {
		l, _ := consistency.LookupLevel(name) // its own names
		switch c.brief(ctx, l, effort) {
		case spec.Consistent:
			return name, undecided == 0
		case spec.Unknown:
			effort = allowance.Peek // the answer can no longer be exact
			if undecided++; undecided == 4 {
				return "", false
			}
		}
	}
	return "", undecided == 0
}

// HoldsAlone reports whether short checks refute every level that level does not imply.
// Levels are only partly ordered, so one that holds may have others beside it.
func (c *Case) HoldsAlone(ctx context.Context, level string) bool {
	var refuted []string
	for _, name := range slices.Backward(weaker(c.Level.Name)) {
		if consistency.Implies(level, name) || slices.ContainsFunc(refuted, func(r string) bool { return consistency.Implies(name, r) }) {
			continue
		}
		l, _ := consistency.LookupLevel(name) // its own names
		switch c.brief(ctx, l, allowance.Glance) {
		case spec.Consistent, spec.Unknown:
			return false
		case spec.Violation:
			refuted = append(refuted, name)
		}
	}
	return true
}

// brief makes a short check of the whole history, without its oracles.
func (c *Case) brief(ctx context.Context, l consistency.Level, effort allowance.Effort) spec.Kind {
	// Most levels fail on the key that has already failed, and that is much quicker to check alone.
	if c.failedKey != "" && c.briefOfKey(ctx, l, c.failedKey, effort) == spec.Violation {
		return spec.Violation
	}
	return c.briefOfKey(ctx, l, "", effort)
}

// briefOfKey is brief for one key, or for all if key is "".
func (c *Case) briefOfKey(ctx context.Context, l consistency.Level, key string, effort allowance.Effort) spec.Kind {
	check := func(ctx context.Context, maxStates int64) (*spec.Verdict, error) {
		options := consistency.Options{
			MaxStates: maxStates, MaxMemory: cores.CheckMemory, Timeout: -1, Workers: 1, Mute: true, FailFast: true,
			OnlyKey: key, HasOnlyKey: key != "",
		}
		if c.MaxWork > 0 { // this limit takes the place of the allowance
			shared := c.current()
			return cores.CheckWithinLimit(ctx, shared, c.Subject, l, options, shared.WorkLeft())
		}
		return consistency.CheckSubject(ctx, c.Subject, l, options)
	}
	verdict, err := c.Allowance.Run(ctx, c.Subject, effort, check)
	if err != nil || consistency.LeavesResultsUnchecked(verdict) { // the level cannot judge this history
		return spec.Vacuous
	}
	return verdict.Kind
}

// weaker lists the levels that do not imply this one, stronger ones first.
func weaker(level string) (names []string) {
	for _, pair := range consistency.Implications() {
		names = algo.AppendNew(names, pair[1])
	}
	below := map[string]int{}
	for _, a := range names {
		below[a] += algo.Count(names, func(b string) bool { return consistency.Implies(a, b) })
	}
	algo.SortStableFunc(names, func(a, b string) int { return below[b] - below[a] })
	return slices.DeleteFunc(names, func(name string) bool { return consistency.Implies(name, level) })
}
