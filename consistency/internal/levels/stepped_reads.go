package levels

// This file says which validities are known to hand reads on to the model.

import "pinyon/engine/spec"

// StepsHintedReads reports whether wrapped, which l's validity has made of model, steps the model for every read that
// it accepts and whose hints count. A user's validity need not, since it may excuse some reads.
func (l Level) StepsHintedReads(wrapped, model spec.Machine) bool {
	switch m := wrapped.(type) {
	case *missing:
		return m.Machine == model
	case *freeReads: // a user's level may borrow this validity, and then the hints of its free reads count
		return m.Machine == model && l.FreeReads != nil
	}
	return wrapped == model
}
