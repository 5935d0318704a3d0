// Levels generates docs/LEVELS.md and its charts from the levels and their
// hierarchy. Run it in the root of the repository:
//
//	go run ./bench/levels
package main

import (
	"cmp"
	"encoding/json"
	"log"
	"os"
	"path/filepath"

	"pinyon/consistency"
)

func main() {
	log.SetFlags(0)
	files, err := generate(".")
	if err != nil {
		log.Fatal(err)
	}
	for name, text := range files {
		if err := os.WriteFile(name, []byte(text), 0o644); err != nil {
			log.Fatal(err)
		}
	}
}

// generate returns the contents of the generated files by path.
func generate(root string) (map[string]string, error) {
	c, errChart := consistency.DrawChart()
	iso, errIsolation := newIsolation(root)
	text, err := os.ReadFile(filepath.Join(root, "testdata", "litmus", "aliases.json"))
	d := document{chart: c}
	if err := cmp.Or(errChart, err, json.Unmarshal(text, &d.aliases), errIsolation); err != nil {
		return nil, err
	}
	return map[string]string{
		filepath.Join(root, "docs", "LEVELS.md"):     d.markdown() + iso.markdown(),
		filepath.Join(root, "docs", "isolation.svg"): chartSVG(iso.chart, false),
		filepath.Join(root, "docs", "levels.svg"):    chartSVG(c, true),
	}, nil
}
