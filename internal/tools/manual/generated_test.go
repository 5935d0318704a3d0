package manual_test

// This file connects the generated parts of the manual with their generators, some of which are tests of other
// packages. Package internal/testkit/manual describes the mechanism.

import (
	"os/exec"
	"path"
	"regexp"
	"slices"
	"testing"

	"pinyon/internal/testkit/manual"
)

// Every part that is marked as generated has a generator. With -update, all generators rewrite their parts.
func TestGeneratorsOfTheDocs(t *testing.T) {
	call := regexp.MustCompile(`manual\.Generated\(t, "([\w-]+)"`)
	var names, packages []string
	for _, file := range sourceFiles(t) {
		if path.Ext(file) != ".go" {
			continue
		}
		for _, m := range call.FindAllStringSubmatch(readFile(t, file), -1) {
			names = append(names, m[1])
			packages = append(packages, "./"+path.Dir(file))
		}
	}
	marker := regexp.MustCompile(`(?m)^<!-- generated: (.*) -->$`)
	for _, page := range pages {
		prose, _ := parse(readFile(t, page))
		for _, m := range marker.FindAllStringSubmatch(prose, -1) {
			if !slices.Contains(names, m[1]) {
				t.Errorf("%s: no test generates the part %s", page, m[1])
			}
		}
	}
	if *update {
		runGo(t, "run", "./internal/tools/levels")
		// The packages take turns, because two of them may rewrite the same page.
		runGo(t, append([]string{"test", "-p=1", "-count=1", "-run=^TestManualHas"}, packages...)...)
	}
}

// runGo runs the go command, and lets the tests that it starts rewrite the manual.
func runGo(t *testing.T, args ...string) {
	cmd := exec.Command("go", args...)
	cmd.Env = append(cmd.Environ(), manual.UpdateVariable+"=1")
	if out, err := cmd.CombinedOutput(); err != nil {
		t.Errorf("%s: %v\n%s", cmd, err, out)
	}
}
