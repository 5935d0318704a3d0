package reconsider

// This file chooses between the variants of a model that differ only in which operations they call reads.

import (
	"context"
	"fmt"

	"pinyon/consistency"
	"pinyon/engine/order"
	"pinyon/engine/spec"
	"pinyon/internal/allowance"
	"pinyon/internal/phrase"
	"pinyon/internal/pipeline/decide"
	"pinyon/internal/pipeline/settings"
	"pinyon/internal/remark"
	"pinyon/internal/traits"
	"pinyon/models"
)

func withoutMisses(t traits.Of) string { return t.WithoutMisses }

// VariantNamed returns the variant of e that has this name, if a check may have chosen it in place of e.
func VariantNamed(e models.Entry, name string) (variant models.Entry, ok bool) {
	for _, nameIn := range []func(traits.Of) string{decide.ForStaleReads, withoutMisses} {
		if variant, ok := decide.VariantOf(e, nameIn); ok && variant.Name == name {
			return variant, true
		}
	}
	return e, false
}

// Climb checks all levels, each with the variant that a check of that level alone would use.
func Climb(ctx context.Context, c *decide.Check, opts consistency.Options) (*consistency.Ladder, error) {
	input := c.Input
	o := c.Options
	model := c.Definitions.Model
	variant, ok := decide.VariantOf(model, decide.ForStaleReads)
	if !ok || input == nil { // the model of Go values has no variants
		return consistency.Climb(ctx, c.Report.Subject, opts)
	}
	stale, _, err := input.BindForKey(variant, o)
	if err != nil {
		return nil, err
	}
	variant, _ = decide.VariantOf(model, withoutMisses)
	lenient, _, err := input.BindForKey(variant, o)
	if err != nil {
		return nil, err
	}
	ignoresMisses := map[string]bool{} // by level
	rung := answer{Check: *c}.withAllowance()
	// These options have no start, so each check gets the whole time limit, as each level does.
	rung.Options = &settings.Options{Engine: opts, Key: o.Key, Parse: o.Parse, NoAdvice: true}
	opts.VariantAt = func(name string, oracles []order.Oracle) *spec.Subject {
		level, _ := consistency.LookupLevel(name) // the names of the ladder are built in
		rung.Definitions.Level = level
		rung.Definitions.Oracles = oracles
		if decide.PrefersVariant(level, oracles) && rung.accepts(ctx, stale) {
			return stale
		}
		if !mayLackVariant(level) {
			return nil
		}
		strict, _ := rung.checkAgain(ctx, change{effort: allowance.Whole, needsEvidence: true})
		if !strict.mayBlameStaleMiss(ctx) {
			return nil
		}
		ignoresMisses[name] = true
		return lenient
	}
	ladder, err := consistency.Climb(ctx, c.Report.Subject, opts)
	if err == nil {
		noteIgnoredMisses(&c.Result, ladder, ignoresMisses)
	}
	return ladder, err
}

// noteIgnoredMisses qualifies the passes of ladder that rest on a level in ignoresMisses.
func noteIgnoredMisses(r *decide.Result, ladder *consistency.Ladder, ignoresMisses map[string]bool) {
	for i := range ladder.Rungs {
		rung := &ladder.Rungs[i]
		if rung.Kind != spec.Consistent || !ignoresMisses[rung.Level] && !ignoresMisses[rung.By] {
			continue
		}
		ignoresMisses[rung.Level] = true
		rung.Unchecked = phrase.JoinNonEmpty("; ", rung.Unchecked, missesUnchecked.Brief)
	}
	if bound := fmt.Sprint("bounded-staleness:k=", ladder.SmallestK); ignoresMisses[bound] {
		remark.LevelIncomplete.Note(&r.Report, "at "+bound+", "+missesUnchecked.Brief)
	}
}

// mayLackVariant reports whether reads may be stale at a level, although it may be checked without the variant for
// stale reads.
func mayLackVariant(level consistency.Level) bool {
	if consistency.IsIsolation(level.Name) {
		return !consistency.Implies(level.Name, "serializable")
	}
	// A level that joins others, such as cosmos-docs, has no Order of its own.
	return level.NeedsKnownState() || level.Order == nil && !level.IsEventual()
}
