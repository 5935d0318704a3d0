package jobqueue

import (
	"os"
	"os/exec"
	"strings"
	"testing"
)

func TestBothFindTheBug(t *testing.T) {
	for test, want := range map[string]string{"TestQueue": "not linearizable", "TestQueueWithPorcupine": "Illegal"} {
		cmd := exec.Command(os.Args[0], "-test.run=^"+test+"$")
		cmd.Env = append(os.Environ(), "JOBQUEUE_BUG=1", "TMPDIR="+t.TempDir())
		if out, err := cmd.CombinedOutput(); err == nil || !strings.Contains(string(out), want) {
			t.Errorf("%s missed the bug:\n%s", test, out)
		}
	}
}

func TestSixtyLinesOneImport(t *testing.T) {
	text, err := os.ReadFile("pinyon_test.go")
	lines, imports := strings.Count(string(text), "\n"), strings.Count(string(text), `"pinyon`)
	if err != nil || lines > 60 || imports != 1 {
		t.Errorf("%d lines, %d imports of Pinyon, error %v", lines, imports, err)
	}
}
