package taxonomy_test

import (
	"flag"
	"fmt"
	"os"
	"strings"
	"testing"

	"pinyon/consistency"
	"pinyon/engine/solver/txn"
	"pinyon/internal/taxonomy"
)

var update = flag.Bool("update", false, "rewrite the lists of anomalies in docs/reference/glossary.md")

func TestRowsAreWellFormed(t *testing.T) {
	seen := map[string]bool{}
	for _, k := range taxonomy.Table {
		id := fmt.Sprint(k.Name, k.Code, k.Is != nil)
		_, err := consistency.LookupLevel(k.Breaks)
		switch {
		case seen[id]:
			t.Errorf("%s has two rows", k.Name)
		case (k.Is != nil) == (k.By != ""):
			t.Errorf("%s needs either Is or By", k.Name)
		case k.Is != nil && txn.LevelNamed(k.Breaks) == nil, err != nil && k.Breaks != taxonomy.AnyLevel:
			t.Errorf("%s breaks %q, which is no level for it", k.Name, k.Breaks)
		case !strings.HasSuffix(k.Meaning, ".") || strings.Contains(k.Meaning, ". "):
			t.Errorf("the meaning of %s is not one sentence", k.Name)
		}
		seen[id] = true
	}
}

func TestGlossary(t *testing.T) {
	const path, marker = "../../docs/reference/glossary.md", "<!-- The rest is generated: go test ./internal/taxonomy -update -->\n"
	single, transactions := "\n### Of single operations\n\n", "\n### Of transactions\n\n"
	for _, k := range taxonomy.Table {
		entry := fmt.Sprintf("- **%s** (%s): %s\n", k.Name, strings.TrimPrefix(k.Code+", "+k.Breaks, ", "), k.Meaning)
		if k.Is == nil {
			single += entry
		} else {
			transactions += entry
		}
	}
	text, err := os.ReadFile(path)
	head, got, _ := strings.Cut(string(text), marker)
	if want := single + transactions; err == nil && *update {
		err = os.WriteFile(path, []byte(head+marker+want), 0o666)
	} else if got != want {
		t.Error("the glossary differs from the table (-update rewrites it)")
	}
	if err != nil {
		t.Fatal(err)
	}
}
