package main

import (
	"reflect"
	"strings"
	"testing"
)

// wholeTable returns the root of the repository and all rows.
func wholeTable(t *testing.T) (string, []mutation) {
	root, err := moduleRoot()
	if err != nil {
		t.Fatal(err)
	}
	table, err := readTable(root)
	if err != nil || len(table) == 0 {
		t.Fatalf("%d rows: %v", len(table), err)
	}
	return root, table
}

func TestTableIsReadStrictly(t *testing.T) {
	const file = tableDir + "/a/b.yaml"
	const valid = "- {rule: R., file: f.go, old: x, new: '', test: TestF}\n"
	edit := func(from, to string) string { return strings.Replace(valid, from, to, 1) }
	got, err := parseRows(file, valid+edit("}", ", package: c, args: [-n=1]}"))
	want := []mutation{
		{Name: "R.", File: "a/b/f.go", Old: "x", Package: "./a/b", Test: "TestF"},
		{Name: "R.", File: "a/b/f.go", Old: "x", Package: "./c", Test: "TestF", Args: []string{"-n=1"}},
	}
	if err != nil || !reflect.DeepEqual(got, want) {
		t.Errorf("got %v, %v; want %v", got, err, want)
	}
	for mistake, text := range map[string]string{
		"an unknown key":             edit("}", ", pkg: c}"),
		"a repeated key":             edit("}", ", old: y}"),
		"no replacement":             edit("new: '', ", ""),
		"no test":                    edit(", test: TestF", ""),
		"no change":                  edit("''", "x"),
		"a file of another package":  edit("f.go", "c/f.go"),
		"a second document":          valid + "---\n" + valid,
		"an empty file":              "",
		"a row without keys":         "- x",
		"arguments that are no list": edit("}", ", args: x}"),
	} {
		if _, err := parseRows(file, text); err == nil {
			t.Errorf("%s is accepted", mistake)
		}
	}
	if _, err := parseRows(tableDir+"/a/b.yml", valid); err == nil {
		t.Error("another extension is accepted")
	}
}

// TestTableStands: every fragment occurs once in its file, and no rule has two rows.
func TestTableStands(t *testing.T) {
	root, mutations := wholeTable(t)
	if err := standing(root, mutations); err != nil {
		t.Error(err)
	}
	seen := map[string]bool{}
	for _, m := range mutations {
		if seen[m.Name] {
			t.Errorf("%s: two rows have this name", m.Name)
		}
		seen[m.Name] = true
	}
}
