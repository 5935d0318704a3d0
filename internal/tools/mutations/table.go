package main

// This file reads the table of mutations. doc.go describes its format.

import (
	"cmp"
	"errors"
	"fmt"
	"io"
	"io/fs"
	"os"
	"path"
	"strings"

	"gopkg.in/yaml.v3"
)

// tableDir holds the files of the table. Like all paths here, it starts at the root of the repository.
const tableDir = "internal/tools/mutations/table"

// mutation switches off one rule.
type mutation struct {
	Name     string   // the rule, a sentence
	File     string   // the path of the source file
	Old, New string   // Old occurs exactly once in File, and becomes New
	Package  string   // of the test
	Test     string   // the test that must fail
	Args     []string // for the test binary
}

// tableFile returns the path of the file that has the mutation's row.
func (m mutation) tableFile() string { return tableDir + "/" + path.Dir(m.File) + ".yaml" }

// row is a mutation as it is written in the table.
type row struct {
	Rule, File, Old string
	New             *string // nil if it was left out, which differs from an empty replacement
	Test, Package   string
	Args            []string
}

// readTable returns all mutations of the repository at root.
func readTable(root string) ([]mutation, error) {
	var table []mutation
	repository := os.DirFS(root)
	err := fs.WalkDir(repository, tableDir, func(file string, entry fs.DirEntry, err error) error {
		if err != nil || entry.IsDir() || strings.HasPrefix(entry.Name(), ".") { // editors leave hidden files
			return err
		}
		text, err := fs.ReadFile(repository, file)
		if err != nil {
			return err
		}
		rows, err := parseRows(file, string(text))
		if err != nil {
			return fmt.Errorf("%s: %w", file, err)
		}
		table = append(table, rows...)
		return nil
	})
	return table, err
}

// parseRows returns the mutations in one file of the table. The file's path says which package they change.
func parseRows(file, text string) ([]mutation, error) {
	dir, isYAML := strings.CutSuffix(strings.TrimPrefix(file, tableDir+"/"), ".yaml")
	if !isYAML {
		return nil, errors.New("the name must end in .yaml")
	}
	decoder := yaml.NewDecoder(strings.NewReader(text))
	decoder.KnownFields(true)
	var rows []row
	if err := decoder.Decode(&rows); err != nil && err != io.EOF {
		return nil, err
	}
	if len(rows) == 0 || decoder.Decode(new(any)) != io.EOF {
		return nil, errors.New("expected one list of rows")
	}
	var ms []mutation
	for i, r := range rows {
		if err := r.check(); err != nil {
			return nil, fmt.Errorf("row %d (%s): %w", i+1, r.Rule, err)
		}
		ms = append(ms, mutation{
			Name: r.Rule, File: path.Join(dir, r.File), Old: r.Old, New: *r.New,
			Package: "./" + cmp.Or(r.Package, dir), Test: r.Test, Args: r.Args,
		})
	}
	return ms, nil
}

// check returns the first mistake that shows in the row itself, without a look at the source.
func (r row) check() error {
	switch {
	case r.Rule == "" || r.File == "" || r.Old == "" || r.New == nil || r.Test == "":
		return errors.New("it needs rule, file, old, new and test")
	case strings.Contains(r.File, "/"):
		return errors.New("file must be a name without a directory")
	case r.Old == *r.New:
		return errors.New("old and new are the same")
	}
	return nil
}
