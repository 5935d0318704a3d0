package invariant_test

import (
	"os"
	"os/exec"
	"strings"
	"testing"

	"pinyon/internal/invariant"
)

// The test runs itself in a child process, which breaks an invariant inside a function that recovers from panics.
func TestBrokenInvariantCannotBeRecovered(t *testing.T) {
	const inChild = "PINYON_TEST_BREAK_INVARIANT"
	if os.Getenv(inChild) != "" {
		defer func() { _ = recover() }()
		invariant.Assert(true, "this holds")
		invariant.Assert(false, "this does not hold")
		return
	}
	for value, isEnabled := range map[string]bool{"1": true, "": false} {
		child := exec.Command(os.Args[0], "-test.run=^"+t.Name()+"$")
		child.Env = append(os.Environ(), inChild+"=1", "PINYON_INVARIANTS="+value)
		output, err := child.CombinedOutput()
		failed := err != nil
		named := strings.Contains(string(output), "broken invariant: this does not hold")
		if failed != isEnabled || named != isEnabled {
			t.Errorf("with PINYON_INVARIANTS=%s, the child ended with the error %v and printed:\n%s", value, err, output)
		}
	}
}
