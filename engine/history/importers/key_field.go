package importers

import "pinyon/engine/history"

// warnOfKeyField warns about the first operation of a Jepsen history that has a field :key, and no key. In Jepsen's
// formats that field is only a hint, but a reader would expect it to name the object.
func warnOfKeyField(h *history.Raw, r *Report) {
	for i := range h.Len() {
		if h.Key(i) != "" {
			continue
		}
		_, _, hints := h.Details(i)
		for _, hint := range hints {
			if hint.Name == "key" {
				r.KeyField = h.Where(i)
				r.warn("%s has the field :key, which Jepsen's formats do not take as the operation's key; "+
					"to give it one, write its value as [key value], or pass --keyed field", h.Where(i))
				return
			}
		}
	}
}
