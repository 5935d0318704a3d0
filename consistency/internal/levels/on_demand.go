package levels

// This file says what each level means for a model with keys on demand.

import (
	"pinyon/engine/history"
	"pinyon/engine/order"
)

// withWritesToReads returns l with further order, all of which leads from a write to reads of its key.
func (l Level) withWritesToReads(writesToReads orderFunc) Level {
	other := l.Order
	l.otherOrder = other
	l.writesToReads = writesToReads
	l.Order = func(v *history.View, r *order.Rules) error {
		if err := other(v, r); err != nil {
			return err
		}
		return writesToReads(v, r)
	}
	return l
}

// bindingConflicts returns the form of l in which a write precedes a read only if it changes a key of that read.
func (l Level) bindingConflicts() Level {
	l.Order = l.otherOrder
	l.Validity = conflictValidity(l.writesToReads)
	l.BindsConflicts = true
	return l
}
