package pipeline

// This file chooses between the variants of a model that differ only in which operations they call reads.

import (
	"context"
	"errors"

	"pinyon/consistency"
	"pinyon/engine/history"
	"pinyon/engine/order"
	"pinyon/engine/spec"
	"pinyon/models"
)

// decideWithVariant is decideWithModel, with the model's variant for stale reads if the level prefers and supports it.
func (r *Result) decideWithVariant(ctx context.Context, input *Input, o *Options) (err error) {
	d := &r.Definitions
	if variant := d.Model.Traits.ForStaleReads; variant != "" && prefersVariant(d.Level, d.Oracles) {
		before := *r
		if d.Model, err = models.Lookup(variant); err != nil {
			return err
		}
		if err := r.decideWithModel(ctx, input, o); !errors.Is(err, consistency.ErrLearns) {
			return err
		}
		*r = before
	}
	return r.decideWithModel(ctx, input, o)
}

// climb checks all levels, each with the variant that a check of that level alone would use.
// input is nil for a history of Go values, whose model has no variants.
func (r *Result) climb(
	ctx context.Context, input *Input, o *Options, opts consistency.Options,
) (*consistency.Ladder, error) {
	if name := r.Definitions.Model.Traits.ForStaleReads; name != "" && input != nil {
		model, err := models.Lookup(name)
		if err != nil {
			return nil, err
		}
		variant, _, err := input.bindForKey(model, o)
		if err != nil {
			return nil, err
		}
		opts.VariantAt = func(name string, oracles []order.Oracle) *spec.Subject {
			if level, err := consistency.LookupLevel(name); err == nil && prefersVariant(level, oracles) {
				return variant
			}
			return nil
		}
	}
	return consistency.Climb(ctx, r.Report.Subject, opts)
}

// prefersVariant reports whether to try the variant for stale reads. It learns its state from reads, so a level that
// needs a known state supports it only if hints place the reads. Only the check can tell whether they do.
func prefersVariant(level consistency.Level, oracles []order.Oracle) bool {
	if level.NeedsKnownState() {
		return len(oracles) > 0
	}
	return ordersReadsDifferently(level)
}

// ordersReadsDifferently reports whether the order of a level depends on which operations are reads. Such a level
// refuses a history that does not say.
func ordersReadsDifferently(level consistency.Level) bool {
	empty := history.NewView(history.NewRaw(0))
	return level.Order != nil && errors.Is(level.Order(empty, order.NewRules(empty)), spec.ErrCannotTell)
}
