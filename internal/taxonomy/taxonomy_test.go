package taxonomy_test

import (
	"fmt"
	"strings"
	"testing"

	"pinyon/consistency"
	"pinyon/engine/solver/txn"
	"pinyon/internal/taxonomy"
)

func TestRowsAreWellFormed(t *testing.T) {
	seen := map[string]bool{}
	for _, k := range taxonomy.Table {
		id := fmt.Sprint(k.Name, k.Code, k.Is != nil)
		_, err := consistency.LookupLevel(k.Breaks)
		switch {
		case seen[id]:
			t.Errorf("%s has two rows", k.Name)
		case k.Is != nil && txn.LevelNamed(k.Breaks) == nil, err != nil && k.Breaks != taxonomy.AnyLevel:
			t.Errorf("%s breaks %q, which is no level for it", k.Name, k.Breaks)
		case !strings.HasSuffix(k.Meaning, ".") || strings.Contains(k.Meaning, ". "):
			t.Errorf("the meaning of %s is not one sentence", k.Name)
		}
		seen[id] = true
	}
}
