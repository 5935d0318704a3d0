package main

// This file reads the two archives, decides which packages are public, and prints the incompatible changes.

import (
	"archive/zip"
	"fmt"
	"go/token"
	"go/types"
	"io"
	"log"
	"maps"
	"os"
	"regexp"
	"slices"
	"strings"

	"golang.org/x/exp/apidiff"
	"golang.org/x/tools/go/gcexportdata"
)

// publicPath matches the import paths that docs/ARCHITECTURE.md lists under "What is public".
var publicPath = regexp.MustCompile(`^pinyon($|/(consistency|models|oracles|harness|cmd|kvstores|faultnet|` +
	`engine/(history|order|spec|verify))($|/))`)

// privatePath matches the private packages below the public ones. Older releases have the packages
// harness/pipeline and harness/recorder, which their manual declares private.
var privatePath = regexp.MustCompile(`/internal($|/)|^pinyon/harness/(pipeline|recorder)($|/)`)

// helpTextChange matches a change to one of two exported constants that are help texts. Texts may be reworded.
var helpTextChange = regexp.MustCompile(
	`^pinyon/engine/history/(importers: MappingText|strictyaml: QuoteHint): value changed`)

// module holds the type information of one version of Pinyon, by import path.
type module map[string]*types.Package

func isPublic(importPath string) bool {
	return publicPath.MatchString(importPath) && !privatePath.MatchString(importPath)
}

func main() {
	log.SetFlags(0)
	if len(os.Args) != 3 {
		log.Fatal("usage: apicheck OLD.zip NEW.zip, or apicheck -trim FILE.zip")
	}
	if os.Args[1] == "-trim" {
		if err := writePublicPackages(os.Stdout, os.Args[2]); err != nil {
			log.Fatal(err)
		}
		return
	}
	released, err := readPublicPackages(os.Args[1])
	if err != nil {
		log.Fatal(err)
	}
	current, err := readPublicPackages(os.Args[2])
	if err != nil {
		log.Fatal(err)
	}
	changes := incompatibleChanges(released, current)
	for _, change := range changes {
		fmt.Println(change)
	}
	if len(changes) > 0 {
		os.Exit(1)
	}
}

// incompatibleChanges describes every change that breaks a program written against the released module.
func incompatibleChanges(released, current module) []string {
	undoMoves(released, current) // so that a type which has moved behind an alias is no change
	var changes []string
	for _, importPath := range slices.Sorted(maps.Keys(released)) {
		if current[importPath] == nil {
			changes = append(changes, importPath+": removed")
			continue
		}
		for _, change := range apidiff.Changes(released[importPath], current[importPath]).Changes {
			message := importPath + ": " + change.Message
			if !change.Compatible && !helpTextChange.MatchString(message) {
				changes = append(changes, message)
			}
		}
	}
	return changes
}

// readPublicPackages reads an archive of apidiff, in which the entry "IMPORTPATH.x" is the export data of a package.
func readPublicPackages(archivePath string) (module, error) {
	archive, err := zip.OpenReader(archivePath)
	if err != nil {
		return nil, err
	}
	defer archive.Close()
	packages := module{}
	for _, entry := range archive.File {
		importPath, isPackage := strings.CutSuffix(entry.Name, ".x")
		if !isPackage || !isPublic(importPath) {
			continue
		}
		data, err := entry.Open()
		if err != nil {
			return nil, err
		}
		// Export data includes what it needs of other packages, so each entry is decoded by itself, with an
		// empty table of the packages that are already known.
		packages[importPath], err = gcexportdata.Read(data, token.NewFileSet(), module{}, importPath)
		data.Close()
		if err != nil {
			return nil, fmt.Errorf("%s in %s: %w", importPath, archivePath, err)
		}
	}
	if len(packages) == 0 {
		return nil, fmt.Errorf("%s has no public package of Pinyon", archivePath)
	}
	return packages, nil
}

// writePublicPackages writes a copy of an archive of apidiff that has only the entries which readPublicPackages reads.
func writePublicPackages(w io.Writer, archivePath string) error {
	archive, err := zip.OpenReader(archivePath)
	if err != nil {
		return err
	}
	defer archive.Close()
	trimmed := zip.NewWriter(w)
	for _, entry := range archive.File {
		importPath, isPackage := strings.CutSuffix(entry.Name, ".x")
		if !isPackage || !isPublic(importPath) {
			continue
		}
		if err := trimmed.Copy(entry); err != nil {
			return err
		}
	}
	return trimmed.Close()
}
