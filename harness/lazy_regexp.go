package harness

// This file defers the compiling of regular expressions. Every start of the program would otherwise pay for
// them, and a short check takes only a few milliseconds.

import (
	"regexp"
	"sync"
)

// lazyRegexp returns a function that compiles expr at its first call.
func lazyRegexp(expr string) func() *regexp.Regexp {
	return sync.OnceValue(func() *regexp.Regexp { return regexp.MustCompile(expr) })
}
