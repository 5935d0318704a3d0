package manual

// This file writes Markdown tables.

import (
	"slices"
	"strings"
	"testing"

	"pinyon/internal/phrase"
	"pinyon/internal/yamlkey"
)

// Header returns the first two lines of a table.
func Header(columns ...string) string {
	return Row(columns...) + strings.Repeat("|---", len(columns)) + "|\n"
}

// Row returns one line of a table. The cells are Markdown.
func Row(cells ...string) string {
	return "| " + phrase.Join(cells, " | ", strings.NewReplacer("|", `\|`, "\n", " ").Replace) + " |\n"
}

// Code writes the names as code, separated by commas. It leaves out empty names.
func Code(names ...string) string {
	names = slices.DeleteFunc(slices.Clone(names), func(name string) bool { return name == "" })
	return phrase.Join(names, ", ", func(name string) string { return "`" + name + "`" })
}

// Keys returns a table of keys, whose first column has the given title. A key without a description fails the test.
func Keys(t *testing.T, title string, keys yamlkey.List) string {
	t.Helper()
	columns := []string{title, "meaning"}
	if slices.ContainsFunc(keys, func(k yamlkey.Key) bool { return k.Default != "" }) {
		columns = append(columns, "default")
	}
	table := Header(columns...)
	for _, key := range keys {
		if key.Doc == "" {
			t.Errorf("the key %s needs a Doc", key.Name)
		}
		cells := []string{Code(key.Name), key.Doc, key.Default}
		table += Row(cells[:len(columns)]...)
	}
	return table
}
