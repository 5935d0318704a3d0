package ingest

// This file has fast paths for the simple EDN values that nearly all Jepsen histories consist of. They translate
// the text straight to a history.Literal, without interning a history.Value for each part. For example, [:r 1 nil]
// becomes [{"$kw":"r"},1,null].
//
// "Plain" means simple enough for these functions. Each gives up on anything else, including errors, and leaves
// that to the general parser in edn.go. In all of them, s is the text and at is an offset in it.

import (
	"slices"
	"strings"

	"pinyon/engine/history"
)

// ParseEDNLiteral is ParseEDN for a Literal, which may be a substring of the text.
func ParseEDNLiteral(text string) (history.Literal, error) {
	r := EDN{S: text, buf: make([]byte, 0, 32)}
	if l, end := r.PlainLiteral(); l != "" && end == len(text) {
		return l, nil
	}
	v, err := ParseEDN(text)
	return v.Literal(), err
}

// Literal is value for a Literal, which may be a substring of the text.
func (r *EDN) Literal(depth int) (history.Literal, error) {
	if l, end := r.PlainLiteral(); l != "" {
		r.At = end
		return l, nil
	}
	v, err := r.Value(depth)
	return v.Literal(), err
}

// PlainLiteral translates the value at r.At to canonical JSON, if it is an integer, nil, a boolean, a keyword, a
// simple string, or a vector of such values. It returns the offset after the value, and does not move r. It
// returns "" if it gives up.
func (r *EDN) PlainLiteral() (l history.Literal, end int) {
	s := r.S
	at := r.At
	b := r.buf[:0]
	// Stay well below MaxDepth, so that the general parser alone decides what is nested too deeply.
	for depth := 0; at < len(s) && depth < MaxDepth/4; {
		switch c := s[at]; {
		case isSpace(c):
			at++
			continue
		case c == '[':
			b = append(b, c)
			at = at + 1
			depth = depth + 1
			continue
		case c == ']' && depth > 0:
			if b[len(b)-1] == ',' {
				b = b[:len(b)-1]
			}
			b = append(b, c)
			at = at + 1
			depth = depth - 1
		// appendPlainMap sets inMap to rule out a map inside a map.
		case c == '{' && depth == stepDepth && !r.inMap:
			b, at = appendPlainMap(b, s, at)
			if b == nil {
				return "", 0
			}
		case c == ':':
			name := plainKeyword(s, at)
			if name == "" {
				return "", 0
			}
			b = append(append(append(b, `{"$kw":"`...), name...), `"}`...)
			at = at + 1 + len(name)
		default:
			l, at = plainAtom(s, at)
			if l == "" || depth == 0 {
				return l, at
			}
			b = append(b, l...)
		}
		if depth == 0 {
			r.buf = b
			return history.Literal(b), at
		}
		b = append(b, ',')
	}
	return "", 0
}

// plainAtom reads an integer, nil, a boolean, or a string without escapes. It returns "" if it gives up.
func plainAtom(s string, at int) (l history.Literal, end int) {
	if _, end, ok := PlainInt(s, at); ok {
		return history.Literal(s[at:end]), end
	}
	end = at + len("nil")
	if strings.HasPrefix(s[at:], "nil") && tokenEnds(s, end) {
		return history.NullLiteral, end
	}
	for _, word := range [...]string{"true", "false"} {
		end = at + len(word)
		if strings.HasPrefix(s[at:], word) && tokenEnds(s, end) {
			return history.Literal(word), end
		}
	}
	quoted := plainString(s, at)
	return history.Literal(quoted), at + len(quoted)
}

// plainString returns the ASCII string without escapes at s[at], with its quotes,
// or "". It is the same in EDN and JSON.
func plainString(s string, at int) string {
	for i := at + 1; i < len(s) && s[at] == '"' && s[i] >= ' ' && s[i] <= '~' && s[i] != '\\'; i++ {
		if s[i] == '"' {
			return s[at : i+1]
		}
	}
	return ""
}

// PlainInt reads an integer in canonical form: no plus sign, no leading zero, and not -0. It allows at most 18
// digits, which always fit an int64.
func PlainInt(s string, at int) (n int64, end int, ok bool) {
	first := at
	if at < len(s) && s[at] == '-' {
		first++
	}
	for end = first; end < len(s) && IsDigit(s[end]); end++ {
		n = n*10 + int64(s[end]-'0')
	}
	if end == first || end-first > 18 || s[first] == '0' && end > at+1 || !tokenEnds(s, end) {
		return 0, at, false
	}
	if first > at {
		n = -n
	}
	return n, end, true
}

// tokenEnds reports whether s[at] is a delimiter or the end of the text.
func tokenEnds(s string, at int) bool { return at == len(s) || delimiters[s[at]] }

// nameBytes marks the bytes that a plain keyword may have after its colon.
var nameBytes = func() (is [256]bool) {
	for c := '!'; c <= '~'; c++ {
		is[c] = !delimiters[c] && c != ':'
	}
	return is
}()

// plainKeyword returns the name of the ASCII keyword at s[at], or "".
func plainKeyword(s string, at int) string {
	end := at + 1
	for end < len(s) && nameBytes[s[end]] {
		end++
	}
	if s[at] != ':' || !tokenEnds(s, end) {
		return ""
	}
	return s[at+1 : end]
}

// stepDepth is the only depth at which PlainLiteral accepts a map: inside a step of a transaction. Jepsen's Kafka
// workload has such maps, as in [[:poll {0 [[5 1] [6 2]]}]].
const stepDepth = 2

// appendPlainMap appends the canonical JSON of the map at s[at] to b, and returns the offset after the map. The
// map must have no maps inside. Without this function, every record that a Kafka poll returned would be interned.
// It returns nil if it gives up.
func appendPlainMap(b []byte, s string, at int) (text []byte, end int) {
	type entry struct {
		key   history.Value
		value history.Literal
	}
	var entries []entry
	r := EDN{S: s, At: at + 1, inMap: true}
	allStrings := true
	for r.At < len(s) && s[r.At] != '}' {
		var key, value history.Literal
		key, r.At = r.PlainLiteral()
		// A string key that starts with $ could be mistaken for a tag such as "$kw".
		if key == "" || key[0] == '[' || strings.HasPrefix(string(key), `"$`) {
			return nil, 0
		}
		value, r.At = r.PlainLiteral()
		if value == "" {
			return nil, 0
		}
		entries = append(entries, entry{key: key.Value(), value: value})
		allStrings = allStrings && key[0] == '"'
	}
	// Canonical JSON sorts the keys. A map whose keys are all strings is an object, and any other is written as
	// {"$map":[[key,value],...]}.
	slices.SortFunc(entries, func(x, y entry) int { return history.Compare(x.key, y.key) })
	open := `{"$map":[[`
	colon := ","
	comma := "],["
	closing := "]]}"
	if allStrings {
		open = "{"
		colon = ":"
		comma = ","
		closing = "}"
	}
	b = append(b, open...)
	for k, e := range entries {
		if k > 0 && e.key == entries[k-1].key {
			return nil, 0
		} else if k > 0 {
			b = append(b, comma...)
		}
		b = append(append(e.key.AppendText(b), colon...), e.value...)
	}
	return append(b, closing...), r.At + 1
}
