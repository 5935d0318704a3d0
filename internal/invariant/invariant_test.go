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
	child := exec.Command(os.Args[0], "-test.run=^"+t.Name()+"$")
	child.Env = append(os.Environ(), inChild+"=1")
	output, err := child.CombinedOutput()
	failed := err != nil
	named := strings.Contains(string(output), "broken invariant: this does not hold")
	if failed != invariant.Enabled || named != invariant.Enabled {
		t.Errorf("with Enabled = %v, the child ended with the error %v and printed:\n%s", invariant.Enabled, err, output)
	}
}
