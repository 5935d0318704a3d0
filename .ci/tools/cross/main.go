package main

// This file loads the packages that the arguments name, and runs the analyzers of go vet on some of them. It exits
// with status 1 if it finds a type error or an analyzer reports anything.

import (
	"go/ast"
	"log"
	"os"
	"slices"
	"strings"

	"golang.org/x/tools/go/analysis"
	"golang.org/x/tools/go/analysis/checker"
	"golang.org/x/tools/go/analysis/suite/vet"
	"golang.org/x/tools/go/packages"
)

func main() {
	log.SetFlags(0)
	all, err := packages.Load(&packages.Config{Mode: packages.LoadAllSyntax, Tests: true}, os.Args[1:]...)
	if err != nil {
		log.Fatal(err)
	}
	if packages.PrintErrors(all) > 0 || len(all) == 0 {
		os.Exit(1)
	}
	// Leave out the analyzers that go vet of Go 1.27 does not have, so that all systems are held to the same rules.
	suite := slices.DeleteFunc(vet.Suite, func(a *analysis.Analyzer) bool {
		return a.Name == "scannererr" || a.Name == "sqlrowserr"
	})
	// The other packages are left to go vet on Linux.
	systemSpecific := slices.DeleteFunc(all, func(p *packages.Package) bool { return !dependsOnSystem(p) })
	graph, err := checker.Analyze(suite, systemSpecific, nil)
	if err == nil {
		err = graph.PrintText(os.Stderr, -1) // -1: quote no lines of source
	}
	if err != nil {
		log.Fatal(err)
	}
	// Each root of the graph is the run of one analyzer on one package.
	failed := func(a *checker.Action) bool { return a.Err != nil || len(a.Diagnostics) > 0 }
	if slices.ContainsFunc(graph.Roots, failed) {
		os.Exit(1)
	}
}

// dependsOnSystem reports whether p may consist of other files on another system: a file of it is excluded on
// this system, or its first comment is a build constraint. It misses a package whose only special files are
// selected for this system by their names, such as x_windows.go with no counterpart.
func dependsOnSystem(p *packages.Package) bool {
	return len(p.IgnoredFiles) > 0 || slices.ContainsFunc(p.Syntax, func(f *ast.File) bool {
		if len(f.Comments) == 0 {
			return false
		}
		constraint, ok := strings.CutPrefix(f.Comments[0].List[0].Text, "//go:build ")
		return ok && constraint != "full" // the tag of the full test run is the same on every system
	})
}
