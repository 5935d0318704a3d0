package table_test

import (
	"strings"

	"pinyon/engine/history"
	"pinyon/engine/history/importers"
)

func lines(ls ...string) string { return strings.Join(ls, "\n") + "\n" }

// load reads a table as users do, through package importers.
func load(text string, o importers.Options) (*history.Raw, *importers.Report, error) {
	o.Stdin = strings.NewReader(text)
	return importers.Load("-", o)
}
