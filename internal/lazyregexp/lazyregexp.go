package lazyregexp

// This file has the package's only function.

import (
	"regexp"
	"sync"
)

// New returns a function that compiles expr at its first call, and panics if expr is invalid.
func New(expr string) func() *regexp.Regexp {
	return sync.OnceValue(func() *regexp.Regexp { return regexp.MustCompile(expr) })
}
