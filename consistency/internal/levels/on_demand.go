package levels

// This file says what each level means for a model with keys on demand. Such a model is one object, but its keys must
// mean what separate keys mean. A level is of one of three kinds:
//
//   - It means the same for one object. That is so if it does not speak of keys, or only to limit real time towards
//     writes to one key: real time is an interval order, so the orders of single keys merge.
//   - It puts an operation before the reads of its key. Those edges then bind only in a conflict (conflicts.go).
//   - It is refused.

import (
	"pinyon/engine/history"
	"pinyon/engine/order"
	"pinyon/engine/solver/txn"
	"pinyon/engine/solver/views"
)

// withConflicts returns l for a level whose order is the union of two parts: toReads, which leads from an operation to
// reads of its key, and the rest. For keys on demand, only the rest is hard order.
func (l Level) withConflicts(rest, toReads orderFunc) Level {
	whole := l.Order
	l.toReads = toReads
	l.Order = func(v *history.View, r *order.Rules) error {
		if v.OnDemand {
			return rest(v, r)
		}
		if v.JoinsKeys() {
			return orderOnCommonKeys(v, r, rest, toReads)
		}
		return whole(v, r)
	}
	return l
}

// hasConflicts reports whether v has keys on demand, for which l leaves out some of its order.
func (l Level) hasConflicts(v *history.View) bool {
	if !v.OnDemand || l.toReads == nil {
		return false
	}
	if l.IsMaxStaleness || l.Entitled != nil {
		return l.promises.include(v, boundsTime) || l.PromisesSessions(v)
	}
	return true
}

// bindingConflicts returns l with the validity that makes up for the order which keys on demand lose.
func (l Level) bindingConflicts() Level {
	l.Validity = conflictValidity(l.toReads)
	l.BindsConflicts = true
	return l
}

// OnDemandError says that a level or an oracle cannot check a model with keys on demand.
type OnDemandError struct{ Refused, Why, Advice string }

func (e *OnDemandError) Error() string {
	return e.Refused + ": it cannot check a model with keys on demand, because it " + e.Why + "; " + e.Advice
}

// Unwrap makes e the usual error of a level that does not suit the model.
func (e *OnDemandError) Unwrap() error { return views.ErrModel }

// RefuseKeysOnDemand returns an error if l would take the whole service for one key.
func (l Level) RefuseKeysOnDemand(v *history.View) error {
	refuse := func(why, advice string) error { return &OnDemandError{"level " + l.Name, why, advice} }
	switch {
	case l.countsVersions || l.promises.include(v, boundsVersions):
		return refuse("counts the versions of each key", "use a bound in time instead, such as --max-staleness 200ms")
	case l.FreeReads != nil:
		return refuse("needs to know the key of each operation in advance", "use the level regular instead")
	case l.Name == "per-key-sequential":
		return refuse("gives each key an order of its own", "use the level sequential instead")
	case l.Views == nil && l.Isolation != nil && l.Isolation.Strength < txn.Serializable:
		return refuse("lets a transaction see different versions of different keys", "use the level serializable instead")
	}
	return nil
}
