package invariant

import (
	"fmt"
	"os"
	"runtime/debug"
)

// Assert ends the process if assertions are Enabled and holds is false. claim says what should have been true.
func Assert(holds bool, claim string) {
	if Enabled && !holds {
		fail(claim)
	}
}

// fail exits, and does not panic, because much of Pinyon recovers from panics. That code would drop the attempt in
// silence or blame the user's model, and the test could still pass.
func fail(claim string) {
	const internalError = 70 // EX_SOFTWARE in sysexits.h
	fmt.Fprintf(os.Stderr, "fatal error: broken invariant: %s\n\n%s", claim, debug.Stack())
	os.Exit(internalError)
}
