package patterns

// This file lets tests explain a history without one of the patterns.
//
// It is an ordinary file, and not export_test.go, because the tests import packages that depend on this one. With a
// test file inside this package, Go would compile all of those again.

import (
	"slices"

	"pinyon/internal/algo"
)

// Names lists the rows of the table.
func Names() []string { return algo.Map(table, func(p pattern) string { return p.name }) }

// IsShortcut reports whether a row is there to save work.
func IsShortcut(name string) bool {
	return slices.ContainsFunc(table, func(p pattern) bool { return p.name == name && p.stage == shortcut })
}

// Remove takes a row out of the table, until restore is called.
func Remove(name string) (restore func()) {
	whole := table
	table = slices.DeleteFunc(slices.Clone(whole), func(p pattern) bool { return p.name == name })
	return func() { table = whole }
}
