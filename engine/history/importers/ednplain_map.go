package importers

import (
	"slices"
	"strings"

	"pinyon/engine/history"
)

// stepDepth is the depth of the map in [[:poll {0 [[5 1] [6 2]]}]].
const stepDepth = 2

// appendPlainMap is plainLiteral for the map at s[at], which has no maps inside. It
// saves interning each record of a poll, and returns nil if it gives up.
func appendPlainMap(b []byte, s string, at int) (text []byte, end int) {
	type entry struct {
		key   history.Value
		value history.Literal
	}
	var entries []entry
	r, allStrings := edn{s: s, at: at + 1, inMap: true}, true
	for r.at < len(s) && s[r.at] != '}' {
		var key, value history.Literal
		if key, r.at = r.plainLiteral(); key == "" || key[0] == '[' || strings.HasPrefix(string(key), `"$`) {
			return nil, 0
		}
		if value, r.at = r.plainLiteral(); value == "" {
			return nil, 0
		}
		entries, allStrings = append(entries, entry{key.Value(), value}), allStrings && key[0] == '"'
	}
	slices.SortFunc(entries, func(x, y entry) int { return history.Compare(x.key, y.key) })
	open, colon, comma, closing := `{"$map":[[`, ",", "],[", "]]}"
	if allStrings {
		open, colon, comma, closing = "{", ":", ",", "}"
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
	return append(b, closing...), r.at + 1
}
