package main

import (
	"archive/zip"
	"bytes"
	"go/ast"
	"go/parser"
	"go/token"
	"go/types"
	"os"
	"path/filepath"
	"strings"
	"testing"
)

// sources maps an import path to the declarations of that package.
type sources map[string]string

// Import type-checks a package anew each time, as the entries of an archive are decoded independently.
func (s sources) Import(importPath string) (*types.Package, error) {
	fset := token.NewFileSet()
	name := importPath[strings.LastIndex(importPath, "/")+1:]
	file, err := parser.ParseFile(fset, "", "package "+name+"; "+s[importPath], 0)
	if err != nil {
		return nil, err
	}
	config := types.Config{Importer: s}
	return config.Check(importPath, fset, []*ast.File{file}, nil)
}

func (s sources) module(t *testing.T) module {
	packages := module{}
	for importPath := range s {
		checked, err := s.Import(importPath)
		if err != nil {
			t.Fatal(err)
		}
		if isPublic(importPath) {
			packages[importPath] = checked
		}
	}
	return packages
}

func TestMovedTypes(t *testing.T) {
	const user = `import "pinyon/consistency"; func Check(consistency.Level) {}`
	released := sources{
		"pinyon":             user,
		"pinyon/consistency": `type Level struct{ Name string }; func (Level) Local() bool { return true }`,
	}
	cases := []struct{ name, private, want string }{
		{"only moved", `type Rank struct{ Name string }; func (Rank) Local() bool { return true }`, ""},
		{"field removed", `type Rank struct{}; func (Rank) Local() bool { return true }`, "Name: removed"},
		{"method removed", `type Rank struct{ Name string }`, "Local: removed"},
		{"not comparable", `type Rank struct{ Name string; More []int }; func (Rank) Local() bool { return true }`,
			"comparable"},
	}
	for _, c := range cases {
		t.Run(c.name, func(t *testing.T) {
			current := sources{
				"pinyon":                user,
				"pinyon/consistency":    `import "pinyon/internal/check"; type Level = check.Rank`,
				"pinyon/internal/check": c.private,
			}
			got := strings.Join(incompatibleChanges(released.module(t), current.module(t)), "\n")
			if !strings.Contains(got, c.want) || c.want == "" && got != "" {
				t.Errorf("got %q, want %q", got, c.want)
			}
		})
	}
}

func TestTypesThatMovedBack(t *testing.T) {
	const user = `import "pinyon/consistency"; func Check(consistency.Level) {}`
	released := sources{
		"pinyon":                user,
		"pinyon/consistency":    `import "pinyon/internal/check"; type Level = check.Rank`,
		"pinyon/internal/check": `type Rank struct{ Name string }`,
	}
	for declaration, want := range map[string]string{
		`type Level struct{ Name string }`: "",
		`type Level struct{}`:              "Name: removed",
	} {
		current := sources{"pinyon": user, "pinyon/consistency": declaration}
		got := strings.Join(incompatibleChanges(released.module(t), current.module(t)), "\n")
		if !strings.Contains(got, want) || want == "" && got != "" {
			t.Errorf("%s: got %q, want %q", declaration, got, want)
		}
	}
}

func TestOnlyPublicPackagesMustStay(t *testing.T) {
	released := sources{"pinyon/models": "", "pinyon/engine/txn": "", "pinyon/models/internal/laws": ""}
	got := incompatibleChanges(released.module(t), module{})
	if len(got) != 1 || got[0] != "pinyon/models: removed" {
		t.Errorf("got %q", got)
	}
}

func TestTrimKeepsOnlyPublicPackages(t *testing.T) {
	var whole bytes.Buffer
	archive := zip.NewWriter(&whole)
	for _, name := range []string{"pinyon.x", "pinyon/engine/plan.x", "pinyon/models.x", "pinyon/models/internal/laws.x"} {
		if _, err := archive.Create(name); err != nil {
			t.Fatal(err)
		}
	}
	if err := archive.Close(); err != nil {
		t.Fatal(err)
	}
	path := filepath.Join(t.TempDir(), "api.zip")
	if err := os.WriteFile(path, whole.Bytes(), 0o666); err != nil {
		t.Fatal(err)
	}

	var trimmed bytes.Buffer
	if err := writePublicPackages(&trimmed, path); err != nil {
		t.Fatal(err)
	}
	kept, err := zip.NewReader(bytes.NewReader(trimmed.Bytes()), int64(trimmed.Len()))
	if err != nil {
		t.Fatal(err)
	}
	var names []string
	for _, entry := range kept.File {
		names = append(names, entry.Name)
	}
	if got := strings.Join(names, " "); got != "pinyon.x pinyon/models.x" {
		t.Errorf("kept %s", got)
	}
}
