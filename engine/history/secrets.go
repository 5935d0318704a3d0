package history

// This file hides secrets in the free text of a history as it is stored, so that no report or counterexample has them.
// Drivers often quote their connection string in an error.

import (
	"pinyon/internal/lazyregexp"
	"pinyon/internal/redact"
)

// setError stores the error of operation i.
func (h *Raw) setError(i int, text string) {
	if text != "" {
		text = redact.Recorded(text)
	}
	h.errors.set(i, h.n, h.room(), text)
}

// WithoutSecrets returns the note with any passwords hidden.
func (n Note) WithoutSecrets() Note {
	n.Name = redact.Recorded(n.Name)
	detail := n.Detail.Text()
	// The second pass finds the passwords that only the name of their field gives away.
	hidden := redact.Recorded(quotedString().ReplaceAllStringFunc(detail, withoutSecretsInside))
	if hidden == detail {
		return n
	}
	var err error
	if n.Detail, err = ParseValue(hidden); err != nil { // the mask has taken a quotation mark with it
		n.Detail = String(hidden)
	}
	return n
}

var quotedString = lazyregexp.New(`"(?:[^"\\]|\\.)*"`)

// withoutSecretsInside filters the content of a quoted string, since quotation marks and escapes keep the filter from
// recognizing a password.
func withoutSecretsInside(quoted string) string {
	v, err := ParseValue(quoted)
	if err != nil {
		return quoted
	}
	text, _ := v.Str()
	if hidden := redact.Recorded(text); hidden != text {
		return String(hidden).Text()
	}
	return quoted
}
