package main

// This file is the command. It builds the two hierarchies of levels, and writes the four generated files.

import (
	"cmp"
	"log"
	"os"
	"path/filepath"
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

// generate returns the contents of the generated files by path. root is the root of the repository.
func generate(root string) (map[string]string, error) {
	// Each hierarchy has a Chart, and the example histories that separate its levels.
	single, errSingle := singleOperationHierarchy(root)
	transactions, errIsolation := isolationHierarchy(root)
	page, errPage := markdown()
	if err := cmp.Or(errSingle, errIsolation, errPage); err != nil {
		return nil, err
	}
	return map[string]string{
		filepath.Join(root, "docs", "reference", "levels.md"):     page,
		filepath.Join(root, "docs", "reference", "neighbors.txt"): neighbors(single, transactions),
		filepath.Join(root, "docs", "reference", "isolation.svg"): chartSVG(transactions.Chart, false), // no legend
		filepath.Join(root, "docs", "reference", "levels.svg"):    chartSVG(single.Chart, true),        // with a legend
	}, nil
}
