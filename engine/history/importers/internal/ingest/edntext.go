package ingest

import (
	"strings"

	"pinyon/engine/history"
)

// jsonTag marks a value that EDN cannot write, such as a keyword with a space
// in its name: #pinyon/json "..." holds it as the native format does.
const jsonTag = ownPrefix + "json"

// EDNText writes a value as EDN that reads back as the same value.
func EDNText(v history.Value) string {
	text := v.EDN()
	if isPlainEDN(v) {
		return text
	}
	if back, err := ParseEDN(text); err != nil || back != v {
		return "#" + jsonTag + " " + EDNString(v.Text())
	}
	return text
}

// isPlainEDN reports whether v is of a kind whose EDN always reads back as the same value.
func isPlainEDN(v history.Value) bool {
	switch v.Kind() {
	case history.KindAbsent, history.KindNull, history.KindBool, history.KindInt, history.KindString:
		return true
	}
	return false
}

// EDNString quotes s on one line.
func EDNString(s string) string { return history.String(s).EDN() }

// isKeyword reports whether :name reads back as the keyword name.
func isKeyword(name string) bool {
	v, err := ParseEDN(":" + name)
	return err == nil && v == history.Keyword(name)
}

// ednError writes the text of an error: as it stands where it is an EDN value
// that a log carried, such as :timed-out or [:precondition "no"], else as a
// string.
func ednError(text string) string {
	if text == "" || strings.IndexByte(":[{#", text[0]) < 0 || strings.ContainsAny(text, "\n\r;") {
		return EDNString(text)
	}
	es, err := NewEDN("{:error " + text + "}").Entries()
	if err != nil || len(es) != 1 || es[0].Value.Kind() == history.KindString || errorText(es[0]) != text {
		return EDNString(text)
	}
	return text
}
