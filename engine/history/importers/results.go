package importers

import (
	"os"
	"path/filepath"
	"slices"
	"strings"

	"pinyon/engine/history"
	"pinyon/engine/history/importers/internal/ingest"
)

// resultsBeside returns the results.edn of a Jepsen store's history, or "".
func resultsBeside(path string) string {
	dir, name := filepath.Split(path)
	if !slices.Contains(storeFiles[:], name) || !has(dir, "results.edn") {
		return ""
	}
	return filepath.Join(dir, "results.edn")
}

// readResults says in one line what a Jepsen checker found, for comparison:
// the :valid? of results.edn, and the checkers inside that did not say true.
// It never fails: what another tool found decides nothing here.
func readResults(path string) string {
	data, err := os.ReadFile(path)
	var v history.Value
	if err == nil {
		v, err = ingest.NewEDN(string(data)).Value(0)
	}
	if err != nil {
		return "results.edn cannot be read: " + err.Error()
	}
	valid := v.Named("valid?")
	if valid == history.Absent {
		return "results.edn has no :valid?"
	}
	line := ingest.ValidPrefix + validText(valid)
	var parts []string
	deepResults(v, "", &parts)
	if more := len(parts) - 8; more > 0 {
		parts = append(parts[:8], "...")
	}
	if len(parts) > 0 {
		line += " (" + strings.Join(parts, ", ") + ")"
	}
	return line
}

// deepResults lists the maps inside v whose :valid? is not true, by the names
// that lead to them.
func deepResults(v history.Value, at string, parts *[]string) {
	if elems, _ := v.Elems(); v.Kind() == history.KindTag {
		v = elems[1]
	}
	members, _ := v.Members()
	for _, m := range members {
		name := ingest.FName(m.Key)
		if at != "" {
			name = at + " " + name
		}
		if valid := m.Value.Named("valid?"); valid != history.Absent && valid != history.True {
			*parts = append(*parts, name+" "+validText(valid))
		}
		deepResults(m.Value, name, parts)
	}
}

func validText(v history.Value) string {
	if v == history.Null {
		return "nil"
	}
	return v.Label()
}
