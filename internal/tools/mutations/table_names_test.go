package main

// This file checks the names of the tests that the rows expect to fail. The runner notices a wrong name only when it
// reaches that row, and a run with a time limit reaches few.

import (
	"os"
	"path/filepath"
	"strings"
	"testing"
)

func TestEveryRowNamesAnExistingTest(t *testing.T) {
	root, mutations := wholeTable(t)
	sources := map[string]string{} // by package
	for _, m := range mutations {
		if _, loaded := sources[m.Package]; !loaded {
			sources[m.Package] = testSources(t, filepath.Join(root, m.Package))
		}
		name, _, _ := strings.Cut(m.Test, "/") // a subtest may follow
		if !strings.Contains(sources[m.Package], "\nfunc "+name+"(") {
			t.Errorf("%s: there is no test %s in %s", m.Name, name, m.Package)
		}
	}
}

// testSources returns the text of all test files in dir.
func testSources(t *testing.T, dir string) string {
	entries, err := os.ReadDir(dir)
	if err != nil {
		t.Fatal(err)
	}
	var text strings.Builder
	for _, entry := range entries {
		if !strings.HasSuffix(entry.Name(), "_test.go") {
			continue
		}
		source, err := os.ReadFile(filepath.Join(dir, entry.Name()))
		if err != nil {
			t.Fatal(err)
		}
		text.Write(source)
	}
	return text.String()
}
