package pipeline

// This file chooses between the variants of a model that differ only in which operations they call reads.

import (
	"errors"

	"pinyon/consistency"
	"pinyon/engine/history"
	"pinyon/engine/order"
	"pinyon/engine/spec"
	"pinyon/models"
)

// modelForLevel returns the model, or its variant for stale reads if the level needs that. Such a variant learns its
// state from reads, which not every level supports.
func modelForLevel(model models.Entry, level consistency.Level) (models.Entry, error) {
	if model.Traits.ForStaleReads == "" || level.NeedsKnownState() || !ordersReadsDifferently(level) {
		return model, nil
	}
	return models.Lookup(model.Traits.ForStaleReads)
}

// ordersReadsDifferently reports whether the order of a level depends on which operations are reads. Such a level
// refuses a history that does not say.
func ordersReadsDifferently(level consistency.Level) bool {
	empty := history.NewView(history.NewRaw(0))
	return level.Order != nil && errors.Is(level.Order(empty, order.NewRules(empty)), spec.ErrCannotTell)
}
