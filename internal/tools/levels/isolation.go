package main

// This file builds the hierarchy of the isolation levels. It finds the histories that separate two levels in
// testdata/isolation, where each file names the strongest levels that allow it, in a comment "; holds: LEVEL...".

import (
	"cmp"
	"fmt"
	"os"
	"path/filepath"
	"slices"
	"strings"

	"pinyon/consistency"
	"pinyon/internal/levelchart"
)

// isolationExample is a history in testdata/isolation.
type isolationExample struct {
	path      string   // from the root of the repository
	strongest []string // the strongest levels that allow it
}

// holdsAt reports whether a level allows the history.
func (e isolationExample) holdsAt(level string) bool {
	return slices.ContainsFunc(e.strongest, func(l string) bool { return consistency.Implies(l, level) })
}

// isolationHierarchy returns the hierarchy of the isolation levels: their chart, with functions that give the
// example histories. It fails unless every edge of the chart has an example that the weaker level allows and the
// stronger one rejects.
func isolationHierarchy(root string) (hierarchy, error) {
	c, errChart := levelchart.DrawIsolationChart()
	examples, errExamples := readExamples(root)
	if err := cmp.Or(errChart, errExamples); err != nil {
		return hierarchy{}, err
	}
	// separating returns the path of the first example that one level allows and another rejects, or nil.
	separating := func(allows, rejects string) []string {
		for _, e := range examples {
			if e.holdsAt(allows) && !e.holdsAt(rejects) {
				return []string{e.path}
			}
		}
		return nil
	}
	for _, e := range c.Edges {
		stronger := c.Nodes[e.From].Levels[0]
		weaker := c.Nodes[e.To].Levels[0]
		if separating(weaker, stronger) == nil {
			return hierarchy{}, fmt.Errorf("no history in testdata/isolation separates %s from %s", stronger, weaker)
		}
	}
	noEntry := func(string) string { return "" } // transactions span keys, so locality does not apply
	return hierarchy{Chart: c, separating: separating, localityEntry: noEntry}, nil
}

// readExamples reads the examples in the repository at root.
func readExamples(root string) (examples []isolationExample, err error) {
	paths, _ := filepath.Glob(filepath.Join(root, "testdata", "isolation", "*.edn"))
	for _, path := range paths {
		text, err := os.ReadFile(path)
		if err != nil {
			return nil, err
		}
		_, holds, _ := strings.Cut(string(text), "; holds:")
		holds, _, _ = strings.Cut(holds, "\n")
		examples = append(examples, isolationExample{
			path:      "testdata/isolation/" + filepath.Base(path),
			strongest: strings.Fields(holds),
		})
	}
	return examples, nil
}
