package consistency_test

import (
	"cmp"
	"encoding/json"
	"os"
	"path/filepath"
	"strings"
	"testing"

	"pinyon/engine/history"
)

const (
	litmusDir   = "../testdata/litmus/"
	aliasesFile = litmusDir + "aliases.json"
)

// litmusAliases maps the name of a litmus history to the file that has it under
// another name. Both are relative to litmusDir.
func litmusAliases(t *testing.T) (aliases map[string]string) {
	t.Helper()
	text, err := os.ReadFile(aliasesFile)
	if err == nil {
		err = json.Unmarshal(text, &aliases)
	}
	if err != nil {
		t.Fatal(err)
	}
	return aliases
}

// litmusPath returns the file of a litmus history.
func litmusPath(t *testing.T, name string) string {
	return litmusDir + cmp.Or(litmusAliases(t)[name], name)
}

func litmusName(path string) string { return strings.TrimPrefix(filepath.ToSlash(path), litmusDir) }

func nativeText(t *testing.T, raw history.Records, source string) string {
	t.Helper()
	var b strings.Builder
	raw.Header.Source = source
	if err := history.WriteNative(&b, history.Pack(&raw)); err != nil {
		t.Fatal(err)
	}
	return b.String()
}

// litmusByText groups the litmus files by their text without its description.
func litmusByText(t *testing.T) map[string][]string {
	t.Helper()
	names := map[string][]string{}
	for _, path := range litmusFiles(t) {
		raw, err := readHistory(path)
		if err != nil {
			t.Fatal(err)
		}
		text := nativeText(t, *raw, "")
		names[text] = append(names[text], litmusName(path))
	}
	return names
}

// writeHistory saves a litmus history, or adds an alias if a file has it already.
func writeHistory(t *testing.T, path string, raw *history.Records) {
	t.Helper()
	text := nativeText(t, *raw, raw.Header.Source)
	if same := litmusByText(t)[nativeText(t, *raw, "")]; same != nil && same[0] != litmusName(path) {
		aliases := litmusAliases(t)
		aliases[litmusName(path)] = same[0]
		list, err := json.MarshalIndent(aliases, "", "  ")
		if err != nil {
			t.Fatal(err)
		}
		path, text = aliasesFile, string(list)+"\n"
	}
	if err := os.WriteFile(path, []byte(text), 0o644); err != nil {
		t.Fatal(err)
	}
}

func TestOneFilePerLitmusHistory(t *testing.T) {
	for _, names := range litmusByText(t) {
		if len(names) > 1 {
			t.Errorf("%v are the same history; keep one and list the others in %s", names, aliasesFile)
		}
	}
}
