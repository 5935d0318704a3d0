package ingest

// This file reads hints from Jepsen's text logs, whose lines may end in ":hint 17". The client of such a test puts
// ":hint 0" into each invocation, and replaces the 0 if the store answers with a hint.

import (
	"strings"

	"pinyon/engine/history"
)

// LogHintName is the name of such a hint, and LogHintKeyword is how a log writes it.
const (
	LogHintName    = "hint"
	LogHintKeyword = ":" + LogHintName
)

// CutFinalHint splits text that ends in ":hint" and one EDN value into what comes before the keyword, and the value.
func CutFinalHint(text string) (before string, hint history.Value, found bool) {
	at := strings.LastIndex(text, LogHintKeyword)
	if at < 0 || at > 0 && text[at-1] != ' ' && text[at-1] != '\t' {
		return text, history.Absent, false
	}
	hint, after, found := CutInitialHint(text[at:])
	if !found || after != "" {
		return text, history.Absent, false
	}
	return strings.TrimSpace(text[:at]), hint, true
}

// CutInitialHint splits text that begins with ":hint" and one EDN value into the value, and what follows it.
func CutInitialHint(text string) (hint history.Value, after string, found bool) {
	from, to := WordAt(text, 0)
	if text[from:to] != LogHintKeyword {
		return history.Absent, text, false
	}
	r := NewEDN(text)
	r.At = to
	hint, err := r.Value(0)
	if err != nil {
		return history.Absent, text, false
	}
	return hint, strings.TrimSpace(text[r.At:]), true
}

// isPlaceholderHint reports whether field is ":hint 0" on an event that has no answer from the store. Jepsen makes an
// :info or :fail event by copying the invocation, so the 0 appears there too. As a hint, it would order the operation
// before all others. On an :ok event, 0 is a real hint, as when a read finds an empty log.
func isPlaceholderHint(ev *Event, field history.Hint) bool {
	return ev.Kind != EvOK && field.Name == LogHintName && field.Value == history.Int(0)
}
