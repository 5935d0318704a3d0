package decide

// This file finds the variants of a model, which differ only in which operations they call reads.

import (
	"errors"
	"slices"

	"pinyon/consistency"
	"pinyon/engine/history"
	"pinyon/engine/order"
	"pinyon/engine/spec"
	"pinyon/internal/traits"
	"pinyon/models"
)

// ForStaleReads is an argument for VariantOf.
func ForStaleReads(t traits.Of) string { return t.ForStaleReads }

// VariantOf returns the built-in model that nameIn finds in the traits of e. In a mix, it replaces each model that has
// such a variant. ok is false if nameIn returns "" for all.
func VariantOf(e models.Entry, nameIn func(traits.Of) string) (variant models.Entry, ok bool) {
	if name := nameIn(e.Traits); name != "" {
		variant, err := models.Lookup(name)
		return variant, err == nil
	}
	rules := slices.Clone(e.Rules)
	for i := range rules {
		if part, has := VariantOf(rules[i].Model, nameIn); has {
			rules[i].Model = part
			ok = true
		}
	}
	if !ok {
		return e, false
	}
	return models.Mixed(rules...), true
}

// PrefersVariant reports whether to try the variant for stale reads. It learns its state from reads, so a level that
// needs a known state supports it only if hints place the reads. Only the check can tell whether they do.
func PrefersVariant(level consistency.Level, oracles []order.Oracle) bool {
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
