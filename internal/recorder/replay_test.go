//go:build unix

package recorder_test

import (
	"os"
	"os/exec"
	"path/filepath"
	"regexp"
	"strings"
	"testing"

	"pinyon/internal/testkit/effort"
)

// The tests in testdata fail only with BUG set, which the printed command
// runs without: it can fail only by checking the saved history.
func TestRecordInGoTest(t *testing.T) {
	effort.Slow(t)
	t.Parallel()
	dir := t.TempDir()
	binary := filepath.Join(dir, "user.test")
	if out, err := exec.Command("go", "test", "-c", "-ldflags=-s", "-o", binary, "./testdata").CombinedOutput(); err != nil {
		t.Fatalf("%v\n%s", err, out)
	}
	fails := func(in, script, want string) string {
		t.Helper()
		cmd := exec.Command("sh", "-c", script, binary)
		cmd.Dir, cmd.Env = in, append(os.Environ(), "TMPDIR="+dir)
		out, err := cmd.CombinedOutput()
		if err == nil || !strings.Contains(string(out), want) {
			t.Fatalf("%s: error %v, want %q in:\n%s", script, err, want, out)
		}
		return string(out)
	}
	const user, stale = "testdata", `get = {value:"old"}`
	for flags, folder := range map[string]string{"TestStore": "pinyon-", `TestBubble -test.artifacts -test.outputdir "$TMPDIR"`: "_artifacts"} {
		out := fails(user, `BUG=1 "$0" -test.run `+flags, stale)
		path := printed(t, out, "report")
		if page, _ := os.ReadFile(path); !strings.Contains(string(page), "partition n1") || !strings.HasPrefix(path, filepath.Join(dir, folder)) {
			t.Errorf("%s is misplaced, or lacks the fault", path)
		}
		fails(dir, printed(t, out, "recheck"), stale)
	}
	// This command runs the calls again, so it needs the bug.
	fails(dir, "BUG=1 "+regexp.MustCompile(`PINYON_SCENARIO=.*`).FindString(fails(user, `BUG=1 "$0" -test.run TestCounter`, "a violation")), "a violation")
	if out, err := exec.Command(binary, "-test.short", "-test.run", "Counter|Standard|Account|FuzzMap|Client").CombinedOutput(); err != nil {
		t.Errorf("%v\n%s", err, out)
	}
	fails(user, `"$0" -test.run TestStuck -test.timeout 2s`, "acquire at user_test.go:")
}
