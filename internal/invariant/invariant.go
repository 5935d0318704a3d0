package invariant

import (
	"fmt"
	"os"
	"runtime/debug"
)

// Enabled says whether assertions are checked. It is a variable, and not a constant behind a build tag, because with
// a tag Go would compile every solver and all that imports one a second time.
var Enabled = os.Getenv("PINYON_INVARIANTS") == "1"

// FewOps is the size of the longest history for which a solver checks the conditions that take far longer than the
// step that they guard. The histories that are compared with a reference implementation are all shorter.
const FewOps = 64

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
