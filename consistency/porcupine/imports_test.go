package porcupine

import (
	"os/exec"
	"slices"
	"strings"
	"testing"

	"pinyon/internal/testkit/effort"
)

// Every test that uses this package compiles all that it imports, directly or not, in its first
// build. bench/firstbuild measures what that costs.
func TestImportsStaySmall(t *testing.T) {
	effort.Slow(t)
	output, err := exec.Command("go", "list", "-deps", "-f", "{{if not .Standard}}{{.ImportPath}}{{end}}").Output()
	if err != nil {
		t.Fatal(err)
	}
	imported := strings.Fields(string(output))
	module := strings.TrimSuffix(imported[len(imported)-1], "consistency/porcupine") // a package follows its imports
	unneeded := []string{
		"engine/history/importers",
		"engine/verify",
		"internal/pipeline",
		"models",
		"oracles",
	}
	for _, path := range imported {
		// Package consistency uses the first library for level files, and the engine the second for sets of operations.
		if path == "gopkg.in/yaml.v3" || path == "github.com/bits-and-blooms/bitset" {
			continue
		}
		if name, own := strings.CutPrefix(path, module); !own {
			t.Errorf("the drop-in imports %s, which is in another module", path)
		} else if slices.Contains(unneeded, name) {
			t.Errorf("the drop-in imports %s, which it does not need", path)
		}
	}
}
