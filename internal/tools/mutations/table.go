package main

import (
	"cmp"
	"io/fs"
	"os"
	"path"
	"strings"

	"pinyon/engine/history/strictyaml"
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
		table = append(table, rows...)
		return err
	})
	return table, err
}

// parseRows returns the mutations in one file of the table. The file's path says which package they change.
func parseRows(file, text string) ([]mutation, error) {
	f := &strictyaml.File{Path: file, Data: []byte(text), What: "a list of rows", Has: "one row"}
	dir, isYAML := strings.CutSuffix(strings.TrimPrefix(file, tableDir+"/"), ".yaml")
	if !isYAML {
		return nil, f.Errorf(0, 0, "the name must end in .yaml")
	}
	rows, err := f.Parse()
	if err != nil {
		return nil, err
	}
	if rows.Form != strictyaml.List {
		return nil, f.At(rows, "expected a list of rows")
	}
	var ms []mutation
	for _, row := range rows.Items {
		m, err := parseRow(f, row, dir)
		if err != nil {
			return nil, err
		}
		ms = append(ms, m)
	}
	return ms, nil
}

// parseRow returns the mutation in one row of f, which is the file for the package in dir.
func parseRow(f *strictyaml.File, row *strictyaml.Node, dir string) (mutation, error) {
	err := f.KnownKeys(row, "a row", "rule", "file", "old", "new", "test", "package", "args")
	// require keeps the first mistake in err.
	require := func(isRight bool, mistake string) {
		if !isRight {
			err = cmp.Or(err, f.At(row, "%s", mistake))
		}
	}
	text := func(key string) string {
		value := cmp.Or(row.Get(key), new(strictyaml.Node))
		require(value.Tag == "!!str" && (value.Text != "" || key == "new"), "the row needs a string for "+key)
		return value.Text
	}
	m := mutation{
		Name: text("rule"), File: path.Join(dir, text("file")), Old: text("old"), New: text("new"),
		Package: "./" + dir, Test: text("test"),
	}
	require(path.Dir(m.File) == dir, "file must be a name without a directory")
	require(m.Old != m.New, "old and new are the same")
	if row.Get("package") != nil {
		m.Package = "./" + text("package")
	}
	if args := row.Get("args"); args != nil {
		require(args.Form == strictyaml.List, "args must be a list")
		for _, arg := range args.Items {
			require(arg.Form == strictyaml.Scalar, "an argument must be a single value")
			m.Args = append(m.Args, arg.Text)
		}
	}
	return m, err
}
