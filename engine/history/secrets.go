package history

// This file hides secrets in the free text of a history as it is stored, so that no report or counterexample has them.
// Drivers often quote their connection string in an error.

import "pinyon/internal/redact"

// setError stores the error of operation i.
func (h *Raw) setError(i int, text string) {
	if text != "" {
		text = redact.Strict(text)
	}
	h.errors.set(i, h.n, h.room(), text)
}

// WithoutSecrets returns the note with any passwords hidden. A Detail that had one becomes a plain string.
func (n Note) WithoutSecrets() Note {
	n.Name = redact.Strict(n.Name)
	detail := n.Detail.Label()
	if hidden := redact.Strict(detail); hidden != detail {
		n.Detail = String(hidden)
	}
	return n
}
