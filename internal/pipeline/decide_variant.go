package pipeline

// This file chooses between the variants of a model that differ only in which operations they call reads.

import (
	"errors"

	"pinyon/consistency"
	"pinyon/engine/history"
	"pinyon/engine/order"
	"pinyon/engine/spec"
	"pinyon/internal/pipeline/definitions"
	"pinyon/models"
)

// modelForLevel returns the model, or its variant for stale reads if the level needs that. Such a variant learns its
// state from reads, so a level that needs a known state supports it only if hints place the reads.
func modelForLevel(d definitions.Set) (models.Entry, error) {
	variant := d.Model.Traits.ForStaleReads
	switch {
	case variant == "":
	case d.Level.NeedsKnownState() && len(d.Oracles) > 0, !d.Level.NeedsKnownState() && ordersReadsDifferently(d.Level):
		return models.Lookup(variant)
	}
	return d.Model, nil
}

// ordersReadsDifferently reports whether the order of a level depends on which operations are reads. Such a level
// refuses a history that does not say.
func ordersReadsDifferently(level consistency.Level) bool {
	empty := history.NewView(history.NewRaw(0))
	return level.Order != nil && errors.Is(level.Order(empty, order.NewRules(empty)), spec.ErrCannotTell)
}
